/**
 * Compares pipelined produce requests with acks=1 with minimal servers that only receive, checksum or write the same
 * bytes. All four are separate processes on the other core and get their load from the same client. The result is the
 * CPU time per MiB of batches.
 */
import { apis, encodeRequest, ErrorCode, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { type Child, startChild } from '../runner/child.ts';
import { timed } from '../runner/process-cpu.ts';
import { MIB } from '../runner/report.ts';
import { afterWarmUp, medians } from '../runner/rounds.ts';
import { RawClient } from '@seatlog/load-tests/instruments';
import { assertRecordCount, createTopic, deleteTopic, waitForFileDeletion } from './topics.ts';

export interface ProduceResult {
  readonly recordsPerBatch: number;
  readonly recordBytes: number;
  readonly recordsPerSecond: number;
  readonly brokerMicrosPerMib: number;
  readonly receiveMicrosPerMib: number;
  readonly crcMicrosPerMib: number;
  /** Receive, CRC and write together. */
  readonly floorMicrosPerMib: number;
  /** Median over the rounds of broker / floor. */
  readonly timesFloor: number;
}

const RECORD_BYTES = 1024;
const PRODUCE_VERSION = 7;
/** Size of one write of the client, and the maximum number of bytes in flight. */
const PIECE_BYTES = 64 * 1024;
const WINDOW_BYTES = 1024 * 1024;

export async function compareProduce(
  broker: Child,
  directory: string,
  recordsPerBatch: number,
  rounds: number,
  bytesPerMeasurement: number,
): Promise<ProduceResult> {
  const batch = makeBatch(recordsPerBatch);
  const floor = async (mode: string): Promise<number> => {
    const piece = pieceOf(makeFrame('floor', batch));
    await using server = await startBareServer(mode, batch.length, piece.length, `${directory}/floor.bin`);
    const { cpuMicros, count } = await sendPieces(server, piece, 1, bytesPerMeasurement);
    return cpuMicros / ((count * piece.length) / MIB);
  };
  const measured = await afterWarmUp(rounds, async () => {
    const own = await measureBroker(broker, recordsPerBatch, batch, bytesPerMeasurement);
    await waitForFileDeletion(`${directory}/log`);
    const floors = {
      receiveMicrosPerMib: await floor('receive'),
      crcMicrosPerMib: await floor('crc'),
      floorMicrosPerMib: await floor('write'),
    };
    return { ...own, ...floors, timesFloor: own.brokerMicrosPerMib / floors.floorMicrosPerMib };
  });
  return { recordsPerBatch, recordBytes: RECORD_BYTES, ...medians(measured) };
}

/** bare-server.ts explains the arguments. */
export function startBareServer(mode: string, pieceBytes: number, totalBytes: number, file = ''): Promise<Child> {
  return startChild([`${import.meta.dirname}/bare-server.ts`, mode, String(pieceBytes), String(totalBytes), file]);
}

/** Sends a quarter of `bytes` to warm up, and then measures all of them. */
async function sendPieces(server: Child, piece: Uint8Array, responseBytes: number, bytes: number) {
  const client = await RawClient.open(server.port);
  const send = (count: number) =>
    client.pipeline([piece], [responseBytes], count, Math.max(2, Math.floor(WINDOW_BYTES / piece.length)));
  const count = Math.max(1, Math.floor(bytes / piece.length));
  await send(Math.ceil(count / 4));
  const measured = await timed([server.processId], () => send(count));
  client.close();
  return { ...measured, count, total: count + Math.ceil(count / 4) };
}

async function measureBroker(broker: Child, recordsPerBatch: number, batch: Uint8Array, bytes: number) {
  const topic = await createTopic(broker.port);
  const frame = makeFrame(topic, batch);
  const piece = pieceOf(frame);
  const framesPerPiece = piece.length / frame.length;
  const client = await RawClient.open(broker.port);
  const responseBytes = framesPerPiece * (await responseSize(client, topic, batch));
  client.close();
  const { seconds, cpuMicros, count, total } = await sendPieces(broker, piece, responseBytes, bytes);
  await assertRecordCount(broker.port, topic, recordsPerBatch * (1 + framesPerPiece * total));
  await deleteTopic(broker.port, topic);
  return {
    recordsPerSecond: (count * framesPerPiece * recordsPerBatch) / seconds,
    brokerMicrosPerMib: cpuMicros / ((count * framesPerPiece * batch.length) / MIB),
  };
}

/** Sends one request to check that the broker accepts the batch. Returns the size of a response. */
export async function responseSize(client: RawClient, topic: string, batch: Uint8Array): Promise<number> {
  const body = produceBody(topic, batch);
  const response = await client.request(apis.produce, PRODUCE_VERSION, body);
  const errorCode = response.responses[0]?.partitionResponses[0]?.errorCode;
  if (errorCode !== ErrorCode.NONE) throw new Error(`the broker rejected the batch with error ${errorCode}`);
  const nameBytes = Buffer.byteLength(topic);
  // Size, correlation id; topic array, name; partition array; index, error, base offset, append time, log start; throttle.
  return 4 + 4 + 4 + 2 + nameBytes + 4 + 4 + 2 + 8 + 8 + 8 + 4;
}

function produceBody(topic: string, records: Uint8Array) {
  return { acks: 1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] };
}

export function makeFrame(topic: string, batch: Uint8Array): Uint8Array {
  return Buffer.concat(encodeRequest(apis.produce, PRODUCE_VERSION, 7, 'benchmark', produceBody(topic, batch)));
}

export function pieceOf(frame: Uint8Array): Uint8Array {
  return Buffer.concat(Array.from({ length: Math.max(1, Math.floor(PIECE_BYTES / frame.length)) }, () => frame));
}

/** Creates a batch in which each record takes `RECORD_BYTES`, including its framing. */
export function makeBatch(recordsPerBatch: number, timestamp = Date.now()): Uint8Array {
  const writer = new MemoryRecordsBuilder({ maxBytes: 4 * MIB });
  const value = Buffer.alloc(RECORD_BYTES - 9, 'seat');
  for (let index = 0; index < recordsPerBatch; index += 1) writer.append(timestamp, null, value);
  return writer.build({});
}
