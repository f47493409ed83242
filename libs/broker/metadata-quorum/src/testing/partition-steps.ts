import * as fc from 'fast-check';
import { assignDirectories } from '../controller/assign-replicas-to-dirs.ts';
import { maybeBalancePartitionLeaders, electLeaders, ElectionType } from '../controller/elect-leaders.ts';
import { reassignPartitions } from '../controller/reassign-partitions.ts';
import { isActive, isReplicaOffline, LOST_DIRECTORY } from '../image/metadata-image.ts';
import { type TestCluster, testSchema } from './cluster.ts';

export type PartitionStep =
  | { readonly type: 'move'; readonly topic: string; readonly replicas: readonly number[] | null }
  | { readonly type: 'elect'; readonly unclean: boolean }
  | { readonly type: 'balance' | 'recover' }
  /** A broker reports its replicas of a topic as offline, or as online in one of its directories. */
  | { readonly type: 'lose' | 'find'; readonly topic: string; readonly broker: number }
  /** The leaders of a topic propose all replicas that can be in sync, sometimes without one of them. */
  | { readonly type: 'synchronize'; readonly topic: string; readonly without: number };

const broker = fc.integer({ min: 1, max: 4 });
export const topic = fc.constantFrom('a', 'b', 'c.d', 'long-name-of-a-topic');

export const partitionStep: fc.Arbitrary<PartitionStep> = fc.oneof(
  fc.record({
    type: fc.constant('move'),
    topic,
    replicas: fc.option(fc.uniqueArray(broker, { minLength: 1, maxLength: 3 }), { freq: 4 }),
  }),
  fc.record({ type: fc.constant('elect'), unclean: fc.boolean() }),
  fc.record({ type: fc.constantFrom('balance', 'recover') }),
  fc.record({ type: fc.constantFrom('lose', 'find'), topic, broker }),
  fc.record({ type: fc.constant('synchronize'), topic, without: fc.integer({ min: 1, max: 8 }) }),
);

export function applyPartitionStep(cluster: TestCluster, step: PartitionStep): void {
  const { image } = cluster;
  switch (step.type) {
    case 'move': {
      const partitions = [{ partitionIndex: 0, replicas: step.replicas }];
      const topics = [{ name: step.topic, partitions }];
      return void cluster.decide(reassignPartitions(image, { allowReplicationFactorChange: true, topics }, testSchema));
    }
    case 'elect': {
      const electionType = step.unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
      return void cluster.decide(electLeaders(image, { electionType, topicPartitions: null }, testSchema));
    }
    case 'balance':
      return void cluster.decide(
        maybeBalancePartitionLeaders(image, { imbalancePercentage: 10, maxElections: 3 }, testSchema),
      );
    case 'recover':
      return cluster.recover();
    case 'lose':
    case 'find':
      return reportDirectories(cluster, step.topic, step.broker, step.type === 'lose');
    case 'synchronize':
      return synchronize(cluster, step.topic, step.without);
  }
}

function reportDirectories(cluster: TestCluster, name: string, brokerId: number, isLost: boolean): void {
  const { image } = cluster;
  const broker = image.brokers.get(brokerId);
  const topic = image.topics.get(name);
  const directoryId = (isLost ? undefined : broker?.logDirs[0]) ?? LOST_DIRECTORY;
  const replicas = (topic?.partitions ?? []).map(({ index }) => ({
    topicId: topic?.id ?? '',
    partitionIndex: index,
    directoryId,
  }));
  const request = { brokerId, brokerEpoch: broker?.epoch ?? -1, replicas };
  cluster.decide(assignDirectories(image, request, testSchema));
}

function synchronize(cluster: TestCluster, name: string, without: number): void {
  const topic = cluster.image.topics.get(name);
  for (const { index, leader } of topic?.partitions ?? []) {
    const { brokers } = cluster.image;
    const partition = cluster.partition(name, index);
    const mayJoin = (id: number): boolean =>
      id !== without && isActive(brokers.get(id)) && !isReplicaOffline(partition, id);
    const isr = partition.replicas.filter((id) => id === leader || mayJoin(id));
    cluster.proposeIsr(name, isr, index);
  }
}
