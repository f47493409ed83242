/**
 * The cluster and the faults of a seed. Each seed has only some types of faults, because among all of them a rare one
 * would never meet the state that it breaks.
 */
import type { SeededRandom } from '@seatlog/runtime/testing';
import { BROKERS, SETTINGS } from '../../transactions/testing/transaction-cluster.ts';

export const TOPIC = 'seats';
export const PARTITIONS = [0, 1];
/** The partition whose old records the operator deletes. */
export const TRIMMED_PARTITION = 1;

const FAULTS = [
  'kill',
  'power-cut',
  'power-cut-all',
  'stop',
  'pause',
  'cut',
  'isolate',
  'slow-disk',
  'full-disk',
  'disk-error',
  'reassign',
  'elect-preferred',
  'change-min-isr',
  'delete-records',
] as const;

export type Fault = (typeof FAULTS)[number];

export interface Profile {
  readonly voters: readonly number[];
  readonly replicationFactor: number;
  readonly minInsyncReplicas: number;
  /** Whether brokers sync each record before they acknowledge it. */
  readonly syncs: boolean;
  readonly allowsUncleanElections: boolean;
  /** Whether single requests are delayed and lose their responses. Otherwise brokers use their direct handlers. */
  readonly disturbsRequests: boolean;
  /** A type that is listed twice occurs twice as often. */
  readonly faults: readonly Fault[];
  readonly maxFaultIntervalMs: number;
  readonly maxFaultMs: number;
  readonly settings: Readonly<Record<string, string>>;
}

export function pick<Item>(random: SeededRandom, items: readonly Item[]): Item {
  return items[random.below(items.length)] as Item;
}

export function drawProfile(random: SeededRandom): Profile {
  const syncs = random.oneIn(2);
  const allowsUncleanElections = random.oneIn(8);
  // A broker that does not sync each record does not rewrite what a failed sync has left in the page cache.
  const possible = random.shuffled(FAULTS.filter((fault) => syncs || fault !== 'disk-error'));
  const maxFaultIntervalMs = 400 + random.below(1000);
  const settings = {
    'auto.create.topics.enable': false,
    'unclean.leader.election.enable': allowsUncleanElections,
    'broker.session.timeout.ms': 700 + random.below(1000),
    'controller.quorum.election.timeout.ms': 300,
    'controller.quorum.election.backoff.max.ms': 300,
    'controller.quorum.fetch.timeout.ms': 700,
    'controller.quorum.request.timeout.ms': 700,
    'replica.lag.time.max.ms': 300 + random.below(1500),
    'replica.fetch.wait.max.ms': 100 + random.below(200),
    'replica.fetch.backoff.ms': 80,
    'replica.fetch.max.bytes': pick(random, [120, 1000, 100_000]),
    'replica.socket.timeout.ms': 1000,
    'replica.high.watermark.checkpoint.interval.ms': 200 + random.below(2000),
    ...(syncs && { 'log.flush.interval.messages': 1 }),
    ...(random.oneIn(3) && {
      'metadata.log.segment.bytes': 1024,
      'metadata.log.max.record.bytes.between.snapshots': 500 + random.below(2000),
    }),
  };
  return {
    voters: pick(random, [[10], [10], [10, 11, 12], BROKERS]),
    replicationFactor: random.oneIn(5) ? 2 : 3,
    minInsyncReplicas: pick(random, [1, 2, 2]),
    syncs,
    allowsUncleanElections,
    disturbsRequests: random.oneIn(2),
    faults: possible
      .slice(random.below(possible.length - 2))
      .flatMap((fault) => (random.oneIn(3) ? [fault, fault, fault] : fault)),
    maxFaultIntervalMs,
    maxFaultMs: maxFaultIntervalMs * (1 + random.below(3)),
    settings: {
      ...SETTINGS,
      ...Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)])),
    },
  };
}
