export type AssignorName = 'uniform' | 'range';

/** Limits of the group coordinator, with the Kafka settings that they correspond to. */
export interface GroupConfig {
  /** `group.min.session.timeout.ms`: members with a lower timeout are rejected. */
  readonly minSessionTimeoutMs: number;
  /** `group.max.session.timeout.ms`: members with a higher timeout are rejected. */
  readonly maxSessionTimeoutMs: number;
  /** `group.initial.rebalance.delay.ms`: how long an empty group waits for more members before its first rebalance. */
  readonly initialRebalanceDelayMs: number;
  /** `group.max.size`: maximum number of members in a group. */
  readonly maxSize: number;
  /** Maximum time that a member without a generation can wait for its join to complete. */
  readonly newMemberJoinTimeoutMs: number;
  /** Maximum number of member ids per group that were assigned but not yet used to join. */
  readonly maxPendingMembers: number;
  /** `offset.metadata.max.bytes`: maximum length of the metadata of a committed offset. */
  readonly offsetMetadataMaxLength: number;
  /** `offsets.commit.timeout.ms`: time after which a write that is not replicated is reported as failed. */
  readonly commitTimeoutMs: number;
  /** `offsets.retention.minutes`, in milliseconds: how long unused offsets are kept. */
  readonly offsetsRetentionMs: number;
  /** `group.consumer.session.timeout.ms`: time without a heartbeat after which a member is removed. */
  readonly consumerSessionTimeoutMs: number;
  /** `group.consumer.heartbeat.interval.ms`: interval that members receive in each response. */
  readonly consumerHeartbeatIntervalMs: number;
  /** `group.consumer.max.size`: maximum number of members in a group with the consumer protocol. */
  readonly consumerMaxSize: number;
  /** `group.consumer.assignors`: at least one; the first is the default. */
  readonly consumerAssignors: readonly AssignorName[];
  /** `group.consumer.migration.policy`: in which directions a group with members can change its protocol. */
  readonly consumerMigrationPolicy: 'bidirectional' | 'upgrade' | 'downgrade' | 'disabled';
}

const MINUTE_MS = 60_000;

/** Kafka's defaults. */
export const defaultGroupConfig: GroupConfig = {
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 30 * MINUTE_MS,
  initialRebalanceDelayMs: 3000,
  maxSize: 2_147_483_647,
  newMemberJoinTimeoutMs: 5 * MINUTE_MS,
  maxPendingMembers: 10_000,
  offsetMetadataMaxLength: 4096,
  commitTimeoutMs: 5000,
  offsetsRetentionMs: 10_080 * MINUTE_MS,
  consumerSessionTimeoutMs: 45_000,
  consumerHeartbeatIntervalMs: 5000,
  consumerMaxSize: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  consumerMigrationPolicy: 'bidirectional',
};
