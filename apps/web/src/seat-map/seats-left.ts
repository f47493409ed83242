import type { SeatWish } from '@seatlog/seating-plans';
import type { Hall } from './hall.ts';
import { isAccessible } from './nearest-seat.ts';

/** The unsold seats that fit a wish, but that the search for the best seats does not pick. */
export interface SeatsLeft {
  /** Some are in the baskets of other visitors. */
  readonly hasHeld: boolean;
  /** Wheelchair places or companion seats are free. */
  readonly hasAccessible: boolean;
}

export function seatsLeft(hall: Hall, { price, section }: SeatWish): SeatsLeft {
  const { layout } = hall;
  const seats = layout.sections
    .filter(({ name }) => section === undefined || name === section)
    .flatMap(({ firstSeat, seatCount }) => Array.from({ length: seatCount }, (_, index) => firstSeat + index))
    .filter((seat) => price === undefined || layout.priceOf(seat) === price);
  return {
    hasHeld: seats.some((seat) => hall.lookOf(seat) === 'held'),
    hasAccessible: seats.some((seat) => hall.lookOf(seat) === 'free' && isAccessible(layout, seat)),
  };
}
