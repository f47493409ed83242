import { describe, expect, it } from 'vitest';
import { apis, ErrorCode, type RequestInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { createTopics } from './19-create-topics.ts';
import { deleteTopics } from './20-delete-topics.ts';
import { deleteRecords } from './21-delete-records.ts';
import { createPartitions } from './37-create-partitions.ts';

type Topic = RequestInput<typeof apis.createTopics>['topics'][number];

const topic = (name: string, more: Partial<Topic> = {}): Topic => ({
  name,
  numPartitions: 1,
  replicationFactor: 1,
  assignments: [],
  configs: [],
  ...more,
});

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new MemoryBroker(overrides);
  const create = broker.client(apis.createTopics, createTopics);
  return { broker, create };
}

const storageError = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: 'disk full' };

describe('CreateTopics', () => {
  it('responds when the topic is committed, not before', () => {
    const { broker, create } = setUp();
    broker.metadata.hold = true;
    const responses = create.send(7, { topics: [topic('a')] });
    expect(responses).toEqual([]);
    broker.metadata.commit();
    expect(responses[0]?.topics).toMatchObject([{ name: 'a', errorCode: 0 }]);
  });

  it('uses the broker’s defaults for -1', () => {
    const { create } = setUp({ 'num.partitions': '6' });
    const topics = [topic('a', { numPartitions: -1, replicationFactor: -1 })];
    expect(create.call(5, { topics }).topics).toMatchObject([{ numPartitions: 6, replicationFactor: 1 }]);
  });

  it('returns each config with its source', () => {
    const { create } = setUp({ 'log.retention.ms': '1000' });
    const configs = [{ name: 'segment.bytes', value: '14' }];
    const [created] = create.call(7, { topics: [topic('a', { configs })] }).topics;
    const config = (name: string) => created?.configs?.find((each) => each.name === name);
    expect(config('segment.bytes')).toMatchObject({ value: '14', configSource: 1, readOnly: false });
    expect(config('retention.ms')).toMatchObject({ value: '1000', configSource: 4 });
    expect(config('cleanup.policy')).toMatchObject({ value: 'delete', configSource: 5 });
  });

  it('rejects invalid configs with INVALID_CONFIG', () => {
    const { create } = setUp();
    for (const config of [
      { name: 'no.such.config', value: '1' },
      { name: 'segment.bytes', value: '13' },
      { name: 'segment.bytes', value: null },
    ]) {
      expect(create.call(7, { topics: [topic('a', { configs: [config] })] }).topics).toMatchObject([
        { errorCode: ErrorCode.INVALID_CONFIG, numPartitions: -1, replicationFactor: -1, topicId: ZERO_UUID },
      ]);
    }
  });

  it('creates nothing with validateOnly', () => {
    const { broker, create } = setUp();
    const { topics } = create.call(4, { topics: [topic('a')], validateOnly: true });
    expect(topics).toMatchObject([{ name: 'a', errorCode: 0 }]);
    expect(broker.metadata.image.topics.size).toBe(0);
  });

  it('returns an error for each topic when the metadata log cannot be written', () => {
    const { broker, create } = setUp();
    broker.metadata.failWith = storageError;
    expect(create.call(7, { topics: [topic('a'), topic('b')] }).topics).toMatchObject([
      { name: 'a', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: 'disk full' },
      { name: 'b', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: 'disk full' },
    ]);
  });
});

describe('DeleteTopics', () => {
  it.each([
    [1, ErrorCode.INVALID_REQUEST],
    [3, ErrorCode.TOPIC_DELETION_DISABLED],
  ])('version %i has its own error code for disabled deletion', (version, errorCode) => {
    const { broker, create } = setUp({ 'delete.topic.enable': 'false' });
    create.call(7, { topics: [topic('a')] });
    const { responses } = broker
      .client(apis.deleteTopics, deleteTopics)
      .call(version, { topicNames: ['a'], timeoutMs: 1000 });
    expect(responses).toMatchObject([{ name: 'a', errorCode }]);
    expect(broker.metadata.image.topics.size).toBe(1);
  });
});

describe('DeleteRecords', () => {
  it('deletes from each partition, and responds when all are complete, in the order of the request', () => {
    const { broker, create } = setUp();
    create.call(7, { topics: [topic('a', { numPartitions: 2 })] });
    const waiting: (() => void)[] = [];
    broker.deleteRecords = (_topic, partition, offset, _timeoutMs, done) => {
      waiting.push(() => done(0, offset + partition));
    };
    const partitions = [
      { partitionIndex: 1, offset: 10 },
      { partitionIndex: 0, offset: 20 },
      { partitionIndex: 7, offset: 0 },
    ];
    const responses = broker
      .client(apis.deleteRecords, deleteRecords)
      .send(2, { topics: [{ name: 'a', partitions }], timeoutMs: 1000 });
    expect(waiting).toHaveLength(2);
    waiting[1]?.();
    expect(responses).toEqual([]);
    waiting[0]?.();
    expect(responses[0]?.topics).toEqual([
      {
        name: 'a',
        partitions: [
          { partitionIndex: 1, lowWatermark: 11, errorCode: 0 },
          { partitionIndex: 0, lowWatermark: 20, errorCode: 0 },
          { partitionIndex: 7, lowWatermark: -1, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
        ],
      },
    ]);
  });

  it('responds to an empty request', () => {
    const { broker } = setUp();
    const client = broker.client(apis.deleteRecords, deleteRecords);
    expect(client.call(2, { topics: [], timeoutMs: 1000 }).topics).toEqual([]);
  });
});

describe('CreatePartitions', () => {
  it('returns an error for each topic when the metadata log cannot be written', () => {
    const { broker } = setUp();
    broker.metadata.failWith = storageError;
    const { results } = broker.client(apis.createPartitions, createPartitions).call(3, {
      topics: [{ name: 'a', count: 3, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false,
    });
    expect(results).toMatchObject([{ name: 'a', errorCode: ErrorCode.KAFKA_STORAGE_ERROR }]);
  });
});
