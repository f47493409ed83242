/**
 * Sticky and balanced: members keep their partitions as long as the counts differ by at most one, where subscriptions
 * allow it.
 *
 * Cooperative: a partition that moves is not assigned in this rebalance. Its owner revokes it and the group rebalances
 * again, so that a partition never has two owners.
 */
import { partitionKey } from '../partition-sets.ts';
import type { TopicPartition } from '../types.ts';
import {
  compare,
  inStableOrder,
  subscribersByTopic,
  type GroupAssignment,
  type Assignor,
  type AssignorMember,
} from './assignor.ts';

interface MemberShare extends Omit<AssignorMember, 'topics'> {
  readonly topics: ReadonlySet<string>;
  /** In the order in which they were assigned. */
  readonly partitions: Map<string, TopicPartition>;
}

export const cooperativeStickyAssignor: Assignor = {
  name: 'cooperative-sticky',
  cooperative: true,
  assign(members, partitionCounts) {
    const shares = inStableOrder(members).map((member): MemberShare => {
      return { ...member, topics: new Set(member.topics), partitions: new Map() };
    });
    const owners = currentOwners(shares, partitionCounts);
    assignAll(shares, partitionCounts, owners);
    balance(shares);
    return withoutTransfers(shares, owners);
  },
};

/**
 * Returns the owner of each partition according to the latest generation. If two members of that generation claim a
 * partition, it has no owner.
 */
function currentOwners(
  shares: readonly MemberShare[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, MemberShare> {
  const claims = new Map<string, { share: MemberShare | null; generation: number }>();
  for (const share of shares) {
    const { owned, generation, topics } = share;
    for (const partition of owned) {
      if (!topics.has(partition.topic)) continue;
      if (partition.partition >= (partitionCounts.get(partition.topic) ?? 0)) continue;
      const key = partitionKey(partition);
      const other = claims.get(key);
      if (other === undefined || generation > other.generation) claims.set(key, { share, generation });
      else if (generation === other.generation) claims.set(key, { share: null, generation });
    }
  }
  const owners = new Map<string, MemberShare>();
  for (const [key, { share }] of claims) if (share !== null) owners.set(key, share);
  return owners;
}

/** Assigns each partition to its owner, and the others to the subscriber with the fewest partitions. */
function assignAll(
  shares: readonly MemberShare[],
  partitionCounts: ReadonlyMap<string, number>,
  owners: ReadonlyMap<string, MemberShare>,
): void {
  const unassigned: TopicPartition[] = [];
  for (const [topic, count] of [...partitionCounts].sort(([a], [b]) => compare(a, b))) {
    for (let partition = 0; partition < count; partition++) {
      const key = partitionKey({ topic, partition });
      const owner = owners.get(key);
      if (owner === undefined) unassigned.push({ topic, partition });
      else owner.partitions.set(key, { topic, partition });
    }
  }
  const subscribers = subscribersByTopic(shares);
  const subscribersOf = ({ topic }: TopicPartition): readonly MemberShare[] => subscribers.get(topic) ?? [];
  // Assign the partitions with the fewest subscribers first; the others can balance the rest.
  unassigned.sort((a, b) => subscribersOf(a).length - subscribersOf(b).length);
  for (const partition of unassigned) {
    let least: MemberShare | undefined;
    for (const share of subscribersOf(partition)) {
      if (least === undefined || share.partitions.size < least.partitions.size) least = share;
    }
    least?.partitions.set(partitionKey(partition), partition);
  }
}

/**
 * Moves one partition at a time, from the member with the most partitions that can give one to a member with at least
 * two fewer. Terminates because each move lowers the sum of the squared counts.
 */
function balance(shares: readonly MemberShare[]): void {
  // Members that cannot give a partition. They are remembered, because a search takes long if they have many topics.
  const stuck = new Set<MemberShare>();
  for (let hasMoved = true; hasMoved;) {
    const ascending = shares.toSorted((a, b) => a.partitions.size - b.partitions.size);
    const descending = shares.toSorted((a, b) => b.partitions.size - a.partitions.size);
    hasMoved = descending.some((from) => {
      const to = stuck.has(from) ? null : moveOne(from, ascending);
      if (to === null) {
        stuck.add(from);
        return false;
      }
      stuck.delete(to);
      for (const share of stuck) if (canGive(share, from)) stuck.delete(share);
      return true;
    });
  }
}

function canGive(from: MemberShare, to: MemberShare): boolean {
  if (from.partitions.size - to.partitions.size < 2) return false;
  for (const { topic } of from.partitions.values()) {
    if (to.topics.has(topic)) return true;
  }
  return false;
}

/**
 * Moves a partition to the member with the fewest partitions that can take one. Returns that member, or null if there is
 * none. If several partitions can move to equally loaded members, the one that was assigned last moves.
 */
function moveOne(from: MemberShare, ascending: readonly MemberShare[]): MemberShare | null {
  let maxSize = from.partitions.size - 2;
  let best: { readonly partition: TopicPartition; readonly to: MemberShare } | null = null;
  const topics = new Set<string>();
  for (const partition of [...from.partitions.values()].reverse()) {
    if (ascending[0] === undefined || ascending[0].partitions.size > maxSize) break;
    if (topics.has(partition.topic)) continue;
    topics.add(partition.topic);
    for (const to of ascending) {
      if (to.partitions.size > maxSize) break;
      if (!to.topics.has(partition.topic)) continue;
      best = { partition, to };
      maxSize = to.partitions.size - 1;
      break;
    }
  }
  if (best === null) return null;
  const key = partitionKey(best.partition);
  from.partitions.delete(key);
  best.to.partitions.set(key, best.partition);
  return best.to;
}

function withoutTransfers(shares: readonly MemberShare[], owners: ReadonlyMap<string, MemberShare>): GroupAssignment {
  return new Map(
    shares.map((share) => {
      const retained = [...share.partitions].filter(([key]) => (owners.get(key) ?? share) === share);
      const partitions = retained.map(([, partition]) => partition);
      return [share.memberId, partitions.sort((a, b) => compare(a.topic, b.topic) || a.partition - b.partition)];
    }),
  );
}
