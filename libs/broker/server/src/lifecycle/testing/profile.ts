/**
 * The cluster and the faults of a seed. Each seed has only some types of faults, because among all of them a rare one
 * would never meet the state that it breaks.
 */
import { apis } from '@seatlog/kafka-protocol';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { SETTINGS } from '../../transactions/testing/transaction-cluster.ts';

export const TOPIC = 'seats';
export const PARTITIONS = [0, 1];
/** The partition whose old records the operator deletes. */
export const TRIMMED_PARTITION = 1;

const FAULTS = [
  'kill',
  'power-cut',
  'power-cut-all',
  'wipe',
  'crash-all-and-wipe',
  'stop',
  'pause',
  'cut',
  'isolate',
  'reset',
  'lose-machine',
  'restart-proxy',
  'slow-disk',
  'full-disk',
  'disk-error',
  'corrupt',
  'clock-jump',
  'reassign',
  'move-leaders',
  'change-min-isr',
  'delete-records',
] as const;

export type Fault = (typeof FAULTS)[number];

export interface NetworkProfile {
  readonly maxLatencyMs: number;
  /** The names of the APIs whose messages often take up to `maxSlowMs`, and whose connections often break. */
  readonly unreliableApis: readonly string[];
  readonly maxSlowMs: number;
  /** Whether bits flip in the records that followers fetch. */
  readonly corruptsRecords: boolean;
}

export interface Profile {
  readonly brokers: readonly number[];
  readonly voters: readonly number[];
  readonly replicationFactor: number;
  /** Whether brokers sync each record before they acknowledge it. */
  readonly syncs: boolean;
  readonly allowsUncleanElections: boolean;
  readonly hasElr: boolean;
  /** What happens to old records. Corruption excludes the others, because they could remove the damaged batch. */
  readonly oldRecords: 'kept' | 'compacted' | 'expired' | 'corrupted';
  /** Whether single requests are delayed and lose their responses. Otherwise brokers use their direct handlers. */
  readonly disturbsRequests: boolean;
  readonly network: NetworkProfile;
  /** A type that is listed twice occurs twice as often. */
  readonly faults: readonly Fault[];
  readonly maxFaultIntervalMs: number;
  readonly maxFaultMs: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** The fetches of the metadata log, which share their API with those of followers. */
export const METADATA_FETCH = 'metadata fetch';
/** A session that outlasts the detection of a lost machine. Most seeds have shorter ones, which expire more often. */
export const LONG_SESSION_MS = 3500;
const COMBINED_VOTERS = [
  [1, 2, 3],
  [2, 3, 10],
];
const PEER_APIS = [
  METADATA_FETCH,
  ...[apis.fetch, apis.alterPartition, apis.vote, apis.brokerHeartbeat].map(({ name }) => name),
];

export function pick<Item>(random: SeededRandom, items: readonly Item[]): Item {
  return items[random.below(items.length)] as Item;
}

export function drawProfile(random: SeededRandom): Profile {
  const oldRecords = pick(random, ['kept', 'kept', 'kept', 'compacted', 'compacted', 'expired', 'corrupted'] as const);
  // A damaged batch can be repaired only while the other replicas keep their copies.
  const keepsCopies = oldRecords === 'corrupted';
  const syncs = keepsCopies || random.oneIn(3);
  const allowsUncleanElections = !keepsCopies && random.oneIn(6);
  const brokers = [1, 2, 3, 4, 5].slice(0, pick(random, [3, 3, 3, 3, 4, 5]));
  // The last resort against corruption is an empty disk, with which a voter would forget its votes.
  const voters = pick(random, [[10], [10], [10], [10, 11, 12], ...(keepsCopies ? [] : COMBINED_VOTERS)]);
  const isPossible: Partial<Record<Fault, boolean>> = {
    // A broker that does not sync each record does not rewrite what a failed sync has left in the page cache.
    'disk-error': syncs,
    corrupt: false,
    wipe: !keepsCopies,
    'crash-all-and-wipe': !keepsCopies,
    reassign: !keepsCopies,
    'delete-records': oldRecords !== 'compacted',
  };
  const possible = random.shuffled(FAULTS.filter((fault) => isPossible[fault] ?? true));
  const faults = [...possible.slice(random.below(possible.length - 2)), ...(keepsCopies ? (['corrupt'] as const) : [])];
  const maxFaultIntervalMs = 300 + random.below(1000);
  const settings = {
    ...drawTimeouts(random),
    ...drawLogSettings(random, oldRecords),
    'auto.create.topics.enable': false,
    'unclean.leader.election.enable': allowsUncleanElections,
    ...(syncs && { 'log.flush.interval.messages': 1 }),
  };
  return {
    brokers,
    voters,
    replicationFactor: Math.min(brokers.length, pick(random, [2, 3, 3, 3, 4])),
    syncs,
    allowsUncleanElections,
    hasElr: !random.oneIn(6),
    oldRecords,
    disturbsRequests: random.oneIn(2),
    network: {
      maxLatencyMs: pick(random, [0, 10, 40]),
      unreliableApis: PEER_APIS.filter((name) => random.oneIn(name === apis.alterPartition.name ? 2 : 4)),
      maxSlowMs: pick(random, [300, 1500]),
      corruptsRecords: random.oneIn(5),
    },
    faults: faults.flatMap((fault) => (random.oneIn(3) ? [fault, fault, fault] : fault)),
    maxFaultIntervalMs,
    maxFaultMs: maxFaultIntervalMs * (1 + random.below(3)),
    settings: {
      ...SETTINGS,
      ...Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)])),
    },
  };
}

function drawTimeouts(random: SeededRandom): Record<string, number> {
  return {
    'broker.session.timeout.ms': (random.oneIn(8) ? LONG_SESSION_MS : 700) + random.below(1000),
    'controller.quorum.election.timeout.ms': 300,
    'controller.quorum.election.backoff.max.ms': 300,
    'controller.quorum.fetch.timeout.ms': 700,
    'controller.quorum.request.timeout.ms': 700,
    'replica.lag.time.max.ms': 300 + random.below(1500),
    'replica.fetch.wait.max.ms': 100 + random.below(200),
    'replica.fetch.backoff.ms': 80,
    'replica.socket.timeout.ms': 1000,
  };
}

function drawLogSettings(random: SeededRandom, oldRecords: Profile['oldRecords']): Record<string, number> {
  return {
    'replica.fetch.max.bytes': pick(random, [120, 1000, 100_000]),
    'replica.high.watermark.checkpoint.interval.ms': 200 + random.below(2000),
    'log.flush.offset.checkpoint.interval.ms': 200 + random.below(5000),
    'log.retention.check.interval.ms': 200 + random.below(2000),
    'log.cleaner.backoff.ms': 100 + random.below(1000),
    'log.cleaner.dedupe.buffer.size': 4096,
    ...(oldRecords === 'corrupted' && { 'seatlog.log.scrub.backoff.ms': 500 + random.below(3000) }),
    ...((oldRecords === 'corrupted' || random.oneIn(3)) && { 'seatlog.log.tail.cache.bytes': 0 }),
    ...(random.oneIn(3) && {
      'metadata.log.segment.bytes': 1024,
      'metadata.log.max.record.bytes.between.snapshots': 500 + random.below(2000),
    }),
  };
}
