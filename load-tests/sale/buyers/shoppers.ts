/**
 * Buyers who send the page's requests to the booking API, and read the seat list. Their latency counts from the decision
 * to pay. They do not request the pages themselves, their assets, or the stream of the live seat map.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { SeededRandom } from '@seatlog/runtime/testing';
import {
  Buyer,
  type Habits,
  type ListedRow,
  type Pause,
  SeatMap,
  Visit,
  type VisitEnd,
  wishOf,
} from '@seatlog/shop-client';
import { eventIdsOf } from '../venue.ts';
import { type Buyers, type BuyersOptions, withClients } from './buyers.ts';
import { type Mix, parseMix } from './profiles.ts';
import type { Tally } from './tally.ts';

/** How long a buyer repeats a request that fails. */
const PATIENCE_MS = 5000;

/** Buyers of the warm-up do not think, because each of its steps should take a second. */
export function habitsOf({ job: { settings }, venue, isWarmUp }: BuyersOptions): Habits & Mix {
  return { ...parseMix(settings.mix, eventIdsOf(venue).length), thinkMs: isWarmUp ? 0 : settings.think };
}

/** Adds a buyer who can queue to the figures. */
export function countVisit(tally: Tally, hasQueued: boolean, end: string): void {
  tally.count('queuedBuyers', Number(hasQueued));
  tally.count('leftBuyers', Number(end === 'left'));
  tally.count('soldOutBuyers', Number(end === 'sold-out'));
}

/** Its patience begins with the first failure, because a request that times out in the shop can use up all of it. */
class RetryingBuyer extends Buyer {
  override pauseFor(limitMs?: number): Pause {
    let pause: Pause | undefined;
    return (ms) => (pause ??= super.pauseFor(limitMs))(ms);
  }
}

class Shopper extends Visit {
  onTurn = (): void => undefined;

  protected override async reachSeats(): Promise<VisitEnd | null> {
    const end = await super.reachSeats();
    if (this.hasQueued) this.onTurn();
    return end;
  }
}

export function shoppers(options: BuyersOptions): Buyers {
  const { eventId, seed, journal, tally, now, isCalledOff } = options;
  const habits = habitsOf(options);
  const random = new SeededRandom(seed);
  const seatMap = new SeatMap(options.api, eventId, new SeededRandom(seed + 1));
  const pause = (ms: number): Promise<boolean> => sleep(ms).then(() => !isCalledOff());
  const buyers = withClients(options, async ({ api }, { userId }) => {
    const buyer = new RetryingBuyer(api, journal, { patienceMs: PATIENCE_MS, pause });
    const wish = wishOf(habits, random);
    const visit = new Shopper({ ...options, buyer, seatMap, userId, wish });
    const begin = (): void => tally.ready(userId, now() + wish.thinkMs);
    begin();
    visit.onTurn = begin;
    const end = await visit.run();
    countVisit(tally, visit.hasQueued, end.type);
    return end.type === 'failed' ? end.reason : null;
  });
  async function hasFreeSeat(): Promise<boolean> {
    const { body } = await options.api.forBuyer(undefined, () => undefined).seats(eventId);
    return (body['rows'] as ListedRow[] | undefined)?.some(({ states }) => states.includes('.')) ?? false;
  }
  return { ...buyers, hasFreeSeat };
}
