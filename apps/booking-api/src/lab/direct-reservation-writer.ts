import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import type { ReservationEvent, SeatUpdate } from '@seatlog/booking';
import { OrderRepository, isConflict, isTransientDatabaseError, lockLedger } from '@seatlog/booking-database';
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
    private readonly orders: OrderRepository,
    private readonly seatLock: SeatLock,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'BOOKING_MODE' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Never rejects. */
  async publish(events: readonly ReservationEvent[]): Promise<PublishOutcome> {
    const isUnguarded = this.configuration.BOOKING_MODE === 'unguarded';
    try {
      const { seatUpdates } = await this.orders.applyReservationEvents(
        events.map((event) => ({ event, source: null })),
        { now: Date.now(), keyType: this.configuration.PARTITION_KEY },
        this.#readLocked,
      );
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

  readonly #readLocked: typeof lockLedger = async (transaction, events) => {
    if (this.workPerSeatMs > 0) await sleep(this.workPerSeatMs * events.length);
    const stored = await lockLedger(transaction, events);
    if (this.configuration.BOOKING_MODE !== 'unguarded') return stored;
    // A negative control: it decides as if no other order had the seats, which leaves only the unique index.
    const orderIds = new Set(events.map(({ orderId }) => orderId));
    return { ...stored, reservations: [...stored.reservations].filter(({ orderId }) => orderIds.has(orderId)) };
  };

  async #updateSeatLock(updates: readonly SeatUpdate[]): Promise<void> {
    try {
      await this.seatLock.updateSeats(updates);
    } catch (error) {
      this.logger.warn({ error }, 'seat lock unavailable, it is updated by the next reconciliation');
    }
  }
}
