/**
 * Chooses the brokers for the replicas of new partitions.
 *
 * Brokers form a ring in which racks alternate; within a rack, unfenced brokers come first. The first replicas of
 * successive partitions advance around the ring, which distributes leaders evenly. The other replicas are the next
 * brokers in other racks. Their distance grows by one with each full round, so that the partitions of a failed leader
 * do not all move to the same broker. Each partition uses as many racks as possible. A fenced broker is never the
 * first replica, because the partition would have no leader.
 */
import type { Random } from '@seatlog/runtime';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { BrokerRegistration, MetadataImage } from '../image/metadata-image.ts';
import { ApiError } from './controller-result.ts';

export interface PlacementRequest {
  readonly partitions: number;
  readonly replicationFactor: number;
  /** Index of the first new partition in its topic, so that added partitions continue the rotation. Default 0. */
  readonly firstPartition?: number;
}

export function placeReplicas(
  image: MetadataImage,
  { partitions, replicationFactor, firstPartition = 0 }: PlacementRequest,
  random: Random,
): readonly (readonly number[])[] {
  const usable = [...image.brokers.values()].filter((broker) => !broker.inControlledShutdown);
  checkFactor(usable, replicationFactor);
  const ring = interleaveRacks(usable);
  const leaders = ring.filter((broker) => !broker.fenced);
  const start = random.uint32() % leaders.length;
  const placed: number[][] = [];
  for (let index = firstPartition; index < firstPartition + partitions; index += 1) {
    const first = leaders[(start + index) % leaders.length];
    if (first === undefined) throw new RangeError('the broker ring is empty');
    const round = Math.floor(index / leaders.length);
    placed.push(chooseReplicas(ring, first, round, replicationFactor));
  }
  return placed;
}

function checkFactor(usable: readonly BrokerRegistration[], replicationFactor: number): void {
  if (usable.length < replicationFactor) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The target replication factor of ${replicationFactor} cannot be reached because only ${usable.length} broker(s) are registered.`,
    );
  }
  if (usable.every((broker) => broker.fenced)) {
    throw new ApiError(ErrorCode.INVALID_REPLICATION_FACTOR, 'All brokers are currently fenced.');
  }
}

function interleaveRacks(brokers: readonly BrokerRegistration[]): readonly BrokerRegistration[] {
  const racks = new Map<string, BrokerRegistration[]>();
  for (const broker of [...brokers].sort((a, b) => Number(a.fenced) - Number(b.fenced) || a.id - b.id)) {
    racks.getOrInsert(broker.rack ?? '', []).push(broker);
  }
  const sorted = [...racks].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, members]) => members);
  const ring: BrokerRegistration[] = [];
  for (let depth = 0; ring.length < brokers.length; depth += 1) {
    for (const rack of sorted) {
      const broker = rack[depth];
      if (broker !== undefined) ring.push(broker);
    }
  }
  return ring;
}

function chooseReplicas(
  ring: readonly BrokerRegistration[],
  first: BrokerRegistration,
  round: number,
  count: number,
): number[] {
  const position = ring.indexOf(first);
  const others = [...ring.slice(position + 1), ...ring.slice(0, position)];
  const shift = others.length === 0 ? 0 : round % others.length;
  const candidates = [...others.slice(shift), ...others.slice(0, shift)];
  const chosen = [first];
  const rackUse = new Map<string, number>([[first.rack ?? '', 1]]);
  while (chosen.length < count) {
    const next = nextBroker(candidates, chosen, rackUse);
    if (next === undefined) throw new RangeError(`the ring has fewer than ${count} brokers`);
    chosen.push(next);
    rackUse.set(next.rack ?? '', (rackUse.get(next.rack ?? '') ?? 0) + 1);
  }
  return chosen.map((broker) => broker.id);
}

/** Returns the next replica's broker: least used rack first, then unfenced before fenced, then ring order. */
function nextBroker(
  candidates: readonly BrokerRegistration[],
  chosen: readonly BrokerRegistration[],
  rackUse: ReadonlyMap<string, number>,
): BrokerRegistration | undefined {
  let best: BrokerRegistration | undefined;
  let bestCost = Number.POSITIVE_INFINITY;
  for (const broker of candidates) {
    if (chosen.includes(broker)) continue;
    const cost = (rackUse.get(broker.rack ?? '') ?? 0) * 2 + Number(broker.fenced);
    if (cost < bestCost) {
      best = broker;
      bestCost = cost;
    }
  }
  return best;
}
