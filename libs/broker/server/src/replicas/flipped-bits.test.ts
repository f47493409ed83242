// @module-tag long
/** Seatlog's client reads corrupt logs from a broker that sends file regions without verifying them. */
import { createClient, type KafkaClient, type KafkaClientError } from '@seatlog/kafka-client';
import { batchesIn } from '@seatlog/kafka-protocol';
import type { MemoryFileSystem } from '@seatlog/runtime/testing';
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { batchOf, startTestBroker, type TestBroker } from '../testing/test-broker.ts';

const TOPICS_PER_BROKER = 100;
const FLIPS = Number(process.env['FLIPPED_BITS'] ?? TOPICS_PER_BROKER);
const BATCHES = 12;
const VALUES = Array.from({ length: 2 * BATCHES }, (_, offset) => String(offset).padEnd(4000, '.'));
const WRITTEN = VALUES.map((value, offset) => `${offset} ${value}`);

const flips = fc.record({
  file: fc.constantFrom('log', 'log', 'log', 'log', 'index', 'timeindex'),
  batch: fc.nat(BATCHES - 1),
  // Most are in the fields that place a batch in the log.
  byte: fc.oneof(fc.constantFrom(6, 7, 10, 11, 15, 24, 26), fc.nat(16), fc.nat(60), fc.nat(8080)),
  bit: fc.nat(7),
  from: fc.oneof(fc.constant(0), fc.nat(VALUES.length - 1)),
  fetchBytes: fc.constantFrom(20_000, 70_000, 1_000_000),
});
type Flip = typeof flips extends fc.Arbitrary<infer Value> ? Value : never;

function flipBit(files: MemoryFileSystem, topic: string, { file, batch, byte, bit }: Flip): void {
  files.editFile(`/logs/${topic}-0/00000000000000000000.${file}`, (bytes) => {
    const target = file === 'log' ? [...batchesIn(bytes)][batch]! : bytes;
    target[byte % target.length]! ^= 1 << bit;
    return bytes;
  });
}

const clientOf = ({ broker }: TestBroker): KafkaClient =>
  createClient({ brokers: `127.0.0.1:${broker.listeners[0]?.port}`, retryBackoffMs: 1 });

async function consume(client: KafkaClient, topic: string, { from, fetchBytes }: Flip) {
  await using consumer = client.consumer({ maxPartitionFetchBytes: fetchBytes });
  consumer.assign([{ topic, partition: 0, offset: from }]);
  const delivered: string[] = [];
  let [position, code] = [from, ''];
  try {
    for await (const { records, nextOffset } of consumer.batches({ signal: AbortSignal.timeout(60_000) })) {
      delivered.push(...records.map(({ offset, value }) => `${offset} ${Buffer.from(value!).toString()}`));
      position = nextOffset;
      if (position >= VALUES.length) break;
    }
  } catch (error) {
    code = (error as KafkaClientError).code;
  }
  return { delivered, position, code };
}

async function check(sample: readonly Flip[]): Promise<void> {
  const cases = sample.map((flip, index) => ({ flip, topic: `t${index}` }));
  const first = await startTestBroker();
  {
    await using writer = clientOf(first);
    await writer.admin().createTopics(cases.map(({ topic }) => ({ name: topic, partitions: 1 })));
    const producer = writer.producer({ batchSize: 1 << 20 });
    for (let at = 0; at < VALUES.length; at += 2) {
      await Promise.all(
        cases.map(({ topic }) =>
          producer.sendAll(
            topic,
            VALUES.slice(at, at + 2).map((value) => ({ value })),
          ),
        ),
      );
    }
  }
  await first[Symbol.asyncDispose]();
  const { fileSystem } = first;
  // A running broker has its indexes in memory.
  for (const { topic, flip } of cases) if (flip.file !== 'log') flipBit(fileSystem, topic, flip);
  // The files are in memory, so the call fails. The broker then copies the region, still without verifying it.
  const systemCalls = { sendfile: vi.fn(() => -1), setCorked: () => {}, pageCache: undefined };
  await using broker = await startTestBroker({ fileSystem, systemCalls });
  await using client = clientOf(broker);
  for (const { topic, flip } of cases) {
    if (flip.file === 'log') flipBit(fileSystem, topic, flip);
    const { delivered, position, code } = await consume(client, topic, flip);
    const isAhead = flip.file === 'log' && 2 * flip.batch + 1 >= flip.from;
    const message = JSON.stringify(flip);
    expect(delivered.join() === WRITTEN.slice(flip.from, position).join(), message).toBe(true);
    if (isAhead) expect([code, position], message).toEqual(['CORRUPT_MESSAGE', Math.max(flip.from, 2 * flip.batch)]);
    else if (flip.file === 'log' && code !== '')
      expect([code, position], message).toEqual(['CORRUPT_MESSAGE', flip.from]);
    else expect([code, position], message).toEqual(['', VALUES.length]);
    if (code === '') continue;
    // A broker that knows of the corruption hands over to another replica. The only one keeps taking records.
    expect(JSON.stringify(broker.logLines), message).toContain(`found corruption: /logs/${topic}-0/`);
    await broker.append(topic, batchOf({ values: ['new'] }));
  }
  expect(systemCalls.sendfile).toHaveBeenCalled();
}

it('Z8: after any bit of a segment or an index has flipped, the client delivers the written records or fails', async () => {
  const sample = await fc.sample(flips, { numRuns: FLIPS });
  while (sample.length > 0) await check(sample.splice(0, TOPICS_PER_BROKER));
});
