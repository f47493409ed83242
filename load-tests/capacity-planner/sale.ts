export interface Sale {
  readonly buyers: number;
  readonly seats: number;
  /** Period in which the buyers arrive. */
  readonly seconds: number;
  /** Share of the buyers who arrive in the first tenth of the period. */
  readonly rush: number;
  readonly seatsPerOrder: number;
  /** Mean time from holding seats to paying. With 0, buyers order without a basket. */
  readonly shoppingSeconds: number;
  /** Share of the baskets that expire. */
  readonly abandoned: number;
  /** Share of the payments that are declined. Those buyers try another card. */
  readonly declined: number;
  /** Whether buyers repeat a request that has failed. */
  readonly retries: boolean;
  readonly waitingRoom: boolean;
  /** `WAITING_ROOM_MAX_SHOPPERS` of the booking API. */
  readonly maxShoppers: number;
  /** Whether a CDN or nginx serves the status of the queue. */
  readonly cache: boolean;
  /** Requests per second that the payment provider allows, or 0 for no limit. */
  readonly providerLimit: number;
  /** Milliseconds that an authorization takes. They add to the latency of an order, but occupy no process. */
  readonly providerLatency: number;
  readonly seed: number;
}

/** The booking API leaves half of the limit to the captures. */
export function maxPaymentsPerSecond({ providerLimit }: Sale): number {
  return providerLimit / 2 || Infinity;
}

/** The default of the booking API, which the lab uses. */
export const LAB_MAX_SHOPPERS = 15_000;
/** With this `rush`, buyers arrive evenly. */
export const RUSH_PERIOD = 0.1;
/** The lab's buyers request one or two seats. */
export const LAB_SEATS_PER_ORDER = 1.5;

/** Returns how many buyers have arrived `second` seconds after the start. */
export function arrivedBy({ buyers, seconds, rush }: Sale, second: number): number {
  const elapsed = Math.min(1, second / seconds);
  const early = Math.min(elapsed, RUSH_PERIOD);
  return Math.round(buyers * ((rush * early) / RUSH_PERIOD + ((1 - rush) * (elapsed - early)) / (1 - RUSH_PERIOD)));
}
