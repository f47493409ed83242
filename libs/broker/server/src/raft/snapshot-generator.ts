/**
 * Writes a metadata snapshot after a number of committed log bytes, or a maximum time after the first committed record
 * that is in no snapshot.
 */
import type { Cancel, Timers } from '@seatlog/runtime';
import type { MetadataLoader } from './metadata-loader.ts';
import type { MetadataLog } from './metadata-log.ts';

export interface SnapshotPolicy {
  /** Value of `metadata.log.max.record.bytes.between.snapshots`. */
  readonly maxBytes: number;
  /** Value of `metadata.log.max.snapshot.interval.ms`; 0 disables the time limit. */
  readonly maxIntervalMs: number;
}

export class SnapshotGenerator {
  readonly #policy: SnapshotPolicy;
  readonly #committed: MetadataLoader;
  readonly #metadataLog: MetadataLog;
  readonly #timers: Timers;
  #cancel: Cancel | null = null;
  #isClosed = false;

  constructor(
    policy: SnapshotPolicy,
    committed: MetadataLoader,
    metadataLog: MetadataLog,
    { timers }: { readonly timers: Timers },
  ) {
    this.#policy = policy;
    this.#committed = committed;
    this.#metadataLog = metadataLog;
    this.#timers = timers;
  }

  /** Called when more of the log is committed. */
  committed(): void {
    const { maxBytes, maxIntervalMs } = this.#policy;
    if (this.#committed.bytesSinceSnapshot >= maxBytes) return this.#write();
    if (maxIntervalMs === 0 || this.#cancel !== null || this.#committed.bytesSinceSnapshot === 0) return;
    this.#cancel = this.#timers.schedule(maxIntervalMs, () => this.#write());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  #write(): void {
    if (this.#isClosed || this.#metadataLog.isWritingSnapshot) return;
    this.#cancel?.();
    this.#cancel = null;
    this.#committed.onSnapshotStarted();
    this.#metadataLog.createSnapshot(this.#committed.image, this.#committed.lastTimestamp);
  }
}
