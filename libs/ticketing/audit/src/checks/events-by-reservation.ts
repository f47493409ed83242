import type { ReservationEvent } from '@seatlog/booking';
import type { Logged, LogFacts, LogPosition, ReservationFact } from '../facts.ts';

type LoggedEvent = Logged<ReservationEvent>;

/** The records of each reservation, by partition and offset. They span partitions if partitions have been added. */
export class EventsByReservation {
  readonly #byReservation: ReadonlyMap<string, readonly LoggedEvent[]>;
  readonly #firstOffsets: ReadonlyMap<number, number>;

  constructor(log: LogFacts) {
    const ordered = log.reservationEvents.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset);
    this.#byReservation = Map.groupBy(ordered, ({ value }) => value.reservationId);
    this.#firstOffsets = log.firstOffsets;
  }

  all(): IterableIterator<readonly [string, readonly LoggedEvent[]]> {
    return this.#byReservation.entries();
  }

  of(reservationId: string): readonly LoggedEvent[] {
    return this.#byReservation.get(reservationId) ?? [];
  }

  /** Includes returns. Omits those that the worker must ignore. */
  cancellationsOf({ reservationId, userId, epoch }: ReservationFact): readonly LoggedEvent[] {
    return this.of(reservationId).filter(
      ({ value }) => value.type !== 'ReservationCreated' && value.userId === userId && value.epoch >= epoch,
    );
  }

  isCreatedAt(reservationId: string, position: LogPosition): boolean {
    return this.of(reservationId).find((event) => isAt(event, position))?.value.type === 'ReservationCreated';
  }

  isDeleted({ partition, offset }: LogPosition): boolean {
    return offset < (this.#firstOffsets.get(partition) ?? 0);
  }

  /** Returns whether retention has deleted records of another partition. */
  isTruncatedOutside(partition: number): boolean {
    return [...this.#firstOffsets].some(([other, offset]) => other !== partition && offset > 0);
  }
}

export function isAt(a: LogPosition, b: LogPosition): boolean {
  return a.partition === b.partition && a.offset === b.offset;
}

/** False for different partitions, because there is no order between them. */
export function isBefore(a: LogPosition, b: LogPosition | null): boolean {
  return a.partition === b?.partition && a.offset < b.offset;
}

export function positionOf({ partition, offset }: LogPosition): string {
  return `${partition}@${offset}`;
}
