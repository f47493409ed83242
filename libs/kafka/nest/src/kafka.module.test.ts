import { ConsoleLogger, type Type } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type ConsumedRecord, createClient, defineTopic, string } from '@seatlog/kafka-client';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type FailedRecord,
  KafkaBatch,
  type KafkaContext,
  KafkaHandler,
  KafkaModule,
  type KafkaModuleOptions,
  type KafkaTransactionContext,
  OnKafkaEvent,
} from './index.ts';
import { KafkaConsumers } from './kafka-consumers.ts';

const jobs = defineTopic({ name: 'jobs', key: string, value: string });
type Job = ConsumedRecord<typeof jobs>;

const positionOf = ({ partition, offset }: Job) => `${partition}@${offset}`;

let cluster: TestCluster;
let resources: AsyncDisposableStack;

beforeEach(async () => {
  resources = new AsyncDisposableStack();
  cluster = resources.use(
    await createTestCluster({
      topics: [
        { name: 'jobs', partitions: 2 },
        { name: 'jobs.dlq', configs: { 'max.message.bytes': '2000' } },
      ],
    }),
  );
});
afterEach(() => resources.disposeAsync());

/** Writes the values to alternating partitions. */
async function write(...values: readonly string[]): Promise<void> {
  await using client = createClient(cluster.clientOptions);
  const producer = client.producer();
  for (const [index, value] of values.entries()) {
    await producer.send({ topic: jobs, key: `key-${index}`, value, partition: index % 2 });
  }
}

async function startApp(provider: Type, options: Partial<KafkaModuleOptions> = {}) {
  const module = KafkaModule.forRoot({ client: cluster.clientOptions, consumer: { groupId: 'workers' }, ...options });
  const app = await Test.createTestingModule({ imports: [module], providers: [provider] })
    .setLogger(new ConsoleLogger({ logLevels: [] }))
    .compile();
  resources.defer(() => app.close());
  await app.init();
  return app;
}

async function committedOffsets(): Promise<readonly (number | null)[]> {
  await using client = createClient(cluster.clientOptions);
  const partitions = [0, 1].map((partition) => ({ topic: 'jobs', partition }));
  const committed = await client.admin().fetchOffsets('workers', { partitions });
  return committed.map(({ offset }) => offset);
}

describe('@KafkaBatch', () => {
  it('T3: processes the records of all partitions together, then commits their offsets', async () => {
    const calls: string[] = [];
    class Service {
      @KafkaBatch({ topic: jobs, onFailure: 'crash' })
      process(records: readonly Job[]) {
        calls.push(records.map(positionOf).toSorted().join(' '));
      }
    }
    await write('a', 'b', 'c', 'd');
    cluster.onRequest('offsetCommit', () => void calls.push('commit'));
    await startApp(Service);
    await expect.poll(() => calls.at(-1)).toBe('commit');
    expect(
      calls
        .filter((call) => call !== 'commit')
        .join(' ')
        .split(' ')
        .toSorted(),
    ).toEqual(['0@0', '0@1', '1@0', '1@1']);
    expect(calls[0]).not.toBe('commit');
    await expect.poll(committedOffsets).toEqual([2, 2]);
  });

  it('T3: consumes records again if their offsets could not be committed', async () => {
    const positions: string[] = [];
    class Service {
      @KafkaBatch({ topic: jobs, onFailure: 'crash' })
      process(records: readonly Job[]) {
        positions.push(...records.map(positionOf));
      }
    }
    await write('a');
    cluster.onRequest('offsetCommit', { fail: 'GROUP_AUTHORIZATION_FAILED', times: 1 });
    await startApp(Service);
    await expect.poll(committedOffsets).toEqual([1, null]);
    expect(positions).toEqual(['0@0', '0@0']);
  });

  it('T3: aborts the handler if another member takes over, and does not commit', async () => {
    const calls: string[] = [];
    class Service {
      @KafkaBatch({ topic: jobs, onFailure: 'crash', sessionTimeoutMs: 500, heartbeatIntervalMs: 50 })
      async process(_records: readonly Job[], { signal }: KafkaContext) {
        calls.push('process');
        if (calls.length > 1) return;
        cluster.onRequest('heartbeat', { fail: 'UNKNOWN_MEMBER_ID', times: 1 });
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        calls.push('aborted');
        signal.throwIfAborted();
      }
    }
    await write('a');
    cluster.onRequest('offsetCommit', () => void calls.push('commit'));
    await startApp(Service);
    await expect.poll(() => calls).toEqual(['process', 'aborted', 'process', 'commit']);
  });

  it('T7: finds the record that causes an error, and processes all others in order', async () => {
    const processed: string[] = [];
    const failed: FailedRecord[] = [];
    class Service {
      @KafkaBatch({ topic: jobs, retry: { isTransient: () => false }, onFailure: 'skip' })
      process(records: readonly Job[]) {
        if (records.some(({ value }) => value === 'poison')) throw new RangeError('out of range');
        processed.push(...records.map(({ value }) => value));
      }

      @OnKafkaEvent('failed')
      onFailed(record: FailedRecord) {
        failed.push(record);
      }
    }
    await write('a', '-', 'b', '-', 'poison', '-', 'c');
    await startApp(Service);
    await expect.poll(committedOffsets).toEqual([4, 3]);
    expect(processed.filter((value) => value !== '-')).toEqual(['a', 'b', 'c']);
    expect(failed).toMatchObject([
      { record: { partition: 0, offset: 2 }, code: 'RangeError', message: 'out of range', attempts: 1 },
    ]);
  });
});

describe('@KafkaHandler', () => {
  it('T7: retries a record after transient errors, before later records of its partition', async () => {
    const calls: string[] = [];
    class Service {
      @KafkaHandler({ topic: jobs, retry: { retries: 2, backoffMs: 1 }, onFailure: 'crash' })
      async process({ value }: Job) {
        calls.push(value);
        if (calls.length < 4) throw new Error('database unavailable');
      }

      @OnKafkaEvent('retry')
      onRetry({ attempt }: { attempt: number }) {
        calls.push(`retry ${attempt}`);
      }
    }
    await write('a');
    await write('b');
    await startApp(Service);
    await expect.poll(committedOffsets).toEqual([2, null]);
    expect(calls).toEqual(['a', 'retry 1', 'a', 'retry 2', 'a', 'b']);
  });

  it('T7: sends a record to the dead letter topic unchanged, with its cause and origin', async () => {
    class Service {
      @KafkaHandler({ topic: jobs, retry: { retries: 1, backoffMs: 1 }, onFailure: 'dead-letter' })
      process({ value }: Job) {
        if (value !== 'fine') throw Object.assign(new Error('no such seat'), { code: 'UNKNOWN_SEAT' });
      }
    }
    await write('poison', 'fine', 'x'.repeat(3000));
    await startApp(Service);
    await expect.poll(committedOffsets).toEqual([2, 1]);
    const [poison, tooLarge] = cluster.records('jobs.dlq');
    const headersOf = (record = poison) =>
      Object.fromEntries(record?.headers.map(({ key, value }) => [key, value]) ?? []);
    expect(poison).toMatchObject({ key: 'key-0', value: 'poison' });
    expect(headersOf()).toMatchObject({
      'dlq.topic': 'jobs',
      'dlq.partition': '0',
      'dlq.offset': '0',
      'dlq.code': 'UNKNOWN_SEAT',
      'dlq.message': 'no such seat',
      'dlq.attempts': '2',
    });
    // A record that does not fit into the topic must not block its partition.
    expect(tooLarge).toMatchObject({ key: 'key-2', value: null });
    expect(headersOf(tooLarge)).toMatchObject({ 'dlq.offset': '1', 'dlq.left-out-bytes': '3005' });
  });

  it('pauses the partition of a record, and continues with others', async () => {
    const processed: string[] = [];
    class Service {
      @KafkaHandler({ topic: jobs, retry: { retries: 0 }, onFailure: 'pause' })
      process(record: Job) {
        if (record.value === 'poison') throw new Error('no such seat');
        processed.push(positionOf(record));
      }
    }
    await write('a', 'b', 'poison', 'd', 'e', 'f');
    const app = await startApp(Service);
    await expect.poll(committedOffsets).toEqual([1, 3]);
    await write('g', 'h');
    await expect.poll(committedOffsets).toEqual([1, 4]);
    expect(processed.toSorted()).toEqual(['0@0', '1@0', '1@1', '1@2', '1@3']);
    expect(app.get(KafkaConsumers).lag()).toContainEqual(expect.objectContaining({ partition: 0, position: 1 }));
  });
});

describe('the application', () => {
  it('ends if a handler with the failure action crash fails', async () => {
    class Service {
      @KafkaHandler({ topic: jobs, retry: { retries: 0 }, onFailure: 'crash' })
      process() {
        throw new Error('no such seat');
      }
    }
    await write('a');
    const { promise, resolve } = Promise.withResolvers<unknown>();
    await startApp(Service, { onFatalError: resolve });
    expect(await promise).toMatchObject({ message: 'no such seat' });
    expect(await committedOffsets()).toEqual([null, null]);
  });

  it('continues however often the group has gone on without it', { tags: 'long' }, async () => {
    class Service {
      @KafkaHandler({ topic: jobs, onFailure: 'crash' })
      process() {}
    }
    await write('a');
    cluster.onRequest('offsetCommit', { fail: 'GROUP_ID_NOT_FOUND', times: 3 });
    const fatal: unknown[] = [];
    await startApp(Service, { onFatalError: (error) => void fatal.push(error) });
    await expect.poll(async () => fatal[0] ?? (await committedOffsets())[0]).toBeTruthy();
    expect(fatal).toEqual([]);
  });

  it('ends if its consumer fails repeatedly', { tags: 'long' }, async () => {
    class Service {
      @KafkaHandler({ topic: jobs, onFailure: 'crash' })
      process() {}
    }
    cluster.onRequest('joinGroup', { fail: 'GROUP_AUTHORIZATION_FAILED' });
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const app = await startApp(Service, { onFatalError: resolve });
    expect(() => app.get(KafkaConsumers).checkHealth()).toThrow('consumer of Service.process is');
    expect(await promise).toMatchObject({ code: 'GROUP_AUTHORIZATION_FAILED' });
  });

  it('F71: finishes the current records on shutdown, commits them and leaves the group', async () => {
    const calls: string[] = [];
    const working = Promise.withResolvers<void>();
    class Service {
      @KafkaHandler({ topic: jobs, onFailure: 'crash' })
      async process() {
        calls.push('begin');
        await working.promise;
        calls.push('end');
      }
    }
    await write('a');
    cluster.onRequest('offsetCommit', () => void calls.push('commit'));
    cluster.onRequest('leaveGroup', () => void calls.push('leave'));
    const app = await startApp(Service, { drainTimeoutMs: 60_000 });
    await expect.poll(() => calls).toEqual(['begin']);
    expect(() => app.get(KafkaConsumers).checkHealth()).not.toThrow();
    const closing = app.close();
    working.resolve();
    await closing;
    expect(calls).toEqual(['begin', 'end', 'commit', 'leave']);
  });
});

describe('a transactional handler', () => {
  it('F30: has one output per record, despite errors of the handler and a failed commit', async () => {
    let calls = 0;
    class Service {
      @KafkaBatch({ topic: jobs, onFailure: 'skip', transactional: true, retry: { retries: 1, backoffMs: 1 } })
      async process(records: readonly Job[], { transaction }: KafkaTransactionContext) {
        await transaction.sendAll(
          'results',
          records.map(({ value }) => ({ value })),
        );
        if (++calls === 1 || records.some(({ value }) => value === 'bad')) throw new Error('failed after sending');
      }
    }
    await cluster.createTopic('results');
    await write('a', 'b', 'c', 'bad');
    cluster.onRequest('txnOffsetCommit', { fail: 'TRANSACTION_ABORTABLE', times: 1 });
    await startApp(Service);
    await expect.poll(committedOffsets, { timeout: 60_000 }).toEqual([2, 2]);
    const results = cluster.records('results', { isolationLevel: 'read_committed' });
    expect(results.map(({ value }) => value ?? '').toSorted()).toEqual(['a', 'b', 'c']);
  });
});
