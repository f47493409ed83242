import { apis, ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { describeTopicPartitions } from './75-describe-topic-partitions.ts';

/** Brokers 1 to 3; topics b, a and c with 2, 3 and 1 partitions. */
function setUp() {
  const broker = new MemoryBroker();
  for (const id of [2, 3]) broker.startBroker(id);
  for (const [name, partitions] of Object.entries({ b: 2, a: 3, c: 1 })) {
    broker.createTopic(name, { partitions, replicas: 3 }, { 'min.insync.replicas': '3' });
  }
  const client = broker.client(apis.describeTopicPartitions, describeTopicPartitions);
  const namesIn = (request: Parameters<typeof client.call>[1]) => {
    const { topics: found, nextCursor } = client.call(0, request);
    const names = found.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) => `${name}-${partitionIndex}`),
    );
    return { names, nextCursor };
  };
  return { broker, client, shown: namesIn };
}

describe('DescribeTopicPartitions', () => {
  it('returns all topics sorted by name', () => {
    const { shown } = setUp();
    const names = ['a-0', 'a-1', 'a-2', 'b-0', 'b-1', 'c-0'];
    expect(shown({ topics: [] })).toEqual({ names, nextCursor: null });
  });

  it('R20: returns leaders, ISR and eligible leader replicas', () => {
    const { broker, client } = setUp();
    broker.fenceBroker(3);
    const [topic] = client.call(0, { topics: [{ name: 'c' }] }).topics;
    const image = broker.metadata.image.topics.get('c');
    expect(topic).toMatchObject({ errorCode: 0, name: 'c', topicId: image?.id, isInternal: false });
    const [partition] = topic?.partitions ?? [];
    expect(partition).toMatchObject({
      errorCode: 0,
      leaderId: image?.partitions[0]?.leader,
      leaderEpoch: image?.partitions[0]?.leaderEpoch,
      replicaNodes: image?.partitions[0]?.replicas,
      eligibleLeaderReplicas: [3],
      lastKnownElr: [],
      offlineReplicas: [3],
    });
    expect(partition?.isrNodes.toSorted((one, other) => one - other)).toEqual([1, 2]);
  });

  it('returns pages, each of which starts at the cursor of the previous one', () => {
    const { shown } = setUp();
    const pages: string[][] = [];
    let cursor: { readonly topicName: string; readonly partitionIndex: number } | null = null;
    do {
      const page = shown({ topics: [], responsePartitionLimit: 2, cursor });
      pages.push(page.names);
      cursor = page.nextCursor;
    } while (cursor !== null);
    expect(pages).toEqual([
      ['a-0', 'a-1'],
      ['a-2', 'b-0'],
      ['b-1', 'c-0'],
    ]);
  });

  it('starts at the next topic if the topic of the cursor was deleted', () => {
    const { shown } = setUp();
    const cursor = { topicName: 'aa', partitionIndex: 7 };
    expect(shown({ topics: [], cursor }).names).toEqual(['b-0', 'b-1', 'c-0']);
  });

  it('reports unknown topics, and returns a topic that is listed twice once', () => {
    const { client } = setUp();
    const { topics } = client.call(0, {
      topics: [{ name: 'none' }, { name: 'c' }, { name: 'c' }, { name: 'a b' }],
    });
    expect(topics.map(({ name, errorCode, topicId }) => [name, errorCode, topicId === ZERO_UUID])).toEqual([
      ['a b', ErrorCode.INVALID_TOPIC_EXCEPTION, true],
      ['c', 0, false],
      ['none', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, true],
    ]);
  });

  it('returns at least one partition, whatever the limit', () => {
    const { shown } = setUp();
    expect(shown({ topics: [], responsePartitionLimit: -5 }).names).toEqual(['a-0']);
  });
});
