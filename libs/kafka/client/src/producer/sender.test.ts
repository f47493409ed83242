import { apis, batchCompression, Compression, decodeRecords, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure, numbered, rejectProduce } from '../testing/harness.ts';
import type { ProducerOptions } from './types.ts';

const text = (bytes: Uint8Array | null) => (bytes === null ? null : Buffer.from(bytes).toString());

async function setUp(options: ProducerOptions = {}, clusterOptions: Parameters<typeof createHarness>[0] = {}) {
  const harness = createHarness(clusterOptions);
  const producer = harness.client.producer(options);
  await harness.mockTime.until(producer.whenReady('t'));
  const send = (value = 'a') => harness.mockTime.until(producer.send({ topic: 't', partition: 0, value }));
  const stored = () => harness.cluster.partition('t', 0).batches.flatMap(({ bytes }) => decodeRecords(bytes));
  return { ...harness, producer, send, stored };
}

function respondWith(...partitionResponses: readonly object[]) {
  const results = partitionResponses.map((fields) => ({ index: 0, errorCode: 0, baseOffset: -1, ...fields }));
  return { responses: [{ name: 't', partitionResponses: results }] };
}

describe('a Produce request', () => {
  it('has the options of its producer', async () => {
    const { cluster, send } = await setUp({ acks: 1, requestTimeoutMs: 700, compression: 'gzip' });
    for (const value of ['a', 'b']) await send(value);
    expect(cluster.bodiesOf(apis.produce)[0]).toMatchObject({ acks: 1, timeoutMs: 700, transactionalId: null });
    const { batches, values } = cluster.partition('t', 0);
    expect([batchCompression(batches[0]!.bytes), values]).toEqual([Compression.gzip, ['a', 'b']]);
    expect(cluster.countOf('InitProducerId')).toBe(0);
  });

  it('has no more batches than fit into maxRequestSize, but always one', async () => {
    const { cluster, producer, mockTime } = await setUp({ maxRequestSize: 3000 }, { partitions: 5 });
    const sendToAll = async (bytes: number) => {
      cluster.requests.length = 0;
      const records = [0, 1, 2, 3, 4].map((partition) => ({ partition, value: 'x'.repeat(bytes) }));
      await mockTime.until(producer.sendAll('t', records));
      return cluster.bodiesOf(apis.produce).map(({ topicData }) => topicData[0]?.partitionData.length);
    };
    expect([await sendToAll(900), await sendToAll(2800)]).toEqual([
      [2, 2, 1],
      [1, 1, 1, 1, 1],
    ]);
  });

  it('gives each topic and partition its own result', async () => {
    const { cluster, producer, mockTime, write } = await setUp({}, { partitions: 2 });
    cluster.createTopic('u', 1);
    await write(['a', 'b']);
    await write(['a'], 1);
    await mockTime.until(producer.whenReady('u'));
    const places = [
      { topic: 't', partition: 0 },
      { topic: 't', partition: 1 },
      { topic: 'u', partition: 0 },
    ];
    const results = await mockTime.until(Promise.all(places.map((place) => producer.send({ ...place, value: '' }))));
    expect(results.map(({ offset }) => offset)).toEqual([2, 1, 0]);
  });

  it('is repeated if its response lacks the partition, and passes on the time of the broker', async () => {
    const { cluster, send } = await setUp();
    cluster.respond(apis.produce, respondWith(), respondWith({ baseOffset: 7, logAppendTimeMs: 0 }));
    expect([await send(), cluster.countOf('Produce')]).toMatchObject([{ offset: 7, timestamp: 0 }, 2]);
  });

  it('goes to the leader that an error names, without waiting for metadata', async () => {
    const { cluster, send } = await setUp({}, { brokerCount: 2 });
    await send();
    cluster.script(apis.metadata, () => 'drop-request');
    const moved = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 2, leaderEpoch: 1 } };
    cluster.respond(apis.produce, respondWith(moved), respondWith({ baseOffset: 1 }));
    await send();
    expect(cluster.requests.findLast(({ api }) => api === apis.produce)).toMatchObject({ brokerId: 2 });
  });

  it('waits for its backoff, and is retried as often as retries allows', async () => {
    const { cluster, send, mockTime } = await setUp({ retries: 2 }, { retryBackoffMs: 1000, retryBackoffMaxMs: 9000 });
    cluster.onRequest = (request) => rejectProduce(request, ErrorCode.NOT_ENOUGH_REPLICAS);
    const begin = mockTime.monotonic();
    expect(await failure(send())).toMatchObject({ code: 'NOT_ENOUGH_REPLICAS', outcome: 'not-written' });
    expect([cluster.countOf('Produce'), Math.round((mockTime.monotonic() - begin) / 3000)]).toEqual([3, 1]);
  });

  it('that is too large is split, and each record keeps its fields and its result', async () => {
    const { cluster, producer, mockTime, stored } = await setUp();
    cluster.partition('t', 0).maxBatchBytes = 400;
    const recordOf = (name: string) => ({ key: name, value: name.repeat(100), timestamp: 5, headers: { name } });
    const [callbacks, singles] = [[] as number[], [] as Promise<{ offset: number }>[]];
    for (const [first, second] of ['01', '23']) {
      singles.push(producer.send({ topic: 't', ...recordOf(first!) }));
      producer.trySend({ topic: 't', ...recordOf(second!) }, (_, __, offset) => void callbacks.push(offset));
    }
    const { ranges } = await mockTime.until(producer.sendAll('t', numbered(4, 9).map(recordOf)));
    expect([(await Promise.all(singles)).map(({ offset }) => offset), callbacks]).toEqual([
      [0, 2],
      [1, 3],
    ]);
    expect(ranges.map(({ firstIndex, firstOffset }) => firstOffset - firstIndex)).toEqual(ranges.map(() => 4));
    expect(stored().map(({ key, timestamp, headers }) => [text(key), timestamp, text(headers[0]!.value)])).toEqual(
      numbered(0, 9).map((name) => [name, 5, name]),
    );
  });
});

describe('a send', () => {
  it.each([
    ['InitProducerId', apis.initProducerId, 'enableIdempotence'],
    ['Produce', apis.produce, 'use a broker'],
  ])('fails unwritten if the broker does not offer %s', async (_, api, hint) => {
    const { cluster, client, mockTime } = createHarness();
    cluster.maxVersions.set(api, null);
    expect(await mockTime.until(failure(client.producer().send({ topic: 't', value: 'a' })))).toMatchObject({
      code: 'API_NOT_SUPPORTED',
      retriable: false,
      outcome: 'not-written',
      hint: expect.stringContaining(hint),
    });
  });

  it('fails if a producer id is denied, and the next one asks again', async () => {
    const { cluster, send } = await setUp();
    const denied = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, producerId: -1, producerEpoch: -1 };
    cluster.respond(apis.initProducerId, denied, { errorCode: 0, producerId: 7, producerEpoch: 0 });
    expect(await failure(send())).toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED', outcome: 'not-written' });
    expect(await send()).toMatchObject({ offset: 0 });
  });

  it.each([
    ['TOPIC_AUTHORIZATION_FAILED', 'handle'],
    ['API_NOT_SUPPORTED', null],
  ] as const)('does not wait for metadata after the final error %s', async (code, action) => {
    const { cluster, client, mockTime } = createHarness();
    const topics = [{ name: 't', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, partitions: [] }];
    if (action === null) cluster.maxVersions.set(apis.metadata, null);
    else cluster.respond(apis.metadata, { brokers: [], topics });
    const error = await mockTime.until(failure(client.producer().sendAll('t', [{ value: 'a' }, { value: 'b' }])), 100);
    const failures = [{ firstIndex: 0, count: 2, partition: null }];
    expect(error).toMatchObject({ code, retriable: false, outcome: 'not-written', failures });
  });

  it('to a new topic looks for it again and again, also after a refresh that has failed', async () => {
    const { cluster, producer, mockTime } = await setUp();
    mockTime.schedule(3000, () => cluster.createTopic('u', 1));
    let count = 0;
    cluster.script(apis.metadata, () => (++count === 2 ? 'close-before' : 'handle'));
    expect(await mockTime.until(producer.send({ topic: 'u', value: 'a' }), 3500)).toMatchObject({ offset: 0 });
  });

  it('of several records writes the valid ones, and lists the others in order', async () => {
    const { cluster, producer, mockTime } = await setUp({ maxRequestSize: 1000 });
    const records = ['a', 'x'.repeat(2000), 'b', 7 as never, 'c'].map((value) => ({ value }));
    expect(await mockTime.until(failure(producer.sendAll('t', records)))).toMatchObject({
      code: 'PARTIAL_FAILURE',
      message: expect.stringContaining('2 of 5 records'),
      retriable: false,
      failures: [
        { firstIndex: 1, count: 1, error: { code: 'RECORD_TOO_LARGE' } },
        { firstIndex: 3, count: 1, error: { code: 'INVALID_ARGUMENT' } },
      ],
    });
    expect(cluster.partition('t', 0).values).toEqual(['a', 'b', 'c']);
    expect(await producer.sendAll('missing', [])).toEqual({ topic: 'missing', count: 0, ranges: [] });
  });

  it('takes headers as an object or as pairs, and the time of the call', async () => {
    const { producer, mockTime, stored } = await setUp();
    const now = mockTime.now();
    const pairs = [
      ['a', Buffer.from('1')],
      ['a', null],
    ] as const;
    producer.trySend({ topic: 't', value: '', headers: { b: '2' } });
    await mockTime.until(producer.sendAll('t', [{ value: '', headers: pairs }]));
    const headersOf = (index: number) => stored()[index]?.headers.map(({ key, value }) => `${key}=${text(value)}`);
    expect([headersOf(0), headersOf(1)]).toEqual([['b=2'], ['a=1', 'a=null']]);
    expect(stored().map(({ timestamp }) => timestamp)).toEqual([now, now]);
  });

  it('reports no offset with acks 0, and a failure to its callback', async () => {
    const { producer, mockTime, client, cluster } = await setUp({ acks: 0 }, { partitions: 2 });
    const results: unknown[] = [];
    const records = [0, 1].map(() => ({ topic: 't', partition: 1, value: 'a' }));
    for (const record of records) producer.trySend(record, (...result) => void results.push(result));
    expect(await mockTime.until(producer.sendAll('t', records))).toMatchObject({ ranges: [{ firstOffset: -1 }] });
    cluster.onRequest = (request) => rejectProduce(request, ErrorCode.INVALID_RECORD);
    client.producer().trySend(records[0]!, (...result) => void results.push(result));
    await mockTime.advance(100);
    expect(results).toMatchObject([
      [null, 1, -1],
      [null, 1, -1],
      [{ code: 'INVALID_RECORD' }, 1, -1],
    ]);
  });

  it('is refused with an aborted signal, and without a topic', async () => {
    const { producer, cluster, mockTime } = await setUp();
    const options = { signal: AbortSignal.abort() };
    const errors = await Promise.all([
      failure(producer.send({ topic: 't', value: 'a' }, options)),
      failure(producer.whenReady('t', options)),
      failure(producer.send({ value: 'a' } as never)),
    ]);
    expect(errors).toMatchObject(
      ['ABORTED', 'ABORTED', 'INVALID_ARGUMENT'].map((code) => ({ code, retriable: false, outcome: 'not-written' })),
    );
    await mockTime.advance(100);
    expect(cluster.countOf('Produce')).toBe(0);
  });
});

describe('flush', () => {
  it('waits for blocked sends, and not for lingerMs', async () => {
    const { cluster, producer, mockTime } = await setUp({ lingerMs: 60_000 });
    const topic = cluster.createTopic('u', 1);
    void producer.send({ topic: 'u', value: 'a' });
    await mockTime.until(producer.flush(), 1000);
    expect(topic.partitions[0]?.values).toEqual(['a']);
  });

  it('ends when its signal aborts, and close() fails the sends that are still blocked', async () => {
    const { producer, mockTime } = await setUp();
    const blocked = failure(producer.send({ topic: 'missing', value: 'a' }));
    const abort = new AbortController();
    mockTime.schedule(100, () => abort.abort());
    expect(await mockTime.until(failure(producer.flush({ signal: abort.signal })))).toMatchObject({ code: 'ABORTED' });
    await mockTime.until(producer.close({ timeoutMs: 100 }), 100);
    expect(await blocked).toMatchObject({ code: 'CLIENT_CLOSED', retriable: false, outcome: 'not-written' });
  });
});
