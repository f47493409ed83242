/**
 * Compares fetches of recent records, which the broker serves from memory, with a minimal server that sends responses
 * of the same size.
 */
import { apis, batchLastOffset, batchSizeInBytes, encodeRequest, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { type Child, startChild } from './child.ts';
import { cpuNanoseconds } from './process-cpu.ts';
import { RawClient } from '@seatlog/load-tests/levels/broker/raw-client';
import { createTopic } from './topics.ts';
import { median } from '../report.ts';

export interface FetchResult {
  readonly fetchBytes: number;
  readonly brokerMibPerSecond: number;
  readonly bareMibPerSecond: number;
  readonly brokerMicrosPerMib: number;
  readonly bareMicrosPerMib: number;
  readonly shareOfThroughput: number;
  readonly shareOfCpu: number;
}

const MIB = 1024 * 1024;
const HOT_BYTES = 16 * MIB;
const RECORDS_PER_BATCH = 16;
const FETCH_VERSION = 11;
const FETCHES_IN_FLIGHT = 4;

export async function compareFetch(broker: Child, rounds: number, bytesPerMeasurement: number): Promise<FetchResult> {
  const { requests, responseBytes } = await prepare(broker.port);
  const cycleBytes = responseBytes.reduce((sum, bytes) => sum + bytes, 0);
  const typicalResponse = responseBytes[0] ?? MIB;
  const requestBytes = requests[0]?.length ?? 0;
  const measured: { broker: FetchMeasurement; bare: FetchMeasurement }[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    const count = Math.ceil(bytesPerMeasurement / typicalResponse);
    const fromBroker = await measure(broker, requests, responseBytes, count, cycleBytes / responseBytes.length);
    const bare = await startChild([
      new URL('./bare-server.ts', import.meta.url).pathname,
      'send',
      String(requestBytes),
      String(typicalResponse),
    ]);
    const fromBare = await measure(bare, requests, [typicalResponse], count, typicalResponse);
    await bare.stop();
    if (round > 0) measured.push({ broker: fromBroker, bare: fromBare });
  }
  const medianOf = (pick: (round: { broker: FetchMeasurement; bare: FetchMeasurement }) => number): number =>
    median(measured.map(pick));
  return {
    fetchBytes: typicalResponse,
    brokerMibPerSecond: medianOf(({ broker: { mibPerSecond } }) => mibPerSecond),
    bareMibPerSecond: medianOf(({ bare: { mibPerSecond } }) => mibPerSecond),
    brokerMicrosPerMib: medianOf(({ broker: { microsPerMib } }) => microsPerMib),
    bareMicrosPerMib: medianOf(({ bare: { microsPerMib } }) => microsPerMib),
    shareOfThroughput: medianOf((round) => round.broker.mibPerSecond / round.bare.mibPerSecond),
    shareOfCpu: medianOf((round) => round.bare.microsPerMib / round.broker.microsPerMib),
  };
}

interface FetchMeasurement {
  readonly mibPerSecond: number;
  readonly microsPerMib: number;
}

async function measure(
  child: Child,
  requests: readonly Uint8Array[],
  responseBytes: readonly number[],
  count: number,
  meanResponseBytes: number,
): Promise<FetchMeasurement> {
  const client = await RawClient.open(child.port);
  await client.pipeline(requests, responseBytes, requests.length * 2, FETCHES_IN_FLIGHT);
  const before = cpuNanoseconds(child.processId);
  const start = performance.now();
  await client.pipeline(requests, responseBytes, count, FETCHES_IN_FLIGHT);
  const seconds = (performance.now() - start) / 1000;
  const cpuTime = cpuNanoseconds(child.processId) - before;
  client.close();
  const mebibytes = (count * meanResponseBytes) / MIB;
  return { mibPerSecond: mebibytes / seconds, microsPerMib: cpuTime / 1000 / mebibytes };
}

/** Fills a topic. Then reads it once to record the fetch requests and the sizes of their responses. */
async function prepare(port: number): Promise<{ requests: Uint8Array[]; responseBytes: number[] }> {
  const topic = await createTopic(port);
  const client = await RawClient.open(port);
  const writer = new MemoryRecordsBuilder({ maxBytes: MIB });
  for (let index = 0; index < RECORDS_PER_BATCH; index += 1) {
    writer.append(Date.now(), null, Buffer.alloc(1015, 'seat'));
  }
  const records = writer.build({});
  for (let filled = 0; filled < HOT_BYTES; filled += records.length) {
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    await client.request(apis.produce, 7, { acks: 1, timeoutMs: 30_000, topicData });
  }
  const requests: Uint8Array[] = [];
  const responseBytes: number[] = [];
  let offset = 0;
  for (;;) {
    const partitions = [{ partition: 0, fetchOffset: offset, partitionMaxBytes: MIB }];
    const body = { maxWaitMs: 0, minBytes: 1, maxBytes: 50 * MIB, topics: [{ topic, partitions }] };
    const response = await client.request(apis.fetch, FETCH_VERSION, body);
    const bytes = response.responses[0]?.partitions[0]?.records;
    if (!bytes || bytes.length === 0) break;
    requests.push(Buffer.concat(encodeRequest(apis.fetch, FETCH_VERSION, 1, 'benchmark', body)));
    responseBytes.push(bytes.length + overheadBytes(topic));
    for (let at = 0; at < bytes.length; at += batchSizeInBytes(bytes, at)) offset = batchLastOffset(bytes, at) + 1;
  }
  client.close();
  // The last response may be shorter than the others.
  return { requests: requests.slice(0, -1), responseBytes: responseBytes.slice(0, -1) };
}

/** Size of a Fetch response of version 11 with one partition, without the records. */
function overheadBytes(topic: string): number {
  const header = 4 + 4 + 4 + 2 + 4;
  const topicPart = 4 + 2 + Buffer.byteLength(topic) + 4;
  const partitionPart = 4 + 2 + 8 + 8 + 8 + 4 + 4 + 4;
  return header + topicPart + partitionPart;
}
