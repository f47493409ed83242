import type { AssignorName } from '../config.ts';
import type { Assignor } from './assignors/assignor.ts';
import { rangeAssignor } from './assignors/range.ts';
import { uniformAssignor } from './assignors/uniform.ts';
import {
  type ClusterTopics,
  type ConsumerGroupSnapshot,
  type SubscribedTopic,
  subscribedTopicNames,
  topicNamesOf,
  withNextEpoch,
} from './consumer-group-snapshot.ts';
import { byTopic, haveSameKeys, partitionIds } from './partitions.ts';

const ASSIGNORS: Readonly<Record<AssignorName, Assignor>> = { uniform: uniformAssignor, range: rangeAssignor };

/** Computes the targets if the group epoch or the subscribed topics have changed (M3). */
export function updateTargetAssignment(
  group: ConsumerGroupSnapshot,
  clusterTopics: ClusterTopics,
  assignors: readonly AssignorName[],
): ConsumerGroupSnapshot {
  const isAssigned = group.assignmentEpoch === group.groupEpoch;
  if (isAssigned && group.clusterTopics === clusterTopics) return group;
  const topics = subscribedTopics(group, clusterTopics);
  const hasSameTopics = JSON.stringify(topics) === JSON.stringify(group.topics);
  const updated = { ...group, clusterTopics, topics: hasSameTopics ? group.topics : topics };
  if (isAssigned && hasSameTopics) return updated;
  return assign(isAssigned ? withNextEpoch(updated) : updated, ASSIGNORS[electAssignor(group, assignors)]);
}

export function subscribedTopics(
  group: ConsumerGroupSnapshot,
  clusterTopics: ClusterTopics,
): readonly SubscribedTopic[] {
  return [...subscribedTopicNames(group)].sort().flatMap((topicName) => {
    const topic = clusterTopics.get(topicName);
    return topic === undefined ? [] : [{ topicId: topic.id, topicName, numPartitions: topic.partitions.length }];
  });
}

/** Returns the assignor that the largest number of members prefer. The order of the config breaks ties. */
export function electAssignor(group: ConsumerGroupSnapshot, assignors: readonly AssignorName[]): AssignorName {
  const voters = Map.groupBy(group.members.values(), ({ metadata }) => metadata.serverAssignor);
  const votes = (name: AssignorName): number => voters.get(name)?.length ?? 0;
  return assignors.reduce((a, b) => (votes(b) > votes(a) ? b : a));
}

function assign(group: ConsumerGroupSnapshot, assignor: Assignor): ConsumerGroupSnapshot {
  const topicIds = new Map(group.topics.map(({ topicName, topicId }) => [topicName, topicId]));
  const sorted = [...group.members].sort(([a], [b]) => (a < b ? -1 : 1));
  const assignments = assignor(
    sorted.map(([, member]) => ({
      topicIds: new Set(topicNamesOf(group, member).flatMap((name) => topicIds.get(name) ?? [])),
      previous: new Map(byTopic(member.target).map(({ topicId, partitions }) => [topicId, partitions])),
    })),
    group.topics,
  );
  const members = sorted.map(([memberId, member], index) => {
    const topics = Array.from(assignments[index] ?? [], ([topicId, partitions]) => ({ topicId, partitions }));
    const target = new Set(partitionIds(topics));
    return [memberId, haveSameKeys(target, member.target) ? member : { ...member, target }] as const;
  });
  return { ...group, members: new Map(members), assignmentEpoch: group.groupEpoch };
}
