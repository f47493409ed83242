import { describe, expect, it } from 'vitest';
import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { configsOf, ResourceType, topicById } from '../image/metadata-image.ts';
import { TestCluster } from '../testing/cluster.ts';
import { createPartitions } from './create-partitions.ts';
import { MAX_PARTITIONS_PER_REQUEST } from './create-topics.ts';
import { deleteTopics } from './delete-topics.ts';
import { allocateProducerIds } from './producer-ids.ts';

function withTopics(...names: readonly string[]): TestCluster {
  const cluster = TestCluster.withBrokers(1, 2, 3);
  for (const name of names) cluster.create(name, { replicationFactor: 2 });
  return cluster;
}

describe('deleteTopics', () => {
  it('deletes topics by name and by id, including their configs', () => {
    const cluster = withTopics('b');
    cluster.create('a', { configs: [{ name: 'cleanup.policy', value: 'compact' }] });
    const id = cluster.image.topics.get('b')?.id ?? '';
    const response = cluster.decide(
      deleteTopics(cluster.image, [
        { name: 'a', topicId: ZERO_UUID },
        { name: null, topicId: id },
      ]),
    );
    expect(response).toMatchObject([
      { name: 'a', errorCode: 0 },
      { name: 'b', topicId: id, errorCode: 0 },
    ]);
    expect(cluster.image.topics.size).toBe(0);
    expect(topicById(cluster.image, id)).toBeUndefined();
    expect(configsOf(cluster.image, ResourceType.TOPIC, 'a').size).toBe(0);
  });

  it('rejects a duplicate topic once, even if it is given by name and by id', () => {
    const cluster = withTopics('a', 'b');
    const { records, response } = deleteTopics(cluster.image, [
      { name: 'a', topicId: ZERO_UUID },
      { name: 'b', topicId: ZERO_UUID },
      { name: null, topicId: cluster.image.topics.get('a')?.id ?? '' },
    ]);
    expect(records).toHaveLength(1);
    expect(response.map((topic) => topic.errorCode)).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.NONE]);
  });
});

describe('createPartitions', () => {
  const add = (cluster: TestCluster, name: string, count: number, assignments: number[][] | null = null) =>
    createPartitions(
      cluster.image,
      {
        topics: [{ name, count, assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null }],
        validateOnly: false,
      },
      cluster.random,
    );

  it('adds partitions with the same replication factor', () => {
    const cluster = withTopics('a');
    expect(cluster.decide(add(cluster, 'a', 4))).toEqual([{ name: 'a', errorCode: 0, errorMessage: null }]);
    const partitions = cluster.image.topics.get('a')?.partitions ?? [];
    expect(partitions.map(({ index }) => index)).toEqual([0, 1, 2, 3]);
    expect(partitions.every(({ replicas }) => replicas.length === 2)).toBe(true);
  });

  it('uses the assigned replicas', () => {
    const cluster = withTopics('a');
    cluster.decide(
      add(cluster, 'a', 3, [
        [3, 1],
        [2, 3],
      ]),
    );
    expect(cluster.partition('a', 1).replicas).toEqual([3, 1]);
    expect(cluster.partition('a', 2).replicas).toEqual([2, 3]);
  });

  it.each([
    ['a count that is not higher', 1, null, ErrorCode.INVALID_PARTITIONS],
    ['a decrease', 0, null, ErrorCode.INVALID_PARTITIONS],
    ['too many partitions', MAX_PARTITIONS_PER_REQUEST + 2, null, ErrorCode.POLICY_VIOLATION],
    ['too few assignments', 3, [[1, 2]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a different replication factor', 2, [[1]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ])('rejects %s', (_what, count, assignments, errorCode) => {
    const { records, response } = add(withTopics('a'), 'a', count, assignments);
    expect(records).toEqual([]);
    expect(response).toMatchObject([{ name: 'a', errorCode }]);
  });

  it('returns one result per topic: unknown, duplicate or successful', () => {
    const cluster = withTopics('a', 'b');
    const topic = (name: string) => ({ name, count: 2, assignments: null });
    const { records, response } = createPartitions(
      cluster.image,
      { topics: [topic('a'), topic('b'), topic('a'), topic('none')], validateOnly: false },
      cluster.random,
    );
    expect(response.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['a', ErrorCode.INVALID_REQUEST],
      ['b', 0],
      ['none', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ]);
    expect(records).toHaveLength(1);
  });
});

describe('allocateProducerIds', () => {
  it('repeats no id after the cluster has lost its data, or after the clock went back', () => {
    const firstIds = (cluster: TestCluster, ...times: number[]) => {
      const epoch = cluster.start(1);
      return times.map((now) => cluster.decide(allocateProducerIds(cluster.image, 1, epoch, now)).firstProducerId);
    };
    expect(firstIds(new TestCluster(), 5000, 4000)).toEqual([5_000_000, 5_001_000]);
    expect(firstIds(new TestCluster(), 6000)).toEqual([6_000_000]);
  });

  it('rejects unregistered brokers and earlier incarnations', () => {
    const cluster = new TestCluster();
    const epoch = cluster.start(1);
    expect(allocateProducerIds(cluster.image, 2, 0, 0).response.errorCode).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
    cluster.start(1);
    const { records, response } = allocateProducerIds(cluster.image, 1, epoch, 0);
    expect(records).toEqual([]);
    expect(response).toMatchObject({ errorCode: ErrorCode.STALE_BROKER_EPOCH, firstProducerId: -1, size: 0 });
  });
});
