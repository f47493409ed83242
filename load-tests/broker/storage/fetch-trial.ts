/**
 * Readers fetch the same inactive segment over and over. They only count its bytes, so that the broker is measured.
 * On loopback, the CPU time of the sender still includes a part of the receiver's work.
 */
import { randomBytes } from 'node:crypto';
import {
  apis,
  batchesIn,
  encodeRequest,
  encodeResponse,
  isBatchCrcValid,
  MemoryRecordsBuilder,
} from '@seatlog/kafka-protocol';
import { programFile } from '@seatlog/local-stack';
import type { RawClient } from '../produce/raw-client.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { emptyMeasurement } from '../../run/run-folder/attempt.ts';
import type { SubjectContext, Trial } from '../../run/runner/subject.ts';
import { sum } from '../../run/statistics/sum.ts';
import { SingleBroker, TOPIC } from './single-broker.ts';

const MIB = 1024 * 1024;
/** Fits into the tail cache. */
const SEGMENT_BYTES = 16 * MIB;
/** The default of `batch.size`. Smaller fetches get smaller batches. */
const MAX_BATCH_BYTES = 16_384;
/** Room for the headers of a batch and its only record. */
const OVERHEAD_BYTES = 72;
const FETCH_VERSION = 11;
const WARM_UP_SECONDS = 1;

/** The requests that read the segment once, and the sizes of their responses. */
interface FetchCycle {
  readonly requests: Uint8Array[];
  readonly responseBytes: number[];
}

export async function startFetchTrial(settings: Settings, context: SubjectContext): Promise<Trial> {
  const { 'read-path': path, 'fetch-bytes': fetchBytes } = settings;
  await using onFailure = new AsyncDisposableStack();
  const broker = onFailure.use(
    await SingleBroker.start(settings, context, {
      properties: {
        'seatlog.fetch.zero.copy': String(path === 'sendfile'),
        ...(path === 'tail-cache' ? {} : { 'seatlog.log.tail.cache.bytes': '0' }),
      },
      nodeArguments: path === 'copy-unchecked' ? ['--import', programFile('skip-checksums')] : [],
    }),
  );
  await broker.createTopic(1, { 'segment.bytes': String(SEGMENT_BYTES) });
  const client = await broker.connect();
  const endOffset = await fillSegment(client, Math.min(fetchBytes, MAX_BATCH_BYTES));
  const cycle = await readSegment(client, endOffset, fetchBytes);
  const readers = await Promise.all(Array.from({ length: settings.readers }, () => broker.connect()));
  const read = async (seconds: number): Promise<number> =>
    sum(await Promise.all(readers.map((reader) => repeat(reader, cycle, seconds))));
  await read(WARM_UP_SECONDS);
  const zeroCopyBytes = (): Promise<number> => broker.metric('seatlog_zero_copy_bytes_total');
  const zeroCopyBytesBefore = await zeroCopyBytes();
  let bytes = 0;
  onFailure.move();
  return {
    pids: () => broker.pids(),
    async measure() {
      bytes = await read(settings.seconds);
    },
    async evaluate(cpuMs) {
      const zeroCopyShare = ((await zeroCopyBytes()) - zeroCopyBytesBefore) / bytes;
      const cpuMicrosPerMebibyte = (1000 * (cpuMs.get('broker') ?? NaN)) / (bytes / MIB);
      // The readers have only counted bytes.
      await readSegment(client, endOffset, fetchBytes);
      return { ...emptyMeasurement, seconds: settings.seconds, figures: { cpuMicrosPerMebibyte, zeroCopyShare } };
    },
    [Symbol.asyncDispose]: () => broker[Symbol.asyncDispose](),
  };
}

/** Writes until the first segment is inactive. Returns the offset up to which it is read. */
async function fillSegment(client: RawClient, batchBytes: number): Promise<number> {
  const builder = new MemoryRecordsBuilder();
  builder.append(Date.now(), null, randomBytes(batchBytes - OVERHEAD_BYTES));
  const records = builder.build();
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
  for (let written = 0; written <= SEGMENT_BYTES; written += records.length) {
    await client.request(apis.produce, 7, { acks: -1, timeoutMs: 30_000, topicData });
  }
  return Math.floor(SEGMENT_BYTES / batchBytes);
}

/** Throws if a batch is missing or corrupt. */
async function readSegment(client: RawClient, endOffset: number, fetchBytes: number): Promise<FetchCycle> {
  const cycle: FetchCycle = { requests: [], responseBytes: [] };
  for (let fetchOffset = 0; fetchOffset < endOffset;) {
    const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: fetchBytes }] }];
    const request = { maxWaitMs: 0, minBytes: 1, topics };
    const response = await client.request(apis.fetch, FETCH_VERSION, request);
    const batches = [...batchesIn(response.responses[0]?.partitions[0]?.records ?? new Uint8Array(0))];
    if (batches.length === 0 || !batches.every((batch) => isBatchCrcValid(batch))) {
      throw new Error(`The fetch at offset ${fetchOffset} returned missing or corrupt batches.`);
    }
    cycle.requests.push(Buffer.concat(encodeRequest(apis.fetch, FETCH_VERSION, 1, 'lab-reader', request)));
    cycle.responseBytes.push(sum(encodeResponse(apis.fetch, FETCH_VERSION, 1, response).map(({ length }) => length)));
    fetchOffset += batches.length;
  }
  return cycle;
}

/** Returns the number of bytes received. One fetch is in flight, as with a consumer. */
async function repeat(reader: RawClient, { requests, responseBytes }: FetchCycle, seconds: number): Promise<number> {
  let cycles = 0;
  for (const end = performance.now() + 1000 * seconds; performance.now() < end; cycles += 1) {
    await reader.pipeline(requests, responseBytes, requests.length, 1);
  }
  return cycles * sum(responseBytes);
}
