/** The memory of appended batches is reused. Unsent responses that reference it must not change. */
import { apis, isBatchCrcValid, batchesIn } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { fetchRequest, produceRequest, valuesIn } from '../testing/requests.ts';
import { batchOf, startTestBroker, type TestBroker } from '../testing/test-broker.ts';

const VALUE_BYTES = 64 * 1024;
/** More bytes of a response than sockets buffer. */
const CACHE_BYTES = 16_000_000;
const BATCHES_IN_RESPONSE = 160;
const BATCHES_AFTERWARDS = 320;
const IN_FLIGHT = 8;

const valueOf = (index: number): string => `event-${index};`.padEnd(VALUE_BYTES, String(index % 10));

async function write(broker: TestBroker, from: number, count: number): Promise<void> {
  const client = await broker.connect();
  const inFlight: Promise<unknown>[] = [];
  for (let index = from; index < from + count; index += 1) {
    const request = produceRequest('busy', batchOf({ values: [valueOf(index)] }), { acks: 1 });
    inFlight.push(client.request(apis.produce, 9, request));
    if (inFlight.length >= IN_FLIGHT) await inFlight.shift();
  }
  await Promise.all(inFlight);
}

it('an unsent response stays intact when its memory would otherwise be reused', async () => {
  const settings = { 'seatlog.log.tail.cache.bytes': String(CACHE_BYTES) };
  await using broker = await startTestBroker({ settings });
  await broker.createTopic('busy');
  await write(broker, 0, BATCHES_IN_RESPONSE);
  const slow = await broker.connect();
  slow.socket.pause();
  const response = slow.request(apis.fetch, 11, fetchRequest('busy', { partitionMaxBytes: 50_000_000 }));
  await until('a large part of the response is unsent', () => broker.broker.services.unsentBytes() > 1_000_000);
  await write(broker, BATCHES_IN_RESPONSE, BATCHES_AFTERWARDS);
  expect(broker.broker.services.unsentBytes()).toBeGreaterThan(1_000_000);
  slow.socket.resume();
  const records = (await response).responses[0]?.partitions[0]?.records ?? new Uint8Array(0);
  const batches = [...batchesIn(records)];
  expect(batches.length).toBe(BATCHES_IN_RESPONSE);
  expect(batches.every((batch) => isBatchCrcValid(batch))).toBe(true);
  expect(valuesIn(records).every((value, index) => value === valueOf(index))).toBe(true);
});
