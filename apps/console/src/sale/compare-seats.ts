import { seatLabelOf } from '@seatlog/booking';
import type { CatalogueSeat } from '@seatlog/booking-database';
import type { SeatState } from '@seatlog/seat-lock';
import type { ComparedSeat, SeatComparison, SeatCopy } from '@seatlog/contracts';
import type { KnownSeats } from '../journeys/seat-map.service.ts';

/** Anything younger is in flight. */
export const STUCK_AFTER_MS = 10_000;
const LATEST_SEATS = 44;
const MAX_DIFFERENCES = 10;
const LOCK_STATES = { SOLD: 'sold', HELD: 'held', FREE: 'free' } as const;

/** What the back office keeps of a seat. */
export type ListedSeat = Pick<
  CatalogueSeat,
  'seatId' | 'section' | 'sectionLabel' | 'rowLabel' | 'seatLabel' | 'price'
>;

/** Null if a copy is not available. Seats that a copy does not know are free. */
export interface SeatCopies {
  readonly log: KnownSeats | null;
  readonly database: KnownSeats | null;
  /** In the order of the seats. */
  readonly lock: readonly Pick<SeatState, 'state'>[] | null;
}

interface SoldSeat extends Pick<ComparedSeat, SeatCopy | 'ageMs'> {
  readonly seat: ListedSeat;
}

export function compareSeats(seats: readonly ListedSeat[], copies: SeatCopies): SeatComparison {
  const { log, database, lock } = copies;
  const soldAnywhere: SoldSeat[] = [];
  for (const [index, seat] of seats.entries()) {
    const { seatId } = seat;
    const inLog = log?.get(seatId);
    const inDatabase = database?.get(seatId);
    const inLock = lock?.[index]?.state ?? 'FREE';
    if (inLog?.isSold !== true && inDatabase?.isSold !== true && inLock !== 'SOLD') continue;
    const states = {
      log: stateIn(log, seatId),
      database: stateIn(database, seatId),
      lock: lock === null ? null : LOCK_STATES[inLock],
    };
    const ages = [inLog?.ageMs, inDatabase?.ageMs].filter((age) => age !== undefined);
    const isSettled = states.log === 'sold' && states.database === 'sold' && states.lock === 'sold';
    // A sale dates from its first copy, and a difference from the latest change.
    const ageMs = ages.length === 0 ? STUCK_AFTER_MS : isSettled ? Math.max(...ages) : Math.min(...ages);
    soldAnywhere.push({ seat, ageMs, log: states.log, database: states.database, lock: states.lock });
  }
  soldAnywhere.sort((one, other) => other.ageMs - one.ageMs);
  const differing = soldAnywhere.filter((seat) => statesOf(seat).some((state) => state !== 'sold' && state !== null));
  const stuck = differing.filter(({ ageMs }) => ageMs >= STUCK_AFTER_MS);
  const count = (copy: SeatCopy) =>
    copies[copy] === null ? null : soldAnywhere.filter((seat) => seat[copy] === 'sold').length;
  return {
    sold: { log: count('log'), database: count('database'), lock: count('lock') },
    inFlight: differing.length - stuck.length,
    stuck: stuck.length,
    differences: stuck.slice(0, MAX_DIFFERENCES).map(toComparedSeat),
    latest: soldAnywhere.slice(-LATEST_SEATS).map(toComparedSeat),
  };
}

function toComparedSeat({ seat, ...states }: SoldSeat): ComparedSeat {
  const { seatId, sectionLabel, rowLabel, seatLabel, price } = seat;
  const place = `${sectionLabel} ${[rowLabel, seatLabel].filter(Boolean).join('-')}`.trimEnd();
  return { label: seatLabelOf(seatId), place, price, ...states };
}

const statesOf = ({ log, database, lock }: SoldSeat) => [log, database, lock];

function stateIn(copy: KnownSeats | null, seatId: string): 'sold' | 'free' | null {
  if (copy === null) return null;
  return copy.get(seatId)?.isSold === true ? 'sold' : 'free';
}
