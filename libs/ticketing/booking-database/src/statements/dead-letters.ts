/** Dead letters of `reservation-events`. Their key stays parked until they are replayed or discarded. */
import {
  type Decision,
  decodeOrNull,
  type PartitionKeyType,
  type ReservationEvent,
  reservationEvents,
} from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';
import { inTransaction } from '../transaction.ts';
import { applyReservationEvents, type SourcedEvent } from './apply-reservation-events.ts';
import { makeChange } from './shop-changes.ts';

export interface DeadLetter {
  readonly id: number;
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly code: string;
  readonly message: string;
  readonly attempts: number;
  readonly value: Buffer | null;
  readonly parkedAt: Date;
  /** null if the record cannot be decoded. */
  readonly event: ReservationEvent | null;
}

export interface ResolveOptions {
  /** `replay` applies the events. `discard` rejects and refunds their orders. */
  readonly action: 'replay' | 'discard';
  readonly now: number;
  readonly keyType?: PartitionKeyType;
}

export interface ResolvedDeadLetters {
  readonly decisions: readonly Decision[];
  /** Discarded records without an order. If they were paid for, the payments must be refunded manually. */
  readonly undecodable: readonly DeadLetter[];
}

/** Returns the unresolved dead letters in log order. */
export async function readDeadLetters(database: BookingDatabase): Promise<DeadLetter[]> {
  const rows = await database
    .selectFrom('parked_records')
    .selectAll()
    .where('topic', '=', reservationEvents.name)
    .where('replayed_at', 'is', null)
    .orderBy('partition')
    .orderBy('record_offset')
    .execute();
  return rows.map((row) => ({
    id: row.id,
    partition: row.partition,
    offset: row.record_offset,
    key: row.record_key?.toString() ?? null,
    code: row.code,
    message: row.message,
    attempts: row.attempts,
    value: row.record_value,
    parkedAt: row.parked_at,
    event: decodeOrNull(reservationEvents, row.record_value),
  }));
}

/**
 * Resolves all dead letters of a key and unparks the key, so that its seats can be sold again. Throws without a change if
 * a record cannot be replayed.
 */
export async function resolveDeadLetters(
  database: BookingDatabase,
  key: string | null,
  options: ResolveOptions,
): Promise<ResolvedDeadLetters> {
  const { action, ...applyOptions } = options;
  const letters = (await readDeadLetters(database)).filter((letter) => letter.key === key);
  const undecodable = letters.filter(({ event }) => event === null);
  const [first] = undecodable;
  if (first !== undefined && action === 'replay') {
    throw new Error(`record ${first.partition}@${first.offset} cannot be decoded; update the software or discard it`);
  }
  const events = oldestPartitionFirst(letters).flatMap(({ event, partition, offset }): SourcedEvent[] =>
    event === null ? [] : [{ event, source: { partition, offset } }],
  );
  const rejectNew = action === 'discard';
  const { decisions, seatUpdates } = await applyReservationEvents(database, events, { ...applyOptions, rejectNew });
  const sold = new Set(seatUpdates.filter(({ type }) => type === 'sold').map(({ reservationId }) => reservationId));
  const sales = events.map(({ event }) => event).filter(({ reservationId }) => sold.has(reservationId));
  // The seat map ignores records that are dead letters, so it needs the sales again. For the workers they are
  // duplicates, which only update the seat lock.
  await inTransaction(database, async (transaction) => {
    for (const { partition, offset } of letters)
      await makeChange(transaction, {
        type: 'DeadLetterResolved',
        version: 2,
        partition,
        offset,
        resolvedAt: options.now,
      });
    await sql`
      INSERT INTO outbox (message_id, topic, record_key, payload)
      SELECT gen_random_uuid(), ${reservationEvents.name}, coalesce(${key}, sale ->> 'seatId'), sale
      FROM jsonb_array_elements(${JSON.stringify(sales)}::jsonb) AS sale`.execute(transaction);
  });
  return { decisions, undecodable };
}

/** Adding partitions moves a key, possibly to a lower partition. */
function oldestPartitionFirst(letters: readonly DeadLetter[]): DeadLetter[] {
  const startOf = (ofPartition: readonly DeadLetter[]): number =>
    ofPartition.find(({ event }) => event !== null)?.event?.occurredAt ?? 0;
  const partitions = [...Map.groupBy(letters, ({ partition }) => partition).values()];
  return partitions.toSorted((a, b) => startOf(a) - startOf(b)).flat();
}
