/**
 * Encodes a metadata record as the value of a log record: frame version, record type and record version as unsigned
 * varints, then the body.
 */
import { ByteReader, ByteWriter, ProtocolError, type RecordSchema } from '@seatlog/kafka-protocol';
import { MetadataError } from '../metadata-error.ts';
import { type MetadataRecord, metadataRecordSchemas } from './metadata-record.ts';

const FRAME_VERSION = 1;

/** A schema has the type of its records as its name, and all their other fields. */
const schemas = metadataRecordSchemas as readonly RecordSchema<object>[];
const schemasByType = new Map(schemas.map((schema) => [schema.name, schema]));
const schemasByKey = new Map(schemas.map((schema) => [schema.apiKey, schema]));

export function encodeMetadataRecord(record: MetadataRecord): Uint8Array {
  const schema = schemasByType.get(record.type) as RecordSchema<object>;
  const writer = new ByteWriter();
  writer.unsignedVarint(FRAME_VERSION);
  writer.unsignedVarint(schema.apiKey ?? -1);
  writer.unsignedVarint(schema.maxVersion);
  schema.write(writer, record, schema.maxVersion);
  return writer.toBytes();
}

/** Throws `MetadataError` UNKNOWN_RECORD or MALFORMED_RECORD. */
export function decodeMetadataRecord(value: Uint8Array): MetadataRecord {
  try {
    const reader = new ByteReader(value);
    const frameVersion = reader.unsignedVarint();
    if (frameVersion !== FRAME_VERSION) throw unknown(`frame version ${frameVersion}`);
    const key = reader.unsignedVarint();
    const version = reader.unsignedVarint();
    const schema = schemasByKey.get(key);
    if (schema === undefined) throw unknown(`record type ${key}`);
    if (version < schema.minVersion || version > schema.maxVersion)
      throw unknown(`version ${version} of record type ${key}`);
    return { type: schema.name, ...schema.read(reader, version) } as MetadataRecord;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    throw new MetadataError('MALFORMED_RECORD', `invalid metadata record: ${error.message}`, error);
  }
}

function unknown(what: string): MetadataError {
  return new MetadataError(
    'UNKNOWN_RECORD',
    `the metadata log contains ${what}, which this release does not support. It comes from a later metadata.version, ` +
      'or from an unsupported feature (quotas, delegation tokens). Open the log with the release that wrote it.',
  );
}
