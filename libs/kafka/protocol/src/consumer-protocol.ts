/**
 * The consumer protocol that is embedded in JoinGroup (subscriptions) and SyncGroup (assignments): an int16 version,
 * then the body. Unknown newer versions are read as the highest known one, because later versions only append fields.
 */
import { ByteReader } from './byte-reader.ts';
import { ProtocolError } from './protocol-error.ts';
import { valueWithVersion } from './schema/coordinator-record.ts';
import { array, bytes, int32, string } from './schema/field.ts';
import { defineRecord, type RecordInput, type RecordOf, type RecordSchema } from './schema/record-schema.ts';

export const CONSUMER_PROTOCOL_TYPE = 'consumer';

export const consumerSubscription = defineRecord({
  name: 'ConsumerProtocolSubscription',
  validVersions: '0-3',
  fields: {
    topics: array('0+', 'string'),
    userData: bytes('0+', { nullable: '0+', default: null }),
    ownedPartitions: array('1+', { topic: string('1+'), partitions: array('1+', 'int32') }, { ignorable: true }),
    generationId: int32('2+', { default: -1, ignorable: true }),
    rackId: string('3+', { nullable: '3+', default: null, ignorable: true }),
  },
});

export const consumerAssignment = defineRecord({
  name: 'ConsumerProtocolAssignment',
  validVersions: '0-3',
  fields: {
    assignedPartitions: array('0+', { topic: string('0+'), partitions: array('0+', 'int32') }),
    userData: bytes('0+', { nullable: '0+', default: null }),
  },
});

export type ConsumerSubscription = RecordOf<typeof consumerSubscription>;
export type ConsumerAssignment = RecordOf<typeof consumerAssignment>;

export function encodeSubscription(
  subscription: RecordInput<typeof consumerSubscription>,
  version: number = consumerSubscription.maxVersion,
): Uint8Array {
  return valueWithVersion(version, consumerSubscription, subscription);
}

export function decodeSubscription(blob: Uint8Array): ConsumerSubscription {
  return decodeVersioned(consumerSubscription, blob);
}

export function encodeAssignment(
  assignment: RecordInput<typeof consumerAssignment>,
  version: number = consumerAssignment.maxVersion,
): Uint8Array {
  return valueWithVersion(version, consumerAssignment, assignment);
}

/** Empty bytes mean no partitions: SyncGroup returns them to a member that has no assignment from the leader. */
export function decodeAssignment(blob: Uint8Array): ConsumerAssignment {
  if (blob.length === 0) return { assignedPartitions: [], userData: null };
  return decodeVersioned(consumerAssignment, blob);
}

function decodeVersioned<Output, Input>(schema: RecordSchema<Output, Input>, blob: Uint8Array): Output {
  const reader = new ByteReader(blob);
  const version = reader.int16();
  if (version < 0) throw new ProtocolError('UNSUPPORTED_VERSION', `invalid ${schema.name} version ${version}`);
  return schema.read(reader, Math.min(version, schema.maxVersion));
}
