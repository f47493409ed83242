/**
 * Compares fetches of recent records, which the broker serves from memory, with a minimal server that sends responses
 * of the same size.
 */
import { apis, batchLastOffset, batchSizeInBytes, encodeRequest } from '@seatlog/kafka-protocol';
import type { Child } from '../runner/child.ts';
import { timed } from '../runner/process-cpu.ts';
import { MIB } from '../runner/report.ts';
import { afterWarmUp, medians } from '../runner/rounds.ts';
import { RawClient } from '@seatlog/load-tests/instruments';
import { makeBatch, responseSize, startBareServer } from './produce-comparison.ts';
import { createTopic } from './topics.ts';

export interface FetchResult {
  readonly fetchBytes: number;
  readonly brokerMibPerSecond: number;
  readonly bareMibPerSecond: number;
  readonly brokerMicrosPerMib: number;
  readonly bareMicrosPerMib: number;
  readonly shareOfThroughput: number;
  readonly shareOfCpu: number;
}

const HOT_BYTES = 16 * MIB;
const RECORDS_PER_BATCH = 16;
const FETCH_VERSION = 11;
const FETCHES_IN_FLIGHT = 4;

export async function compareFetch(broker: Child, rounds: number, bytesPerMeasurement: number): Promise<FetchResult> {
  const { requests, responseBytes } = await prepare(broker.port);
  const typicalResponse = responseBytes[0] ?? MIB;
  const count = Math.ceil(bytesPerMeasurement / typicalResponse);
  const measured = await afterWarmUp(rounds, async () => {
    const own = await measure(broker, requests, responseBytes, count);
    await using server = await startBareServer('send', requests[0]?.length ?? 0, typicalResponse);
    const bare = await measure(server, requests, [typicalResponse], count);
    return {
      fetchBytes: typicalResponse,
      brokerMibPerSecond: own.mibPerSecond,
      bareMibPerSecond: bare.mibPerSecond,
      brokerMicrosPerMib: own.microsPerMib,
      bareMicrosPerMib: bare.microsPerMib,
      shareOfThroughput: own.mibPerSecond / bare.mibPerSecond,
      shareOfCpu: bare.microsPerMib / own.microsPerMib,
    };
  });
  return medians(measured);
}

async function measure(child: Child, requests: readonly Uint8Array[], responseBytes: readonly number[], count: number) {
  const client = await RawClient.open(child.port);
  await client.pipeline(requests, responseBytes, requests.length * 2, FETCHES_IN_FLIGHT);
  const { seconds, cpuMicros } = await timed([child.processId], () =>
    client.pipeline(requests, responseBytes, count, FETCHES_IN_FLIGHT),
  );
  client.close();
  const mebibytes = (count * responseBytes.reduce((sum, bytes) => sum + bytes, 0)) / responseBytes.length / MIB;
  return { mibPerSecond: mebibytes / seconds, microsPerMib: cpuMicros / mebibytes };
}

/** Fills a topic. Then reads it once to record the fetch requests and the sizes of their responses. */
async function prepare(port: number): Promise<{ requests: Uint8Array[]; responseBytes: number[] }> {
  const topic = await createTopic(port);
  const client = await RawClient.open(port);
  const batch = makeBatch(RECORDS_PER_BATCH);
  for (let filled = 0; filled < HOT_BYTES; filled += batch.length) await responseSize(client, topic, batch);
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
