/** For how many waiting buyers the seats suffice. Pure. */
import type { Shoppers } from '../queue/shoppers.ts';

/** Until the baskets show how many seats a buyer takes, the queue admits pairs, but counts on seats only for large parties. */
export const SEATS_PER_BUYER = 2;
const LARGE_PARTY = 4;
/** The size of a basket is an estimate, so this many more seats are kept for the shoppers who have none yet. */
const CHOOSING_MARGIN = 0.03;
/** A ticket is unlikely for a buyer who needs more than this share of the others to give up. */
const LEAVING_SHARE = 0.25;

export interface SeatCounts {
  readonly free: number;
  readonly unsold: number;
  /** The sessions that hold seats, in a basket or for an order. */
  readonly holders?: ReadonlySet<string>;
  /** The sessions whose baskets have expired. No seats are kept for them. */
  readonly expired?: ReadonlySet<string>;
  /** How many seats a buyer takes on average, if enough baskets have shown it. */
  readonly perBuyer?: number | undefined;
  /** When they were counted. */
  readonly at: number;
}

export interface Supply {
  /** Admitted buyers who are expected to order. */
  readonly shoppers: number;
  /** How many buyers would find free seats, after all shoppers have chosen theirs. */
  readonly vacancies: number;
  /** How many buyers can expect a seat, and how many have a fair chance of one. */
  readonly likelyTurns: number;
  readonly possibleTurns: number;
}

export function supplyOf(admitted: Shoppers, seats: SeatCounts, now: number): Supply {
  const { free, unsold, holders = new Set(), expired = new Set(), perBuyer = SEATS_PER_BUYER } = seats;
  const shoppers = admitted.count(now, expired);
  const withoutBasket = admitted.count(now, holders.union(expired));
  // The seats of those who had a basket at the count are not among the free ones.
  const choosing = withoutBasket + admitted.ordersSince(seats.at, holders);
  const kept = Math.floor((1 + CHOOSING_MARGIN) * choosing);
  const uncountedOrders = admitted.ordersSince(seats.at);
  // A shopper who has one seat in the basket probably wants the last one too, and may have ordered it since the count.
  const lastSeat = shoppers > withoutBasket || uncountedOrders > 0 ? 0 : Math.min(free, 1);
  const missingOrders = unsold / perBuyer - uncountedOrders;
  return {
    shoppers,
    vacancies: Math.max(Math.floor(free / perBuyer), lastSeat) - kept,
    likelyTurns: Math.floor(free / (seats.perBuyer ?? LARGE_PARTY)) - kept,
    possibleTurns: Math.ceil(missingOrders / (1 - LEAVING_SHARE)) - shoppers,
  };
}
