import {
  batchesUntil,
  type ConsumerOptions,
  createClient,
  type KafkaClient,
  whenCaughtUp,
} from '@seatlog/kafka-client';
import { beforeEach, describe, expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

const topic = 'seats';
const FIRST = { topic, partition: 0 };
const PARTITIONS = [FIRST, { topic, partition: 1 }];

let client: KafkaClient;
beforeEach(async () => {
  const cluster = await createTestCluster({ topics: [{ name: topic, partitions: 2 }] });
  client = createClient(cluster.clientOptions);
  return async () => {
    await client.close();
    await cluster[Symbol.asyncDispose]();
  };
});

const readEnds = () => client.admin().listOffsets(PARTITIONS, 'latest');
const send = () => client.producer().send({ ...FIRST, value: 'plain' });
const deleteFirst = () => client.admin().deleteRecords([{ ...FIRST, offset: 1 }]);
const commit = () => transact(() => Promise.resolve());
const abort = () => transact(() => Promise.reject(new Error('abort')));

async function transact(end: () => Promise<void>): Promise<void> {
  let offset = 0;
  const ended = client.producer({ transactionalId: 'writer' }).transaction(async (transaction) => {
    ({ offset } = await transaction.send({ ...FIRST, value: 'transactional' }));
    await end();
  });
  await Promise.allSettled([ended]);
  await expect.poll(readEnds).toContainEqual(expect.objectContaining({ offset: offset + 2 }));
}

function open(options: ConsumerOptions = {}) {
  const consumer = client.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest', ...options });
  if (options.groupId === undefined) consumer.assign(PARTITIONS);
  return consumer;
}

describe.for([
  { end: 'nothing', steps: [], offsets: [] },
  { end: 'a record', steps: [send, send], offsets: [0, 1] },
  { end: 'a marker', steps: [commit], offsets: [0] },
  { end: 'a marker whose record is deleted', steps: [commit, deleteFirst], offsets: [] },
  { end: 'an aborted transaction', steps: [send, abort], offsets: [0] },
  { end: 'its only transaction, which is aborted', steps: [abort], offsets: [] },
  { end: 'a deleted record', steps: [send, deleteFirst], offsets: [] },
])('a partition that ends with $end', ({ steps, offsets }) => {
  beforeEach(async () => {
    for (const step of steps) await step();
  });

  it.for([{ maxPollRecords: 1 }, { groupId: 'readers', topics: [topic] }])(
    'is read to its end with %j',
    async (options) => {
      const consumer = open(options);
      const batches = await Array.fromAsync(batchesUntil(consumer, await readEnds()));
      expect(batches.flatMap(({ records }) => records.map(({ offset }) => offset))).toEqual(offsets);
      expect(consumer.health().state).toBe('closed');
    },
  );

  it('lets a loop catch up, and continue', async () => {
    const consumer = open();
    const read: number[] = [];
    const loop = Array.fromAsync(consumer.batches(), ({ records }) =>
      read.push(...records.map(({ offset }) => offset)),
    );
    await whenCaughtUp(consumer, await readEnds());
    expect(read).toEqual(offsets);
    const later = await send();
    await whenCaughtUp(consumer, await readEnds());
    expect(read).toEqual([...offsets, later.offset]);
    await consumer.close();
    await loop;
  });
});

it('has not caught up if the loop leaves during its last batch', async () => {
  await send();
  const consumer = open();
  const ends = await readEnds();
  const batches = consumer.batches();
  await batches.next();
  const [outcome] = await Promise.allSettled([whenCaughtUp(consumer, ends), batches.return?.()]);
  expect(outcome.status).toBe('rejected');
});

it('does not take an interruption or a failure for the end', async () => {
  await send();
  const ends = [{ ...FIRST, offset: 99 }];
  const stopping = new AbortController();
  const aborted = batchesUntil(open(), ends, { signal: stopping.signal });
  await expect(Array.fromAsync(aborted, () => stopping.abort(new Error('enough')))).rejects.toThrow('enough');

  const closed = open();
  await expect(Array.fromAsync(batchesUntil(closed, ends), () => void closed.close())).rejects.toThrow('closed');

  const failed = open({ autoOffsetReset: 'none' });
  failed.assign([{ ...FIRST, offset: 50 }]);
  const outOfRange = { code: 'OFFSET_OUT_OF_RANGE' };
  await expect(Array.fromAsync(batchesUntil(failed, ends))).rejects.toMatchObject(outOfRange);
  await expect(whenCaughtUp(failed, ends)).rejects.toMatchObject(outOfRange);
});
