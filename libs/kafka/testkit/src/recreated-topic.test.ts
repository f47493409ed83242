import { createClient } from '@seatlog/kafka-client';
import { expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

it.each([
  ['classic', 1],
  ['classic', 3],
  ['consumer', 1],
  ['consumer', 3],
] as const)(
  'run() of a %s group reads all of a topic that is recreated with %i of 3 partitions',
  async (groupProtocol, partitions) => {
    await using cluster = await createTestCluster({ clock: 'virtual', topics: [{ name: 't', partitions: 3 }] });
    const client = createClient({ ...cluster.clientOptions, allowAutoTopicCreation: false });
    const send = (partition: number, ...values: string[]) =>
      client.producer().sendAll(
        't',
        values.map((value) => ({ partition, value })),
      );
    await cluster.waitFor(send(2, 'old'));
    const consumer = client.consumer({ groupId: 'g', groupProtocol, topics: ['t'], autoOffsetReset: 'earliest' });
    const values: string[] = [];
    const run = consumer.run({
      handler: async ({ value }) => {
        values.push(Buffer.from(value ?? []).toString());
        if (values.at(-1) === 'second') await consumer.close();
        if (values.at(-1) !== 'old') return;
        await client.admin().deleteTopics(['t']);
        await client.admin().createTopics([{ name: 't', partitions }]);
        await send(partitions - 1, 'first', 'second');
      },
    });
    await cluster.waitFor(run, { timeoutMs: 25_000 });
    await cluster.waitFor(client.close());
    expect(values).toEqual(['old', 'first', 'second']);
  },
);
