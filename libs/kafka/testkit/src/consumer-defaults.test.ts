import { type ConsumerOptions, createClient } from '@seatlog/kafka-client';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTestCluster } from './index.ts';

async function setUp(groupProtocol: 'classic' | 'consumer') {
  const cluster = await createTestCluster({
    clock: 'virtual',
    topics: [{ name: 't' }, { name: 'other' }],
    brokerConfig: { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '10000' },
  });
  const client = createClient({ ...cluster.clientOptions, allowAutoTopicCreation: false });
  onTestFinished(async () => {
    await cluster.waitFor(client.close());
    await cluster[Symbol.asyncDispose]();
  });
  const send = (topic: string, partition: number, ...values: string[]) =>
    cluster.waitFor(
      client.producer().sendAll(
        topic,
        values.map((value) => ({ partition, value })),
      ),
    );
  /** Runs a member of the group for a while, and returns the values that it has handled. */
  const consume = async (options: ConsumerOptions = {}, meanwhile?: () => Promise<unknown>) => {
    const values: string[] = [];
    const stop = new AbortController();
    const running = client.consumer({ groupId: 'g', groupProtocol, topics: ['t'], ...options }).run({
      signal: stop.signal,
      handler: ({ value }) => void values.push(Buffer.from(value ?? []).toString()),
    });
    await cluster.advance(15_000);
    await meanwhile?.();
    await cluster.advance(30_000);
    stop.abort();
    await cluster.waitFor(running);
    return values;
  };
  await send('t', 0, 'before the group');
  expect(await consume({}, () => send('t', 0, 'first'))).toEqual(['before the group', 'first']);
  return { cluster, client, admin: client.admin(), send, consume };
}

describe.each(['classic', 'consumer'] as const)('a %s group', (protocol) => {
  it.each([
    [{}, ['a', 'b']],
    [{ autoOffsetReset: 'latest' }, []],
  ] as const)('gets of a new partition, with %j, %j', async (options, expected) => {
    const { cluster, admin, send, consume } = await setUp(protocol);
    await cluster.waitFor(admin.createPartitions({ t: 2 }));
    await send('t', 1, 'a', 'b');
    expect(await consume(options)).toEqual(expected);
  });

  it('skips nothing if it has offsets only of partitions that this member does not read', async () => {
    const { send, consume } = await setUp(protocol);
    await send('other', 0, 'a');
    expect(await consume({ topics: ['other'] })).toEqual(['a']);
  });

  it('skips nothing after the broker has deleted its offsets', async () => {
    const { cluster, admin, send, consume } = await setUp(protocol);
    await cluster.advance(180_000);
    expect(await cluster.waitFor(admin.fetchOffsets('g'))).toEqual([]);
    await send('t', 0, 'while stopped');
    expect(await consume()).toEqual(['before the group', 'first', 'while stopped']);
  });

  it('continues with the oldest record after retention has overtaken it', async () => {
    const { cluster, admin, send, consume } = await setUp(protocol);
    await send('t', 0, 'deleted', 'a', 'b');
    await cluster.waitFor(admin.deleteRecords([{ topic: 't', partition: 0, offset: 3 }]));
    expect(await consume()).toEqual(['a', 'b']);
  });

  it('skips nothing of a topic that is recreated while it reads', async () => {
    const { cluster, admin, send, consume } = await setUp(protocol);
    const recreate = async () => {
      await cluster.waitFor(admin.deleteTopics(['t']));
      await cluster.waitFor(admin.createTopics([{ name: 't' }]));
      await send('t', 0, 'a');
    };
    expect(await consume({}, recreate)).toEqual(['a']);
  });

  it.each([
    [{}, ['committed']],
    [{ isolationLevel: 'read_uncommitted' }, ['aborted', 'committed']],
  ] as const)('gets of two transactions, with %j, %j, as the test kit does', async (options, expected) => {
    const { cluster, client, consume } = await setUp(protocol);
    const producer = client.producer({ transactionalId: 'writer' });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send({ topic: 't', value: 'aborted' });
      throw new Error('the work has failed');
    });
    await expect(cluster.waitFor(aborted)).rejects.toThrow('the work has failed');
    await cluster.waitFor(producer.transaction((transaction) => transaction.send({ topic: 't', value: 'committed' })));
    expect(await consume(options)).toEqual(expected);
    expect(cluster.records('t', options).slice(2)).toHaveLength(expected.length);
  });
});

it('starts a consumer without a group at the end', async () => {
  const { cluster, client, send } = await setUp('classic');
  const consumer = client.consumer();
  consumer.assign([{ topic: 't', partition: 0 }]);
  const first = consumer.batches()[Symbol.asyncIterator]().next();
  await cluster.advance(1000);
  await send('t', 0, 'new');
  expect((await cluster.waitFor(first)).value.records).toMatchObject([{ offset: 2 }]);
  await cluster.waitFor(consumer.close({ timeoutMs: 0 }));
});
