import { apis } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { createHarness } from '../../testing/harness.ts';

const T0 = { topic: 't', partition: 0, offset: 0 };

async function consumerWithSession(sessionId: number) {
  const { client, cluster, mockTime } = createHarness();
  cluster.script(apis.fetch, () => ({ alter: (response) => ({ ...(response as object), sessionId }) }));
  const consumer = client.consumer();
  consumer.assign([T0]);
  void consumer.batches()[Symbol.asyncIterator]().next();
  await mockTime.advance(2000);
  return { consumer, cluster, mockTime };
}

it.each([
  ['with a fetch in flight', 7, false, [7]],
  ['that is paused', 7, true, [7]],
  ['without a session', 0, false, []],
])('a consumer %s leaves no session and no connection of its own', async (_, id, isPaused, closedIds) => {
  const { consumer, cluster, mockTime } = await consumerWithSession(id);
  if (isPaused) consumer.pause([T0]);
  await mockTime.advance(15_000);
  await mockTime.until(consumer.close());
  const last = cluster.bodiesOf(apis.fetch).filter(({ sessionEpoch }) => sessionEpoch === -1);
  expect(last).toMatchObject(closedIds.map((sessionId) => ({ sessionId, topics: [] })));
  expect(cluster.connectionCount).toBe(1);
});

it.each([
  [30_000, 500],
  [100, 100],
])('with a limit of %i ms, a silent broker delays the close by %i ms', async (timeoutMs, delayMs) => {
  const { consumer, cluster, mockTime } = await consumerWithSession(7);
  cluster.silent.add(1);
  await mockTime.until(consumer.close({ timeoutMs }));
  expect(mockTime.monotonic()).toBe(2000 + delayMs);
});
