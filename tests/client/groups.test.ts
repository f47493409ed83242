// @module-tag long
import { setImmediate, setTimeout } from 'node:timers/promises';
import {
  type AssignorName,
  type ConsumerOptions,
  createClient,
  type KafkaClient,
  type TopicPartition,
} from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createUniqueTopic, IntegrationCluster } from './test-cluster.ts';

const PARTITIONS = 6;
/** Long session timeout, so that no member is removed on a slow machine. */
const SESSION = { sessionTimeoutMs: 60_000, heartbeatIntervalMs: 300 };

let cluster: IntegrationCluster;
let client: KafkaClient;

beforeAll(async () => {
  cluster = await IntegrationCluster.start();
  client = createClient({ brokers: cluster.address, clientId: 'groups' });
});

afterAll(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

beforeEach(() => cluster.reportLogTails());

async function filledTopic(name: string, length: number): Promise<string> {
  const topic = await createUniqueTopic(client, name);
  const records = Array.from({ length }, (_, index) => ({ value: String(index), partition: 0 }));
  await client.producer().sendAll(topic, records);
  return topic;
}

const member = (topic: string, options: ConsumerOptions = {}) =>
  client.consumer({ groupId: topic, topics: [topic], autoOffsetReset: 'earliest', ...SESSION, ...options });

/** The assignors of a classic group, or the consumer protocol. */
type Assignors = readonly AssignorName[] | 'consumer';

class Member {
  readonly name: string;
  readonly handled: string[] = [];
  readonly events: string[] = [];
  readonly #abort = new AbortController();
  readonly #consumer;
  readonly ended: Promise<void>;

  constructor(name: string, topic: string, assignors: Assignors, handleMs: number) {
    this.name = name;
    const formatPartitions = (partitions: readonly TopicPartition[]): string =>
      partitions.map(({ partition }) => partition).join();
    this.#consumer = client.consumer({
      groupId: topic,
      topics: [topic],
      autoOffsetReset: 'earliest',
      maxPollRecords: 20,
      ...(assignors === 'consumer' ? { groupProtocol: assignors } : { assignors, ...SESSION }),
      onAssigned: (partitions) => void this.events.push(`+${formatPartitions(partitions)}`),
      onRevoked: (partitions) => void this.events.push(`-${formatPartitions(partitions)}`),
      onLost: (partitions) => void this.events.push(`!${formatPartitions(partitions)}`),
    });
    this.ended = this.#consume(handleMs);
  }

  get partitions(): readonly number[] {
    return this.#consumer.assignment.map(({ partition }) => partition);
  }

  describe(): string {
    const { state, lastError } = this.#consumer.health();
    return `${this.name}: ${state}, partitions ${this.partitions.join()}, ${this.handled.length} handled, ${this.events.join(' ')}, ${lastError?.message ?? ''}`;
  }

  abort(): Promise<void> {
    this.#abort.abort();
    return this.ended;
  }

  async #consume(handleMs: number): Promise<void> {
    for await (const batch of this.#consumer.batches({ signal: this.#abort.signal })) {
      await setTimeout(handleMs);
      for (const { value } of batch.records) this.handled.push(Buffer.from(value ?? []).toString());
      await batch.commit();
    }
  }
}

describe.each([
  ['range', ['range']],
  ['cooperative-sticky', ['cooperative-sticky']],
  ['range and cooperative-sticky', ['range', 'cooperative-sticky']],
  ['the consumer protocol', 'consumer'],
] as readonly [string, Assignors][])('a group with %s', (name, assignors) => {
  const topicName = `group-${name.replaceAll(' ', '-')}`;

  it('K13: members join and leave during the load; each record is handled once, in the order of its partition', async () => {
    const topic = await createUniqueTopic(client, topicName, { partitions: PARTITIONS });
    const producer = client.producer();
    let written = 0;
    const write = async (count: number): Promise<void> => {
      const records = Array.from({ length: count }, () => {
        written += 1;
        return {
          partition: written % PARTITIONS,
          value: `${written % PARTITIONS}-${String(written).padStart(6, '0')}`,
        };
      });
      await producer.sendAll(topic, records);
    };
    const members: Member[] = [];
    const join = (memberName: string): Member => {
      const member = new Member(memberName, topic, assignors, 2);
      members.push(member);
      return member;
    };
    const present = new Set<Member>();
    const waitForAssignment = (count: number): Promise<true> =>
      until(
        `${count} members share the partitions`,
        () => {
          const assigned = [...present].flatMap((member) => member.partitions);
          return (
            assigned.length === PARTITIONS &&
            [...present].every(({ partitions }) => partitions.length === PARTITIONS / count)
          );
        },
        { describeState: () => members.map((member) => member.describe()).join('\n') },
      );
    const writing = { on: true };
    const writer = (async () => {
      while (writing.on) {
        await write(60);
        await setTimeout(10);
      }
    })();

    const first = join('first');
    present.add(first);
    await waitForAssignment(1);
    const second = join('second');
    present.add(second);
    await waitForAssignment(2);
    const third = join('third');
    present.add(third);
    await waitForAssignment(3);
    await second.abort();
    present.delete(second);
    await waitForAssignment(2);
    const fourth = join('fourth');
    present.add(fourth);
    await waitForAssignment(3);
    writing.on = false;
    await writer;
    await until(
      'all records handled',
      () => members.reduce((sum, member) => sum + member.handled.length, 0) >= written,
      { describeState: () => members.map((member) => member.describe()).join('\n') },
    );
    await Promise.all(Array.from(present, (member) => member.abort()));

    const handled = members.flatMap((member) => member.handled);
    expect(handled.length).toBe(written);
    expect(new Set(handled).size).toBe(written);
    for (const member of members) {
      expect(member.events.filter((event) => event.startsWith('!'))).toEqual([]);
      for (const ofPartition of Map.groupBy(member.handled, (value) => value.split('-')[0]).values()) {
        expect(ofPartition).toEqual(ofPartition.toSorted((a, b) => a.localeCompare(b)));
      }
    }
    const committed = await client.admin().fetchOffsets(topic);
    expect(committed.reduce((sum, { offset }) => sum + (offset ?? 0), 0)).toBe(written);
  });
});

describe('a member of a group', () => {
  it('cooperative members keep the partitions that do not move during a rebalance', async () => {
    const topic = await createUniqueTopic(client, 'stays', { partitions: 4 });
    const first = new Member('first', topic, ['cooperative-sticky'], 0);
    await until('all partitions assigned to the first member', () => first.partitions.length === 4, {
      describeState: () => first.describe(),
    });
    const second = new Member('second', topic, ['cooperative-sticky'], 0);
    await until(
      'two partitions for each member',
      () => first.partitions.length === 2 && second.partitions.length === 2,
      { describeState: () => `${first.describe()}\n${second.describe()}` },
    );
    const revoked = first.events.filter((event) => event.startsWith('-'));
    expect(revoked.length).toBe(1);
    expect(revoked[0]?.split(',').length).toBe(2);
    await Promise.all([first.abort(), second.abort()]);
  });

  it('rejects a commit for an unassigned partition, and continues from the last commit after a restart', async () => {
    const topic = await filledTopic('commits', 10);
    const firsts: number[] = [];
    const consumer = member(topic, { maxPollRecords: 4 });
    for await (const batch of consumer.batches()) {
      firsts.push(batch.firstOffset);
      await expect(consumer.commit([{ topic, partition: 7, offset: 1 }])).rejects.toMatchObject({
        code: 'NOT_ASSIGNED',
      });
      await batch.commit();
      break;
    }
    await using next = member(topic);
    for await (const batch of next.batches()) {
      firsts.push(batch.firstOffset);
      break;
    }
    expect(firsts).toEqual([0, 4]);
  });

  it('commits processed batches automatically, but not the one in progress', async () => {
    const topic = await filledTopic('auto', 9);
    const consumer = member(topic, {
      autoCommitIntervalMs: 60_000,
      maxPollRecords: 3,
    });
    let batches = 0;
    for await (const batch of consumer.batches()) {
      batches += 1;
      if (batch.lastOffset >= 5) break;
    }
    expect(batches).toBe(2);
    expect(await client.admin().fetchOffsets(topic)).toMatchObject([{ partition: 0, offset: 3 }]);
  });

  it('leaves the group if the loop takes too long, and rejoins when it continues', async () => {
    const topic = await filledTopic('slow', 4);
    const events: string[] = [];
    const consumer = member(topic, {
      maxPollIntervalMs: 600,
      maxPollRecords: 2,
      onAssigned: () => void events.push('assigned'),
      onLost: () => void events.push('lost'),
    });
    const firsts: number[] = [];
    for await (const batch of consumer.batches()) {
      firsts.push(batch.firstOffset);
      if (firsts.length > 1) break;
      await until('the batch aborted', () => batch.signal.aborted, { describeState: () => events.join() });
      await expect(batch.commit()).rejects.toMatchObject({ code: 'NOT_ASSIGNED' });
    }
    expect(events).toEqual(['assigned', 'lost', 'assigned']);
    expect(firsts).toEqual([0, 0]);
  });

  it('keeps its partitions after a restart as a static member', async () => {
    const topic = await createUniqueTopic(client, 'static', { partitions: 2 });
    const options = { groupId: topic, topics: [topic], groupInstanceId: 'one', ...SESSION } as const;
    const start = async (): Promise<number | null> => {
      const consumer = client.consumer(options);
      const abort = new AbortController();
      const loop = (async () => {
        for await (const batch of consumer.batches({ signal: abort.signal })) await batch.commit();
      })();
      await until('all partitions assigned', () => consumer.assignment.length === 2, {
        describeState: () => consumer.health().state,
      });
      const { generation } = consumer.health();
      abort.abort();
      await loop;
      return generation;
    };
    const before = await start();
    expect(await start()).toBe(before);
  });

  it.each(['before', 'after'])('gets partitions that are added %s its restart as a static leader', async (when) => {
    const topic = await createUniqueTopic(client, `growing-${when}`, { partitions: 2 });
    await using own = createClient({ brokers: cluster.address, metadataMaxAgeMs: 200 });
    const start = () => {
      const consumer = own.consumer({ groupId: topic, topics: [topic], groupInstanceId: 'one', ...SESSION });
      void consumer.batches().next();
      return consumer;
    };
    const grow = () => client.admin().createPartitions({ [topic]: 3 });
    const first = start();
    await until('the first assignment', () => first.assignment.length === 2);
    await first.close();
    if (when === 'before') await grow();
    await using second = start();
    await until('the second assignment', () => second.assignment.length > 0);
    if (when === 'after') await grow();
    await expect.poll(() => second.assignment.length, { timeout: 60_000 }).toBe(3);
  });

  it('F28: a member fails and loses its partitions if another one takes over its instance id', async () => {
    const topic = await createUniqueTopic(client, 'fenced');
    await client.producer().sendAll(topic, [{ value: 'a', partition: 0 }]);
    const options = { groupId: topic, topics: [topic], groupInstanceId: 'same', ...SESSION } as const;
    const lost: number[] = [];
    const first = client.consumer({
      ...options,
      autoOffsetReset: 'latest',
      onLost: (partitions) => void lost.push(partitions.length),
    });
    const ended = first
      .batches()
      .next()
      .catch((error: unknown) => error);
    await until('the partition assigned to the first member', () => first.assignment.length === 1, {
      describeState: () => first.health().state,
    });
    const second = client.consumer({ ...options, autoOffsetReset: 'earliest' });
    const batch = await second.batches().next();
    expect(batch.value).toMatchObject({ firstOffset: 0 });
    expect(await ended).toMatchObject({ code: 'FENCED_INSTANCE_ID', retriable: false });
    expect(first.health()).toMatchObject({ state: 'failed', healthy: false });
    await until('onLost called', () => lost.length > 0, { describeState: () => first.health().state });
    await second.close({ timeoutMs: 100 });
  });

  it('run() handles records with the same key in order and others concurrently, and commits up to the first unfinished one', async () => {
    const topic = await createUniqueTopic(client, 'handled');
    const records = Array.from({ length: 300 }, (_, index) => ({
      key: `k${index % 10}`,
      value: String(index),
      partition: 0,
    }));
    await client.producer().sendAll(topic, records);
    const consumer = member(topic);
    const byKey = new Map<string, number[]>();
    let active = 0;
    let maxActive = 0;
    let finished = 0;
    const abort = new AbortController();
    await consumer.run({
      signal: abort.signal,
      concurrency: 4,
      handler: async (record) => {
        active += 1;
        maxActive = Math.max(maxActive, active);
        await setImmediate();
        const key = Buffer.from(record.key ?? []).toString();
        byKey.set(key, [...(byKey.get(key) ?? []), record.offset]);
        active -= 1;
        finished += 1;
        if (finished === 300) abort.abort();
      },
    });
    expect(maxActive).toBeGreaterThan(1);
    expect(maxActive).toBeLessThanOrEqual(4);
    for (const offsets of byKey.values()) expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
    expect(await client.admin().fetchOffsets(topic)).toMatchObject([{ offset: 300 }]);
  });
});
