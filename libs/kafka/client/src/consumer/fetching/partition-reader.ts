/**
 * State of one assigned partition: its position, its buffered records and whether a batch is in progress.
 *
 * `position` is the offset of the next record for the loop. `fetchOffset` is the next offset to fetch, which is ahead
 * by what is buffered.
 */
import { invalidArgument } from '../consumer-errors.ts';
import type { FetchedRecord, RecordSource } from './consumed-record.ts';
import { extentOf, FetchedBlock, type AbortedTransaction, type BlockOptions } from './fetched-block.ts';
import { partitionKey } from '../partition-sets.ts';
import type { OffsetReset } from '../types.ts';

/** Where to start: at an offset, at the group's committed offset, or at an end of the log. */
export type StartPosition =
  | { readonly type: 'offset'; readonly offset: number; readonly leaderEpoch: number }
  | { readonly type: 'committed' }
  /** `isRequested` if the application has named that end, and not `autoOffsetReset`. */
  | { readonly type: 'reset'; readonly to: OffsetReset; readonly isRequested?: true };

export interface FetchedPartition {
  readonly records: Uint8Array | null;
  readonly highWatermark: number;
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
}

export interface TakenRecords {
  readonly records: FetchedRecord[];
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
}

/** A seek of the application. The offset is null if it must be looked up. */
export interface Seek {
  readonly offset: number | null;
}

/** Replica to read from instead of the leader, and the time at which to return to the leader. */
export interface PreferredReplica {
  readonly node: number;
  readonly expiresAt: number;
}

export interface ReaderChannel {
  /** Stops fetching for the reader. It gets no records from the fetch in flight. */
  release(reader: PartitionReader): void;
  /** Like `release`, but the fetch in flight still counts. */
  releaseAfterFetch(reader: PartitionReader): void;
}

/** A corrupt batch is fetched again this many times before the error is reported. */
const CORRUPTION_RETRIES = 3;

/**
 * Size of the fetch that follows a corrupt batch. Seatlog's broker verifies all reads below 64 KiB. It thus notices the
 * corruption, and hands the partition over to an intact replica.
 */
const VERIFIED_FETCH_BYTES = 32 * 1024;

export class PartitionReader {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  readonly source: RecordSource;
  readonly #options: BlockOptions;
  readonly #blocks: FetchedBlock[] = [];
  /** Records that the loop has left unprocessed. They precede the blocks. */
  #putBack: TakenRecords | null = null;
  #start: StartPosition | null;
  #position = -1;
  #recordsEnd = -1;
  #fetchOffset = -1;
  #lastEpoch = -1;
  #fetchedEpoch = -1;
  #bufferedBytes = 0;
  #highWatermark: number | null = null;
  #corruptionCount = 0;
  /** Offset from which a fetch has returned a corrupt batch; -1 if there is none. */
  #corruptOffset = -1;
  /** Incremented by each seek, so that responses to earlier fetches are ignored. */
  #seekCount = 0;
  /** Offset of the first record that the loop has received. */
  firstTakenOffset: number | null = null;
  lastSeek: Seek | null = null;
  /** The group's committed offset, as far as this consumer knows it. */
  committedOffset: number | null = null;
  /** Id of the topic at the first fetch. The offsets of this reader mean nothing in another topic of the same name. */
  topicId: string | null = null;
  isPaused = false;
  /** The partition is being revoked: the loop gets no further records. */
  isClosing = false;
  /** Whether the loop is processing a batch of this partition. */
  isInProgress = false;
  /** The channel that fetches the partition. A seek takes the partition out of it. */
  channel: ReaderChannel | null = null;
  /** Leader epoch against which the position was last validated. */
  validatedEpoch = -1;
  /**
   * Monotonic time at which a leader that is older than the position called it out of range; otherwise null. The partition
   * is not fetched meanwhile, because that leader's log could reach the position with other records.
   */
  aheadOfLeaderSince: number | null = null;
  /** Monotonic time before which the partition is not fetched, in milliseconds. */
  nextFetchAt = 0;
  /** Replica in the consumer's rack to which the leader redirected it; null to read from the leader. */
  preferredReplica: PreferredReplica | null = null;
  /** Maximum number of bytes to fetch. Increases when a batch does not fit. */
  fetchBytes: number;
  readonly abort = new AbortController();

  constructor(source: RecordSource, start: StartPosition, fetchBytes: number, options: BlockOptions) {
    this.topic = source.topic;
    this.partition = source.partition;
    this.key = partitionKey(source);
    this.source = source;
    this.fetchBytes = fetchBytes;
    this.#options = options;
    this.#start = start;
    this.seek(start);
  }

  /** What must be looked up before the partition can be read; null if its position is known. */
  get start(): StartPosition | null {
    return this.#start;
  }

  get hasPosition(): boolean {
    return this.#start === null;
  }

  /** Offset of the next record for the loop; null while unknown. */
  get position(): number | null {
    return this.hasPosition ? (this.#putBack?.records[0]?.offset ?? this.#position) : null;
  }

  /** Offset after the last record that the loop has received. There are no records between it and `position`. */
  get recordsEnd(): number {
    return this.#putBack?.records[0]?.offset ?? this.#recordsEnd;
  }

  get fetchOffset(): number {
    return this.#fetchOffset;
  }

  /** Leader epoch of the last fetched batch, to detect a truncated log. */
  get fetchedEpoch(): number {
    return this.#fetchedEpoch;
  }

  get nextFetchBytes(): number {
    return this.#fetchOffset === this.#corruptOffset
      ? Math.min(this.fetchBytes, VERIFIED_FETCH_BYTES)
      : this.fetchBytes;
  }

  get seekCount(): number {
    return this.#seekCount;
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  get highWatermark(): number | null {
    return this.#highWatermark;
  }

  /** Whether the partition is not paused, and may have records that the loop has not received. */
  get isBehind(): boolean {
    return !this.isPaused && (this.position ?? -1) < (this.#highWatermark ?? Infinity);
  }

  get hasRecords(): boolean {
    return this.#blocks.length > 0 || this.#putBack !== null;
  }

  /** Continues at another position and discards the buffered records. */
  seek(start: StartPosition): void {
    this.#blocks.length = 0;
    this.#putBack = null;
    this.#bufferedBytes = 0;
    this.#seekCount += 1;
    this.channel?.release(this);
    this.aheadOfLeaderSince = null;
    if (start.type !== 'offset') {
      this.#start = start;
      return;
    }
    this.#start = null;
    this.#position = start.offset;
    this.#recordsEnd = start.offset;
    this.#fetchOffset = start.offset;
    this.#lastEpoch = start.leaderEpoch;
    this.#fetchedEpoch = start.leaderEpoch;
  }

  /**
   * Buffers a fetch response. If it does not contain a complete batch, the next fetch requests more bytes. Returns an
   * error if that cannot help: the batch is larger than `maxFetchBytes`, or the data is corrupt.
   */
  addResponse(fetched: FetchedPartition, maxFetchBytes: number): 'taken' | 'too-large' | 'corrupt' {
    this.#highWatermark = fetched.highWatermark;
    const bytes = fetched.records;
    if (bytes === null || bytes.length === 0) return 'taken';
    const extent = extentOf(bytes, this.#fetchOffset);
    const wasReduced = this.nextFetchBytes < this.fetchBytes;
    // Wrong offsets are fetched with the full size again, because only the following batch reveals them.
    this.#corruptOffset = extent.corruption === 'batch' ? extent.nextOffset : -1;
    if (extent.corruption !== null && extent.nextOffset === this.#fetchOffset) return 'corrupt';
    if (extent.completeBytes === 0) {
      if (wasReduced) return 'taken';
      if (this.fetchBytes >= maxFetchBytes) return 'too-large';
      this.fetchBytes = Math.min(Math.max(extent.neededBytes, this.fetchBytes * 2), maxFetchBytes);
      return 'taken';
    }
    const aborted = fetched.abortedTransactions ?? [];
    const { source } = this;
    const block = new FetchedBlock(
      source,
      bytes,
      extent,
      this.#fetchOffset,
      fetched.highWatermark,
      aborted,
      this.#options,
    );
    this.#blocks.push(block);
    this.#bufferedBytes += block.sizeInBytes;
    this.#fetchOffset = extent.nextOffset;
    this.#fetchedEpoch = extent.lastEpoch;
    return 'taken';
  }

  /** Takes the high watermark of a response whose records are discarded, because a fetch session sends it only once. */
  raiseHighWatermark(highWatermark: number): void {
    if (highWatermark > (this.#highWatermark ?? -1)) this.#highWatermark = highWatermark;
  }

  /** Counts a corrupt response, and returns whether to give up. The records before it are delivered first. */
  countCorruption(): boolean {
    return !this.hasRecords && ++this.#corruptionCount > CORRUPTION_RETRIES;
  }

  /**
   * Returns the next records, or null if there are none. Throws CORRUPT_MESSAGE if a batch is still corrupt after
   * `CORRUPTION_RETRIES` fetches.
   */
  take(maxRecords: number): TakenRecords | null {
    if (this.#putBack !== null) return this.#takeAgain(this.#putBack, maxRecords);
    const records: FetchedRecord[] = [];
    let highWatermark = this.#highWatermark ?? -1;
    for (let block = this.#blocks[0]; block !== undefined && records.length < maxRecords; block = this.#blocks[0]) {
      highWatermark = block.highWatermark;
      try {
        block.read(maxRecords, records);
      } catch (error) {
        if (records.length === 0 && ++this.#corruptionCount > CORRUPTION_RETRIES) throw error;
        this.#position = block.nextOffset;
        this.#corruptOffset = block.nextOffset;
        if (block.leaderEpoch >= 0) this.#lastEpoch = block.leaderEpoch;
        this.seek({ type: 'offset', offset: this.#position, leaderEpoch: this.#lastEpoch });
        break;
      }
      this.#position = block.nextOffset;
      if (block.leaderEpoch >= 0) this.#lastEpoch = block.leaderEpoch;
      if (!block.isExhausted) break;
      this.#blocks.shift();
      this.#bufferedBytes -= block.sizeInBytes;
    }
    if (records.length === 0) return null;
    this.#corruptionCount = 0;
    this.firstTakenOffset ??= records[0]?.offset ?? null;
    this.#recordsEnd = (records.at(-1) as FetchedRecord).offset + 1;
    return { records, nextOffset: this.#position, leaderEpoch: this.#lastEpoch, highWatermark };
  }

  /** Makes the last records that were taken the next ones. */
  putBack(taken: TakenRecords): void {
    const later = this.#putBack;
    this.#putBack = later === null ? taken : { ...later, records: [...taken.records, ...later.records] };
  }

  #takeAgain(putBack: TakenRecords, maxRecords: number): TakenRecords {
    const { records } = putBack;
    const next = records[maxRecords];
    this.#putBack = next === undefined ? null : { ...putBack, records: records.slice(maxRecords) };
    if (next === undefined) return putBack;
    return { ...putBack, records: records.slice(0, maxRecords), nextOffset: next.offset, leaderEpoch: -1 };
  }
}

export function offsetPosition(offset: number): StartPosition {
  if (!Number.isSafeInteger(offset) || offset < 0) {
    throw invalidArgument(`${offset} is not a valid offset`, 'use an integer of at least 0');
  }
  return { type: 'offset', offset, leaderEpoch: -1 };
}
