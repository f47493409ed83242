/**
 * Reads the records of one partition from one fetch response, batch by batch. Skips what a consumer must not see:
 * records before the fetch offset, control batches and, with read_committed, batches of aborted transactions. An
 * incomplete batch at the end is left to the next fetch.
 */
import {
  batchBaseOffset,
  isBatchCrcValid,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchPartitionLeaderEpoch,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  batchStateAt,
  ControlRecordType,
  decodeControlRecordType,
  ProtocolError,
  RecordCursor,
} from '@seatlog/kafka-protocol';
import { errorMessage } from '@seatlog/runtime';
import { KafkaClientError } from '../../errors.ts';
import { FetchedRecord, type RecordSource } from './consumed-record.ts';

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface BlockOptions {
  readonly checkCrcs: boolean;
  readonly readCommitted: boolean;
}

/**
 * Extent of a fetched block. It is read from the batch headers alone, so that the next fetch can be sent before the
 * records are decoded.
 */
export interface BlockExtent {
  /** Offset after the last complete batch; the fetch offset if there is none. */
  readonly nextOffset: number;
  /** Size of the complete batches in bytes. */
  readonly completeBytes: number;
  /** Leader epoch of the last complete batch; -1 if there is none. */
  readonly lastEpoch: number;
  /**
   * Size of the first batch in bytes if it is incomplete, otherwise 0. The next fetch must request at least this size
   * to make progress.
   */
  readonly neededBytes: number;
  /** What is wrong after the complete batches: data that is no valid batch, or offsets that go backwards. */
  readonly corruption: 'batch' | 'offsets' | null;
}

/**
 * No checksum covers the offset and the leader epoch of a batch (Z8). Both may jump forward, after compaction or an
 * election. But a batch with such a jump counts only if the next batch follows it in order. Otherwise it is left to the
 * next fetch. It is then the first batch of the response, whose header Seatlog's broker always verifies.
 */
export function extentOf(bytes: Uint8Array, fetchOffset: number): BlockExtent {
  const scan = scanHeaders(bytes, fetchOffset);
  let { last, corruption } = scan;
  if (last >= 0) {
    const { previous } = scan;
    const reached = endOffsetOf(bytes, previous, fetchOffset);
    const followsGap = batchBaseOffset(bytes, last) > reached;
    const jumps = followsGap || epochOf(bytes, last) !== epochOf(bytes, previous);
    if (hasCorruptEnd(bytes, last)) {
      last = previous;
      corruption = 'batch';
    } else if ((jumps && reached > fetchOffset) || (followsGap && corruption === 'offsets')) last = previous;
  }
  return {
    nextOffset: endOffsetOf(bytes, last, fetchOffset),
    completeBytes: last < 0 ? 0 : last + batchSizeInBytes(bytes, last),
    lastEpoch: epochOf(bytes, last),
    neededBytes: last < 0 && corruption === null && bytes.length >= 12 ? batchSizeInBytes(bytes, 0) : 0,
    corruption,
  };
}

interface HeaderScan extends Pick<BlockExtent, 'corruption'> {
  /** Positions of the last two batches that are complete and in order; -1 if there are fewer. */
  readonly last: number;
  readonly previous: number;
}

function scanHeaders(bytes: Uint8Array, fetchOffset: number): HeaderScan {
  let previous = -1;
  let last = -1;
  let endOffset = 0;
  let lastEpoch = -1;
  for (let position = 0; ; position += batchSizeInBytes(bytes, position)) {
    const state = batchStateAt(bytes, position);
    if (state !== 'whole') return { last, previous, corruption: state === 'invalid' ? 'batch' : null };
    const baseOffset = baseOffsetOf(bytes, position);
    if (baseOffset < endOffset) return { last, previous, corruption: 'offsets' };
    const epoch = batchPartitionLeaderEpoch(bytes, position);
    if (epoch < lastEpoch && endOffset > fetchOffset) return { last, previous, corruption: null };
    endOffset = baseOffset + batchLastOffsetDelta(bytes, position) + 1;
    lastEpoch = epoch;
    previous = last;
    last = position;
  }
}

/** The next fetch begins at the end of this batch, and is sent before the checksums are verified. */
function hasCorruptEnd(bytes: Uint8Array, position: number): boolean {
  const matchesCount = batchLastOffsetDelta(bytes, position) + 1 === batchRecordCount(bytes, position);
  return !matchesCount && !isBatchCrcValid(bytes, position);
}

/** Returns -1 for an offset that is out of range. */
function baseOffsetOf(bytes: Uint8Array, position: number): number {
  try {
    return batchBaseOffset(bytes, position);
  } catch (error) {
    if (error instanceof ProtocolError) return -1;
    throw error;
  }
}

function endOffsetOf(bytes: Uint8Array, position: number, fetchOffset: number): number {
  return position < 0 ? fetchOffset : Math.max(fetchOffset, batchLastOffset(bytes, position) + 1);
}

function epochOf(bytes: Uint8Array, position: number): number {
  return position < 0 ? -1 : batchPartitionLeaderEpoch(bytes, position);
}

export const CORRUPTION_HINT =
  "the broker's log is corrupt: let an intact replica lead, or restore the file; a seek past the offset loses records";

export class FetchedBlock {
  readonly highWatermark: number;
  readonly sizeInBytes: number;
  readonly #source: RecordSource;
  readonly #bytes: Uint8Array;
  readonly #end: number;
  readonly #options: BlockOptions;
  readonly #aborted: AbortedTransaction[];
  readonly #abortedProducers = new Set<number>();
  #position = 0;
  /** Offset after the last record that was returned or skipped. */
  #nextOffset: number;
  #leaderEpoch = -1;
  #cursor: RecordCursor | null = null;
  /** Whether the cursor is at a record that was not returned yet. */
  #isBeforeRecord = false;
  #cursorEnd = 0;

  constructor(
    source: RecordSource,
    bytes: Uint8Array,
    extent: BlockExtent,
    fetchOffset: number,
    highWatermark: number,
    aborted: readonly AbortedTransaction[],
    options: BlockOptions,
  ) {
    this.#source = source;
    this.#bytes = bytes;
    this.#end = extent.completeBytes;
    this.sizeInBytes = bytes.length;
    this.#nextOffset = fetchOffset;
    this.highWatermark = highWatermark;
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
    this.#options = options;
  }

  get nextOffset(): number {
    return this.#nextOffset;
  }

  /** Leader epoch of the current batch. */
  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get isExhausted(): boolean {
    return this.#cursor === null && this.#position >= this.#end;
  }

  /**
   * Appends records to `into` until it contains `limit` records. Then it advances to the next visible record, so that
   * `nextOffset` is not followed by gaps and markers only. Throws CORRUPT_MESSAGE at a corrupt batch, but only after the
   * records before it were returned.
   */
  read(limit: number, into: FetchedRecord[]): void {
    let cursor = this.#cursor ?? this.#nextBatch(into.length > 0);
    while (cursor !== null && !this.#readFrom(cursor, limit, into)) cursor = this.#nextBatch(into.length > 0);
  }

  /** Returns false at the end of the batch, and true if it stops before a record because of the limit. */
  #readFrom(cursor: RecordCursor, limit: number, into: FetchedRecord[]): boolean {
    const source = this.#source;
    let next = this.#nextOffset;
    try {
      const isBeforeRecord = this.#isBeforeRecord;
      this.#isBeforeRecord = false;
      for (let hasRecord = isBeforeRecord || cursor.next(); hasRecord; hasRecord = cursor.next()) {
        if (cursor.offset < next) continue;
        if (into.length >= limit) {
          this.#isBeforeRecord = true;
          return true;
        }
        into.push(new FetchedRecord(source, cursor));
        next = cursor.offset + 1;
      }
      this.#cursor = null;
      next = Math.max(next, this.#cursorEnd);
      return false;
    } catch (cause) {
      throw this.#corrupt(next, cause);
    } finally {
      this.#nextOffset = next;
    }
  }

  /**
   * Advances to the next visible batch. Returns null at the end, and also before a corrupt batch if `hasRecords` was
   * read already.
   */
  #nextBatch(hasRecords: boolean): RecordCursor | null {
    const bytes = this.#bytes;
    while (this.#position < this.#end) {
      const position = this.#position;
      if (this.#options.checkCrcs && !isBatchCrcValid(bytes, position)) {
        if (hasRecords) return null;
        throw this.#corrupt(batchBaseOffset(bytes, position), 'the checksum does not match');
      }
      this.#position = position + batchSizeInBytes(bytes, position);
      this.#leaderEpoch = batchPartitionLeaderEpoch(bytes, position);
      const end = batchLastOffset(bytes, position) + 1;
      if (end > this.#nextOffset && this.#isVisible(position)) {
        this.#cursor = new RecordCursor(bytes, position);
        this.#cursorEnd = end;
        return this.#cursor;
      }
      this.#nextOffset = Math.max(this.#nextOffset, end);
    }
    return null;
  }

  #isVisible(position: number): boolean {
    const bytes = this.#bytes;
    const isControl = batchIsControl(bytes, position);
    if (!this.#options.readCommitted) return !isControl;
    const producerId = batchProducerId(bytes, position);
    const last = batchLastOffset(bytes, position);
    for (let next = this.#aborted[0]; next !== undefined && next.firstOffset <= last; next = this.#aborted[0]) {
      this.#abortedProducers.add(next.producerId);
      this.#aborted.shift();
    }
    if (isControl) {
      if (this.#isAbortMarker(position)) this.#abortedProducers.delete(producerId);
      return false;
    }
    return !batchIsTransactional(bytes, position) || !this.#abortedProducers.has(producerId);
  }

  #isAbortMarker(position: number): boolean {
    const cursor = new RecordCursor(this.#bytes, position);
    const key = cursor.next() ? cursor.key() : null;
    return key !== null && decodeControlRecordType(key) === ControlRecordType.abort;
  }

  #corrupt(offset: number, cause: unknown): KafkaClientError {
    const { topic, partition } = this.#source;
    const detail = errorMessage(cause);
    if (cause instanceof ProtocolError && cause.code === 'UNKNOWN_COMPRESSION') {
      return new KafkaClientError('UNSUPPORTED_COMPRESSION_TYPE', `${topic}-${partition} at ${offset}: ${detail}`, {
        retriable: false,
        hint: 'install what the codec requires, or produce with another compression',
        cause,
      });
    }
    return new KafkaClientError('CORRUPT_MESSAGE', `${topic}-${partition} at ${offset}: ${detail}`, {
      retriable: true,
      hint: CORRUPTION_HINT,
      cause,
    });
  }
}
