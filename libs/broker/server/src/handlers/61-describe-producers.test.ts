import { apis } from '@seatlog/kafka-protocol';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';

const broker = fixtureOfSuite(startTestBroker);

beforeAll(async () => {
  await broker.createTopic('seats');
});

describe('DescribeProducers', () => {
  it('returns the last batch of each producer', async () => {
    const client = await broker.connect();
    const append = (producerId: number, baseSequence: number, timestamp: number) =>
      broker.append('seats', batchOf({ values: ['a', 'b'], timestamp, producerId, producerEpoch: 3, baseSequence }));
    await append(7, 0, 1000);
    await append(7, 2, 2000);
    await append(8, 0, 3000);
    const { topics } = await client.request(apis.describeProducers, 0, {
      topics: [{ name: 'seats', partitionIndexes: [0] }],
    });
    expect(topics).toMatchObject([{ name: 'seats', partitions: [{ partitionIndex: 0, errorCode: 0 }] }]);
    const remembered = topics[0]?.partitions[0]?.activeProducers ?? [];
    expect(remembered.toSorted((left, right) => left.producerId - right.producerId)).toEqual([
      expect.objectContaining({ producerId: 7, producerEpoch: 3, lastSequence: 3, lastTimestamp: 2000 }),
      expect.objectContaining({ producerId: 8, lastSequence: 1, currentTxnStartOffset: -1 }),
    ]);
  });
});
