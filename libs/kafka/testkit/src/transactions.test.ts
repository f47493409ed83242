import {
  createClient,
  type KafkaClient,
  type Producer,
  type ProducerOptions,
  type Transaction,
} from '@seatlog/kafka-client';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createTestCluster, type TestCluster } from './index.ts';

let cluster: TestCluster;
let client: KafkaClient;

beforeEach(async () => {
  cluster = await createTestCluster({ clock: 'virtual', topics: [{ name: 'in' }, { name: 'out', partitions: 2 }] });
  client = createClient(cluster.clientOptions);
});
afterEach(async () => {
  await cluster.waitFor(client.close({ timeoutMs: 100 }));
  await cluster.close();
});

const newProducer = (options: ProducerOptions = {}) => client.producer({ transactionalId: 'worker', ...options });
const write = (producer: Producer, value: string) =>
  cluster.waitFor(producer.transaction((transaction) => void transaction.send({ topic: 'out', partition: 0, value })));

async function visible(): Promise<readonly (string | null)[]> {
  await cluster.advance(500);
  return cluster.records('out', { isolationLevel: 'read_committed' }).map(({ value }) => value);
}

/** Leaves a transaction with one record open. Returns the function that commits it. */
async function begin(producer: Producer, value: string): Promise<() => Promise<void>> {
  const [sent, released] = [Promise.withResolvers<unknown>(), Promise.withResolvers<void>()];
  const result = producer.transaction((transaction) => {
    sent.resolve(transaction.send({ topic: 'out', partition: 0, value }));
    return released.promise;
  });
  await cluster.waitFor(sent.promise);
  return () => {
    released.resolve();
    return cluster.waitFor(result);
  };
}

describe('a transaction of the client', () => {
  it('K15: commits when its function returns, and aborts when it throws', async () => {
    const producer = newProducer({ lingerMs: 10 });
    const failure = new Error('sold out');
    const run = (value: string) =>
      producer.transaction(async (transaction) => {
        await transaction.sendAll(
          'out',
          [0, 1].map((partition) => ({ partition, value })),
        );
        if (value !== 'b') return value;
        void transaction.send({ topic: 'out', value: 'never sent' });
        throw failure;
      });
    const results = await cluster.waitFor(Promise.allSettled(['a', 'b', 'c'].map(run)));
    expect(results).toMatchObject([{ value: 'a' }, { reason: failure }, { value: 'c' }]);
    expect(await visible()).toEqual(['a', 'c', 'a', 'c']);
    expect(cluster.records('out', { isolationLevel: 'read_uncommitted' })).toHaveLength(6);
    expect(producer.bufferedBytes).toBe(0);
  });

  it.each([
    ['INVALID_RECORD', 'INVALID_RECORD'],
    ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'TRANSACTION_ABORTED'],
    ['INVALID_PRODUCER_ID_MAPPING', 'TRANSACTION_ABORTED'],
  ] as const)('aborts if a send that nobody awaits fails with %s', async (fail, code) => {
    const producer = newProducer();
    cluster.onRequest('produce', { fail, times: 1 });
    await expect(write(producer, 'a')).rejects.toMatchObject({ code, outcome: 'not-written' });
    await write(producer, 'b');
    expect(await visible()).toEqual(['b']);
  });

  it('ends its producer if the coordinator does not know the producer id', async () => {
    const producer = newProducer();
    const code = 'INVALID_PRODUCER_ID_MAPPING';
    for (const api of ['produce', 'endTxn'] as const) cluster.onRequest(api, { fail: code, times: 1 });
    for (const value of ['a', 'b']) await expect(write(producer, value)).rejects.toMatchObject({ code });
  });

  it('X21: is aborted by a successor, which ends its producer', async () => {
    const zombie = newProducer();
    const commit = await begin(zombie, 'old');
    await write(newProducer(), 'new');
    await expect(commit()).rejects.toMatchObject({ code: 'PRODUCER_FENCED', outcome: 'not-written' });
    await expect(write(zombie, 'old')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
    expect(await visible()).toEqual(['new']);
  });

  it('X28: is aborted after its timeout, and its producer continues', async () => {
    const producer = newProducer({ transactionTimeoutMs: 1000 });
    const commit = await begin(producer, 'slow');
    await cluster.advance(1100);
    await expect(commit()).rejects.toMatchObject({ code: 'TRANSACTION_ABORTED', retriable: true });
    await write(producer, 'fast');
    expect(await visible()).toEqual(['fast']);
  });

  it('F30: survives a crash of the broker, and a lost response to its commit', async () => {
    const commit = await begin(newProducer(), 'a');
    await cluster.restart({ crash: 'process' });
    expect(await visible()).toEqual([]);
    cluster.onRequest('endTxn', { dropConnection: 'after', times: 1 });
    await commit();
    expect(await visible()).toEqual(['a']);
  });

  it.each(['before', 'after'] as const)(
    'has an unknown outcome if connections keep breaking %s the commit',
    async (dropConnection) => {
      const producer = newProducer({ maxBlockMs: 2000 });
      const repair = cluster.onRequest('endTxn', { dropConnection });
      await expect(write(producer, 'a')).rejects.toMatchObject({
        code: 'TRANSACTION_OUTCOME_UNKNOWN',
        outcome: 'unknown',
      });
      repair();
      await write(producer, 'b');
      expect(await visible()).toEqual(['a', 'b']);
    },
  );

  it.each([0, 1])('rewinds its consumer after an abort, with %i earlier commits (KAFKA-17582)', async (commits) => {
    const producer = newProducer();
    const consumer = client.consumer({ groupId: 'g', topics: ['in'], maxPollRecords: 1, autoOffsetReset: 'latest' });
    const copy = async (): Promise<void> => {
      let polls = 0;
      for await (const { records } of consumer.batches()) {
        const body = async (transaction: Transaction): Promise<void> => {
          await transaction.sendAll(
            'out',
            records.map(({ value }) => ({ partition: 0, value })),
          );
          if (polls++ === commits) throw new Error('failed');
        };
        await producer.transaction(body, { consumer }).catch(() => {});
        if (polls === 4) return;
      }
    };
    const copying = copy();
    await cluster.advance(2000);
    await cluster.waitFor(
      client.producer().sendAll(
        'in',
        ['a', 'b', 'c'].map((value) => ({ value })),
      ),
    );
    await cluster.waitFor(copying);
    expect(await visible()).toEqual(['a', 'b', 'c']);
    expect(await cluster.waitFor(client.admin().fetchOffsets('g'))).toMatchObject([{ offset: 3 }]);
  });

  it('X32: aborts if its consumer has lost the partition since the poll, even if it has it again', async () => {
    await cluster.waitFor(client.producer().send({ topic: 'in', value: 'a' }));
    const consumer = client.consumer({ groupId: 'g', topics: ['in'], autoOffsetReset: 'earliest' });
    await cluster.waitFor(consumer.batches().next());
    cluster.onRequest('heartbeat', { fail: 'UNKNOWN_MEMBER_ID', times: 1 });
    await cluster.advance(60_000);
    expect(consumer.assignment).toHaveLength(1);
    const stale = newProducer().transaction((transaction) => transaction.send({ topic: 'out', value: 'a' }), {
      consumer,
    });
    await expect(cluster.waitFor(stale)).rejects.toMatchObject({ code: 'TRANSACTION_ABORTED' });
    expect(await visible()).toEqual([]);
  });

  it('is the only way to send for a transactional producer, and only while it runs', async () => {
    const record = { topic: 'out', value: 'a' };
    await expect(newProducer().send(record)).rejects.toThrow('only in transactions');
    await expect(client.producer().transaction(() => {})).rejects.toThrow('not transactional');
    const ended = await cluster.waitFor(newProducer().transaction((transaction) => transaction));
    await expect(ended.send(record)).rejects.toThrow('has ended');
  });
});
