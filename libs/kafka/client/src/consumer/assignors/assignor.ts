/** Assigns the partitions of a group to its members. Runs only on the group leader. */
import type { AssignorName, TopicPartition } from '../types.ts';

export interface AssignorMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly topics: readonly string[];
  /** Partitions that the member reports as owned. */
  readonly owned: readonly TopicPartition[];
  readonly generation: number;
}

/** Assigned partitions by member id. */
export type GroupAssignment = Map<string, TopicPartition[]>;

export interface Assignor {
  /** Protocol name in JoinGroup requests. All members of a group must have at least one assignor in common. */
  readonly name: AssignorName;
  /** Whether members keep their partitions during a rebalance and revoke only those that move. */
  readonly cooperative: boolean;
  /** `partitionCounts` does not contain topics that do not exist. */
  assign(members: readonly AssignorMember[], partitionCounts: ReadonlyMap<string, number>): GroupAssignment;
}

/**
 * Sorts static members first, by instance id, then the others by member id. The order is the same in every generation.
 */
export function inStableOrder(members: readonly AssignorMember[]): AssignorMember[] {
  return members.toSorted((a, b) => {
    if (a.groupInstanceId !== null && b.groupInstanceId !== null) {
      return compare(a.groupInstanceId, b.groupInstanceId);
    }
    if (a.groupInstanceId !== null) return -1;
    if (b.groupInstanceId !== null) return 1;
    return compare(a.memberId, b.memberId);
  });
}

export function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function emptyAssignment(members: readonly AssignorMember[]): GroupAssignment {
  return new Map(members.map(({ memberId }) => [memberId, []]));
}

/** Returns the subscribers of each topic in the order of `members`. The topics are sorted by name. */
export function subscribersByTopic<Member extends { readonly topics: Iterable<string> }>(
  members: readonly Member[],
): Map<string, Member[]> {
  const subscribers = new Map<string, Member[]>();
  for (const member of members) {
    for (const topic of new Set(member.topics)) {
      subscribers.getOrInsert(topic, []).push(member);
    }
  }
  return new Map([...subscribers].sort(([a], [b]) => compare(a, b)));
}
