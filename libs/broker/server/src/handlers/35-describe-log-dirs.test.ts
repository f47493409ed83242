import { apis } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';

describe('DescribeLogDirs', () => {
  it('returns the size and the free space of the disk', async () => {
    await using broker = await startTestBroker();
    broker.fileSystem.capacityBytes = 50_000_000;
    await broker.createTopic('a');
    const client = await broker.connect();
    const describeDisk = async () => (await client.request(apis.describeLogDirs, 4, { topics: [] })).results[0]!;
    const before = await describeDisk();
    await broker.append('a', batchOf({ values: ['x'.repeat(500_000)] }));
    expect(before.totalBytes).toBe(50_000_000);
    expect(before.usableBytes - (await describeDisk()).usableBytes).toBeGreaterThan(500_000);
  });

  it.each([1, 2, 3, 4, 5])('version %i returns the sizes of the local replicas', async (version) => {
    await using broker = await startTestBroker();
    await broker.createTopic('a', {}, 2);
    await broker.createTopic('b');
    const client = await broker.connect();
    const records = batchOf({ values: ['one', 'two'] });
    await broker.append('a', records, { partition: 1 });
    const replica = (partitionIndex: number, partitionSize: number) => ({
      partitionIndex,
      partitionSize,
      offsetLag: 0,
      isFutureKey: false,
    });
    const described = async (topics: { topic: string; partitions: number[] }[] | null) => {
      const { results } = await client.request(apis.describeLogDirs, version, { topics });
      expect(results).toHaveLength(1);
      expect(results[0]).toMatchObject({ errorCode: 0, logDir: '/logs', totalBytes: -1, usableBytes: -1 });
      return results[0]?.topics;
    };
    expect(await described(null)).toEqual([
      { name: 'a', partitions: [replica(0, 0), replica(1, records.length)] },
      { name: 'b', partitions: [replica(0, 0)] },
    ]);
    expect(
      await described([
        { topic: 'a', partitions: [1, 7] },
        { topic: 'none', partitions: [0] },
      ]),
    ).toEqual([{ name: 'a', partitions: [replica(1, records.length)] }]);
  });
});
