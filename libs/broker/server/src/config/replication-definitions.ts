import { int, long, oneOf } from './value-types.ts';

const LEADER_SELECTOR = 'org.apache.kafka.common.replica.LeaderSelector';
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

export const replicationDefinitions = {
  'replica.lag.time.max.ms': long(
    30_000,
    { min: 1 },
    'Time that a follower may lag before it is removed from the ISR.',
  ),
  'replica.fetch.wait.max.ms': int(500, { min: 0 }, 'Maximum time that a follower fetch waits for data.'),
  'replica.fetch.min.bytes': int(1, { min: 0 }, 'Minimum bytes that a follower fetch waits for.'),
  'replica.fetch.max.bytes': int(1_048_576, { min: 0 }, 'Maximum bytes per partition in a follower fetch.'),
  'replica.fetch.response.max.bytes': int(10_485_760, { min: 0 }, 'Maximum bytes of a follower fetch response.'),
  'replica.fetch.backoff.ms': int(1000, { min: 0 }, 'Maximum backoff of a replica fetcher after an error.'),
  'replica.socket.timeout.ms': int(30_000, { min: 1 }, 'Timeout of the requests of a replica fetcher.'),
  'replica.selector.class': oneOf(
    [LEADER_SELECTOR, RACK_AWARE_SELECTOR],
    LEADER_SELECTOR,
    'Selects the replica for consumers that send their rack: the leader, or a replica in the same rack.',
  ),
  'num.replica.fetchers': int(1, { min: 1 }, 'Number of fetchers per leader broker.'),
  'replica.high.watermark.checkpoint.interval.ms': long(
    5000,
    { min: 1 },
    'Interval between checkpoints of the high watermarks.',
  ),
} as const;
