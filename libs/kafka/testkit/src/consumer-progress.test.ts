import { type Consumer, type ConsumerOptions, createClient, type KafkaClient } from '@seatlog/kafka-client';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createTestCluster, type TestCluster } from './index.ts';

const topic = 'jobs';
const first = { topic, partition: 0 };
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);
const never = new Promise<void>(() => {});

let cluster: TestCluster;
let client: KafkaClient;
let observer: KafkaClient;

beforeEach(async () => {
  cluster = await createTestCluster({ clock: 'virtual', topics: [{ name: topic, partitions: 2 }] });
  client = createClient(cluster.clientOptions);
  observer = createClient(cluster.clientOptions);
});
afterEach(async () => {
  await cluster.waitFor(Promise.all([client.close({ timeoutMs: 100 }), observer.close()]));
  await cluster.close();
});

const work = (ms: number) => new Promise<void>((done) => void cluster.clientOptions.ports?.timers?.schedule(ms, done));
const member = (options: ConsumerOptions = {}) =>
  client.consumer({ groupId: 'g', topics: [topic], autoOffsetReset: 'earliest', fetchMaxWaitMs: 5000, ...options });

async function write(count: number, partition = 0) {
  const records = range(0, count).map((index) => ({ key: String(index), value: 'job', partition }));
  await cluster.waitFor(observer.producer().sendAll(topic, records));
}

async function committed(partition = 0) {
  const offsets = observer.admin().fetchOffsets('g', { partitions: [{ topic, partition }] });
  return (await cluster.waitFor(offsets))[0]?.offset ?? null;
}

async function forEach<Item>(items: AsyncIterable<Item>, body: (item: Item) => unknown) {
  for await (const item of items) await body(item);
}

describe('run() with a slow handler', { tags: 'long' }, () => {
  it.each<[string, ConsumerOptions, number]>([
    ['an eager group', {}, 1],
    ['an eager group, with concurrency', {}, 4],
    ['a cooperative group', { assignors: ['cooperative-sticky'] }, 1],
    ['the consumer protocol', { groupProtocol: 'consumer' }, 4],
    ['a static member', { groupInstanceId: 'one' }, 1],
  ])('K21: commits during a batch, and hands over without repeating a record: %s', async (_, options, concurrency) => {
    await write(60, 0);
    await write(60, 1);
    const handled: string[] = [];
    const handler = async ({ partition, offset }: { partition: number; offset: number }) => {
      await work(1000 * concurrency);
      handled.push(`${partition}@${offset}`);
    };
    const settings = { ...options, maxPollIntervalMs: 10_000, stallTimeoutMs: 6000 };
    const one = member(settings);
    void one.run({ handler, concurrency });
    await cluster.advance(25_000);
    expect(one.health()).toMatchObject({ healthy: true, stalled: false });
    expect(((await committed(0)) ?? 0) + ((await committed(1)) ?? 0)).toBeGreaterThan(15);
    const other = member({ ...settings, ...(options.groupInstanceId && { groupInstanceId: 'other' }) });
    void other.run({ handler, concurrency });
    await cluster.advance(16_000);
    expect(other.assignment).toHaveLength(1);
    await cluster.waitFor(one.close(), { timeoutMs: 5000 });
    await cluster.advance(130_000);
    expect([await committed(0), await committed(1)]).toEqual([60, 60]);
    expect([handled.length, new Set(handled).size]).toEqual([120, 120]);
  });

  it('lets heartbeats and commits run between the calls of a handler that blocks the event loop', async () => {
    await write(5);
    const { ports } = cluster.clientOptions;
    let blockedMs = 0;
    const clock = { now: () => cluster.now(), monotonic: () => (ports?.clock?.monotonic() ?? 0) + blockedMs };
    client = createClient({ ...cluster.clientOptions, ports: { ...ports, clock } });
    const events: string[] = [];
    void member().run({
      handler: () => {
        blockedMs += 100;
        events.push('call');
        setImmediate(() => events.push('turn'));
      },
    });
    await cluster.advance(5000);
    expect(events).toEqual(range(0, 5).flatMap(() => ['call', 'turn']));
  });

  it('rejoins after a poll timeout although onLost outlasts the handler', async () => {
    await write(1);
    let calls = 0;
    const consumer = member({ maxPollIntervalMs: 5000, onLost: () => work(3000) });
    void consumer.run({ handler: () => work(++calls === 1 ? 6000 : 0) });
    await cluster.advance(30_000);
    expect(await committed()).toBe(1);
  });
});

describe('a seek', () => {
  const postpone = (consumer: Consumer) => {
    consumer.seek({ ...first, offset: 3 });
    consumer.pause([first]);
  };

  it.each<[string, ConsumerOptions, (consumer: Consumer) => Promise<void>]>([
    ['a handler', {}, (c) => c.run({ handler: ({ offset }) => (offset === 7 ? postpone(c) : work(1000)) })],
    ['a loop with automatic commits', { autoCommitIntervalMs: 100 }, (c) => forEach(c.batches(), () => postpone(c))],
    ['a loop that commits', {}, (c) => forEach(c.polls(), (poll) => (postpone(c), poll.commit()))],
    [
      'outside, during a batch',
      {},
      (c) => (void work(9000).then(() => postpone(c)), c.run({ handler: () => work(1000) })),
    ],
    ['outside, after the batch', {}, (c) => (void work(9000).then(() => postpone(c)), c.run({ handler: () => {} }))],
  ])('K21: is not committed past: from %s', async (_, options, consume) => {
    await write(10);
    const consumer = member(options);
    const running = consume(consumer);
    await cluster.advance(15_000);
    expect(await committed()).toBe(3);
    await cluster.waitFor(Promise.all([consumer.close(), running]));
    expect(await committed()).toBe(3);
  });

  it('ends the batch of run(), as a pause does', async () => {
    await write(10);
    const consumer = member();
    const calls: (number | string)[] = [];
    const resume = () => (calls.push('resume'), consumer.resume([first]));
    void consumer.run({
      handler: ({ offset }) => {
        if (calls.push(offset) === 3) consumer.seek({ ...first, offset: 1 });
        if (offset === 3) consumer.seek({ ...first, offset: 7 });
        if (offset !== 8) return;
        consumer.pause([first]);
        void work(1000).then(resume);
      },
    });
    await cluster.advance(30_000);
    expect(calls).toEqual([0, 1, 2, 1, 2, 3, 7, 8, 'resume', 9]);
    expect(await committed()).toBe(10);
  });
});

describe.each(['consumer', 'client'] as const)('%s.close()', (target) => {
  type Close = () => Promise<void>;
  const idle = (consumer: Consumer) => consumer.run({ handler: () => {} });

  it.each<
    [string, (close: Close) => ConsumerOptions, (consumer: Consumer, close: Close) => Promise<void>, number | null]
  >([
    ['a handler', () => ({}), (c, close) => c.run({ handler: close }), 1],
    [
      'the body of a loop',
      () => ({}),
      (c, close) => forEach(c.polls(), (poll) => close().then(() => poll.commit())),
      3,
    ],
    [
      'a transaction',
      () => ({}),
      (consumer, close) => {
        const producer = client.producer({ transactionalId: 't' });
        return forEach(consumer.batches(), () => producer.transaction(close, { consumer }));
      },
      3,
    ],
    ['onAssigned', (close) => ({ onAssigned: close }), idle, null],
    ['onRevoked', (close) => ({ onRevoked: close }), (c) => c.run({ handler: () => {}, signal: abortAfter(9000) }), 3],
    [
      'onLost',
      (close) => ({ onLost: close, maxPollIntervalMs: 2000 }),
      (c) => c.run({ handler: () => work(3000) }),
      null,
    ],
  ])('K22: returns at once from %s', async (_, options, consume, offset) => {
    await write(3);
    const waits: number[] = [];
    const close = async () => {
      const begin = cluster.now();
      await (target === 'client' ? client : consumer).close();
      waits.push(cluster.now() - begin);
    };
    const consumer = member(options(close));
    await cluster.waitFor(consume(consumer, close), { timeoutMs: 20_000 });
    expect(waits).toEqual([0]);
    expect(consumer.health().state).toBe('closed');
    expect(await committed()).toBe(offset);
  });

  it('waits for the body of a loop if it is called by the code that has started the loop', async () => {
    await write(3);
    const consumer = member();
    const begun = Promise.withResolvers<void>();
    void forEach(consumer.batches(), (batch) => (begun.resolve(), work(5000).then(() => batch.commit())));
    await cluster.waitFor(begun.promise);
    await cluster.waitFor((target === 'client' ? client : consumer).close());
    expect(await committed()).toBe(3);
  });

  function abortAfter(ms: number) {
    const controller = new AbortController();
    void work(ms).then(() => controller.abort());
    return controller.signal;
  }
});

describe('markers and aborted records at the end of a partition', () => {
  async function consumeThenAbort(options: ConsumerOptions, consume: (consumer: Consumer) => Promise<void>) {
    await write(1);
    void consume(member({ isolationLevel: 'read_committed', ...options }));
    await cluster.advance(5000);
    const aborted = observer.producer({ transactionalId: 'writer' }).transaction(async (transaction) => {
      await transaction.send({ ...first, value: 'dropped' });
      throw new Error('abort');
    });
    await expect(cluster.waitFor(aborted)).rejects.toThrow('abort');
    await cluster.advance(5000);
    return committed();
  }

  it.each<[string, ConsumerOptions, (consumer: Consumer) => Promise<void>]>([
    ['run()', {}, (c) => c.run({ handler: () => {} })],
    ['automatic commits', { autoCommitIntervalMs: 1000 }, (c) => forEach(c.batches(), () => {})],
    ['batch.commit()', {}, (c) => forEach(c.batches(), (batch) => batch.commit())],
    ['poll.commit()', { groupProtocol: 'consumer' }, (c) => forEach(c.polls(), (poll) => poll.commit())],
    [
      'a late commit()',
      {},
      (c) => forEach(c.batches(), () => void work(4000).then(() => c.commit([{ ...first, offset: 1 }]))),
    ],
    ['assign()', { topics: [] }, (c) => (c.assign([first]), forEach(c.batches(), (batch) => batch.commit()))],
    [
      'transactions',
      {},
      (consumer) => {
        const producer = client.producer({ transactionalId: 't' });
        return forEach(consumer.batches(), () => producer.transaction(() => {}, { consumer }));
      },
    ],
  ])('K21: are committed with %s', async (_, options, consume) => {
    expect(await consumeThenAbort(options, consume)).toBe(3);
  });

  it('are not committed while a record before them is not', async () => {
    expect(await consumeThenAbort({}, (consumer) => forEach(consumer.batches(), () => {}))).toBeNull();
  });
});

describe('health()', () => {
  const retryLater = async (consumer: Consumer, offset: number) => {
    await work(1000);
    consumer.seek({ ...first, offset });
  };

  it.each<[string, boolean, ConsumerOptions, (consumer: Consumer) => Promise<void>]>([
    ['a handler that hangs', true, {}, (c) => c.run({ handler: () => never })],
    ['the same without a group', true, { topics: [] }, (c) => (c.assign([first]), forEach(c.batches(), () => never))],
    ['a callback that hangs', true, { onAssigned: () => never }, (c) => c.run({ handler: () => {} })],
    [
      'endless retries',
      true,
      {},
      (c) => c.run({ handler: ({ offset }) => (offset === 5 ? retryLater(c, 2) : work(10)) }),
    ],
    ['a record that costs the membership each time', true, {}, (c) => c.run({ handler: () => work(11_000) })],
    ['a loop that costs the membership each time', true, {}, (c) => forEach(c.batches(), () => work(11_000))],
    ['a slow handler', false, {}, (c) => c.run({ handler: () => work(9000) })],
    ['an idle consumer', false, {}, (c) => c.run({ handler: () => {} })],
    [
      'a paused consumer',
      false,
      {},
      (c) => c.run({ handler: () => (c.seek({ ...first, offset: 0 }), c.pause([first])) }),
    ],
    [
      'a slow replay',
      false,
      {},
      (c) => (
        void work(9000).then(() => c.seek({ ...first, offset: 0 })),
        c.run({ handler: () => work(cluster.now() - begin < 9000 ? 0 : 5000) })
      ),
    ],
  ])('K22: %s is stalled: %s', async (_, stalled, options, consume) => {
    await write(20);
    begin = cluster.now();
    const consumer = member({ maxPollIntervalMs: 10_000, ...options });
    void consume(consumer);
    await cluster.advance(30_000);
    for (let check = 0; check < 15; check++) {
      await cluster.advance(1700);
      expect(consumer.health()).toMatchObject({ stalled, healthy: !stalled });
    }
  });
  let begin = 0;

  it('is healthy again after progress', async () => {
    await write(2);
    const consumer = member({ stallTimeoutMs: 5000 });
    void consumer.run({ handler: ({ offset }) => work(offset === 0 ? 15_000 : 0) });
    await cluster.advance(12_000);
    expect(consumer.health().healthy).toBe(false);
    await cluster.advance(20_000);
    expect(consumer.health().healthy).toBe(true);
  });
});
