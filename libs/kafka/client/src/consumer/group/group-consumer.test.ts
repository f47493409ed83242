import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, numbered } from '../../testing/harness.ts';
import { defineTopic, string } from '../../topics.ts';
import { consumerSettings } from '../consumer-options.ts';

const MEMBER = { groupId: 'g', topics: ['t'], autoOffsetReset: 'earliest' } as const;

describe('consumer in a group', () => {
  it('commits automatically what was processed during an earlier commit', async () => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 10));
    const consumer = client.consumer({ ...MEMBER, autoCommitIntervalMs: 0, maxPollRecords: 1 });
    const read = async (): Promise<void> => {
      for await (const { lastOffset } of consumer.batches()) {
        // The first commit is in flight while the other records are processed.
        if (lastOffset === 1) cluster.latencyMs = 50;
        if (lastOffset === 9) void consumer.close();
      }
    };
    await mockTime.until(read());
    expect(cluster.group.offsets.get('t-0')).toBe(10);
  });

  it.each([
    ['no committed offset', null],
    ['a committed offset that is out of range', 50],
  ])('K13: leaves a failed record to the next owner, with `latest` and %s', async (_name, committed) => {
    const { mockTime, cluster, client, write } = createHarness();
    const member = { ...MEMBER, autoOffsetReset: 'latest' } as const;
    await write(numbered(0, 3));
    if (committed !== null) cluster.group.offsets.set('t-0', committed);
    const handler = () => Promise.reject(new Error('the store is unreachable'));
    const failure = client.consumer(member).run({ handler }).catch(String);
    await mockTime.advance(500);
    await write(numbered(3, 4));
    expect(await mockTime.until(failure)).toContain('unreachable');
    expect(cluster.group.offsets.get('t-0')).toBe(3);
    expect((await mockTime.until(client.consumer(member).batches().next())).value?.firstOffset).toBe(3);
  });

  it.each([
    ['commits', { autoCommitIntervalMs: 1000 }, 3],
    ['does not commit', {}, undefined],
  ])('%s its start at the end of the log, with the options %j', async (_name, options, committed) => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 3));
    const consumer = client.consumer({ ...MEMBER, autoOffsetReset: 'latest', ...options });
    void consumer.batches().next();
    await mockTime.advance(5000);
    expect(consumer.lag()).toMatchObject([{ position: 3 }]);
    expect(cluster.group.offsets.get('t-0')).toBe(committed);
  });

  it.each([
    ['from the start', 'latest'],
    ['by a handler that then fails', undefined],
  ] as const)("K21: keeps the group's offset if it is assigned the end of the log %s", async (_name, offset) => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 10));
    cluster.group.offsets.set('t-0', 2);
    const consumer = client.consumer({ groupId: MEMBER.groupId });
    const partition = { topic: 't', partition: 0 };
    consumer.assign([{ ...partition, ...(offset && { offset }) }]);
    const handler = async () => {
      consumer.assign([{ ...partition, offset: 'latest' }]);
      await new Promise<void>((resolve) => void mockTime.schedule(3000, resolve));
      throw new Error('the store is unreachable');
    };
    void consumer.run({ handler }).catch(String);
    await mockTime.advance(2000);
    expect(consumer.lag()).toMatchObject([{ position: 10 }]);
    await mockTime.advance(3000);
    await mockTime.until(consumer.close());
    expect(cluster.group.offsets.get('t-0')).toBe(2);
  });

  /** The group has committed offset 5, which it has read from a leader that this consumer's broker does not know yet. */
  function behindNewerLeader(autoOffsetReset: 'earliest' | 'latest' | 'none') {
    const harness = createHarness({ brokerCount: 3 });
    const partitions = [{ partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: 1, metadata: '', errorCode: 0 }];
    harness.cluster.respond(apis.offsetFetch, { groups: [{ groupId: 'g', topics: [{ name: 't', partitions }] }] });
    return {
      ...harness,
      start: () =>
        harness.client
          .consumer({ ...MEMBER, autoOffsetReset })
          .batches()
          .next(),
    };
  }

  it.each(['earliest', 'latest', 'none'] as const)(
    'keeps a committed offset that only a former leader calls out of range, with autoOffsetReset %s',
    async (autoOffsetReset) => {
      const { mockTime, cluster, write, start } = behindNewerLeader(autoOffsetReset);
      await write(numbered(0, 2));
      cluster.silent.add(2);
      const first = start();
      await mockTime.advance(12_000);
      cluster.silent.clear();
      cluster.partition('t', 0).moveTo(2);
      await write(numbered(2, 8));
      expect((await mockTime.until(first)).value?.firstOffset).toBe(5);
    },
  );

  it('finds the newer leader although its own broker never reports it', async () => {
    const { mockTime, cluster, write, start } = behindNewerLeader('earliest');
    await write(numbered(0, 8));
    cluster.partition('t', 0).moveTo(2);
    const inPartition = (list: string, values: object) => ({
      alter: (response: unknown) => {
        for (const { partitions } of (response as Record<string, { partitions: object[] }[]>)[list] ?? [])
          for (const partition of partitions) Object.assign(partition, values);
        return response;
      },
    });
    const scripted = cluster.onRequest;
    cluster.onRequest = (request) => {
      if (request.brokerId !== 1) return scripted(request);
      if (request.api === apis.metadata) return inPartition('topics', { leaderId: 1, leaderEpoch: 0 });
      if (request.api === apis.fetch) return inPartition('responses', { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
      return scripted(request);
    };
    expect((await mockTime.until(start(), 5000)).value?.firstOffset).toBe(5);
  });

  it.each([
    ['earliest', 0],
    ['latest', 2],
  ] as const)('resets that offset to %s at once if no broker knows a newer leader', async (autoOffsetReset, offset) => {
    const { mockTime, write, start } = behindNewerLeader(autoOffsetReset);
    await write(numbered(0, 2));
    const first = start();
    await mockTime.advance(1000);
    await write(numbered(2, 8));
    expect((await mockTime.until(first, 1000)).value?.firstOffset).toBe(offset);
  });

  it.each([
    ['a deleted topic of that name', { topicId: 'AAAAAAAAAAAAAAAAAAAACQ' }],
    ['a topic without that partition', { partitions: [] }],
  ])('resets that offset at once although another broker still reports %s', async (_, stale) => {
    const { mockTime, cluster, write, start } = behindNewerLeader('earliest');
    await write(numbered(0, 2));
    const alter = (response: unknown) => {
      const copy = structuredClone(response) as { topics: { partitions: { leaderEpoch: number }[] }[] };
      for (const topic of copy.topics) {
        for (const partition of topic.partitions) partition.leaderEpoch = 1;
        Object.assign(topic, stale);
      }
      return copy;
    };
    const scripted = cluster.onRequest;
    cluster.onRequest = (request) =>
      request.brokerId === 3 && request.api === apis.metadata ? { alter } : scripted(request);
    const first = start();
    await mockTime.advance(1000);
    await write(numbered(2, 8));
    expect((await mockTime.until(first, 1000)).value?.firstOffset).toBe(0);
  });

  it('resets that offset if a broker stays silent, although other records have reached it by then', async () => {
    const { mockTime, cluster, write, start } = behindNewerLeader('earliest');
    await write(numbered(0, 2));
    cluster.silent.add(2);
    const first = start();
    await mockTime.advance(5000);
    await write(numbered(2, 8));
    expect((await mockTime.until(first, 35_000)).value?.firstOffset).toBe(0);
  });

  it('commits with its member id and generation, so that the coordinator can fence it', async () => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 1));
    const consumer = client.consumer({ ...MEMBER, groupInstanceId: 'i' });
    const batch = await mockTime.until(consumer.batches().next());
    await mockTime.until(batch.value?.commit() ?? Promise.reject(new Error('no batch')));
    expect(cluster.requests.find(({ api }) => api.key === apis.offsetCommit.key)?.body).toMatchObject({
      memberId: expect.stringMatching(/./),
      generationIdOrMemberEpoch: 1,
      groupInstanceId: 'i',
    });
  });

  it('reports the position of a record that does not match its typed topic', async () => {
    const { mockTime, client } = createHarness();
    await mockTime.until(client.producer().send({ topic: 't', value: null }));
    const topics = [defineTopic({ name: 't', value: string })];
    const consumer = client.consumer({ groupId: 'g', topics, autoOffsetReset: 'earliest' });
    const batch = await mockTime.until(consumer.batches().next());
    expect(() => batch.value?.records[0]?.value).toThrow(
      expect.objectContaining({
        code: 'DECODE_FAILED',
        retriable: false,
        message: expect.stringContaining('t-0 at 0'),
      }),
    );
  });

  it('KIP-429: rebalances cooperatively only if all its assignors support it', () => {
    expect(consumerSettings({ assignors: ['cooperative-sticky'] }).cooperative).toBe(true);
    expect(consumerSettings({ assignors: ['cooperative-sticky', 'range'] }).cooperative).toBe(false);
  });

  it('sends no heartbeats after close() although a batch is still being processed', async () => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 1));
    const consumer = client.consumer(MEMBER);
    await mockTime.until(consumer.batches().next());
    await mockTime.until(consumer.close({ timeoutMs: 10_000 }));
    const heartbeats = cluster.countOf('Heartbeat');
    expect(heartbeats).toBeGreaterThan(0);
    await mockTime.advance(60_000);
    expect(cluster.countOf('Heartbeat')).toBe(heartbeats);
  });

  it('retries a commit that is rejected because the next generation has begun', async () => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 3));
    const consumer = client.consumer({ ...MEMBER, assignors: ['cooperative-sticky'] });
    const batch = await mockTime.until(consumer.batches().next());
    let commits = 0;
    cluster.onRequest = ({ api }) => {
      if (api.key === apis.heartbeat.key) return { response: { errorCode: ErrorCode.REBALANCE_IN_PROGRESS } };
      if (api.key === apis.joinGroup.key) return 'drop-request';
      if (api.key !== apis.offsetCommit.key || ++commits > 1) return 'handle';
      const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.ILLEGAL_GENERATION }];
      return { response: { topics: [{ name: 't', partitions }] } };
    };
    await mockTime.untilTrue(() => consumer.health().state === 'joining');
    await mockTime.until(batch.value?.commit() ?? Promise.reject(new Error('no batch')));
    expect([commits, cluster.group.offsets.get('t-0')]).toEqual([2, 3]);
  });

  it('ignores a member whose subscription cannot be decoded', async () => {
    const { mockTime, cluster, client } = createHarness({ partitions: 2 });
    cluster.onRequest = ({ api }) =>
      api.key === apis.joinGroup.key
        ? {
            alter: (response) => {
              const joined = response as ResponseInput<typeof apis.joinGroup>;
              const unreadable = { memberId: 'broken', metadata: Uint8Array.of(0, 1, 0xff) };
              return { ...joined, members: [...(joined.members ?? []), unreadable] };
            },
          }
        : 'handle';
    const consumer = client.consumer({ groupId: 'g', topics: ['t'] });
    const batches = consumer.batches();
    const next = batches.next();
    await mockTime.untilTrue(() => consumer.health().state === 'stable');
    expect(consumer.assignment).toHaveLength(2);
    expect(consumer.health()).toMatchObject({
      healthy: true,
      lastError: { message: expect.stringContaining('member broken') },
    });
    await mockTime.until(consumer.close());
    await next;
  });
});

describe('run', () => {
  const options = { ...MEMBER, autoCommitIntervalMs: 0 } as const;

  it.each([1, 3])(
    'with concurrency %i commits up to the first record that the handler rejected',
    async (concurrency) => {
      const { mockTime, cluster, client, write } = createHarness();
      await write(numbered(0, 10));
      const consumer = client.consumer(options);
      const run = consumer.run({
        concurrency,
        handler: ({ offset }) => {
          if (offset === 4) throw new Error('rejected');
        },
      });
      await expect(mockTime.until(run)).rejects.toThrow('rejected');
      expect([cluster.group.offsets.get('t-0'), consumer.health().state]).toEqual([4, 'closed']);
    },
  );

  it('processes records with the same key in order, and others concurrently', async () => {
    const { mockTime, cluster, client } = createHarness();
    const keys = ['a', 'b', 'a', 'c', 'b', 'a'];
    await mockTime.until(
      client.producer().sendAll(
        't',
        keys.map((key) => ({ key, value: '' })),
      ),
    );
    const stop = new AbortController();
    const started: string[] = [];
    const active = new Set<string>();
    let maxActive = 0;
    const run = client.consumer(options).run({
      concurrency: 16,
      signal: stop.signal,
      handler: async ({ key, offset }) => {
        const name = Buffer.from(key ?? []).toString();
        expect(active).not.toContain(name);
        active.add(name);
        started.push(`${name}${offset}`);
        maxActive = Math.max(maxActive, active.size);
        await new Promise<void>((resolve) => {
          mockTime.schedule(10, resolve);
        });
        active.delete(name);
        if (started.length === keys.length && active.size === 0) stop.abort();
      },
    });
    await mockTime.until(run);
    expect(maxActive).toBe(3);
    expect(started.filter((name) => name.startsWith('a'))).toEqual(['a0', 'a2', 'a5']);
    expect(cluster.group.offsets.get('t-0')).toBe(6);
  });
});

describe('run, when a request fails', () => {
  const options = { ...MEMBER, maxPollRecords: 1 } as const;
  const partitions = (errorCode: number) => [{ partitionIndex: 0, errorCode }];
  const responses = {
    OffsetCommit: (errorCode: number) => ({ topics: [{ name: 't', partitions: partitions(errorCode) }] }),
    Heartbeat: (errorCode: number) => ({ errorCode }),
    Fetch: (errorCode: number) => ({ errorCode }),
  };

  /** The API fails for longer than a request is retried. Returns the committed offset, or the code that ended the run. */
  async function outcomeOf(name: keyof typeof responses, code: keyof typeof ErrorCode) {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 2));
    cluster.onRequest = ({ api }) => (api.name === name ? { response: responses[name](ErrorCode[code]) } : 'handle');
    let ended: string | null = null;
    const handler = () => new Promise<void>((resolve) => void mockTime.schedule(500, resolve));
    client
      .consumer(options)
      .run({ handler })
      .catch((error: { code: string }) => (ended = error.code));
    await mockTime.advance(40_000);
    cluster.onRequest = () => 'handle';
    await write(numbered(0, 1));
    await mockTime.advance(40_000);
    return ended ?? cluster.group.offsets.get('t-0');
  }

  const coordinator = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'] as const;
  const membership = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'] as const;
  const commit = ['GROUP_ID_NOT_FOUND', 'REQUEST_TIMED_OUT', 'UNKNOWN_TOPIC_OR_PARTITION'] as const;

  it.each([
    ...[...coordinator, ...membership, ...commit].map((code) => ['OffsetCommit', code] as const),
    ...[...coordinator, ...membership].map((code) => ['Heartbeat', code] as const),
    ['Fetch', 'FETCH_SESSION_ID_NOT_FOUND'] as const,
  ])('continues after %s returns %s', async (api, code) => {
    expect(await outcomeOf(api, code)).toBe(3);
  });

  it.each([
    ['REQUEST_TIMED_OUT', [0]],
    ['UNKNOWN_TOPIC_OR_PARTITION', [0, 1]],
  ] as const)('while its commits fail with %s, handles the records %j', async (code, expected) => {
    const { mockTime, cluster, client, write } = createHarness({ requestTimeoutMs: 2000 });
    await write(numbered(0, 2));
    cluster.respond(apis.offsetCommit, responses.OffsetCommit(ErrorCode[code]));
    const handled: number[] = [];
    const consumer = client.consumer(options);
    void consumer.run({ handler: ({ offset }) => void handled.push(offset) });
    await mockTime.advance(10_000);
    expect([handled, consumer.health().lastError?.code]).toEqual([expected, code]);
  });

  it.each([
    ['OffsetCommit', 'GROUP_AUTHORIZATION_FAILED'],
    ['OffsetCommit', 'TOPIC_AUTHORIZATION_FAILED'],
    ['OffsetCommit', 'FENCED_INSTANCE_ID'],
    ['OffsetCommit', 'INVALID_COMMIT_OFFSET_SIZE'],
    ['Heartbeat', 'GROUP_AUTHORIZATION_FAILED'],
    ['Heartbeat', 'FENCED_INSTANCE_ID'],
  ] as const)('ends if %s returns %s', async (api, code) => {
    expect(await outcomeOf(api, code)).toBe(code);
  });
});

describe('close in a handler', () => {
  it.each(['consumer', 'client'] as const)('of the %s commits the record, and no later one', async (closed) => {
    const { mockTime, cluster, client, write } = createHarness();
    await write(numbered(0, 5));
    const consumer = client.consumer({ ...MEMBER, autoCommitIntervalMs: 0 });
    const begin = mockTime.monotonic();
    const handled: number[] = [];
    const handler = async ({ offset }: { offset: number }) => {
      handled.push(offset);
      if (offset === 1) await { consumer, client }[closed].close();
    };
    await mockTime.until(consumer.run({ handler }));
    expect([handled, cluster.group.offsets.get('t-0'), cluster.countOf('LeaveGroup')]).toEqual([[0, 1], 2, 1]);
    expect(mockTime.monotonic() - begin).toBeLessThan(5000);
  });
});
