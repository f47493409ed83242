import {
  ReservationLedger,
  type Decision,
  type EventSource,
  type PartitionKeyType,
  type ReservationEvent,
  type SeatUpdate,
} from '@seatlog/booking';
import type { TraceContext } from '@seatlog/service/tracing';
import type { BookingDatabase } from '../connection/database.ts';
import { inTransaction } from '../connection/transaction.ts';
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
  readLocked: typeof lockLedger = lockLedger,
): Promise<AppliedEvents> {
  if (events.length === 0) return { decisions: [], seatUpdates: [], confirmedOrderIds: [] };
  return inTransaction(database, async (transaction) => {
    const stored = await readLocked(
      transaction,
      events.map(({ event }) => event),
    );
    const state = options.rejectNew ? { ...stored, seatIds: [], blockedSeatIds: [] } : stored;
    const ledger = new ReservationLedger(state, options.now);
    const decisions = events.map(({ event, source }) => ledger.apply(event, source));
    const traceContexts = new Map(events.map(({ event, traceContext }) => [event.orderId, traceContext]));
    await writeLedger(transaction, ledger.changes(), options.keyType ?? 'seat', (orderId) =>
      traceContexts.get(orderId),
    );
    return { decisions, seatUpdates: ledger.seatUpdates(), confirmedOrderIds: ledger.confirmedOrderIds() };
  });
}
