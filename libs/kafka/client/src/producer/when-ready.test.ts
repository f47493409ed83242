import { expect, it } from 'vitest';
import { createHarness } from '../testing/harness.ts';

it.each([
  [false, ['ApiVersions', 'ApiVersions', 'InitProducerId', 'Produce', 'Produce']],
  [true, ['Produce', 'Produce']],
])('whenReady with connect: %s leaves these requests to the first records', async (connect, expected) => {
  const { client, cluster, mockTime } = createHarness({ brokerCount: 2, partitions: 2 });
  const producer = client.producer();
  await mockTime.until(producer.whenReady('t', { connect }));
  await mockTime.advance(100);
  cluster.requests.length = 0;
  await mockTime.until(
    producer.sendAll(
      't',
      [0, 1].map((partition) => ({ partition, value: 'a' })),
    ),
  );
  expect(cluster.requests.map(({ api }) => api.name).sort()).toEqual(expected);
});
