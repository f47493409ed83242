import { apis, batchBaseOffset, batchesIn, ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Fetched, type FetchPosition, type FetchRequest, fetchRequest, valuesIn } from '../testing/requests.ts';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';
import type { WireClient } from '../testing/wire-client.ts';

const broker = fixtureOfSuite(() => startTestBroker({ settings: { 'fetch.max.bytes': '2000000' } }));

const NAMES_UP_TO = 12;
const MIB = 1024 * 1024;

let client: WireClient;

beforeEach(async () => {
  client = await broker.connect();
});

/** Creates a topic with a batch for each list of values. */
async function createTopic(topic: string, ...batches: string[][]): Promise<void> {
  await broker.createTopic(topic);
  for (const values of batches) await broker.append(topic, batchOf({ values }));
}

const idOf = (topic: string): string => broker.broker.services.metadata.image.topics.get(topic)?.id ?? ZERO_UUID;

/** Reads the first partitions of a topic, one for each position. */
function fetchOfMany(topic: string, positions: readonly FetchPosition[], limits: Partial<FetchRequest>): FetchRequest {
  const partitions = positions.map((position, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: MIB,
    ...position,
  }));
  return fetchRequest(topic, {}, { topics: [{ topic, partitions }], ...limits });
}

async function fetch(
  topic: string,
  position: FetchPosition = {},
  limits: Partial<FetchRequest> = {},
  version = 11,
): Promise<Fetched> {
  const request = fetchRequest(topic, position, limits);
  const topics =
    version > NAMES_UP_TO
      ? request.topics.map(({ partitions }) => ({ topicId: idOf(topic), partitions }))
      : request.topics;
  return (await client.request(apis.fetch, version, { ...request, topics })).responses[0]!.partitions[0]!;
}

const offsetsIn = (records: Uint8Array | null): number[] =>
  [...batchesIn(records ?? new Uint8Array(0))].map((batch) => batchBaseOffset(batch));

describe('Fetch', () => {
  it.each([4, 5, 7, 9, 11, 12, 13, 15, 16, 17, 18])('returns the appended records, version %d', async (version) => {
    const topic = `fetch-versions-${version}`;
    await createTopic(topic, ['a', 'b']);
    const partitionResult = await fetch(topic, {}, {}, version);
    expect(valuesIn(partitionResult.records)).toEqual(['a', 'b']);
    expect(partitionResult).toMatchObject({ errorCode: 0, highWatermark: 2, lastStableOffset: 2 });
  });

  it('returns empty records, never null, at the end of the log', async () => {
    await createTopic('at-end', ['a']);
    for (const version of [4, 11, 12, 17]) {
      const partitionResult = await fetch('at-end', { fetchOffset: 1 }, {}, version);
      expect(partitionResult.errorCode).toBe(0);
      expect(partitionResult.records).toEqual(new Uint8Array(0));
    }
  });

  it('K7: returns at least one batch, even if it exceeds all limits', async () => {
    await createTopic('big', ['x'.repeat(5000)], ['y'.repeat(5000)]);
    const partitionResult = await fetch('big', { partitionMaxBytes: 10 }, { maxBytes: 10 });
    expect(offsetsIn(partitionResult.records)).toEqual([0]);
  });

  it('K7: fills partitions in the order of the request, within the limits except for the first batch', async () => {
    await broker.createTopic('budget', {}, 3);
    for (const partition of [0, 1, 2]) {
      for (let index = 0; index < 4; index += 1) {
        await broker.append('budget', batchOf({ values: ['z'.repeat(1000)] }), { partition });
      }
    }
    const request = fetchOfMany('budget', [{ partitionMaxBytes: 2300 }, { partitionMaxBytes: 2300 }, {}], {
      maxBytes: 4000,
    });
    const response = await client.request(apis.fetch, 11, request);
    const counts = response.responses[0]?.partitions.map(({ records }) => offsetsIn(records).length);
    // A batch has about 1,070 bytes: two fit into the limit of the first partition, one into the rest of the budget,
    // and none is left for the third.
    expect(counts).toEqual([2, 1, 0]);
  });

  it('R23: returns the diverging epoch if the log of the reader extends beyond this one', async () => {
    await createTopic('diverging', ['a', 'b']);
    const partition = broker.broker.services.replicas.partition('diverging', 0);
    const epoch = partition?.leaderEpoch ?? -1;
    const fits = await fetch('diverging', { fetchOffset: 1, lastFetchedEpoch: epoch }, {}, 12);
    expect(valuesIn(fits.records)).toEqual(['a', 'b']);
    const parts = await fetch('diverging', { fetchOffset: 5, lastFetchedEpoch: epoch }, {}, 12);
    expect(parts).toMatchObject({ errorCode: 0, divergingEpoch: { epoch, endOffset: 2 } });
    expect(parts.records).toEqual(new Uint8Array(0));
  });
});

describe('a delayed Fetch', () => {
  const waiting = (topic: string): number =>
    broker.broker.services.replicas.partition(topic, 0)?.delayedFetches.count ?? 0;

  it('completes on the append that it waits for, long before its deadline', async () => {
    await broker.createTopic('woken');
    const partitionResult = fetch('woken', {}, { maxWaitMs: 60_000 });
    await until('the fetch waits', () => waiting('woken') === 1);
    await broker.append('woken', batchOf({ values: ['a'] }));
    expect(valuesIn((await partitionResult).records)).toEqual(['a']);
    expect(waiting('woken')).toBe(0);
  });

  it('returns the records of all partitions that one Produce request has written', async () => {
    await broker.createTopic('together', {}, 2);
    const [reader, writer] = [await broker.connect(), await broker.connect()];
    const response = reader.request(apis.fetch, 11, fetchOfMany('together', [{}, {}], { maxWaitMs: 60_000 }));
    await until('the fetch waits', () => waiting('together') === 1);
    const partitionData = ['a', 'b'].map((value, index) => ({ index, records: batchOf({ values: [value] }) }));
    await writer.request(apis.produce, 9, {
      acks: 1,
      timeoutMs: 5000,
      topicData: [{ name: 'together', partitionData }],
    });
    expect((await response).responses[0]?.partitions.map(({ records }) => valuesIn(records))).toEqual([['a'], ['b']]);
  });

  it('waits until it has minBytes', async () => {
    await broker.createTopic('gathering');
    const partitionResult = fetch('gathering', {}, { maxWaitMs: 60_000, minBytes: 2500 });
    await until('the fetch waits', () => waiting('gathering') === 1);
    for (let index = 0; index < 2; index += 1) {
      await broker.append('gathering', batchOf({ values: ['z'.repeat(1000)] }));
      expect(waiting('gathering')).toBe(1);
    }
    await broker.append('gathering', batchOf({ values: ['z'.repeat(1000)] }));
    expect(offsetsIn((await partitionResult).records)).toEqual([0, 1, 2]);
  });

  it('does not wait for more than the limit of the partition', async () => {
    await broker.createTopic('filled');
    for (let index = 0; index < 3; index += 1) await broker.append('filled', batchOf({ values: ['z'.repeat(1000)] }));
    const limits = { maxWaitMs: 60_000, minBytes: 1_000_000 };
    const partitionResult = await fetch('filled', { partitionMaxBytes: 1500 }, limits);
    expect(offsetsIn(partitionResult.records)).toEqual([0]);
  });

  it('completes at its deadline with the available data', async () => {
    await createTopic('deadline', ['a']);
    const partitionResult = await fetch('deadline', {}, { maxWaitMs: 50, minBytes: 1_000_000 });
    expect(valuesIn(partitionResult.records)).toEqual(['a']);
  });

  it('does not wait if one of its partitions has an error', async () => {
    await broker.createTopic('with-error');
    const request = fetchOfMany('with-error', [{}, {}], { maxWaitMs: 60_000 });
    const response = await client.request(apis.fetch, 11, request);
    expect(response.responses[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([
      0,
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    ]);
  });

  it('R29: completes when its topic is deleted', async () => {
    await broker.createTopic('deleted');
    const partitionResult = fetch('deleted', {}, { maxWaitMs: 60_000 });
    await until('the fetch waits', () => waiting('deleted') === 1);
    const other = await broker.connect();
    await other.request(apis.deleteTopics, 5, { topicNames: ['deleted'], timeoutMs: 5000 });
    expect((await partitionResult).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('is cancelled when its client disconnects', async () => {
    await broker.createTopic('gone');
    // The fetch must not reach its deadline while the test waits.
    client.send(apis.fetch, 11, fetchRequest('gone', {}, { maxWaitMs: 3_600_000 }));
    await until('the fetch waits', () => waiting('gone') === 1);
    client.socket.destroy();
    await until('no fetch is waiting', () => waiting('gone') === 0);
    expect(waiting('gone')).toBe(0);
  });

  it('delays later requests of its connection, and no others', async () => {
    await broker.createTopic('holding');
    const delayed = fetch('holding', {}, { maxWaitMs: 60_000 });
    await until('the fetch waits', () => waiting('holding') === 1);
    let hasResponse = false;
    const behind = client.request(apis.apiVersions, 0, {}).then(() => {
      hasResponse = true;
    });
    const other = await broker.connect();
    await other.request(apis.apiVersions, 0, {});
    expect(hasResponse).toBe(false);
    await broker.append('holding', batchOf({ values: ['a'] }));
    await delayed;
    await behind;
    expect(hasResponse).toBe(true);
  });
});

it('F47: limits the unsent responses of all sockets together, and every fetch still gets a batch', async () => {
  await using small = await startTestBroker({ settings: { 'seatlog.send.buffer.total.bytes': '3000000' } });
  await small.createTopic('unread');
  const client = await small.connect();
  const batch = batchOf({ values: ['v'.repeat(900_000)] });
  for (let index = 0; index < 20; index += 1) await small.append('unread', batch);
  const wanted = fetchRequest('unread', { partitionMaxBytes: 50 * MIB });
  // Bytes in the kernel's buffers do not count, so each client sends several requests.
  const [stalledClients, requestsPerClient] = [6, 10];
  for (let index = 0; index < stalledClients; index += 1) {
    const pausedClient = await small.connect();
    pausedClient.socket.pause();
    for (let ask = 0; ask < requestsPerClient; ask += 1) pausedClient.send(apis.fetch, 11, wanted);
  }
  await until('the limit is reached', () => small.broker.services.unsentBytes() >= 3_000_000);
  const partitionResult = await client.request(apis.fetch, 11, wanted);
  expect(offsetsIn(partitionResult.responses[0]?.partitions[0]?.records ?? null)).toEqual([0]);
  // All clients together request 18 MB per round.
  expect(small.broker.services.unsentBytes()).toBeLessThan(3_000_000 + stalledClients * requestsPerClient * MIB);
});

it('F47: limits an enormous maxBytes to fetch.max.bytes', async () => {
  await broker.createTopic('enormous');
  for (let index = 0; index < 5; index += 1)
    await broker.append('enormous', batchOf({ values: ['w'.repeat(900_000)] }));
  const limits = { maxBytes: 0x7fff_ffff };
  const partitionResult = await fetch('enormous', { partitionMaxBytes: 0x7fff_ffff }, limits);
  expect(offsetsIn(partitionResult.records)).toEqual([0, 1]);
});
