import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { makeBatch, makeFrame, pieceOf, responseSize, startBareServer } from '../broker/produce-comparison.ts';
import { RawClient } from '@seatlog/load-tests/instruments';
import { assertRecordCount, createTopic } from '../broker/topics.ts';
import { peakResidentBytes } from '../runner/resident-memory.ts';

export const RECORDS_PER_BATCH = 16;
/** Maximum number of 64 KiB pieces in flight. */
const MAX_IN_FLIGHT = 16;
const SLICES = 100;
const PRODUCE_VERSION = 7;

/**
 * Produces about `bytes` bytes of batches to one partition with acks=1, and checks that they are in the log.
 * Timestamps increase from slice to slice, as with real clients. With equal timestamps, a start would scan all batches
 * that have the last one.
 */
export async function loadBroker(port: number, bytes: number): Promise<string> {
  const topic = await createTopic(port);
  const client = await RawClient.open(port);
  const responseBytes = await responseSize(client, topic, makeBatch(RECORDS_PER_BATCH));
  const first = Date.now();
  let batches = 1;
  for (let slice = 0; slice < SLICES; slice += 1) {
    const frame = makeFrame(topic, makeBatch(RECORDS_PER_BATCH, first + slice));
    const piece = pieceOf(frame);
    const framesPerPiece = piece.length / frame.length;
    const count = Math.floor(bytes / SLICES / piece.length);
    await client.pipeline([piece], [framesPerPiece * responseBytes], count, MAX_IN_FLIGHT);
    batches += count * framesPerPiece;
  }
  client.close();
  await assertRecordCount(port, topic, batches * RECORDS_PER_BATCH);
  return topic;
}

/** Sends the same load to a server that only checksums and writes it. Returns the peak of its resident memory. */
export async function peakOfBareServer(directory: string, bytes: number): Promise<number> {
  const batch = makeBatch(RECORDS_PER_BATCH);
  const piece = pieceOf(makeFrame('floor', batch));
  await using server = await startBareServer('write', batch.length, piece.length, `${directory}/floor.bin`);
  return await peakResidentBytes(server.processId, async () => {
    const client = await RawClient.open(server.port);
    await client.pipeline([piece], [1], Math.floor(bytes / piece.length), MAX_IN_FLIGHT);
    client.close();
  });
}

export async function createPartitions(port: number, count: number): Promise<void> {
  const topic = await createTopic(port, count);
  const records = makeBatch(1);
  const client = await RawClient.open(port);
  let missing = Array.from({ length: count }, (_, index) => index);
  // The broker opens new partitions a few at a time, and refuses records for the others.
  await until('each partition has accepted a batch', async () => {
    const partitionData = missing.map((index) => ({ index, records }));
    const body = { acks: 1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
    const { responses } = await client.request(apis.produce, PRODUCE_VERSION, body);
    const refused = responses[0]?.partitionResponses.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
    missing = refused?.map(({ index }) => index) ?? missing;
    return missing.length === 0;
  });
  client.close();
}
