/**
 * Decides when a consumer commits. Besides the commits that the application requests, there are due offsets, which are
 * committed in the background, before a revocation and at the end:
 *
 * - With automatic commits, the offsets after processed records, the targets of seeks, and a start at the end of the log.
 * - In any case, the position after markers and aborted records if all records before them are committed. The loop gets
 *   no batch for them, so it could not commit them itself.
 *
 * A background commit never overlaps with another commit, because its retry could overwrite a later offset.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaClientError } from '../../errors.ts';
import type { Cancel } from '../../ports.ts';
import { isTransientCommitError } from '../consumer-errors.ts';
import type { ConsumerSettings } from '../consumer-options.ts';
import type { OffsetToCommit } from '../group/group-offsets.ts';
import type { PartitionReader } from '../fetching/partition-reader.ts';
import { partitionKey } from '../partition-sets.ts';
import type { TakenBatch } from '../loop/taken-batch.ts';

/** Longest time for which an offset is due, unless `autoCommitIntervalMs` applies. */
const COMMIT_DELAY_MS = 1000;

export interface CommitPort {
  /** `readers` have read the records before the offsets. */
  send(offsets: readonly OffsetToCommit[], readers: readonly PartitionReader[]): Promise<void>;
  onError(error: KafkaClientError): void;
}

export class OffsetCommits {
  readonly #cluster: Cluster;
  readonly #port: CommitPort;
  readonly #shortDelayMs: number;
  readonly #due = new Map<PartitionReader, OffsetToCommit>();
  readonly #inFlight = new Set<Promise<void>>();
  /** The readers of requested commits that wait for the background commit. */
  readonly #queued = new Set<readonly PartitionReader[]>();
  #delayMs: number;
  #isAutomatic: boolean;
  /** False for a consumer with manual assignment until it commits, because it may only read the offsets of a group. */
  #ownsOffsets: boolean;
  #background: Promise<void> | null = null;
  #cancelTimer: Cancel | null = null;

  constructor(cluster: Cluster, settings: ConsumerSettings, port: CommitPort) {
    this.#cluster = cluster;
    this.#port = port;
    // Processed records must be committed before a handler that hangs costs the membership.
    this.#shortDelayMs = Math.min(COMMIT_DELAY_MS, settings.maxPollIntervalMs / 2);
    this.#delayMs = settings.autoCommitIntervalMs ?? this.#shortDelayMs;
    this.#isAutomatic = settings.autoCommitIntervalMs !== null && settings.groupId !== null;
    this.#ownsOffsets = settings.groupId !== null && settings.topics.length > 0;
  }

  commitProgress(): void {
    this.#isAutomatic = true;
    this.#ownsOffsets = true;
    this.#delayMs = Math.min(this.#delayMs, this.#shortDelayMs);
  }

  /** The loop has reported processed records of a batch in progress. */
  onProgress(batch: TakenBatch): void {
    if (this.#isAutomatic) this.#setDue(batch.reader, batch.offsetToCommit);
  }

  /** The loop has finished a batch. */
  onProcessed(batch: TakenBatch): void {
    if (batch.seek !== null) this.onSeek(batch.reader, undefined);
    else if (batch.processedCount !== 0) this.onProgress(batch);
    this.skipGap(batch.reader);
  }

  /** A seek past unprocessed records of the batch in progress counts only when the batch has ended without an error. */
  onSeek(reader: PartitionReader, inProgress: TakenBatch | undefined): void {
    const offset = reader.lastSeek?.offset ?? null;
    if (!this.#isAutomatic || offset === null) this.#due.delete(reader);
    else if (inProgress === undefined || offset <= inProgress.firstOffset) this.#setDue(reader, at(reader, offset));
    else if (inProgress.processedCount !== null) this.onProgress(inProgress);
  }

  /** Without this commit, the next owner would start at a later end, and skip the records in between (K13). */
  onResetToEnd(reader: PartitionReader, offset: number): void {
    if (this.#isAutomatic) this.#setDue(reader, at(reader, offset));
  }

  /** Makes the position due if only markers and aborted records lie between it and the committed or due offset. */
  skipGap(reader: PartitionReader): void {
    const { position, recordsEnd } = reader;
    if (!this.#ownsOffsets || position === null || position <= recordsEnd || reader.isInProgress) return;
    const isUntouched = this.#isAutomatic && reader.firstTakenOffset === null;
    const done = this.#due.get(reader)?.offset ?? (isUntouched ? recordsEnd : reader.committedOffset);
    if (done !== null && done >= recordsEnd && done < position) this.#setDue(reader, at(reader, position));
  }

  /** Commits at the request of the application. */
  async commit(offsets: readonly OffsetToCommit[], readers: readonly PartitionReader[]): Promise<void> {
    this.#ownsOffsets = true;
    // A seek while the commit is queued must outlast it, even if its offset is lower.
    const replaced = this.#isAutomatic ? new Map(this.#due) : this.#due;
    const send = (): Promise<void> => {
      this.#queued.delete(readers);
      return this.#send(offsets, readers, replaced);
    };
    this.#queued.add(readers);
    const commit = this.#background === null ? send() : this.#background.then(send);
    this.#inFlight.add(commit);
    try {
      await commit;
    } finally {
      this.#inFlight.delete(commit);
    }
  }

  /** Resolves when no background commit can overwrite what a transaction commits for these partitions. */
  async yieldToTransaction(readers: readonly PartitionReader[]): Promise<void> {
    this.#ownsOffsets = true;
    for (const reader of readers) this.forget(reader);
    await this.#background;
  }

  onCommitted(reader: PartitionReader, offset: number): void {
    reader.committedOffset = offset;
    this.skipGap(reader);
  }

  /** Commits the due offsets. Never rejects: records whose offsets are not committed are consumed again. */
  flush(): Promise<void> {
    const flush = Promise.allSettled([this.#background, ...this.#inFlight]).then(async () => {
      // A queued commit would overwrite an offset that has become due after it. That offset stays due.
      const due = new Map([...this.#due].filter(([reader]) => reader.isClosing || !this.#isQueued(reader)));
      try {
        if (due.size > 0) await this.#send([...due.values()], [...due.keys()], due);
      } catch (error) {
        if (error instanceof KafkaClientError) this.#port.onError(error);
      }
      if (this.#background === flush) this.#background = null;
      this.#armTimer();
    });
    this.#background = flush;
    return flush;
  }

  forget(reader: PartitionReader): void {
    this.#due.delete(reader);
  }

  /** Call it after all readers are forgotten. */
  close(): void {
    this.#cancelTimer?.();
  }

  #isQueued(reader: PartitionReader): boolean {
    return this.#queued.values().some((readers) => readers.includes(reader));
  }

  /** `replaced` has the due offsets that this commit may replace. */
  async #send(
    offsets: readonly OffsetToCommit[],
    readers: readonly PartitionReader[],
    replaced: ReadonlyMap<PartitionReader, OffsetToCommit>,
  ): Promise<void> {
    const byPartition = new Map(offsets.map((offset) => [partitionKey(offset), offset]));
    const commits = readers.map((reader) => {
      const { offset } = byPartition.get(reader.key) as OffsetToCommit;
      // Until the response, the committed offset is either the old one or the new one.
      reader.committedOffset = null;
      return { reader, offset, due: replaced.get(reader) };
    });
    // An offset that becomes due during the commit is kept.
    const clearDue = (): void => {
      for (const { reader, offset, due } of commits) {
        const isReplaced = due !== undefined && (due.offset <= offset || !this.#isAutomatic);
        if (isReplaced && this.#due.get(reader) === due) this.#due.delete(reader);
      }
    };
    try {
      await this.#port.send(offsets, readers);
    } catch (error) {
      // Further attempts for a deleted topic would delay the commits of all other topics.
      const isTopicGone = error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION';
      if (isTopicGone || !isTransientCommitError(error)) clearDue();
      throw error;
    }
    clearDue();
    for (const { reader, offset } of commits) this.onCommitted(reader, offset);
  }

  #setDue(reader: PartitionReader, offset: OffsetToCommit): void {
    if (reader.abort.signal.aborted) return;
    if (offset.offset === reader.committedOffset && !this.#isQueued(reader)) this.#due.delete(reader);
    else this.#due.set(reader, offset);
    this.#armTimer();
  }

  #armTimer(): void {
    if (this.#cancelTimer !== null || this.#background !== null || this.#due.size === 0) return;
    this.#cancelTimer = this.#cluster.settings.ports.timers.schedule(this.#delayMs, () => {
      this.#cancelTimer = null;
      if (this.#due.size > 0) void this.flush();
    });
  }
}

function at({ topic, partition }: PartitionReader, offset: number): OffsetToCommit {
  return { topic, partition, offset, leaderEpoch: -1 };
}
