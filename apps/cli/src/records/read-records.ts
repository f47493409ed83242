import {
  type ConsumedRecord,
  type Consumer,
  type EndOffset,
  type TopicPartitionOffset,
  whenCaughtUp,
} from '@seatlog/kafka-client';
import { offsetLookup } from '../partitions.ts';

export interface ReadLimits {
  readonly signal: AbortSignal;
  readonly maxRecords?: number | undefined;
  /** Stop after this time without a record. */
  readonly idleMs?: number | undefined;
  /** Stop when all assigned partitions have reached these offsets. */
  readonly ends?: readonly EndOffset[] | undefined;
  /** Commit the ends at which a group starts, so that its next run gets the records that were written in between. */
  readonly commitsStart?: boolean;
}

const IDLE_CHECK_INTERVAL_MS = 50;

/** Yields the records of each poll within the limits, and the offsets to commit for exactly these records. */
export async function* readRecords(
  consumer: Consumer,
  { signal, maxRecords = Infinity, idleMs = Infinity, ends, commitsStart = false }: ReadLimits,
): AsyncGenerator<{ records: ConsumedRecord[]; offsets: TopicPartitionOffset[] }> {
  const finished = new AbortController();
  let idleSince = performance.now();
  using _timer = setInterval(() => {
    if (performance.now() - idleSince > idleMs) finished.abort();
  }, IDLE_CHECK_INTERVAL_MS);
  // The loop reports a failure of the consumer.
  if (ends !== undefined)
    whenCaughtUp(consumer, ends).then(
      () => finished.abort(),
      () => {},
    );
  const end = ends && offsetLookup(ends);

  let remaining = maxRecords;
  const polls = consumer.polls({ signal: AbortSignal.any([signal, finished.signal]), commitProgress: commitsStart });
  for await (const { batches } of polls) {
    let records: ConsumedRecord[] = [];
    const offsets: TopicPartitionOffset[] = [];
    const takenCounts = new Map<(typeof batches)[number], number>();
    for (const batch of batches) {
      const endOffset = end?.(batch) ?? Infinity;
      const taken = batch.records.filter(({ offset }) => offset < endOffset).slice(0, remaining);
      // The consumer must not commit a record before the caller has printed it.
      if (commitsStart) batch.markProcessed(0);
      if (taken.length === 0) continue;
      takenCounts.set(batch, taken.length);
      remaining -= taken.length;
      records = records.concat(taken);
      const offset = batch.records[taken.length]?.offset ?? batch.nextOffset;
      offsets.push({ topic: batch.topic, partition: batch.partition, offset });
    }
    // Waiting for a slow reader of the output is not idle time.
    idleSince = Infinity;
    if (records.length > 0) yield { records, offsets };
    if (commitsStart) for (const [batch, count] of takenCounts) batch.markProcessed(count);
    idleSince = performance.now();
    if (remaining === 0) return;
  }
}
