import {
  ReservationLedger,
  type Decision,
  type EventSource,
  type PartitionKeyType,
  type ReservationEvent,
  type SeatUpdate,
  type StoredState,
} from '@seatlog/booking';
import type { TraceContext } from '@seatlog/service/tracing';
import type { BookingDatabase } from '../connection/database.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { lockLedger } from './lock-ledger.ts';
import { writeLedger } from './write-ledger.ts';

export interface SourcedEvent {
  readonly event: ReservationEvent;
  readonly source: EventSource | null;
  /** Stored with the outbox messages of the event's order. */
  readonly traceContext?: TraceContext | undefined;
}

export interface ApplyOptions {
  /** Timestamp of refund requests, in milliseconds since the epoch. */
  readonly now: number;
  /** Record key of refund requests. Default `seat`. */
  readonly keyType?: PartitionKeyType;
  /** Rejects and refunds new reservations even if the seat is free. Cancellations are applied. Default false. */
  readonly rejectNew?: boolean;
}

export interface AppliedEvents {
  /** One decision per event, in the same order. */
  readonly decisions: readonly Decision[];
  /** State of every seat of the affected orders, for the seat lock. */
  readonly seatUpdates: readonly SeatUpdate[];
  /** The orders whose last seat was among the events. */
  readonly confirmedOrderIds: readonly string[];
}

/**
 * Applies a batch of reservation events in one transaction. Idempotent: applying events again changes nothing and
 * returns the same seat updates. Commit the offsets afterwards, so that a crash in between is harmless.
 *
 * The events of a seat must be passed in log order and never in concurrent calls; one worker per partition ensures
 * this. 100 to 1000 events per call work well.
 */
export async function applyReservationEvents(
  database: BookingDatabase,
  events: readonly SourcedEvent[],
  options: ApplyOptions,
): Promise<AppliedEvents> {
  if (events.length === 0) return { decisions: [], seatUpdates: [], confirmedOrderIds: [] };
  return inTransaction(database, async (transaction) => {
    const batch = events.map(({ event }) => event);
    const stored = await lockLedger(transaction, batch);
    return decideAndWrite(transaction, stored, events, options);
  });
}

/** `stored` is what `lockLedger` has returned in this transaction. A replay adds to it what was published. */
export async function decideAndWrite(
  transaction: BookingTransaction,
  stored: StoredState,
  events: readonly SourcedEvent[],
  { now, keyType = 'seat', rejectNew = false }: ApplyOptions,
): Promise<AppliedEvents> {
  const ledger = new ReservationLedger(rejectNew ? { ...stored, seatIds: [], blockedSeatIds: [] } : stored, now);
  const decisions = events.map(({ event, source }) => ledger.apply(event, source));
  const traceContexts = new Map(events.map(({ event, traceContext }) => [event.orderId, traceContext]));
  await writeLedger(transaction, ledger.changes(), keyType, (orderId) => traceContexts.get(orderId));
  return { decisions, seatUpdates: ledger.seatUpdates(), confirmedOrderIds: ledger.confirmedOrderIds() };
}
