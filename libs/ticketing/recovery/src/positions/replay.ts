/**
 * One consumer's part of a replay: it applies the records from its position to the end of its topic. It reads them with
 * consumers of its own, so the offsets of the group stay where they are, and the group then finds the records applied.
 */
import { DatabaseBatches } from '@seatlog/booking-database';
import type { AnyTopic, ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';
import { isolateFailures, placeOf } from '@seatlog/service';
import { PositionMovedError } from './checked-position.ts';
import type { Gap } from './gaps.ts';
import { applyOrPark, type BatchHandler, isTransient, type Transaction } from './parking.ts';
import type { Move } from './position-repository.ts';
import { readGaps } from './read-gaps.ts';
import { recordIdOf } from './record-ids.ts';

const MAX_BATCH = 1000;

export type Applied = Pick<ConsumedRecord, 'partition' | 'offset' | 'timestamp' | 'valueBytes'>;

export interface Replay<T extends AnyTopic> {
  readonly topic: T;
  /** Applies records again that the database has lost. */
  readonly replay: BatchHandler<T>['apply'];
  readonly storeUntil: (moves: readonly Move[]) => Transaction;
  readonly onApplied: (count: number) => void;
  readonly signal: AbortSignal;
}

export async function replayGaps<T extends AnyTopic>(
  client: KafkaClient,
  gaps: readonly Gap[],
  { topic, replay, storeUntil, onApplied, signal }: Replay<T>,
): Promise<void> {
  const batches = new DatabaseBatches(MAX_BATCH);
  const waiting: ConsumedRecord<T>[] = [];
  /** A record that can never be applied is parked again. */
  const apply = async (part: readonly ConsumedRecord<T>[]): Promise<void> => {
    signal.throwIfAborted();
    await applyOrPark(part, { signal }, { apply: replay }, storeUntil(movesPast(part)));
    waiting.splice(0, part.length);
    onApplied(part.length);
  };
  const applyBatch = (): Promise<unknown> =>
    batches
      .run(async (limit) => {
        const batch = waiting.slice(0, limit);
        const [failure] = await isolateFailures(batch, apply, (error) => signal.aborted || isTransient(error));
        if (failure !== undefined) throw failure[1];
        return batch.length;
      })
      .catch((cause: unknown) => {
        const [record] = waiting;
        if (record === undefined || cause instanceof PositionMovedError) throw cause;
        throw new Error(`cannot replay ${placeOf(record)}: ${errorMessage(cause)}`, { cause });
      });
  for await (const record of readGaps(client, topic, gaps, signal)) {
    if (waiting.push(record) === MAX_BATCH) await applyBatch();
  }
  while (waiting.length > 0) await applyBatch();
}

export function movesPast(records: readonly Applied[]): Move[] {
  const lasts = new Map(records.map((record) => [record.partition, record]));
  return Array.from(lasts, ([partition, last]) => ({ partition, offset: last.offset + 1, recordId: recordIdOf(last) }));
}
