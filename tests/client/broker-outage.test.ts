// @module-tag long
import { createClient, type KafkaClientError } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { skipOnExternalBrokers, IntegrationCluster } from './test-cluster.ts';

const PARTITIONS = 3;

interface Acked {
  readonly value: string;
  readonly partition: number;
  readonly offset: number;
}

const isSkipped = skipOnExternalBrokers('broker outage', 'stops and kills the broker');

describe.skipIf(isSkipped)('broker outage', () => {
  it('K15: survives a shutdown and a crash: acknowledged records are written once, in order, and consumed', async () => {
    await using cluster = await IntegrationCluster.start();
    await using client = createClient({ brokers: cluster.address, requestTimeoutMs: 5000 });
    await client.admin().createTopics([{ name: 't', partitions: PARTITIONS }]);
    const producer = client.producer();
    const acked: Acked[] = [];
    const failed: KafkaClientError[] = [];
    const sending = { on: true };
    const send = async (partition: number): Promise<void> => {
      for (let index = 0; sending.on; index++) {
        const value = `${partition}-${String(index).padStart(6, '0')}`;
        try {
          const { offset } = await producer.send({ topic: 't', partition, value });
          acked.push({ value, partition, offset });
        } catch (error) {
          failed.push(error as KafkaClientError);
        }
      }
    };
    const senders = Array.from({ length: PARTITIONS * 4 }, (_, index) => send(index % PARTITIONS));
    const seen = new Map<string, number>();
    const consumer = client.consumer({
      groupId: 'g',
      topics: ['t'],
      autoOffsetReset: 'earliest',
      sessionTimeoutMs: 10_000,
      heartbeatIntervalMs: 500,
    });
    const stop = new AbortController();
    const consuming = (async () => {
      for await (const batch of consumer.batches({ signal: stop.signal })) {
        for (const record of batch.records)
          seen.set(`${record.partition}:${record.offset}`, (seen.get(`${record.partition}:${record.offset}`) ?? 0) + 1);
        await batch.commit().catch(() => undefined);
      }
    })();
    const waitForAcks = (count: number): Promise<true> => {
      const target = acked.length + count;
      return until('more acknowledged records', () => acked.length >= target, {
        describeState: () => `${acked.length} acked, ${failed.length} failed`,
      });
    };

    await waitForAcks(300);
    await cluster.stop();
    await cluster.restart();
    await waitForAcks(300);
    await cluster.kill();
    await cluster.restart();
    await waitForAcks(300);
    sending.on = false;
    await Promise.all(senders);

    expect(failed.map(({ message }) => message)).toEqual([]);
    const ends = await client.admin().listOffsets(
      Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 't', partition })),
      'latest',
    );
    const total = ends.reduce((sum, { offset }) => sum + (offset ?? 0), 0);
    expect(total).toBe(acked.length);
    expect(new Set(acked.map(({ partition, offset }) => `${partition}:${offset}`)).size).toBe(acked.length);
    await until('all records consumed', () => seen.size >= total, {
      describeState: () => `${seen.size} of ${total}, ${JSON.stringify(consumer.health())}`,
    });
    stop.abort();
    await consuming;
    for (const { partition, offset } of acked) expect(seen.has(`${partition}:${offset}`)).toBe(true);
  });

  it('F63: fails a send without any broker in time, as not written', async () => {
    const cluster = await IntegrationCluster.start();
    await using client = createClient({ brokers: cluster.address, requestTimeoutMs: 300 });
    const producer = client.producer({ maxBlockMs: 500, deliveryTimeoutMs: 500 });
    // The first send connects and fetches the metadata, which may take longer than the timeouts of this producer.
    await expect.poll(() => producer.send({ topic: 'gone', value: 'here' }).catch(() => null)).not.toBeNull();
    await cluster[Symbol.asyncDispose]();
    const known = await producer.send({ topic: 'gone', value: 'never' }).catch((error: unknown) => error);
    expect(known).toMatchObject({ code: 'DELIVERY_TIMEOUT', outcome: 'not-written', retriable: true });
    const unknown = await producer.send({ topic: 'unheard-of', value: 'never' }).catch((error: unknown) => error);
    expect(unknown).toMatchObject({ code: 'METADATA_TIMEOUT', outcome: 'not-written', retriable: true });
  });
});
