import { apis } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { createHarness } from '../../testing/harness.ts';

const partitionAt = (partition: number) => ({ topic: 't', partition, offset: 0 });

async function idleConsumer(options = {}) {
  const { client, cluster, mockTime, write } = createHarness({ partitions: 3 });
  const consumer = client.consumer(options);
  consumer.assign([partitionAt(0)]);
  const values: string[] = [];
  void (async () => {
    for await (const { records } of consumer.batches())
      values.push(...records.map(({ value }) => Buffer.from(value!).toString()));
  })();
  const countFetches = () => cluster.requests.filter(({ api }) => api === apis.fetch).length;
  const fetchesIn = async (ms: number) => {
    const before = countFetches();
    await mockTime.advance(ms);
    return countFetches() - before;
  };
  await mockTime.advance(2000);
  return { consumer, values, mockTime, write, fetchesIn };
}

it('sleeps while it is idle, and gets the next record at once', async () => {
  const { values, mockTime, write, fetchesIn } = await idleConsumer();
  expect(await fetchesIn(30_000)).toBe(3);
  await write(['a']);
  await mockTime.advance(50);
  expect(values).toEqual(['a']);
});

it.each([{ fetchMaxWaitMs: 500 }, { fetchMinBytes: 2 }])('keeps the wait with %o', async (options) => {
  expect(await (await idleConsumer(options)).fetchesIn(10_000)).toBeGreaterThan(15);
});

it('delays no seek and no new partition, and then waits for all partitions in one fetch', async () => {
  const { consumer, values, mockTime, write, fetchesIn } = await idleConsumer();
  for (const partition of [1, 2]) {
    await write([`${partition}`], partition);
    consumer.assign([...consumer.assignment, partitionAt(partition)]);
    await mockTime.advance(600);
  }
  consumer.seek(partitionAt(1));
  await mockTime.advance(600);
  expect(values).toEqual(['1', '2', '1']);
  // This ends the long poll. Both connections then have a fetch for partition 1, and only one may deliver.
  await write(['0']);
  await mockTime.advance(20);
  await write(['once'], 1);
  await mockTime.advance(1000);
  expect([values.slice(3), await fetchesIn(30_000)]).toEqual([['0', 'once'], 3]);
});
