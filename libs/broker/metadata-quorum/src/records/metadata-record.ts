/**
 * The records of `__cluster_metadata-0` as plain objects, discriminated by `type`. Their types are inferred from
 * their schemas.
 *
 * Field names and meanings are Kafka's. Uuids are in their 22-character base64 form. Objects are always complete; the
 * builders below fill in the fields that a writer usually omits.
 */
import type { Immutable, RecordOf } from '@seatlog/kafka-protocol';
import * as brokerRecords from './broker-records.ts';
import * as clusterRecords from './cluster-records.ts';
import * as securityRecords from './security-records.ts';
import * as topicRecords from './topic-records.ts';

/** Directory id of a replica that its broker has not assigned to a log directory yet. */
export const UNASSIGNED_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ';

export const metadataRecordSchemas = Object.values({
  ...brokerRecords,
  ...clusterRecords,
  ...securityRecords,
  ...topicRecords,
});

type PlainRecord<Schema> = Schema extends { readonly name: infer Type }
  ? { readonly type: Type } & Immutable<RecordOf<Schema>>
  : never;

export type MetadataRecord = PlainRecord<(typeof metadataRecordSchemas)[number]>;
type OfType<Type extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: Type }>;

export type RegisterBrokerRecord = OfType<'RegisterBrokerRecord'>;
export type BrokerRegistrationChangeRecord = OfType<'BrokerRegistrationChangeRecord'>;
export type PartitionRecord = OfType<'PartitionRecord'>;
export type PartitionChangeRecord = OfType<'PartitionChangeRecord'>;
export type RemoveTopicRecord = OfType<'RemoveTopicRecord'>;
export type ConfigRecord = OfType<'ConfigRecord'>;
export type AccessControlEntryRecord = OfType<'AccessControlEntryRecord'>;
export type UserScramCredentialRecord = OfType<'UserScramCredentialRecord'>;

export type Endpoint = RegisterBrokerRecord['endPoints'][number];
export type FeatureRange = RegisterBrokerRecord['features'][number];
export type Acl = Omit<AccessControlEntryRecord, 'type' | 'id'>;

export const LEADER_UNCHANGED = -2;
export const RECOVERY_STATE_UNCHANGED = -1;

export function partitionChange(
  topicId: string,
  partitionId: number,
  change: Partial<Omit<PartitionChangeRecord, 'type' | 'topicId' | 'partitionId'>>,
): PartitionChangeRecord {
  return {
    type: 'PartitionChangeRecord',
    topicId,
    partitionId,
    isr: null,
    leader: LEADER_UNCHANGED,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: RECOVERY_STATE_UNCHANGED,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
    ...change,
  };
}

export function brokerRegistrationChange(
  brokerId: number,
  brokerEpoch: number,
  change: Partial<Omit<BrokerRegistrationChangeRecord, 'type' | 'brokerId' | 'brokerEpoch'>>,
): BrokerRegistrationChangeRecord {
  return {
    type: 'BrokerRegistrationChangeRecord',
    brokerId,
    brokerEpoch,
    fenced: 0,
    inControlledShutdown: 0,
    logDirs: [],
    ...change,
  };
}
