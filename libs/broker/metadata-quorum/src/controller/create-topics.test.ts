import { describe, expect, it } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import { configsOf, ResourceType } from '../image/metadata-image.ts';
import { TestCluster, topicRequest } from '../testing/cluster.ts';
import type { CreatableTopic } from './create-topics.ts';
import { createTopics, MAX_PARTITIONS_PER_REQUEST } from './create-topics.ts';

const oneBroker = () => TestCluster.withBrokers(1);

function attempt(cluster: TestCluster, topics: readonly CreatableTopic[], validateOnly = false) {
  return createTopics(cluster.image, { topics, validateOnly }, cluster.context);
}

function rejectionOf(cluster: TestCluster, topic: CreatableTopic): number | undefined {
  const { records, response } = attempt(cluster, [topic]);
  expect(records).toEqual([]);
  expect(response[0]?.errorMessage).toMatch(/.+/);
  return response[0]?.errorCode;
}

describe('createTopics', () => {
  it('creates a topic with its configs and with active replicas as leaders', () => {
    const cluster = oneBroker();
    const topicId = cluster.create('orders', {
      numPartitions: 3,
      replicationFactor: 1,
      configs: [{ name: 'min.insync.replicas', value: '2' }],
    });
    expect(topicId).toHaveLength(22);
    expect(cluster.image.topics.get('orders')).toMatchObject({ id: topicId });
    expect(cluster.image.topics.get('orders')?.partitions).toHaveLength(3);
    expect(cluster.partition('orders', 2)).toMatchObject({
      index: 2,
      replicas: [1],
      isr: [1],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: cluster.image.brokers.get(1)?.logDirs,
    });
    expect([...configsOf(cluster.image, ResourceType.TOPIC, 'orders')]).toEqual([['min.insync.replicas', '2']]);
  });

  it('F46: rejects invalid names with INVALID_TOPIC_EXCEPTION', () => {
    expect(rejectionOf(oneBroker(), topicRequest('../etc'))).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
  });

  it('F46: rejects a name that collides with an existing topic or with one in the same request', () => {
    const cluster = oneBroker();
    cluster.create('a.b');
    expect(rejectionOf(cluster, topicRequest('a_b'))).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
    const { response } = attempt(cluster, [topicRequest('c.d'), topicRequest('c_d')]);
    expect(response.map((topic) => topic.errorCode)).toEqual([0, ErrorCode.INVALID_TOPIC_EXCEPTION]);
  });

  it.each([
    [true, ErrorCode.INVALID_TOPIC_EXCEPTION],
    [false, ErrorCode.NONE],
  ])('F46: rejects a name in another case only if the disk ignores case (%s)', (diskIgnoresCase, code) => {
    const cluster = oneBroker();
    cluster.create('orders');
    const names = ['Orders', 'Prices', 'prices', '__Cluster_metadata', '__Consumer_offsets', '__consumer_offsets'];
    const request = { topics: names.map((name) => topicRequest(name)), validateOnly: false };
    const { response } = createTopics(cluster.image, request, { ...cluster.context, diskIgnoresCase });
    expect(response.map((topic) => topic.errorCode)).toEqual([code, 0, code, code, code, 0]);
  });

  it('rejects existing topics with TOPIC_ALREADY_EXISTS', () => {
    const cluster = oneBroker();
    cluster.create('orders');
    expect(rejectionOf(cluster, topicRequest('orders'))).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
  });

  it('returns one INVALID_REQUEST for a duplicate name and creates the other topics', () => {
    const { records, response } = attempt(oneBroker(), [
      topicRequest('twice'),
      topicRequest('once'),
      topicRequest('twice'),
    ]);
    expect(response.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['twice', ErrorCode.INVALID_REQUEST],
      ['once', 0],
    ]);
    expect(records).toHaveLength(2);
  });

  it('rejects the name of the metadata log', () => {
    expect(rejectionOf(oneBroker(), topicRequest('__cluster_metadata'))).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  });

  it.each([
    ['more replicas than brokers', { replicationFactor: 3 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['no replicas', { replicationFactor: 0 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['a negative replication factor', { replicationFactor: -2 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['no partitions', { numPartitions: 0 }, ErrorCode.INVALID_PARTITIONS],
    ['a negative number of partitions', { numPartitions: -2 }, ErrorCode.INVALID_PARTITIONS],
    ['too many partitions', { numPartitions: MAX_PARTITIONS_PER_REQUEST + 1 }, ErrorCode.POLICY_VIOLATION],
    ['an unknown config', { configs: [{ name: 'no.such', value: '1' }] }, ErrorCode.INVALID_CONFIG],
    ['an invalid value', { configs: [{ name: 'min.insync.replicas', value: 'x' }] }, ErrorCode.INVALID_CONFIG],
    ['a config without a value', { configs: [{ name: 'min.insync.replicas', value: null }] }, ErrorCode.INVALID_CONFIG],
  ])('rejects %s', (_what, topic, errorCode) => {
    expect(rejectionOf(oneBroker(), topicRequest('orders', topic))).toBe(errorCode);
  });

  it('limits the total number of partitions in a request', () => {
    const half = { numPartitions: MAX_PARTITIONS_PER_REQUEST / 2 };
    const { response } = attempt(oneBroker(), [
      topicRequest('a', half),
      topicRequest('b', half),
      topicRequest('c', { numPartitions: 1 }),
    ]);
    expect(response.map((topic) => topic.errorCode)).toEqual([0, 0, ErrorCode.POLICY_VIOLATION]);
  });

  it('returns the same result with validateOnly, but writes nothing', () => {
    const { records, response } = attempt(oneBroker(), [topicRequest('orders'), topicRequest('.')], true);
    expect(records).toEqual([]);
    expect(response.map((topic) => topic.errorCode)).toEqual([0, ErrorCode.INVALID_TOPIC_EXCEPTION]);
    expect(response[0]).toMatchObject({ numPartitions: 1, replicationFactor: 1 });
  });
});

describe('createTopics with assignments', () => {
  const threeBrokers = () => TestCluster.withBrokers(1, 2, 3);
  const assigned = (...lists: readonly (readonly number[])[]) =>
    topicRequest('orders', {
      assignments: lists.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    });

  it('uses the assigned replicas, regardless of the order of the partitions', () => {
    const cluster = threeBrokers();
    cluster.create('orders', {
      assignments: [
        { partitionIndex: 1, brokerIds: [3, 1] },
        { partitionIndex: 0, brokerIds: [2, 3] },
      ],
    });
    expect(cluster.partition('orders', 0)).toMatchObject({ replicas: [2, 3], leader: 2 });
    expect(cluster.partition('orders', 1)).toMatchObject({ replicas: [3, 1], leader: 3 });
  });

  it('elects the first active replica', () => {
    const cluster = new TestCluster();
    cluster.register(1);
    cluster.start(2);
    cluster.create('orders', { assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }] });
    expect(cluster.partition('orders')).toMatchObject({ replicas: [1, 2], isr: [2], leader: 2 });
  });

  it.each([
    ['an unknown broker', assigned([1, 9])],
    ['a duplicate broker', assigned([1, 1])],
    ['an empty list', assigned([])],
    ['lists of different lengths', assigned([1, 2], [1])],
    [
      'a duplicate partition',
      {
        ...assigned([1]),
        assignments: [
          { partitionIndex: 0, brokerIds: [1] },
          { partitionIndex: 0, brokerIds: [2] },
        ],
      },
    ],
    ['a gap in the partitions', { ...assigned([1]), assignments: [{ partitionIndex: 1, brokerIds: [1] }] }],
  ])('rejects %s with INVALID_REPLICA_ASSIGNMENT', (_what, topic) => {
    expect(rejectionOf(threeBrokers(), topic)).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  });

  it('rejects an assignment without active replicas', () => {
    const cluster = new TestCluster();
    cluster.register(1);
    expect(rejectionOf(cluster, assigned([1]))).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  });

  it('rejects partition counts and replication factors together with assignments', () => {
    expect(rejectionOf(threeBrokers(), { ...assigned([1]), numPartitions: 1 })).toBe(ErrorCode.INVALID_REQUEST);
    expect(rejectionOf(threeBrokers(), { ...assigned([1]), replicationFactor: 1 })).toBe(ErrorCode.INVALID_REQUEST);
  });
});
