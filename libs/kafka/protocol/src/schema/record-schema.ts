/**
 * Schemas of the structures that Kafka stores in records: metadata records, keys and values of the offsets topic, and
 * the consumer protocol. They are declared like APIs, but have no frame and no header.
 *
 *     const partitionRecord = defineRecord({
 *       name: 'PartitionRecord', apiKey: 3, validVersions: '0-2', flexibleVersions: '0+',
 *       fields: { partitionId: int32('0+', { default: -1 }), topicId: uuid('0+') },
 *     });
 *     const bytes = partitionRecord.encode({ topicId }, 2);
 */
import { ByteReader } from '../byte-reader.ts';
import { ByteWriter } from '../byte-writer.ts';
import type { Fields, InputOf, OutputOf } from './field.ts';
import { compileMessage } from './message-codec.ts';
import { NO_VERSIONS, parseVersions, type VersionRange } from './version-range.ts';

export interface RecordDeclaration<F extends Fields, Name extends string = string> {
  readonly name: Name;
  readonly apiKey?: number;
  /** Needs an upper bound: `0-2` or `0`. */
  readonly validVersions: VersionRange;
  readonly flexibleVersions?: VersionRange;
  readonly fields: F;
}

export interface RecordSchema<Output, Input = Output> {
  readonly name: string;
  readonly apiKey: number | null;
  readonly minVersion: number;
  readonly maxVersion: number;
  encode(body: Input, version: number): Uint8Array;
  /** Decodes a body without a version. Ignores bytes after it, like Kafka. */
  decode(bytes: Uint8Array, version: number): Output;
  /** `write` and `read` are for callers that store other data before or after the body. */
  write(writer: ByteWriter, body: Input, version: number): void;
  read(reader: ByteReader, version: number): Output;
}

export type RecordOf<S> = S extends RecordSchema<infer Output, infer _Input> ? Output : never;
export type RecordInput<S> = S extends RecordSchema<infer _Output, infer Input> ? Input : never;

export function defineRecord<F extends Fields, Name extends string>(
  declaration: RecordDeclaration<F, Name>,
): RecordSchema<OutputOf<F>, InputOf<F>> & { readonly name: Name } {
  const supportedVersions = parseVersions(declaration.validVersions);
  const flexibleVersions =
    declaration.flexibleVersions === undefined ? NO_VERSIONS : parseVersions(declaration.flexibleVersions);
  const codec = compileMessage<OutputOf<F>, InputOf<F>>(
    declaration.name,
    declaration.fields,
    supportedVersions,
    flexibleVersions,
  );
  return {
    name: declaration.name,
    apiKey: declaration.apiKey ?? null,
    minVersion: supportedVersions.from,
    maxVersion: supportedVersions.to,
    encode: (body, version) => {
      const writer = new ByteWriter();
      codec.write(writer, version, body);
      return writer.toBytes();
    },
    decode: (bytes, version) => codec.read(new ByteReader(bytes), version),
    write: (writer, body, version) => codec.write(writer, version, body),
    read: (reader, version) => codec.read(reader, version),
  };
}
