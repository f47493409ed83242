// @module-tag long
/**
 * Runs a group in virtual time whose handlers take random times, postpone records, throw and close their consumer, while
 * members join, leave, seek and pause. `CONSUMER_SEEDS` sets the number of runs.
 */
import {
  type ConsumedRecord,
  type Consumer,
  type ConsumerOptions,
  createClient,
  isTransientCommitError,
  type PolledBatches,
} from '@seatlog/kafka-client';
import { describe, expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const SEEDS = Number(process.env['CONSUMER_SEEDS'] ?? 8);
const MAX_POLL_INTERVAL_MS = 8000;
const PARTITIONS = [0, 1, 2];
const topic = 'jobs';
const handlerError = new Error('the handler failed');

type Handler = (record: ConsumedRecord) => Promise<void>;
type Style = readonly [ConsumerOptions, (consumer: Consumer, handler: Handler) => Promise<void>];

function loop(commit: (consumer: Consumer, poll: PolledBatches) => Promise<void>): Style[1] {
  return async (consumer, handler) => {
    for await (const poll of consumer.polls()) {
      for (const batch of poll.batches) {
        batch.markProcessed(0);
        for (const [index, record] of batch.records.entries()) {
          if (batch.isInterrupted) break;
          await handler(record);
          batch.markProcessed(index + 1);
        }
      }
      await commit(consumer, poll).catch((error: unknown) => {
        if (!isTransientCommitError(error)) throw error;
      });
    }
  };
}

const STYLES: readonly Style[] = [
  [{}, (consumer, handler) => consumer.run({ handler })],
  [{}, (consumer, handler) => consumer.run({ handler, concurrency: 4 })],
  [{}, loop((_, poll) => poll.commit())],
  [{ autoCommitIntervalMs: 500 }, loop(async () => {})],
];
const COMMITS_WHOLE_BATCHES: Style = [
  {},
  loop((consumer, { batches }) =>
    consumer.commit(batches.map(({ partition, nextOffset }) => ({ topic, partition, offset: nextOffset }))),
  ),
];
const PROTOCOLS: readonly ConsumerOptions[] = [
  {},
  { assignors: ['cooperative-sticky'] },
  { groupProtocol: 'consumer' },
];

/** Returns the violations. */
async function simulate(seed: number, styles: readonly Style[]): Promise<string[]> {
  await using cluster = await createTestCluster({ clock: 'virtual', seed, topics: [{ name: topic, partitions: 3 }] });
  const client = createClient(cluster.clientOptions);
  const { random, timers } = cluster.clientOptions.ports ?? {};
  const below = (limit: number) => Math.floor((random?.fraction() ?? 0) * limit);
  const pick = <Item>(items: readonly Item[]) => items[below(items.length)] as Item;
  const sleep = (ms: number) => new Promise<void>((done) => void timers?.schedule(ms, done));
  const violations: string[] = [];
  const handled = new Set<string>();
  const unhandled = () =>
    cluster
      .records(topic, { isolationLevel: 'read_committed' })
      .filter(({ partition, offset }) => !handled.has(`${partition}@${offset}`));
  const members = new Set<Consumer>();
  let isCalm = false;

  cluster.onRequest('offsetCommit', ({ topics }) => {
    for (const { partitionIndex, committedOffset } of topics.flatMap(({ partitions }) => partitions)) {
      const passed = unhandled().find(
        ({ partition, offset }) => partition === partitionIndex && offset < committedOffset,
      );
      if (passed) violations.push(`commit of ${committedOffset} passes ${partitionIndex}@${passed.offset}`);
    }
    if (isCalm || below(5) > 0) return 'pass';
    return pick([{ delayMs: 1500 }, { fail: 'NOT_COORDINATOR' }, { dropConnection: 'after' }] as const);
  });

  const producer = client.producer({ transactionalId: 'writer' });
  const write = (isAborted: boolean) =>
    producer
      .transaction(async (transaction) => {
        const records = Array.from({ length: 1 + below(40) }, () => ({
          key: `${below(9)}`,
          partition: pick(PARTITIONS),
          value: 'job',
        }));
        await transaction.sendAll(topic, records);
        if (isAborted) throw handlerError;
      })
      .catch((error: unknown) => expect(error).toBe(handlerError));

  /** Goes back, but never forward, because that would skip records on purpose. */
  const seekBack = (consumer: Consumer, partition: number, offset: number) => {
    const position = consumer.lag().find((each) => each.partition === partition)?.position ?? null;
    const firstUnhandled = unhandled().find((record) => record.partition === partition)?.offset ?? offset;
    if (position !== null) consumer.seek({ topic, partition, offset: Math.min(offset, position, firstUnhandled) });
  };

  const join = () => {
    const [options, consume] = pick(styles);
    const consumer = client.consumer({
      groupId: 'g',
      topics: [topic],
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      maxPollIntervalMs: MAX_POLL_INTERVAL_MS,
      maxPollRecords: pick([3, 500]),
      fetchMaxWaitMs: 3000,
      ...PROTOCOLS[seed % PROTOCOLS.length],
      ...options,
    });
    const handler: Handler = async ({ partition, offset }) => {
      const fault = isCalm ? -1 : below(60);
      await sleep(fault === 0 ? MAX_POLL_INTERVAL_MS + 1000 : pick([0, 0, 20, 100, 1000, isCalm ? 0 : 4000]));
      if (fault === 1) throw handlerError;
      if (fault >= 2 && fault <= 5) return seekBack(consumer, partition, offset);
      handled.add(`${partition}@${offset}`);
      if (fault === 6) await consumer.close();
    };
    members.add(consumer);
    void consume(consumer, handler)
      .catch((error: unknown) => error === handlerError || violations.push(`a member failed: ${String(error)}`))
      .finally(() => members.delete(consumer));
  };

  const disturbances: readonly ((consumer: Consumer) => unknown)[] = [
    () => members.size < 4 && join(),
    () => write(below(3) === 0),
    (consumer) => consumer.close(),
    (consumer) => seekBack(consumer, pick(PARTITIONS), below(60)),
    async (consumer) => {
      consumer.pause(consumer.assignment);
      await sleep(below(5000));
      consumer.resume(consumer.assignment);
    },
  ];
  await cluster.waitFor(Promise.all([write(false), write(true), write(false), write(false)]));
  for (let step = 0; step < 25; step++) {
    if (members.size === 0) join();
    else void pick(disturbances)(pick([...members]));
    await cluster.advance(below(6000));
  }
  isCalm = true;
  await cluster.waitFor(write(true));

  const admin = client.admin();
  const partitions = PARTITIONS.map((partition) => ({ topic, partition }));
  const offsetsOf = async (request: Promise<readonly { offset: number | null }[]>) =>
    (await cluster.waitFor(request)).map(({ offset }) => offset).join();
  const end = await offsetsOf(admin.listOffsets(partitions, 'latest'));
  let committed = '';
  for (let round = 0; round < 60 && (committed !== end || unhandled().length > 0); round++) {
    if (members.size === 0) join();
    await cluster.advance(5000);
    committed = await offsetsOf(admin.fetchOffsets('g', { partitions }));
  }
  if (committed !== end) violations.push(`committed ${committed}, but the partitions end at ${end}`);
  if (unhandled().length > 0) violations.push(`${unhandled().length} records were not handled`);
  await cluster.waitFor(client.close());
  return violations;
}

describe('a group with random handlers, rebalances, seeks and closes', () => {
  it.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'K21: handles every record, and never commits past an unhandled one (seed %i)',
    async (seed) => {
      expect(await simulate(seed, STYLES)).toEqual([]);
    },
  );

  it('K21: is caught if it commits whole batches although they were interrupted', async () => {
    expect(await simulate(1, [COMMITS_WHOLE_BATCHES])).toContainEqual(expect.stringContaining('passes'));
  });
});
