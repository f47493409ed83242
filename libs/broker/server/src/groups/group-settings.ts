import { defaultGroupConfig, type GroupConfig } from '@seatlog/group-coordinator';
import { GROUP_VERSION_FEATURE, type MetadataImage } from '@seatlog/metadata-quorum';
import type { BrokerConfig } from '../config/broker-config.ts';

const MINUTE_MS = 60_000;

/** In UTF-16 units. Old record versions limit a string to 32,767 bytes, and a unit takes up to three bytes. */
const MAX_OFFSET_METADATA = 10_922;

export function groupSettings({ values }: BrokerConfig): GroupConfig {
  return {
    ...defaultGroupConfig,
    minSessionTimeoutMs: values['group.min.session.timeout.ms'],
    maxSessionTimeoutMs: values['group.max.session.timeout.ms'],
    initialRebalanceDelayMs: values['group.initial.rebalance.delay.ms'],
    maxSize: values['group.max.size'],
    offsetMetadataMaxLength: Math.min(values['offset.metadata.max.bytes'], MAX_OFFSET_METADATA),
    commitTimeoutMs: values['offsets.commit.timeout.ms'],
    offsetsRetentionMs: values['offsets.retention.minutes'] * MINUTE_MS,
    consumerSessionTimeoutMs: values['group.consumer.session.timeout.ms'],
    consumerHeartbeatIntervalMs: values['group.consumer.heartbeat.interval.ms'],
    consumerMaxSize: values['group.consumer.max.size'],
    consumerAssignors: values['group.consumer.assignors'],
    consumerMigrationPolicy: values['group.consumer.migration.policy'],
  };
}

export function isConsumerProtocolEnabled({ values }: BrokerConfig, { features }: MetadataImage): boolean {
  return (
    values['group.coordinator.rebalance.protocols'].includes('consumer') &&
    (features.get(GROUP_VERSION_FEATURE) ?? 0) >= 1
  );
}
