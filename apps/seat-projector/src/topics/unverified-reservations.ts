import type { SoldSeats } from '@seatlog/booking';
import type { OrderRepository, CatalogueRepository } from '@seatlog/booking-database';

const RESERVATIONS_PER_QUERY = 5000;

interface Reservation {
  readonly reservationId: string;
  readonly seatId: string;
}

/**
 * Reservations whose refund may be missing in `SoldSeats`, because retention has deleted it or because it is forgotten.
 * The database knows whether they have ended. If one ends after the query, its refund follows in the topic.
 */
export class UnverifiedReservations {
  readonly #waiting: Reservation[] = [];

  constructor(
    private readonly orders: OrderRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly soldSeats: SoldSeats,
    private readonly onChange: (seatId: string) => void,
  ) {}

  add({ reservationId, seatId }: Reservation): void {
    this.#waiting.push({ reservationId, seatId });
  }

  /** Verifies those that are waiting at the call, so it also ends during a sale. Keeps them if the database fails. */
  async verify(): Promise<void> {
    for (let left = this.#waiting.length; left > 0 && this.#waiting.length > 0; left -= RESERVATIONS_PER_QUERY) {
      const reservations = this.#waiting.splice(0, RESERVATIONS_PER_QUERY);
      const ended = await this.#findEnded(reservations).catch((error: unknown) => {
        this.#waiting.push(...reservations);
        throw error;
      });
      for (const { reservationId, seatId } of ended) {
        this.soldSeats.end({ reservationId, seatId });
        this.onChange(seatId);
      }
    }
  }

  async #findEnded(reservations: readonly Reservation[]): Promise<readonly Reservation[]> {
    // No position, because a parked record has no row yet, and can be replayed.
    const ids = reservations.map(({ reservationId }) => ({ reservationId, partition: -1, offset: -1 }));
    const recorded = new Set(await this.orders.findRecorded(ids));
    const states = await this.catalogue.readSeatStates(reservations.map(({ seatId }) => seatId));
    return reservations.filter(({ reservationId, seatId }) => {
      const state = states.get(seatId);
      return recorded.has(reservationId) && (state?.status !== 'SOLD' || state.reservationId !== reservationId);
    });
  }
}
