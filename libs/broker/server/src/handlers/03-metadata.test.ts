import { describe, expect, it } from 'vitest';
import { apis, ErrorCode, type RequestInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import { CLUSTER_ID } from '../controller/testing/memory-quorum.ts';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { metadata } from './03-metadata.ts';

type Topics = RequestInput<typeof apis.metadata>['topics'];

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new MemoryBroker(overrides);
  const { send, call } = broker.client(apis.metadata, metadata);
  const create = (name: string, partitions = 1, replicas = 1) => broker.createTopic(name, { partitions, replicas });
  const ask = (version: number, topics: Topics, more: Partial<RequestInput<typeof apis.metadata>> = {}) =>
    call(version, { topics, ...(version >= 4 ? { allowAutoTopicCreation: false } : {}), ...more });
  const names = (version: number, topics: Topics) => ask(version, topics).topics.map(({ name }) => name);
  return { broker, send, call, create, ask, names };
}

const topicsNamed = (...names: readonly string[]): Topics => names.map((name) => ({ name }));

describe('Metadata', () => {
  it('version 0 returns all topics for an empty list', () => {
    const { create, names } = setUp();
    create('a');
    create('b');
    expect(names(0, [])).toEqual(['a', 'b']);
  });

  it.each([1, 4, 8, 9, 12])('version %i returns all topics for null and none for an empty list', (version) => {
    const { create, names } = setUp();
    create('a');
    create('b');
    expect(names(version, null)).toEqual(['a', 'b']);
    expect(names(version, [])).toEqual([]);
    expect(names(version, topicsNamed('b'))).toEqual(['b']);
  });

  it.each([0, 1, 5, 9, 12])('version %i returns UNKNOWN_TOPIC_OR_PARTITION for an unknown topic', (version) => {
    const { ask } = setUp({ 'auto.create.topics.enable': 'false' });
    expect(ask(version, topicsNamed('none')).topics).toMatchObject([
      { name: 'none', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] },
    ]);
  });

  it('F46: returns INVALID_TOPIC_EXCEPTION for an invalid name, and creates nothing', () => {
    const { broker, call } = setUp();
    expect(call(5, { topics: topicsNamed('../a', '..') }).topics.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.INVALID_TOPIC_EXCEPTION,
      ErrorCode.INVALID_TOPIC_EXCEPTION,
    ]);
    expect(broker.metadata.image.topics.size).toBe(0);
  });

  it.each([10, 11])('version %i rejects ids and null names with INVALID_REQUEST', (version) => {
    const { create, ask } = setUp();
    const topicId = create('a');
    for (const topic of [
      { name: 'a', topicId },
      { name: null, topicId: ZERO_UUID },
    ]) {
      expect(ask(version, [topic]).topics.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.INVALID_REQUEST]);
    }
  });

  it('returns leader, epoch, replicas and ISR of each partition, and the topic id', () => {
    const { broker, create, ask } = setUp();
    broker.startBroker(2);
    const topicId = create('a', 2, 2);
    const [topic] = ask(12, topicsNamed('a')).topics;
    expect(topic).toMatchObject({ topicId, isInternal: false });
    expect(topic?.partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([0, 1]);
    for (const partition of topic?.partitions ?? []) {
      expect(partition).toMatchObject({ errorCode: 0, leaderEpoch: 0, offlineReplicas: [] });
      expect(partition.leaderId).toBe(partition.replicaNodes[0]);
      expect(partition.isrNodes.toSorted((a, b) => a - b)).toEqual([1, 2]);
    }
  });

  it('R20: returns leader -1 and LEADER_NOT_AVAILABLE for a partition without a leader', () => {
    const { broker, create, ask } = setUp();
    create('a');
    broker.startBroker(2);
    broker.fenceBroker(1);
    const { topics, brokers } = ask(12, topicsNamed('a'));
    expect(topics[0]?.errorCode).toBe(0);
    expect(topics[0]?.partitions).toMatchObject([
      {
        errorCode: ErrorCode.LEADER_NOT_AVAILABLE,
        leaderId: -1,
        leaderEpoch: 1,
        replicaNodes: [1],
        offlineReplicas: [1],
      },
    ]);
    expect(brokers.map(({ nodeId }) => nodeId)).toEqual([2]);
  });

  it('omits replicas on unlisted brokers in version 0, and reports it', () => {
    const { broker, create, ask } = setUp();
    for (const id of [2, 3]) broker.startBroker(id);
    create('a', 1, 3);
    broker.fenceBroker(3);
    const [partition] = ask(0, topicsNamed('a')).topics[0]?.partitions ?? [];
    expect(partition?.replicaNodes.toSorted()).toEqual([1, 2]);
    expect(partition?.errorCode).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
  });

  it('returns the addresses of the receiving listener, the racks, the controller and the cluster id', () => {
    const { broker, call } = setUp();
    broker.startBroker(2, { rack: 'r2', listeners: ['PLAINTEXT'] });
    expect(call(9, { topics: [] }, 'PLAINTEXT')).toMatchObject({
      clusterId: CLUSTER_ID,
      controllerId: 1,
      brokers: [
        { nodeId: 1, host: 'plaintext-1', port: 9001, rack: null },
        { nodeId: 2, host: 'plaintext-2', port: 9002, rack: 'r2' },
      ],
    });
    expect(call(9, { topics: [] }, 'DOCKER').brokers).toMatchObject([{ nodeId: 1, host: 'docker-1', port: 9101 }]);
  });

  it('returns LISTENER_NOT_FOUND for a leader without the listener, and no leader to earlier clients', () => {
    const { broker, create, call } = setUp();
    broker.fenceBroker(1);
    broker.startBroker(2, { listeners: ['PLAINTEXT'] });
    create('a');
    const codeAt = (version: number) =>
      call(version, { topics: topicsNamed('a') }, 'DOCKER').topics[0]?.partitions.map(({ errorCode, leaderId }) => [
        errorCode,
        leaderId,
      ]);
    expect(codeAt(5)).toEqual([[ErrorCode.LEADER_NOT_AVAILABLE, -1]]);
    expect(codeAt(6)).toEqual([[ErrorCode.LISTENER_NOT_FOUND, -1]]);
  });
});

describe('Metadata for missing topics', () => {
  it('creates topics that the client requests by name, and responds when they have leaders', () => {
    const { broker, send } = setUp({ 'num.partitions': '3' });
    broker.metadata.hold = true;
    const responses = send(9, { topics: topicsNamed('a') });
    expect(responses).toEqual([]);
    broker.metadata.commit();
    expect(responses[0]?.topics).toMatchObject([{ name: 'a', errorCode: 0 }]);
    expect(responses[0]?.topics[0]?.partitions.map(({ leaderId }) => leaderId)).toEqual([1, 1, 1]);
  });

  it.each([0, 1, 3])('creates topics for clients of version %i, which cannot disable it', (version) => {
    const { call } = setUp();
    expect(call(version, { topics: topicsNamed('a') }).topics).toMatchObject([{ name: 'a', errorCode: 0 }]);
  });

  it('creates nothing if the client or the broker disables it, or if all topics are requested', () => {
    const refusing = setUp();
    refusing.call(4, { topics: topicsNamed('a'), allowAutoTopicCreation: false });
    refusing.call(4, { topics: null, allowAutoTopicCreation: true });
    expect(refusing.broker.metadata.image.topics.size).toBe(0);
    const disabled = setUp({ 'auto.create.topics.enable': 'false' });
    disabled.call(4, { topics: topicsNamed('a'), allowAutoTopicCreation: true });
    expect(disabled.broker.metadata.image.topics.size).toBe(0);
  });

  it('never creates a topic for an id', () => {
    const { broker, call } = setUp();
    call(12, { topics: [{ name: null, topicId: 'AAECAwQFBgcICQoLDA0ODw' }], allowAutoTopicCreation: true });
    expect(broker.metadata.image.topics.size).toBe(0);
  });

  it('reports why a topic could not be created', () => {
    const { call } = setUp({ 'default.replication.factor': '3' });
    expect(
      call(9, { topics: topicsNamed('a', '__consumer_offsets') }).topics.map(({ errorCode }) => errorCode),
    ).toEqual([ErrorCode.INVALID_REPLICATION_FACTOR, ErrorCode.INVALID_REPLICATION_FACTOR]);
  });

  it('creates the offsets topic with its own partition count and configs', () => {
    const { broker, call } = setUp({
      'offsets.topic.num.partitions': '7',
      'offsets.topic.replication.factor': '1',
    });
    const [topic] = call(9, { topics: topicsNamed('__consumer_offsets') }).topics;
    expect(topic).toMatchObject({ errorCode: 0, isInternal: true });
    expect(topic?.partitions).toHaveLength(7);
    expect(broker.metadata.image.configs.get('2:__consumer_offsets')?.get('cleanup.policy')).toBe('compact');
  });

  it('lets the client retry when the metadata log cannot be written', () => {
    const { broker, call } = setUp();
    broker.metadata.failWith = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: 'disk full' };
    expect(call(9, { topics: topicsNamed('a') }).topics).toMatchObject([
      { name: 'a', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    ]);
  });
});
