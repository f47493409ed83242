import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { reservationEvents } from '@seatlog/booking';
import { expect, it } from 'vitest';
import { readGaps } from './read-gaps.ts';

it('T15: reads gaps in the order of time, ends at a marker, and does not take an interruption for the end', async () => {
  const topic = reservationEvents.name;
  await using cluster = await createTestCluster({ topics: [{ name: topic, partitions: 2 }] });
  await using client = createClient(cluster.clientOptions);
  await client.producer({ transactionalId: 'writer' }).transaction(async (transaction) => {
    for (const partition of [0, 1])
      for (const at of [0, 1, 2]) await transaction.send({ topic, partition, value: '', timestamp: 70 + at });
  });
  const gap = (partition: number, from: number, until: number) => ({ partition, from, until, deleted: 0 });
  const stopping = new AbortController();
  const read = (...gaps: ReturnType<typeof gap>[]) => readGaps(client, reservationEvents, gaps, stopping.signal);
  const names = await Array.fromAsync(
    read(gap(0, 1, 4), gap(1, 0, 2)),
    (each) => `${'ab'[each.partition]}${each.offset}`,
  );
  expect(names).toEqual(['b0', 'a1', 'b1', 'a2']);
  expect(await Array.fromAsync(read(gap(0, 3, 4)))).toEqual([]);
  await expect(Array.fromAsync(read(gap(0, 0, 9)), () => stopping.abort())).rejects.toThrow('aborted');
  await expect(
    Array.fromAsync(readGaps(client, reservationEvents, [gap(0, 8, 9), gap(1, 4, 9)], new AbortController().signal)),
  ).rejects.toThrow(topic);
});
