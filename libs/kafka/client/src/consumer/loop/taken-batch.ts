import type { FetchedRecord } from '../fetching/consumed-record.ts';
import type { OffsetToCommit } from '../group/group-offsets.ts';
import type { PartitionReader, Seek, TakenRecords } from '../fetching/partition-reader.ts';

/** Records of one partition that the loop has received, and how far it has got with them. */
export class TakenBatch {
  readonly reader: PartitionReader;
  readonly taken: TakenRecords;
  readonly #earlierSeek: Seek | null;
  /** Number of processed records. Null if the loop does not report it; the batch is then processed as a whole. */
  processedCount: number | null = null;

  constructor(reader: PartitionReader, taken: TakenRecords) {
    this.reader = reader;
    this.taken = taken;
    this.#earlierSeek = reader.lastSeek;
  }

  get firstOffset(): number {
    return (this.taken.records[0] as FetchedRecord).offset;
  }

  /** The application's last seek since the loop has received the batch. */
  get seek(): Seek | null {
    return this.reader.lastSeek === this.#earlierSeek ? null : this.reader.lastSeek;
  }

  /** Offset after the processed records, but not past a seek. */
  get offset(): number {
    const { processedCount, seek } = this;
    const { records, nextOffset } = this.taken;
    const processed = processedCount === null ? nextOffset : (records[processedCount]?.offset ?? nextOffset);
    return seek === null ? processed : Math.min(processed, seek.offset ?? this.firstOffset);
  }

  get offsetToCommit(): OffsetToCommit {
    const { offset, reader, taken } = this;
    const leaderEpoch = offset === taken.nextOffset ? taken.leaderEpoch : -1;
    return { topic: reader.topic, partition: reader.partition, offset, leaderEpoch };
  }

  /** Returns the unprocessed records to the reader, unless a seek has replaced them. */
  putBackRest(): void {
    const { processedCount, taken } = this;
    if (processedCount === null || processedCount === taken.records.length || this.seek !== null) return;
    this.reader.putBack({ ...taken, records: taken.records.slice(processedCount) });
  }
}
