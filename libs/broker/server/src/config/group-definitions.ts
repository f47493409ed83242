import { int, list, long, oneOf, short } from './value-types.ts';

const MINUTE_MS = 60_000;

export const groupDefinitions = {
  'group.min.session.timeout.ms': int(6000, { min: 0 }, 'Minimum session timeout of a group member.'),
  'group.max.session.timeout.ms': int(30 * MINUTE_MS, { min: 0 }, 'Maximum session timeout of a group member.'),
  'group.initial.rebalance.delay.ms': int(
    3000,
    { min: 0 },
    'Time that an empty group waits for more members before its first rebalance.',
  ),
  'group.max.size': int(2_147_483_647, { min: 1 }, 'Maximum number of members in a group.'),
  'group.consumer.session.timeout.ms': int(
    45_000,
    { min: 1 },
    'Session timeout of groups that use the consumer protocol.',
  ),
  'group.consumer.heartbeat.interval.ms': int(
    5000,
    { min: 1 },
    'Heartbeat interval of groups that use the consumer protocol.',
  ),
  'group.consumer.min.session.timeout.ms': int(45_000, { min: 1 }, 'Minimum of group.consumer.session.timeout.ms.'),
  'group.consumer.max.session.timeout.ms': int(60_000, { min: 1 }, 'Maximum of group.consumer.session.timeout.ms.'),
  'group.consumer.min.heartbeat.interval.ms': int(5000, { min: 1 }, 'Minimum of group.consumer.heartbeat.interval.ms.'),
  'group.consumer.max.heartbeat.interval.ms': int(
    15_000,
    { min: 1 },
    'Maximum of group.consumer.heartbeat.interval.ms.',
  ),
  'group.consumer.max.size': int(
    2_147_483_647,
    { min: 1 },
    'Maximum number of members in a group that uses the consumer protocol.',
  ),
  'group.consumer.assignors': list(
    ['uniform', 'range'],
    'Assignors that members can choose. The first is the default.',
    ['uniform', 'range'],
  ),
  'group.consumer.migration.policy': oneOf(
    ['bidirectional', 'upgrade', 'downgrade', 'disabled'],
    'bidirectional',
    'Directions in which a group with members can change its protocol. An upgrade is from classic to consumer.',
  ),
  'offset.metadata.max.bytes': int(4096, { min: 0 }, 'Maximum size of the metadata of a committed offset.'),
  'offsets.topic.num.partitions': int(50, { min: 1 }, 'Number of partitions of __consumer_offsets.'),
  'offsets.topic.replication.factor': short(3, { min: 1 }, 'Replication factor of __consumer_offsets.'),
  'offsets.topic.segment.bytes': int(104_857_600, { min: 14 }, 'Segment size of __consumer_offsets.'),
  'offsets.topic.compression.codec': int(
    0,
    { min: 0, max: 4 },
    'Compression codec of the batches in __consumer_offsets.',
  ),
  'offsets.load.buffer.size': int(
    5_242_880,
    { min: 1 },
    'Bytes per read while a partition of __consumer_offsets is loaded.',
  ),
  'offsets.commit.timeout.ms': int(5000, { min: 1 }, 'Maximum time that an offset commit waits for replication.'),
  'offsets.retention.minutes': int(10_080, { min: 1 }, 'Retention time of the offsets of an empty group.'),
  'offsets.retention.check.interval.ms': long(600_000, { min: 1 }, 'Interval between checks for expired offsets.'),
  'group.coordinator.rebalance.protocols': list(['classic', 'consumer'], 'Enabled group protocols.', [
    'classic',
    'consumer',
  ]),
} as const;
