/** Tracks the partitions of a disk that may have lost records which other nodes have already seen. */
import type { BrokerLog } from './broker-log.ts';
import type { StoredBatch } from './stored-batch.ts';

export class DataLoss {
  readonly #logs: ReadonlyMap<number, BrokerLog>;
  readonly #lossy = new Set<number>();
  /** Partitions whose state is unknown until the next recovery. */
  readonly #suspected = new Set<number>();
  readonly #corrupted = new Map<number, StoredBatch>();
  /** Log end offsets of the last process, which other nodes may have seen. */
  #reportedEnds = new Map<number, number>();

  constructor(logs: ReadonlyMap<number, BrokerLog>) {
    this.#logs = logs;
  }

  isPossible(partition: number): boolean {
    return this.#lossy.has(partition) || this.#suspected.has(partition);
  }

  /** The partition has all committed records. */
  clear(partition: number): void {
    this.#lossy.delete(partition);
  }

  forget(partition: number): void {
    this.#lossy.delete(partition);
    this.#suspected.delete(partition);
    this.#corrupted.delete(partition);
    this.#reportedEnds.delete(partition);
  }

  onLogDeleted(partition: number): void {
    this.#lossy.add(partition);
  }

  onBatchCorrupted(partition: number, baseOffset: number): void {
    const corrupted = this.#batchAt(partition, baseOffset);
    if (corrupted !== undefined) this.#corrupted.set(partition, corrupted);
  }

  /** Returns the batch that was corrupted on this disk, if it is still in the log. */
  corruptBatch(partition: number): StoredBatch | null {
    const corrupted = this.#corrupted.get(partition);
    return corrupted !== undefined && this.#batchAt(partition, corrupted.baseOffset) === corrupted ? corrupted : null;
  }

  suspectAll(): void {
    for (const partition of this.#logs.keys()) this.#suspected.add(partition);
  }

  onProcessEnd(): void {
    this.#reportedEnds = new Map(Array.from(this.#logs, ([partition, log]) => [partition, log.logEndOffset]));
    // Recovery may find fewer records after a failed write or sync.
    for (const [partition, { failure }] of this.#logs) if (failure !== null) this.#suspected.add(partition);
  }

  /** Recovery may truncate a log at its corrupt batch, also at a deleted one that is still in a file. */
  beforeRecovery(): void {
    for (const [partition, corrupted] of this.#corrupted) {
      if (this.#logs.get(partition)?.knownBatches.includes(corrupted) === true) this.#suspected.add(partition);
    }
  }

  afterRecovery(): void {
    for (const partition of this.#suspected) {
      const end = this.#logs.get(partition)?.logEndOffset ?? 0;
      if (end < (this.#reportedEnds.get(partition) ?? 0)) this.#lossy.add(partition);
    }
    this.#suspected.clear();
  }

  #batchAt(partition: number, baseOffset: number): StoredBatch | undefined {
    const log = this.#logs.get(partition);
    return log?.batches[log.indexOf(baseOffset)];
  }
}
