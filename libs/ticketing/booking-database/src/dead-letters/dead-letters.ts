/** Replays and discards parked records. */
import { randomUUID } from 'node:crypto';
import {
  type Decision,
  MAX_RESOLVED_OFFSETS,
  type PartitionKeyType,
  reservationEvents,
  type ShopChange,
} from '@seatlog/booking';
import type { ForeignRecordsPlan } from '@seatlog/contracts';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { applyReservationEvents, type SourcedEvent } from '../orders/apply-reservation-events.ts';
import { makeChange } from '../outbox/shop-changes.ts';
import { type DeadLetter, NO_KEY, readDeadLetterPages, readDeadLetters } from './read-dead-letters.ts';

const EXAMPLE_BYTES = 60;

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

/** Says what `discardForeignRecords` would do, in one topic or in all. */
export async function planForeignRecords(database: BookingDatabase, onlyTopic?: string): Promise<ForeignRecordsPlan> {
  const topics = new Map<string, { topic: string; count: number; example: string }>();
  let kept = 0;
  let lastId = 0;
  for await (const page of readDeadLetterPages(database, { topic: onlyTopic })) {
    const foreign = page.filter(({ isForeign }) => isForeign);
    kept += page.length - foreign.length;
    for (const { id, topic, value } of foreign) {
      const ofTopic = topics.get(topic) ?? {
        topic,
        count: 0,
        example: value?.toString('utf8', 0, EXAMPLE_BYTES) ?? '',
      };
      topics.set(topic, { ...ofTopic, count: ofTopic.count + 1 });
      lastId = Math.max(lastId, id);
    }
  }
  return { topics: [...topics.values()], kept, lastId };
}

/** Discards the foreign records of a plan, and returns their number. It can be interrupted and repeated. */
export async function discardForeignRecords(
  database: BookingDatabase,
  { topic, lastId, now }: Pick<ResolveOptions, 'topic' | 'now'> & Pick<ForeignRecordsPlan, 'lastId'>,
): Promise<number> {
  let count = 0;
  for await (const page of readDeadLetterPages(database, { topic })) {
    const foreign = page.filter(({ id, isForeign }) => isForeign && id <= lastId);
    await inTransaction(database, (transaction) => markResolved(transaction, foreign, now));
    count += foreign.length;
  }
  return count;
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
  const all = await readDeadLetters(database, { key, topic });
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
    const resolved = await markResolved(transaction, all, options.now);
    if (action === 'replay') {
      for (const letter of resolved)
        if (letter.topic !== reservationEvents.name) await publishAgain(transaction, letter);
    }
    if (sales.length === 0) return;
    await sql`
      INSERT INTO outbox (message_id, topic, record_key, payload)
      SELECT gen_random_uuid(), ${reservationEvents.name}, coalesce(nullif(${key}, ${NO_KEY}), sale ->> 'seatId'), sale
      FROM jsonb_array_elements(${JSON.stringify(sales)}::jsonb) AS sale`.execute(transaction);
  });
  return { count: all.length, decisions, undecodable: letters.filter(({ event }) => event === null) };
}

/** Omits from its result what another operator has resolved meanwhile. */
async function markResolved(
  transaction: BookingTransaction,
  letters: readonly DeadLetter[],
  resolvedAt: number,
): Promise<DeadLetter[]> {
  const resolved: DeadLetter[] = [];
  for (const [topic, ofTopic] of Map.groupBy(letters, (letter) => letter.topic)) {
    for (const [partition, left] of Map.groupBy(ofTopic, (letter) => letter.partition)) {
      while (left.length > 0) {
        const part = left.splice(0, MAX_RESOLVED_OFFSETS);
        const offsets = part.map(({ offset }) => offset);
        const change: ShopChange = { type: 'DeadLettersResolved', version: 4, topic, partition, offsets, resolvedAt };
        if (await makeChange(transaction, change)) resolved.push(...part);
      }
    }
  }
  return resolved;
}

async function publishAgain(transaction: BookingTransaction, { topic, key, value }: DeadLetter): Promise<void> {
  const message = { message_id: randomUUID(), topic, record_key: key, payload: String(value) };
  await transaction.insertInto('outbox').values(message).execute();
}

/** Adding partitions moves a key, possibly to a lower partition. */
function oldestPartitionFirst(letters: readonly DeadLetter[]): DeadLetter[] {
  const startOf = (ofPartition: readonly DeadLetter[]): number =>
    ofPartition.find(({ event }) => event !== null)?.event?.occurredAt ?? 0;
  const partitions = [...Map.groupBy(letters, ({ partition }) => partition).values()];
  return partitions.toSorted((a, b) => startOf(a) - startOf(b)).flat();
}
