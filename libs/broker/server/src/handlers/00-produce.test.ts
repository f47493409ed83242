import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { type ProduceOptions, produceRequest } from '../testing/requests.ts';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';
import type { WireClient } from '../testing/wire-client.ts';

const broker = fixtureOfSuite(startTestBroker);

let client: WireClient;

beforeEach(async () => {
  client = await broker.connect();
});

async function produce(topic: string, records: Uint8Array | null, options: ProduceOptions & { version?: number } = {}) {
  const { responses } = await client.request(
    apis.produce,
    options.version ?? 9,
    produceRequest(topic, records, options),
  );
  return responses[0]!.partitionResponses[0]!;
}

const endOf = (topic: string, partition = 0): number | undefined =>
  broker.broker.services.replicas.partition(topic, partition)?.logEndOffset;

describe('Produce', () => {
  it('R16: responds to acks=1 once the log has the batch, and never to acks=0', async () => {
    await broker.createTopic('acks');
    expect(await produce('acks', batchOf({ values: ['a'] }), { acks: 1 })).toMatchObject({
      baseOffset: 0,
    });
    client.send(apis.produce, 9, produceRequest('acks', batchOf({ values: ['b'] }), { acks: 0 }));
    // The next response on the connection belongs to this request, because the client checks its correlation id.
    expect(await produce('acks', batchOf({ values: ['c'] }), { acks: 1 })).toMatchObject({
      baseOffset: 2,
    });
  });

  it('R16: closes the connection when acks=0 fails', async () => {
    client.send(apis.produce, 9, produceRequest('nowhere', batchOf({ values: ['b'] }), { acks: 0 }));
    await client.closed();
    expect(client.isClosed).toBe(true);
  });

  it('R8: requires no more in-sync replicas than a topic has', async () => {
    await broker.createTopic('min-isr', { 'min.insync.replicas': '2' });
    const partitionResult = await produce('min-isr', batchOf({ values: ['a'] }), { acks: -1 });
    expect(partitionResult).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
    expect(endOf('min-isr')).toBe(1);
  });

  it('returns one result per partition', async () => {
    await broker.createTopic('several', {}, 2);
    const response = await client.request(apis.produce, 9, {
      acks: -1,
      timeoutMs: 5000,
      topicData: [
        {
          name: 'several',
          partitionData: [
            { index: 1, records: batchOf({ values: ['a'] }) },
            { index: 7, records: batchOf({ values: ['b'] }) },
            { index: 0, records: batchOf({ values: ['c'] }) },
          ],
        },
        { name: 'unknown', partitionData: [{ index: 0, records: batchOf({ values: ['d'] }) }] },
      ],
    });
    const codes = response.responses.map(({ name, partitionResponses }) => [
      name,
      partitionResponses.map(({ index, errorCode }) => [index, errorCode]),
    ]);
    expect(codes).toEqual([
      [
        'several',
        [
          [1, 0],
          [7, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
          [0, 0],
        ],
      ],
      ['unknown', [[0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]]],
    ]);
  });

  it('appends pipelined requests of a connection in order, and responds in order', async () => {
    await broker.createTopic('pipelined');
    const responses = await Promise.all(
      Array.from({ length: 50 }, (_, index) =>
        produce('pipelined', batchOf({ values: [`v${index}`] }), { acks: index % 2 === 0 ? 1 : -1 }),
      ),
    );
    expect(responses.map(({ baseOffset }) => baseOffset)).toEqual(responses.map((_, index) => index));
  });

  it('rejects transactional batches without an id, internal topics and null records', async () => {
    await broker.createTopic('rejections');
    const transactional = batchOf({
      values: ['a'],
      producerId: 1,
      producerEpoch: 0,
      baseSequence: 0,
      isTransactional: true,
    });
    expect((await produce('rejections', transactional)).errorCode).toBe(
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    );
    expect((await produce('rejections', null)).errorCode).toBe(ErrorCode.INVALID_RECORD);
    expect(endOf('rejections')).toBe(0);
    const metadata = await produce('__cluster_metadata', batchOf({ values: ['a'] }));
    expect(metadata.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });
});

describe('F43: a batch', () => {
  it('above the size limit of the topic gets MESSAGE_TOO_LARGE, and the limit can change', async () => {
    await broker.createTopic('large', { 'max.message.bytes': '200' });
    const batch = (): Uint8Array => batchOf({ values: ['x'.repeat(300)] });
    expect((await produce('large', batch())).errorCode).toBe(ErrorCode.MESSAGE_TOO_LARGE);
    await client.request(apis.incrementalAlterConfigs, 0, {
      resources: [
        {
          resourceType: 2,
          resourceName: 'large',
          configs: [{ name: 'max.message.bytes', configOperation: 0, value: '2000' }],
        },
      ],
      validateOnly: false,
    });
    expect(await produce('large', batch())).toMatchObject({ errorCode: 0 });
  });
});

it('counts incoming requests, records and bytes', async () => {
  const { metrics } = broker.broker.services;
  await broker.createTopic('counted');
  const before = { ...metrics };
  const batch = batchOf({ values: ['a', 'b', 'c'] });
  await produce('counted', batch);
  await until('three records are counted', () => metrics.messagesIn === before.messagesIn + 3);
  expect(metrics.bytesIn).toBe(before.bytesIn + batch.length);
});
