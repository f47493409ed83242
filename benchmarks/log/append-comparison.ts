import * as fs from 'node:fs';
import type { PartitionLog } from '@seatlog/commit-log';
import { compare, type ComparisonResult, type Subject } from '../runner/comparison.ts';
import { temporaryFolder } from '../runner/temporary-folder.ts';
import { appendAll, fillerBatch, openLog } from './log-under-test.ts';

const KIB = 1024;
/** Kafka's default, so that the log rarely rolls during a measurement. */
const SEGMENT_BYTES = 1024 * 1024 * KIB;

export interface AppendShape {
  readonly batchBytes: number;
  readonly batchesPerTurn: number;
  readonly durability: 'page cache' | 'fdatasync before ack';
}

export async function compareAppends(shape: AppendShape, rounds: number): Promise<ComparisonResult> {
  const { batchBytes, batchesPerTurn, durability } = shape;
  const synced = durability === 'fdatasync before ack';
  const batches = Array.from({ length: batchesPerTurn }, () => fillerBatch(batchBytes));
  using folder = temporaryFolder('log-append');
  using raw = new RotatingFile(`${folder.path}/raw`);
  await using opened = openLog(`${folder.path}/log`, {
    config: {
      segmentBytes: SEGMENT_BYTES,
      retentionBytes: SEGMENT_BYTES,
      retentionMs: -1,
      flushMessages: synced ? 1 : Number.POSITIVE_INFINITY,
    },
  });
  const title = `append ${batchesPerTurn} x ${batchBytes / KIB} KiB per iteration, ${durability}`;
  const subjects = [logSubject(opened.log, batches), ...rawSubjects(raw, batches, synced)];
  return await compare({ title, unitsPerCall: (batchBytes * batchesPerTurn) / 1e6, unit: 'MB', subjects }, rounds);
}

function logSubject(log: PartitionLog, batches: readonly Uint8Array[]): Subject {
  let appended = 0;
  return {
    name: 'partition log',
    work: async () => {
      await appendAll(log, batches);
      appended += batches.length;
      if (appended % RETENTION_INTERVAL === 0) log.applyRetention(Date.now());
      return log.logEndOffset;
    },
  };
}

/** Batches between two runs of retention, which keeps the disk from filling up. */
const RETENTION_INTERVAL = 4096;

function rawSubjects(file: RotatingFile, batches: readonly Uint8Array[], synced: boolean): Subject[] {
  if (synced) {
    return [{ name: 'writevSync + fdatasync (pool)', work: () => file.writeAndSync(batches) }];
  }
  return [
    { name: 'writevSync, one per iteration', work: () => file.writeInTurn(batches) },
    { name: 'writev in the pool', work: () => file.writeInPool(batches) },
    { name: 'writevSync alone', work: () => file.write(batches) },
  ];
}

/** File that is replaced at the size of a segment, so that all pages are new. */
class RotatingFile implements Disposable {
  readonly #path: string;
  #descriptor: number;
  #position = 0;

  constructor(path: string) {
    this.#path = path;
    this.#descriptor = fs.openSync(path, 'w');
  }

  write(chunks: readonly Uint8Array[]): number {
    if (this.#position > SEGMENT_BYTES) this.#rotate();
    this.#position += fs.writevSync(this.#descriptor, chunks, this.#position);
    return this.#position;
  }

  writeInTurn(chunks: readonly Uint8Array[]): Promise<number> {
    return new Promise((resolve) => setImmediate(() => resolve(this.write(chunks))));
  }

  writeInPool(chunks: readonly Uint8Array[]): Promise<number> {
    if (this.#position > SEGMENT_BYTES) this.#rotate();
    return new Promise((resolve, reject) => {
      fs.writev(this.#descriptor, chunks, this.#position, (error, written) => {
        this.#position += written;
        if (error === null) resolve(this.#position);
        else reject(error);
      });
    });
  }

  writeAndSync(chunks: readonly Uint8Array[]): Promise<number> {
    return new Promise((resolve, reject) => {
      setImmediate(() => {
        this.write(chunks);
        fs.fdatasync(this.#descriptor, (error) => (error === null ? resolve(this.#position) : reject(error)));
      });
    });
  }

  [Symbol.dispose](): void {
    fs.closeSync(this.#descriptor);
  }

  /** Syncs the full file in the background and removes it, as the log does with its segments. */
  #rotate(): void {
    const full = this.#descriptor;
    fs.fdatasync(full, () => fs.close(full));
    fs.unlinkSync(this.#path);
    this.#descriptor = fs.openSync(this.#path, 'w');
    this.#position = 0;
  }
}
