import { apis, Compression, type ResponseOf } from '@seatlog/kafka-protocol';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';

const broker = fixtureOfSuite(() => startTestBroker({ settings: { 'log.cleaner.backoff.ms': '20' } }));

beforeAll(async () => {
  await broker.createTopic('timed');
  await broker.append('timed', batchOf({ values: ['a', 'b', 'c'], timestamps: [1000, 2000, 3000] }));
  await broker.append(
    'timed',
    batchOf({ values: ['d', 'e', 'f'], timestamps: [4000, 9000, 5000], compression: Compression.gzip }),
  );
  await broker.append('timed', batchOf({ values: ['g'], timestamps: [6000] }));
});

type Response = ResponseOf<typeof apis.listOffsets>['topics'][number]['partitions'][number];

async function ask(timestamp: number, version = 7, currentLeaderEpoch = -1, topic = 'timed'): Promise<Response> {
  const client = await broker.connect();
  const response = await client.request(apis.listOffsets, version, {
    replicaId: -1,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp, currentLeaderEpoch }] }],
  });
  const partitionResult = response.topics[0]?.partitions[0];
  if (partitionResult === undefined) throw new Error('no response for the partition');
  return partitionResult;
}

describe('ListOffsets', () => {
  it('K10: ignores the timestamps of records that compaction has removed', async () => {
    await broker.createTopic('compacted', { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1' });
    await broker.append('compacted', batchOf({ key: 'a', values: ['1'], timestamp: 5000 }));
    await broker.append('compacted', batchOf({ key: 'b', values: ['1', '2'], timestamps: [9000, 1000] }));
    await expect.poll(() => ask(-3, 7, -1, 'compacted')).toMatchObject({ offset: 0, timestamp: 5000 });
    expect(await ask(6000, 7, -1, 'compacted')).toMatchObject({ offset: -1 });
  });

  it.each([
    [0, 0, 1000],
    [1000, 0, 1000],
    [1001, 1, 2000],
    [3000, 2, 3000],
    [3001, 3, 4000],
    [4001, 4, 9000],
    [9000, 4, 9000],
  ])('finds the first record since %d inside its batch, compressed or not', async (target, offset, timestamp) => {
    expect(await ask(target)).toMatchObject({ errorCode: 0, offset, timestamp });
  });

  it('finds the record with the largest timestamp', async () => {
    expect(await ask(-3)).toMatchObject({ errorCode: 0, offset: 4, timestamp: 9000 });
  });

  it('returns no offset that DeleteRecords has removed, even in the middle of a batch', async () => {
    const client = await broker.connect();
    await broker.createTopic('cut');
    for (const timestamps of [[1000, 9000, 3000], [2000, 5000], [4000]]) {
      await broker.append('cut', batchOf({ values: timestamps.map(String), timestamps }));
    }
    const cutTo = async (offset: number): Promise<unknown> =>
      client.request(apis.deleteRecords, 2, {
        topics: [{ name: 'cut', partitions: [{ partitionIndex: 0, offset }] }],
        timeoutMs: 5000,
      });
    const offsetAt = async (timestamp: number): Promise<number> => (await ask(timestamp, 7, -1, 'cut')).offset;
    await cutTo(2);
    expect(await Promise.all([1000, 3001, 6000, -3].map(offsetAt))).toEqual([2, 4, -1, 4]);
    await cutTo(5);
    expect(await Promise.all([1000, -3].map(offsetAt))).toEqual([5, 5]);
  });
});
