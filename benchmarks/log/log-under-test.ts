import { DEFAULT_LOG_CONFIG, type LogConfig, openLogDirectory, type PartitionLog } from '@seatlog/commit-log';
import { updateBatchCrc } from '@seatlog/kafka-protocol';
import { nodeFileSystem, systemClock, systemRandom, systemTimers, systemTurns } from '@seatlog/runtime';
import { MIB } from '../runner/report.ts';

const TOPIC = 'benchmark';
const NODE_ID = 1;
const CLUSTER_ID = 'c2VhdGxvZy1iZW5jaG1hcg';

/** Disposal is a clean shutdown. */
export interface OpenedLog extends AsyncDisposable {
  readonly log: PartitionLog;
}

export interface OpenOptions {
  readonly config?: Partial<LogConfig>;
  readonly tailCacheBytes?: number;
}

/**
 * Opens a log directory with one partition, and creates the partition if it is missing. The high watermark follows the
 * log end offset.
 */
export function openLog(path: string, options: OpenOptions = {}): OpenedLog {
  const config: LogConfig = { ...DEFAULT_LOG_CONFIG, fileDeleteDelayMs: 0, ...options.config };
  const directory = openLogDirectory({
    path,
    clusterId: CLUSTER_ID,
    nodeId: NODE_ID,
    fileSystem: nodeFileSystem,
    clock: systemClock,
    timers: systemTimers,
    turns: systemTurns,
    random: systemRandom,
    ...(options.tailCacheBytes === undefined ? {} : { limits: { tailCacheBytes: options.tailCacheBytes } }),
    listener: { logEndOffsetAdvanced: (log) => log.updateHighWatermark(log.logEndOffset) },
  });
  const log = directory.load(TOPIC, 0, config) ?? directory.create(TOPIC, 0, { topicId: null, config });
  const close = (): Promise<void> =>
    new Promise((resolve, reject) => {
      directory.close({ brokerEpoch: -1 }, (error) => (error === null ? resolve() : reject(error)));
    });
  return { log, [Symbol.asyncDispose]: close };
}

/** Returns the file of the first segment of partition 0, in the log directory `path`. */
export function firstSegment(path: string, topic = TOPIC): string {
  return `${path}/${topic}-0/${'0'.repeat(20)}.log`;
}

/** Appends the batches within one event loop turn and waits until all are in the log. */
export function appendAll(log: PartitionLog, batches: readonly Uint8Array[]): Promise<void> {
  return new Promise((resolve, reject) => {
    let pending = batches.length;
    for (const batch of batches) {
      const result = log.append(batch, 0, (error) => {
        if (error !== null) reject(error);
        pending -= 1;
        if (pending === 0) resolve();
      });
      if (!result.accepted) reject(result.error);
    }
  });
}

const FIRST_TIMESTAMP = 1_700_000_000_000;
const MAGIC_OFFSET = 16;

/** Appends `mebibytes` MiB with increasing timestamps. With `idempotent`, all batches belong to the same producer. */
export async function fill(
  log: PartitionLog,
  mebibytes: number,
  batchBytes: number,
  idempotent = false,
): Promise<void> {
  const perMebibyte = MIB / batchBytes;
  for (let written = 0; written < mebibytes; written += 1) {
    const first = FIRST_TIMESTAMP + written * perMebibyte;
    const batches = Array.from({ length: perMebibyte }, (_, index) => fillerBatch(batchBytes, first + index));
    if (idempotent) {
      for (const [index, batch] of batches.entries()) {
        setProducer(batch, (written * perMebibyte + index) * recordCount(batchBytes));
      }
    }
    await appendAll(log, batches);
  }
}

export function fillerBatch(size: number, timestamp = FIRST_TIMESTAMP): Uint8Array {
  const bytes = new Uint8Array(size);
  const view = new DataView(bytes.buffer);
  view.setInt32(8, size - 12);
  view.setInt8(MAGIC_OFFSET, 2);
  view.setInt16(21, 0);
  view.setInt32(23, recordCount(size) - 1);
  view.setBigInt64(27, BigInt(timestamp));
  view.setBigInt64(35, BigInt(timestamp));
  view.setBigInt64(43, -1n);
  view.setInt16(51, -1);
  view.setInt32(53, -1);
  view.setInt32(57, recordCount(size));
  updateBatchCrc(bytes);
  return bytes;
}

function recordCount(batchBytes: number): number {
  return Math.max(1, batchBytes >> 10);
}

function setProducer(batch: Uint8Array, baseSequence: number): void {
  const view = new DataView(batch.buffer);
  view.setBigInt64(43, 1n);
  view.setInt16(51, 0);
  view.setInt32(53, baseSequence);
  updateBatchCrc(batch);
}
