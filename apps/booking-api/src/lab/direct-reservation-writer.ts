import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import type { ReservationEvent, SeatUpdate, StoredState } from '@seatlog/booking';
import {
  type AppliedEvents,
  type BookingDatabase,
  type BookingTransaction,
  decideAndWrite,
  inTransaction,
  isConflict,
  isTransientDatabaseError,
  lockLedger,
} from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { PublishOutcome } from '../checkout/reservation-publisher.ts';

/**
 * Replaces `ReservationPublisher` in experiments. It runs the worker's statements during the request,
 * in one transaction per order.
 */
@Injectable()
export class DirectReservationWriter {
  /** Simulates a slow database: a transaction keeps its connection this much longer for each seat. */
  workPerSeatMs = 0;

  constructor(
    @Inject(DATABASE) private readonly database: BookingDatabase,
    private readonly seatLock: SeatLock,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'BOOKING_MODE' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Never rejects. */
  async publish(events: readonly ReservationEvent[]): Promise<PublishOutcome> {
    const isUnguarded = this.configuration.BOOKING_MODE === 'unguarded';
    try {
      const { seatUpdates } = await inTransaction(this.database, (transaction) => this.#apply(transaction, events));
      await this.#updateSeatLock(
        isUnguarded ? seatUpdates.map((update) => ({ ...update, type: 'freed' })) : seatUpdates,
      );
      return { type: 'written', records: [] };
    } catch (error) {
      this.logger.warn({ error, orderId: events[0]?.orderId }, 'cannot write reservation');
      const mayHaveCommitted = isTransientDatabaseError(error) && !isConflict(error);
      return { type: mayHaveCommitted ? 'unknown' : 'not-written', code: 'DATABASE' };
    }
  }

  async #apply(transaction: BookingTransaction, events: readonly ReservationEvent[]): Promise<AppliedEvents> {
    const { BOOKING_MODE, PARTITION_KEY } = this.configuration;
    if (this.workPerSeatMs > 0) await sleep(this.workPerSeatMs * events.length);
    const locked = await lockLedger(transaction, events);
    const stored = BOOKING_MODE === 'unguarded' ? withoutOtherOrders(locked, events) : locked;
    const sourced = events.map((event) => ({ event, source: null }));
    return decideAndWrite(transaction, stored, sourced, { now: Date.now(), keyType: PARTITION_KEY });
  }

  async #updateSeatLock(updates: readonly SeatUpdate[]): Promise<void> {
    try {
      await this.seatLock.updateSeats(updates);
    } catch (error) {
      this.logger.warn({ error }, 'seat lock unavailable, it is updated by the next reconciliation');
    }
  }
}

/** A negative control: the ledger decides as if no other order had the seats, which leaves only the unique index. */
function withoutOtherOrders(stored: StoredState, events: readonly ReservationEvent[]): StoredState {
  const orderIds = new Set(events.map(({ orderId }) => orderId));
  return { ...stored, reservations: [...stored.reservations].filter(({ orderId }) => orderIds.has(orderId)) };
}
