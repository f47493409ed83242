import type { ByteReader } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { requestHeaderVersion, responseHeaderVersion } from './header-versions.ts';
import { ProtocolError } from './protocol-error.ts';
import { compileMessage } from './schema/message-codec.ts';
import type { Fields, Immutable, InputOf, OutputOf } from './schema/field.ts';
import { includesVersion, NO_VERSIONS, parseVersions, type VersionRange } from './schema/version-range.ts';

export interface Api<Request, Response, RequestIn = Request, ResponseIn = Response> {
  readonly key: number;
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  /**
   * Lowest version in the ApiVersions response. Differs from `minVersion` only for Produce, because older librdkafka
   * disables compression if versions 0 to 2 are missing.
   */
  readonly advertisedMinVersion: number;
  /** Highest version in the ApiVersions response. Higher ones are only for requests between brokers. */
  readonly advertisedMaxVersion: number;
  readonly requestFields: Fields;
  readonly responseFields: Fields;
  isVersionSupported(version: number): boolean;
  isFlexible(version: number): boolean;
  requestHeaderVersion(version: number): 1 | 2;
  responseHeaderVersion(version: number): 0 | 1;
  readRequest(reader: ByteReader, version: number): Request;
  writeRequest(writer: ByteWriter, version: number, body: RequestIn): void;
  readResponse(reader: ByteReader, version: number): Response;
  writeResponse(writer: ByteWriter, version: number, body: ResponseIn): void;
}

export type AnyApi = Api<unknown, unknown, never, never>;

export type RequestOf<A> = A extends Api<infer Request, infer _R, infer _RI, infer _SI> ? Request : never;
export type ResponseOf<A> = A extends Api<infer _Q, infer Response, infer _QI, infer _SI> ? Response : never;
export type RequestInput<A> = A extends Api<infer _Q, infer _S, infer Input, infer _SI> ? Input : never;
export type ResponseInput<A> = A extends Api<infer _Q, infer _S, infer _QI, infer Input> ? Input : never;

/** A request and a response as a state machine sees them. Timeouts and throttling are left to the handler. */
export type RequestData<A> = Omit<Immutable<RequestOf<A>>, 'timeoutMs'>;
export type ResponseData<A> = Omit<Immutable<ResponseOf<A>>, 'throttleTimeMs'>;

export interface ApiDeclaration<Request extends Fields, Response extends Fields> {
  readonly key: number;
  readonly name: string;
  readonly versions: VersionRange;
  readonly flexible?: VersionRange;
  readonly advertisedFrom?: number;
  readonly advertisedTo?: number;
  readonly request: Request;
  readonly response: Response;
}

export function defineApi<Request extends Fields, Response extends Fields>(
  declaration: ApiDeclaration<Request, Response>,
): Api<OutputOf<Request>, OutputOf<Response>, InputOf<Request>, InputOf<Response>> {
  const { key, name } = declaration;
  const supportedVersions = parseVersions(declaration.versions);
  const flexibleVersions = declaration.flexible === undefined ? NO_VERSIONS : parseVersions(declaration.flexible);
  const isFlexible = (version: number): boolean => includesVersion(flexibleVersions, version);
  const request = compileMessage<OutputOf<Request>, InputOf<Request>>(
    `${name}Request`,
    declaration.request,
    supportedVersions,
    flexibleVersions,
  );
  const response = compileMessage<OutputOf<Response>, InputOf<Response>>(
    `${name}Response`,
    declaration.response,
    supportedVersions,
    flexibleVersions,
  );
  return {
    key,
    name,
    minVersion: supportedVersions.from,
    maxVersion: supportedVersions.to,
    advertisedMinVersion: declaration.advertisedFrom ?? supportedVersions.from,
    advertisedMaxVersion: declaration.advertisedTo ?? supportedVersions.to,
    requestFields: declaration.request,
    responseFields: declaration.response,
    isVersionSupported: (version) => includesVersion(supportedVersions, version),
    isFlexible,
    requestHeaderVersion: (version) => requestHeaderVersion(isFlexible(version)),
    responseHeaderVersion: (version) => responseHeaderVersion(key, isFlexible(version)),
    readRequest: (reader, version) => request.read(reader, version),
    writeRequest: (writer, version, body) => request.write(writer, version, body),
    readResponse: (reader, version) => response.read(reader, version),
    writeResponse: (writer, version, body) => response.write(writer, version, body),
  };
}

export function ensureVersionSupported(api: AnyApi, version: number): void {
  if (api.isVersionSupported(version)) return;
  throw new ProtocolError(
    'UNSUPPORTED_VERSION',
    `${api.name} version ${version} is not supported; supported versions: ${api.minVersion}-${api.maxVersion}`,
  );
}
