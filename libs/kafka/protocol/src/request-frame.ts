import { type Api, type AnyApi, ensureVersionSupported } from './api.ts';
import { ByteReader } from './byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';
import { apiByKey } from './messages/index.ts';
import { skipTags } from './schema/struct-codec.ts';

const SIZE_BYTES = 4;

export interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Undefined if the API key is unknown. The connection must then be closed. */
  readonly api: AnyApi | undefined;
  /**
   * Whether `api` supports this version. If not, respond to ApiVersions with version 0, and close the connection for
   * any other API.
   */
  readonly isSupported: boolean;
  /** Position of the body in the frame. Only valid if `isSupported` is true. */
  readonly bodyPosition: number;
}

/** Returns the chunks of a request frame, size prefix included. Record bytes are not copied. */
export function encodeRequest<RequestIn>(
  api: Api<unknown, unknown, RequestIn, never>,
  version: number,
  correlationId: number,
  clientId: string | null,
  body: RequestIn,
): Uint8Array[] {
  ensureVersionSupported(api, version);
  const writer = new ByteWriter();
  writer.int32(0);
  writer.int16(api.key);
  writer.int16(version);
  writer.int32(correlationId);
  writer.nullableString(clientId);
  if (api.requestHeaderVersion(version) === 2) writer.unsignedVarint(0);
  api.writeRequest(writer, version, body);
  writer.patchInt32(0, writer.length - SIZE_BYTES);
  return writer.toChunks();
}

/**
 * Decodes the header of a frame without its size prefix. Does not throw for an unknown key or version, because the
 * right reaction depends on the API; throws only if the bytes are not a header.
 */
export function decodeRequestHeader(frame: Uint8Array): RequestHeader {
  const reader = new ByteReader(frame);
  const apiKey = reader.int16();
  const apiVersion = reader.int16();
  const correlationId = reader.int32();
  const api = apiByKey(apiKey);
  const isSupported = api !== undefined && api.isVersionSupported(apiVersion);
  // The client id is never compact, not even in the flexible header.
  const clientId = isSupported ? reader.nullableString() : null;
  if (isSupported && api.requestHeaderVersion(apiVersion) === 2) skipTags(reader);
  return {
    apiKey,
    apiVersion,
    correlationId,
    clientId,
    api,
    isSupported,
    bodyPosition: reader.position,
  };
}

/** Ignores bytes after the body, like Kafka. Byte fields are views of the frame. */
export function decodeRequestBody<Request>(
  api: Api<Request, unknown, never, never>,
  header: RequestHeader,
  frame: Uint8Array,
): Request {
  ensureVersionSupported(api, header.apiVersion);
  return api.readRequest(new ByteReader(frame, header.bodyPosition), header.apiVersion);
}
