/**
 * Cluster metadata: the records of `__cluster_metadata-0`, the quorum that replicates them (`QuorumReplica`), the
 * image built from them, and the operations of the controller.
 *
 * This library is pure: it uses no clock, disk or network. The caller must:
 * - run controller operations one after another, each on an image with the records of all earlier ones;
 * - append the records of an operation as one batch that starts at `image.lastOffset + 1`, because broker epochs are
 *   offsets;
 * - send the response of an operation only after its records are committed, and applied if the client expects to see
 *   the change.
 */
export * from './controller/acls.ts';
export * from './controller/alter-configs.ts';
export * from './controller/alter-partition.ts';
export * from './controller/assign-replicas-to-dirs.ts';
export * from './controller/broker-lifecycle.ts';
export type { ConfigSchema } from './controller/config-schema.ts';
export * from './controller/create-partitions.ts';
export type { BrokerCapacities, BrokerCapacity } from './controller/broker-capacity.ts';
export * from './controller/create-topics.ts';
export type { ControllerResult } from './controller/controller-result.ts';
export * from './controller/delete-topics.ts';
export * from './controller/elect-leaders.ts';
export * from './controller/features.ts';
export * from './controller/producer-ids.ts';
export { randomUuid } from './controller/random-uuid.ts';
export * from './controller/reassign-partitions.ts';
export {
  GROUP_OFFSETS_TOPIC,
  isInternalTopic,
  METADATA_TOPIC,
  TRANSACTION_STATE_TOPIC,
  validateTopicName,
} from './controller/topic-name.ts';
export * from './controller/scram-credentials.ts';
export type { ReplicaLog } from './controller/replica-logs.ts';
export * from './controller/unclean-recovery.ts';
export * from './controller/update-features.ts';
export * from './image/metadata-delta.ts';
export * from './image/metadata-image.ts';
export { imageRecords } from './image/image-records.ts';
export * from './metadata-error.ts';
export * from './metadata/quorum-controller.ts';
export { MetadataBatchLoader } from './metadata/metadata-batch-loader.ts';
export * from './metadata/election-state.ts';
export * from './metadata/snapshot.ts';
export type * from './raft/quorum-description.ts';
export type * from './raft/quorum-effects.ts';
export type * from './raft/quorum-events.ts';
export type * from './raft/quorum-log.ts';
export * from './raft/quorum-messages.ts';
export * from './raft/quorum-replica.ts';
export * from './raft/quorum-settings.ts';
export type * from './records/control-records.ts';
export { decodeMetadataRecord } from './records/record-frame.ts';
export * from './records/metadata-batch.ts';
export * from './records/metadata-record.ts';
