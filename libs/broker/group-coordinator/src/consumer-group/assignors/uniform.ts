import type { SubscribedTopic } from '../consumer-group-snapshot.ts';
import type { Assignor, AssignorMember } from './assignor.ts';

interface Share extends AssignorMember {
  readonly partitions: Map<string, number[]>;
  size: number;
}

/**
 * Balances the total number of partitions. Members keep their partitions, except those that can go to a subscriber
 * with at least two fewer.
 */
export const uniformAssignor: Assignor = (members, topics) => {
  const shares = members.map((member): Share => ({ ...member, partitions: new Map(), size: 0 }));
  const remainders = topics.map((topic) => keepPrevious(shares, topic));
  // Topics with few subscribers come first, because the others can even out the result.
  remainders.sort((a, b) => a.subscribers.length - b.subscribers.length);
  for (const { topicId, subscribers, unassigned } of remainders) {
    if (subscribers.length === 0) continue;
    for (const index of unassigned) {
      const smallest = subscribers.reduce((a, b) => (b.size < a.size ? b : a));
      add(smallest, topicId, index);
    }
  }
  let hasMoved = true;
  while (hasMoved) hasMoved = balance(shares);
  return shares.map(({ partitions }) => partitions);
};

function keepPrevious(shares: readonly Share[], { topicId, numPartitions }: SubscribedTopic) {
  const subscribers = shares.filter(({ topicIds }) => topicIds.has(topicId));
  const unassigned = new Set(Array.from({ length: numPartitions }, (_, index) => index));
  for (const share of subscribers) {
    for (const index of share.previous.get(topicId) ?? []) if (unassigned.delete(index)) add(share, topicId, index);
  }
  return { topicId, subscribers, unassigned };
}

/** Takes partitions from the largest share until no other can accept one. Returns whether any partition has moved. */
function balance(shares: readonly Share[]): boolean {
  const bySize = (a: Share, b: Share): number => a.size - b.size;
  const candidates = shares.toSorted(bySize);
  let hasMoved = false;
  for (let largest = candidates.at(-1); largest !== undefined; largest = candidates.at(-1)) {
    if (moveOne(largest, candidates)) {
      hasMoved = true;
      candidates.sort(bySize);
    } else {
      candidates.pop();
    }
  }
  return hasMoved;
}

function moveOne(source: Share, ascending: readonly Share[]): boolean {
  for (const receiver of ascending) {
    if (receiver.size + 1 >= source.size) break;
    for (const [topicId, indexes] of source.partitions) {
      const index = receiver.topicIds.has(topicId) ? indexes.pop() : undefined;
      if (index === undefined) continue;
      // The topics take turns, so that a new member does not receive one whole topic.
      source.partitions.delete(topicId);
      if (indexes.length > 0) source.partitions.set(topicId, indexes);
      source.size -= 1;
      add(receiver, topicId, index);
      return true;
    }
  }
  return false;
}

function add(share: Share, topicId: string, index: number): void {
  const indexes = share.partitions.getOrInsert(topicId, []);
  indexes.push(index);
  share.size += 1;
}
