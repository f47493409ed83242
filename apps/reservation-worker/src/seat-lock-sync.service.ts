/**
 * Updates the seat lock in Redis after the database has decided. The worker does not wait for Redis, because the seat
 * lock is only a filter in front of the database. Failed updates are kept and repeated once Redis is available, and
 * the affected events are then reconciled with the database.
 *
 * Reconciling alone is not sufficient: it does not change held seats, because their orders may be in progress. A seat
 * whose order ended while Redis was down would stay held until its lock expires.
 */
import { Inject, Injectable } from '@nestjs/common';
import { eventIdOf, type SeatUpdate } from '@seatlog/booking';
import { CatalogueRepository, isOutage } from '@seatlog/booking-database';
import { SeatLock, SeatLockError } from '@seatlog/seat-lock';
import { FailingItems, type Logger, type RoundResult } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';

/** Above this limit, the oldest updates are dropped. Their seats become free when the locks expire. */
export const MAX_MISSED_UPDATES = 10_000;
const UPDATES_PER_CALL = 200;

@Injectable()
export class SeatLockSyncService {
  /** Reservations whose update fails, and events that cannot be reconciled. */
  readonly failing = new FailingItems({
    name: 'seat lock updates',
    isOutage: (error) => (error instanceof SeatLockError ? error.code !== 'REDIS_REFUSED' : isOutage(error)),
    onError: (error, id) => this.logger.warn({ error, id }, 'cannot update seat locks, retrying later'),
  });
  /** Ids of events with missed updates. Limited by the number of events on sale. */
  readonly #staleEvents = new Set<string>();
  /** Latest missed update of each reservation, by reservation id. */
  readonly #missed = new Map<string, SeatUpdate>();

  constructor(
    @Inject(SeatLock) private readonly seatLock: Pick<SeatLock, 'updateSeats' | 'reconcile'>,
    private readonly catalogue: CatalogueRepository,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Number of events whose seat locks are behind the database. */
  get staleEventCount(): number {
    return this.#staleEvents.size;
  }

  /** Never rejects. Updates that fail are retried later. */
  async updateSeats(seatUpdates: readonly SeatUpdate[]): Promise<void> {
    try {
      const results = await this.seatLock.updateSeats(seatUpdates);
      for (const [index, result] of results.entries()) {
        if (result !== 'superseded') continue;
        const { seatId, reservationId } = seatUpdates[index] ?? {};
        this.logger.warn(
          { seatId, reservationId },
          'seat has been locked again, the database will reject one of the two reservations',
        );
      }
    } catch (error) {
      this.#addMissed(seatUpdates);
      this.logger.warn({ error, events: [...this.#staleEvents] }, 'seat lock unavailable, retrying updates later');
    }
  }

  /** Repeats the missed updates and reconciles the affected events with the database. Rejects during an outage. */
  async catchUp(): Promise<RoundResult> {
    if (this.#missed.size + this.#staleEvents.size === 0) return 'idle';
    const reservationIds = [...this.#missed.keys()];
    while (reservationIds.length > 0) {
      await this.failing.run(reservationIds.splice(0, UPDATES_PER_CALL), (part) => this.#retryMissed(part));
    }
    for (const eventId of this.#staleEvents) await this.failing.run([eventId], () => this.#reconcile(eventId));
  }

  async #reconcile(eventId: string): Promise<void> {
    const seatIds = (await this.catalogue.readSeats(eventId)).map(({ seatId }) => seatId);
    const report = await this.seatLock.reconcile(eventId, seatIds, this.catalogue);
    this.#staleEvents.delete(eventId);
    this.logger.info({ eventId, ...report }, 'seat locks reconciled with the database');
  }

  #addMissed(seatUpdates: readonly SeatUpdate[]): void {
    for (const seatUpdate of seatUpdates) {
      const { seatId, reservationId } = seatUpdate;
      this.#staleEvents.add(eventIdOf(seatId));
      this.#missed.delete(reservationId);
      this.#missed.set(reservationId, seatUpdate);
    }
    for (const oldest of this.#missed.keys()) {
      if (this.#missed.size <= MAX_MISSED_UPDATES) return;
      this.#missed.delete(oldest);
    }
  }

  /**
   * Updates can be repeated or late without harm, because each one applies to one reservation and the seat lock knows
   * the owner of a seat.
   */
  async #retryMissed(reservationIds: readonly string[]): Promise<void> {
    const batch = reservationIds.flatMap((reservationId) => this.#missed.get(reservationId) ?? []);
    await this.seatLock.updateSeats(batch);
    for (const seatUpdate of batch) {
      const { reservationId } = seatUpdate;
      // A later update of the same reservation may have been missed in the meantime.
      if (this.#missed.get(reservationId) === seatUpdate) this.#missed.delete(reservationId);
    }
  }
}
