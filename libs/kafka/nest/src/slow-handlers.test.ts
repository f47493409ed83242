// @module-tag long
import { ConsoleLogger, Inject, type Type } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type ConsumedRecord, createClient, type KafkaClient, type TopicPartition } from '@seatlog/kafka-client';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type KafkaAssignmentContext,
  KafkaBatch,
  type KafkaCallContext,
  KafkaConsumers,
  KafkaHandler,
  KafkaModule,
  type KafkaModuleOptions,
  type KafkaTransactionContext,
  OnKafkaEvent,
} from './index.ts';

const topic = 'jobs';
const timeout = new Error('statement timeout');
const outage = new Error('database unavailable');
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);
const offsetsOf = (records: readonly ConsumedRecord[]) => records.map(({ offset }) => offset);

let cluster: TestCluster;
let client: KafkaClient;
let closers: (() => Promise<void>)[];

beforeEach(async () => {
  cluster = await createTestCluster({
    clock: 'virtual',
    topics: [{ name: topic, partitions: 2 }, { name: 'results' }],
  });
  client = createClient(cluster.clientOptions);
  closers = [() => client.close()];
});
afterEach(async () => {
  await cluster.waitFor(Promise.all(closers.map((close) => close())));
  await cluster[Symbol.asyncDispose]();
});

const work = (ms: number) => new Promise<void>((done) => void cluster.clientOptions.ports?.timers?.schedule(ms, done));

async function write(count: number, partition = 0) {
  const records = range(0, count).map((index) => ({ value: String(index), partition }));
  await cluster.waitFor(client.producer().sendAll(topic, records));
}

async function startApp(provider: Type, consumer: KafkaModuleOptions['consumer'] = {}) {
  const module = KafkaModule.forRoot({
    client: cluster.clientOptions,
    consumer: { groupId: 'workers', fetchMaxWaitMs: 5000, ...consumer },
    drainTimeoutMs: 60_000,
  });
  const app = await Test.createTestingModule({ imports: [module], providers: [provider] })
    .setLogger(new ConsoleLogger({ logLevels: [] }))
    .compile();
  closers.push(() => app.close());
  return app.init();
}

async function committed(partition = 0) {
  const offsets = client.admin().fetchOffsets('workers', { partitions: [{ topic, partition }] });
  return (await cluster.waitFor(offsets))[0]?.offset ?? 0;
}

async function until(condition: () => unknown) {
  await expect.poll(() => cluster.advance(1000).then(condition), { interval: 1, timeout: 60_000 }).toBeTruthy();
}

it('T35: `startWhen` keeps a consumer out of its group, and unhealthy, until it may start', async () => {
  const seen: number[] = [];
  let isAllowed = false;
  class Worker {
    constructor(@Inject(KafkaConsumers) consumers: KafkaConsumers) {
      consumers.startWhen(() => isAllowed);
    }

    @KafkaHandler({ topic, onFailure: 'crash' })
    handle({ offset }: ConsumedRecord) {
      seen.push(offset);
    }
  }
  await write(1);
  const consumers = (await startApp(Worker)).get(KafkaConsumers);
  await cluster.advance(60_000);
  expect([seen, await cluster.waitFor(client.admin().listGroups())]).toEqual([[], []]);
  expect(() => consumers.checkHealth()).toThrow('may not start yet');
  isAllowed = true;
  await until(() => seen.length === 1);
  consumers.checkHealth();
});

it('F74: a handler goes on while a commit is retried, and the last offset is committed afterwards', async () => {
  const seen: number[] = [];
  class Worker {
    @KafkaHandler({ topic, onFailure: 'crash' })
    handle({ offset }: ConsumedRecord) {
      seen.push(offset);
    }
  }
  const endOutage = cluster.onRequest('offsetCommit', { fail: 'COORDINATOR_NOT_AVAILABLE' });
  await write(1);
  await startApp(Worker);
  await until(() => seen.length === 1);
  // Longer than the retries of one commit.
  for (let count = 2; count <= 20; count++) {
    await write(1);
    await cluster.advance(2000);
    expect(seen).toEqual(range(0, count));
  }
  endOutage();
  await cluster.advance(3000);
  expect([await committed(), seen.length]).toEqual([20, 20]);
});

describe('F74: `findHangs`', () => {
  async function startWith(handle: () => void | Promise<void>) {
    class Worker {
      @KafkaHandler({ topic, onFailure: 'crash', retry: { retries: Infinity } })
      handle() {
        return handle();
      }
    }
    await write(1);
    const consumers = (await startApp(Worker, { stallTimeoutMs: 20_000, sessionTimeoutMs: 10_000 })).get(
      KafkaConsumers,
    );
    return (ms: number) => cluster.advance(ms).then(() => cluster.waitFor(consumers.findHangs()));
  }

  it('names a call that does not end, but no call that fails', async () => {
    const call = Promise.withResolvers<void>();
    let isFailing = true;
    const hangsAfter = await startWith(() => (isFailing ? Promise.reject(outage) : call.promise));
    expect(await hangsAfter(30_000)).toEqual([]);
    isFailing = false;
    expect(await hangsAfter(30_000)).toEqual(['a call of Worker.handle does not end']);
    call.resolve();
    expect(await hangsAfter(1000)).toEqual([]);
  });

  it('names a consumer that does not reach its group, unless the brokers fail', async () => {
    cluster.onRequest('joinGroup', { dropConnection: 'before' });
    const hangsAfter = await startWith(() => {});
    expect(await hangsAfter(50_000)).toEqual([]);
    expect(await hangsAfter(11_000)).toEqual(['the consumer of Worker.handle does not reach its group']);
    cluster.onRequest('describeGroups', { dropConnection: 'before' });
    await expect(hangsAfter(1000)).rejects.toMatchObject({ retriable: true });
  });
});

describe('@KafkaBatch', () => {
  it('sizes its calls by time, serves the partitions in turn, and stops after one call', async () => {
    const calls: ConsumedRecord[][] = [];
    class Service {
      @KafkaBatch({ topic, onFailure: 'crash', targetBatchMs: 1000 })
      async process(records: readonly ConsumedRecord[]) {
        calls.push([...records]);
        await work(100 * records.length);
      }
    }
    await write(600, 0);
    await write(600, 1);
    const app = await startApp(Service);
    await until(() => calls.length >= 6);
    const started = calls.length;
    await cluster.waitFor(app.close());
    expect(calls).toHaveLength(started);
    expect(calls.slice(0, 4).map(({ length }) => length)).toEqual([1, 8, 10, 10]);
    for (const partition of [0, 1]) {
      const offsets = offsetsOf(calls.flat().filter((record) => record.partition === partition));
      expect(offsets.length).toBeGreaterThan(15);
      expect(offsets).toEqual(range(0, await committed(partition)));
    }
  });

  it('retries a call that timed out in smaller parts, and a single record with a higher attempt', async () => {
    const finished: number[] = [];
    const attemptsAlone: number[] = [];
    class Service {
      @KafkaBatch({
        topic,
        onFailure: 'crash',
        retry: { isTransient: () => false, isTimeout: (error) => error === timeout, backoffMs: 1 },
      })
      async process(records: readonly ConsumedRecord[], { attempt }: KafkaCallContext) {
        const offsets = offsetsOf(records);
        if (offsets.join() === '70') attemptsAlone.push(attempt);
        const ms = 100 * records.length + (offsets.includes(70) ? 2500 : 0);
        await work(Math.min(ms, 1000 * attempt));
        if (ms > 1000 * attempt) throw timeout;
        finished.push(...offsets);
      }
    }
    await write(100);
    await startApp(Service);
    await until(async () => (await committed()) === 100);
    expect(finished).toEqual(range(0, 100));
    expect(attemptsAlone).toEqual([1, 2, 3]);
  });

  it('commits the halves that succeeded while a later one is retried, and reports the retries', async () => {
    class Service {
      @KafkaBatch({
        topic,
        onFailure: 'skip',
        retry: { isTransient: (error) => error === outage, retries: Infinity, backoffMs: 60_000 },
      })
      process(records: readonly ConsumedRecord[]) {
        if (records.length > 4) throw new Error('too many');
        if (records[0]?.offset === 4) throw outage;
      }
    }
    await write(8);
    const consumers = (await startApp(Service)).get(KafkaConsumers);
    await until(async () => (await committed()) === 4);
    consumers.checkHealth();
    await cluster.advance(61_000);
    expect(() => consumers.checkHealth()).toThrow('consumer of Service.process is stalled');
  });
});

describe('on a virtual clock', () => {
  it('pauses before a retry in virtual time, and a shutdown ends the pause', async () => {
    const times: number[] = [];
    class Service {
      @KafkaHandler({ topic, onFailure: 'crash', retry: { backoffMs: 60_000, maxBackoffMs: 60_000 } })
      process() {
        times.push(cluster.now());
        throw outage;
      }
    }
    await write(1);
    const app = await startApp(Service);
    await until(() => times.length === 1);
    await cluster.advance(60_000);
    expect(times[1]! - times[0]!).toBeGreaterThanOrEqual(30_000);
    await cluster.waitFor(app.close(), { timeoutMs: 1000 });
  });

  it('shuts down although the running call fails', async () => {
    const started = Promise.withResolvers<void>();
    class Service {
      @KafkaHandler({ topic, onFailure: 'skip', retry: { retries: 0 } })
      async process() {
        started.resolve();
        await work(500);
        throw outage;
      }
    }
    await write(1);
    const app = await startApp(Service);
    await cluster.waitFor(started.promise);
    await cluster.waitFor(app.close(), { timeoutMs: 1000 });
    expect(await committed()).toBe(0);
  });

  it('replaces a failed consumer', async () => {
    class Service {
      @KafkaHandler({ topic, onFailure: 'crash' })
      process() {}
    }
    await write(1);
    cluster.onRequest('joinGroup', { fail: 'GROUP_AUTHORIZATION_FAILED', times: 1 });
    await startApp(Service);
    await cluster.advance(10_000);
    expect(await committed()).toBe(1);
  });
});

it.each([
  ['hangs', { retries: 0 }, () => work(100_000), 'its handler does not return'],
  [
    'is retried',
    { backoffMs: 1 },
    (attempt: number) => (attempt === 1 ? Promise.reject(outage) : work(100_000)),
    outage.message,
  ],
  [
    'has paused',
    { retries: 0 },
    () => Promise.reject(outage),
    `partition 0 of jobs is paused at offset 1: ${outage.message}`,
  ],
])('T20: the progress of a handler that %s has the time and the reason', async (_, retry, fail, reason) => {
  class Service {
    @KafkaHandler({ topic, onFailure: 'pause', retry })
    async process({ offset }: ConsumedRecord, { attempt }: KafkaCallContext) {
      if (offset === 1) await fail(attempt);
    }
  }
  await write(1);
  const consumers = (await startApp(Service)).get(KafkaConsumers);
  await until(async () => (await committed()) === 1);
  await cluster.advance(61_000);
  expect(consumers.progress()).toEqual([{ handler: 'Service.process', groupId: 'workers', waitingMs: 0, reason: '' }]);
  await write(1);
  await until(() => consumers.progress()[0]!.waitingMs > 60_000);
  expect(consumers.progress()).toMatchObject([{ reason }]);
  const { record, reason: text } = consumers.progress()[0]!;
  expect(record === undefined ? text : `offset ${record.offset}`).toContain('offset 1');
});

describe.each([undefined, true] as const)('with transactional: %s', (transactional) => {
  const options = { topic, onFailure: 'crash', ...(transactional && { transactional }) } as const;

  it.each(['classic', 'consumer'] as const)(
    'a slow @KafkaHandler stays in a %s group, and hands over without repeating a record',
    async (groupProtocol) => {
      const handled: string[] = [];
      const instances = new Set<object>();
      class Service {
        @KafkaHandler(options)
        async process({ partition, offset }: ConsumedRecord) {
          instances.add(this);
          await work(1000);
          handled.push(`${partition}@${offset}`);
        }
      }
      await write(40, 0);
      await write(40, 1);
      const consumer = { groupProtocol, maxPollIntervalMs: 10_000 };
      const first = await startApp(Service, consumer);
      await until(() => handled.length > 12);
      first.get(KafkaConsumers).checkHealth();
      await startApp(Service, consumer);
      await until(() => instances.size === 2);
      await cluster.waitFor(first.close());
      expect(handled.length).toBeLessThan(70);
      await until(async () => (await committed(0)) + (await committed(1)) === 80);
      expect(handled).toHaveLength(80);
      expect(new Set(handled).size).toBe(80);
    },
  );

  it('a seek from a handler ends the batch, and nothing is committed past it', async () => {
    const calls: number[][] = [];
    const resume = Promise.withResolvers<void>();
    class Service {
      @KafkaBatch(options)
      async process(records: readonly ConsumedRecord[], { seek }: KafkaCallContext) {
        if (calls.push(offsetsOf(records)) === 1) seek({ topic, partition: 0, offset: 3 });
        else await resume.promise;
      }
    }
    await write(6);
    await startApp(Service);
    await until(() => calls.length === 2);
    expect(await committed()).toBe(3);
    resume.resolve();
    await until(async () => (await committed()) === 6);
    expect(calls).toEqual([range(0, 6), range(3, 6)]);
  });

  it('starts where a listener of assigned seeks to, behind or ahead of the committed offset', async () => {
    const handled: number[] = [];
    class Service {
      @KafkaBatch({ ...options, maxPollRecords: 2 })
      async process(records: readonly ConsumedRecord[]) {
        await work(2000);
        handled.push(...offsetsOf(records));
      }

      @OnKafkaEvent('assigned')
      async restore(_: readonly TopicPartition[], { seek }: KafkaAssignmentContext) {
        await work(100);
        seek({ topic, partition: 0, offset: 4 });
        seek({ topic, partition: 1, offset: 5 });
      }
    }
    await write(20, 0);
    await write(5, 1);
    await cluster.waitFor(client.consumer({ groupId: 'workers' }).commit([{ topic, partition: 0, offset: 20 }]));
    const app = await startApp(Service);
    await until(() => handled.length >= 4);
    await cluster.waitFor(app.close());
    expect(await committed(0)).toBeLessThan(20);
    expect(handled).toEqual(range(4, await committed(0)));
    expect(await committed(1)).toBe(5);
  });

  it('commits past aborted records, also in a partition that has no others', async () => {
    class Service {
      @KafkaBatch({ ...options, isolationLevel: 'read_committed' })
      async process(_: readonly ConsumedRecord[], context: Partial<KafkaTransactionContext>) {
        await context.transaction?.send({ topic: 'results', value: 'done' });
      }
    }
    await write(1);
    await startApp(Service);
    await until(async () => (await committed()) === 1);
    const aborted = client.producer({ transactionalId: 'writer' }).transaction(async (transaction) => {
      await transaction.sendAll(topic, [
        { value: 'a', partition: 0 },
        { value: 'b', partition: 1 },
      ]);
      throw new Error('abort');
    });
    await expect(cluster.waitFor(aborted)).rejects.toThrow('abort');
    await until(async () => (await committed(0)) === 3 && (await committed(1)) === 2);
  });
});

describe('a consumer that cannot reach its store', () => {
  type Link = 'up' | 'slow' | 'refused' | 'silent';
  const pass = (ms: number) => cluster.waitFor(work(ms));
  const writeToBoth = (count = 1) => write(count, 0).then(() => write(count, 1));

  async function startMember(consumer: KafkaModuleOptions['consumer'], isEnabled = true) {
    const member = { link: 'up' as Link, stored: 0, assignments: 0, calls: 0, maxCalls: 0 };
    const reach = async (timeoutMs: number) => {
      const { link } = member;
      if (link === 'silent') await work(timeoutMs);
      if (link === 'silent' || link === 'refused') throw outage;
    };
    class Jobs {
      constructor(@Inject(KafkaConsumers) consumers: KafkaConsumers) {
        if (isEnabled) consumers.enableHandOver(() => reach(5000));
      }

      @KafkaBatch({ topic, retry: { retries: Infinity }, onFailure: 'skip' })
      async store(records: readonly ConsumedRecord[]) {
        member.maxCalls = Math.max(member.maxCalls, (member.calls += 1));
        await (member.link === 'slow' ? work(40_000) : reach(50_000)).finally(() => (member.calls -= 1));
        member.stored += records.length;
      }

      @OnKafkaEvent('assigned')
      count() {
        member.assignments += 1;
      }
    }
    const app = await startApp(Jobs, { sessionTimeoutMs: 10_000, ...consumer });
    return Object.assign(member, { consumers: app.get(KafkaConsumers), close: () => app.close() });
  }

  async function startTwins(isStatic = false) {
    const start = (groupInstanceId: string) => startMember(isStatic ? { groupInstanceId } : {});
    const twins = [await start('one'), await start('other')] as const;
    await pass(15_000);
    for (const twin of twins) twin.assignments = 0;
    return twins;
  }

  it.each([
    ['refused', false],
    ['silent', false],
    ['silent', true],
  ] as const)('hands its partitions over, and joins again (%s, static: %s)', async (link, isStatic) => {
    const [sick, healthy] = await startTwins(isStatic);
    sick.link = link;
    await writeToBoth();
    await pass(25_000);
    expect([sick.stored, healthy.stored]).toEqual([0, 2]);
    expect(() => sick.consumers.checkHealth()).toThrow(/handed its partitions .*database unavailable/);
    sick.link = 'up';
    await pass(15_000);
    await writeToBoth();
    await pass(25_000);
    const before = sick.stored;
    await writeToBoth();
    await pass(1000);
    expect([sick.stored - before, sick.stored + healthy.stored, sick.maxCalls]).toEqual([1, 6, 1]);
    expect(() => sick.consumers.checkHealth()).not.toThrow();
  });

  it.each([
    ['refused', 'refused'],
    ['silent', 'silent'],
    ['slow', 'slow'],
    ['slow', 'up'],
  ] as const)('causes no rebalance if its link is %s, and that of its twin is %s', async (...links) => {
    const [one, other] = await startTwins();
    [one.link, other.link] = links;
    await writeToBoth();
    await pass(45_000);
    one.link = other.link = 'up';
    await pass(15_000);
    expect([one.stored, other.stored, one.assignments, other.assignments]).toEqual([1, 1, 0, 0]);
  });

  it('hands its partitions over if that is enabled after the start', async () => {
    const [sick, healthy] = [await startMember({}, false), await startMember({})];
    await pass(15_000);
    sick.consumers.enableHandOver(() => Promise.reject(outage));
    sick.link = 'refused';
    await writeToBoth();
    await pass(25_000);
    expect([sick.stored, healthy.stored]).toEqual([0, 2]);
  });

  it('tries an idle twin once, and takes the records back if only its own link returns', async () => {
    const twins = await startTwins();
    for (const twin of twins) twin.link = 'refused';
    await write(1);
    await pass(50_000);
    const [absent, last] = twins.toSorted((one, other) => one.assignments - other.assignments);
    expect([absent!.assignments, last!.assignments]).toEqual([0, 1]);
    absent!.link = 'up';
    await pass(30_000);
    expect(absent!.stored).toBe(1);
  });

  it('joins again if the last member stops', async () => {
    const [sick, healthy] = await startTwins();
    sick.link = 'refused';
    await writeToBoth();
    await pass(25_000);
    await cluster.waitFor(healthy.close());
    await pass(40_000);
    expect([sick.assignments, sick.consumers.lag().length]).toEqual([1, 2]);
  });
});
