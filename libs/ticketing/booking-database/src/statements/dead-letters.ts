/** The parked records of all topics. They stay until they are replayed or discarded. */
import {
  type Decision,
  decodeOrNull,
  type PartitionKeyType,
  paymentEvents,
  refundEvents,
  type ReservationEvent,
  reservationEvents,
  shopChanges,
} from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';
import { type BookingTransaction, inTransaction } from '../transaction.ts';
import { applyReservationEvents, type SourcedEvent } from './apply-reservation-events.ts';
import { makeChange } from './shop-changes.ts';

/** The topics whose consumers park records. */
const TOPICS = [reservationEvents, refundEvents, paymentEvents, shopChanges];
/** Stands for a missing or an empty key. */
const NO_KEY = '-';

export interface DeadLetter {
  readonly id: number;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** `-` if the record has none. */
  readonly key: string;
  readonly code: string;
  readonly message: string;
  readonly attempts: number;
  readonly value: Buffer | null;
  readonly parkedAt: Date;
  /** null if the record cannot be decoded. */
  readonly type: string | null;
  /** null unless it is a valid record of `reservation-events`. */
  readonly event: ReservationEvent | null;
}

export interface ResolveOptions {
  /**
   * In `reservation-events`, `replay` applies the events, and `discard` rejects and refunds their orders. In other topics,
   * `replay` publishes the records again, so that every consumer gets them.
   */
  readonly action: 'replay' | 'discard';
  /** Default: all topics. */
  readonly topic?: string | undefined;
  readonly now: number;
  readonly keyType?: PartitionKeyType;
}

export interface ResolvedDeadLetters {
  readonly count: number;
  readonly decisions: readonly Decision[];
  /** Discarded records of `reservation-events` without an order. Their payments, if any, must be refunded manually. */
  readonly undecodable: readonly DeadLetter[];
}

/** Returns the unresolved dead letters in log order. */
export async function readDeadLetters(database: BookingDatabase): Promise<DeadLetter[]> {
  const rows = await database
    .selectFrom('parked_records')
    .selectAll()
    .where('replayed_at', 'is', null)
    .orderBy('topic')
    .orderBy('partition')
    .orderBy('record_offset')
    .execute();
  return rows.map((row) => ({
    id: row.id,
    topic: row.topic,
    partition: row.partition,
    offset: row.record_offset,
    key: row.record_key?.toString() || NO_KEY,
    code: row.code,
    message: row.message,
    attempts: row.attempts,
    value: row.record_value,
    parkedAt: row.parked_at,
    type: typeOf(row.topic, row.record_value),
    event: row.topic === reservationEvents.name ? decodeOrNull(reservationEvents, row.record_value) : null,
  }));
}

function typeOf(topicName: string, value: Buffer | null): string | null {
  const topic = TOPICS.find(({ name }) => name === topicName);
  return (topic && decodeOrNull<{ readonly type: string }>(topic, value)?.type) ?? null;
}

/**
 * Resolves all dead letters of a key and unparks the key, so that its seats can be sold again. Throws without a change if
 * a record cannot be replayed.
 */
export async function resolveDeadLetters(
  database: BookingDatabase,
  key: string,
  options: ResolveOptions,
): Promise<ResolvedDeadLetters> {
  const { action, topic, ...applyOptions } = options;
  const all = (await readDeadLetters(database)).filter(
    (each) => each.key === key && each.topic === (topic ?? each.topic),
  );
  const invalid = all.find(({ type }) => type === null);
  if (invalid !== undefined && action === 'replay') {
    const place = `${invalid.partition}@${invalid.offset}`;
    throw new Error(`${invalid.topic} record ${place} cannot be decoded; update the software or discard it`);
  }
  const letters = all.filter((each) => each.topic === reservationEvents.name);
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
    for (const letter of all) await markResolved(transaction, letter, options);
    if (sales.length === 0) return;
    await sql`
      INSERT INTO outbox (message_id, topic, record_key, payload)
      SELECT gen_random_uuid(), ${reservationEvents.name}, coalesce(nullif(${key}, ${NO_KEY}), sale ->> 'seatId'), sale
      FROM jsonb_array_elements(${JSON.stringify(sales)}::jsonb) AS sale`.execute(transaction);
  });
  return { count: all.length, decisions, undecodable: letters.filter(({ event }) => event === null) };
}

async function markResolved(
  transaction: BookingTransaction,
  { topic, partition, offset, key, value }: DeadLetter,
  { action, now: resolvedAt }: ResolveOptions,
): Promise<void> {
  const fields = { partition, offset, resolvedAt };
  if (topic === reservationEvents.name) {
    await makeChange(transaction, { type: 'DeadLetterResolved', version: 2, ...fields });
    return;
  }
  const isNew = await makeChange(transaction, { type: 'ParkedRecordResolved', version: 3, topic, ...fields });
  if (!isNew || action === 'discard') return;
  await sql`
    INSERT INTO outbox (message_id, topic, record_key, payload)
    VALUES (gen_random_uuid(), ${topic}, ${key}, ${String(value)}::jsonb)`.execute(transaction);
}

/** Adding partitions moves a key, possibly to a lower partition. */
function oldestPartitionFirst(letters: readonly DeadLetter[]): DeadLetter[] {
  const startOf = (ofPartition: readonly DeadLetter[]): number =>
    ofPartition.find(({ event }) => event !== null)?.event?.occurredAt ?? 0;
  const partitions = [...Map.groupBy(letters, ({ partition }) => partition).values()];
  return partitions.toSorted((a, b) => startOf(a) - startOf(b)).flat();
}
