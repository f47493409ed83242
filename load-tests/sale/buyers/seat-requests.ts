/**
 * Generates the seat requests of all buyers. Pure: they depend on the seed and the index of the arrival, not on the
 * course of the run. Buyers request different seats while there are any left; after that they try each single seat
 * in turn, so that the seats of refused orders are sold too. Seats that a buyer cancels or abandons are requested by a
 * later one.
 */
import { SeededRandom } from '@seatlog/runtime/testing';
import type { Card } from '@seatlog/shop-client';
import type { Mix, Profile } from './profiles.ts';

export interface SeatRequest {
  readonly type: 'buy' | 'cancel' | 'abandon';
  readonly seatIds: readonly string[];
  readonly card: Card;
}

/** Few, so that buyers compete for them. */
export const POPULAR_SEATS = 20;
export const BASKET_HOLD_MS = 2000;
/** Seconds until the next buyer requests the seats. */
const REBUY_SECONDS = { cancel: 0.5, abandon: BASKET_HOLD_MS / 1000 + 1 };

export class SeatRequests {
  readonly #seatIds: readonly string[];
  readonly #behaviour: Mix & Profile;
  readonly #random: SeededRandom;
  readonly #unrequested: string[];
  readonly #popular: readonly string[];
  #lateBuyers = 0;

  constructor(seatIds: readonly string[], behaviour: Mix & Profile, seed: number) {
    this.#seatIds = seatIds;
    this.#behaviour = behaviour;
    this.#random = new SeededRandom(seed);
    this.#unrequested = this.#random.shuffled(seatIds);
    this.#popular = behaviour.popular === 0 ? [] : this.#unrequested.splice(0, POPULAR_SEATS);
  }

  /** Returns the requests of the next `count` buyers, who arrive at `rate` per second. */
  take(count: number, rate: number): readonly SeatRequest[] {
    const { cancelling, abandoning, declined } = this.#behaviour;
    const returned = new Map<number, readonly string[]>();
    return Array.from({ length: count }, (_, index) => {
      const seatIds = returned.get(index) ?? this.#chooseSeats().toSorted();
      const type = this.#isChosen(abandoning) ? 'abandon' : this.#isChosen(cancelling) ? 'cancel' : 'buy';
      if (type !== 'buy') returned.set(index + Math.ceil(rate * REBUY_SECONDS[type]), seatIds);
      return { type, seatIds, card: this.#isChosen(declined) ? 'declined' : 'good' };
    });
  }

  #chooseSeats(): readonly string[] {
    const { pairs, fours, popular, choice } = this.#behaviour;
    const all = this.#seatIds;
    const size = this.#random.fraction();
    const count = size < pairs ? 2 : size < pairs + fours ? 4 : 1;
    if (this.#isChosen(popular)) return consecutive(this.#popular, this.#random.below(this.#popular.length), count);
    if (choice === 'zipf') return consecutive(all, Math.floor((all.length + 1) ** this.#random.fraction()) - 1, count);
    if (this.#unrequested.length > 0) return this.#unrequested.splice(-count);
    this.#lateBuyers += 1;
    return consecutive(all, this.#lateBuyers, 1);
  }

  #isChosen(share: number): boolean {
    return this.#random.fraction() < share;
  }
}

/** An order never contains the same seat twice. */
function consecutive(seatIds: readonly string[], first: number, count: number): readonly string[] {
  return Array.from(
    { length: Math.min(count, seatIds.length) },
    (_, index) => seatIds[(first + index) % seatIds.length] ?? '',
  );
}
