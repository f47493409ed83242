/** The most that an event can allow. Every record and the status token list all seats of their order. */
export const MAX_SEATS_PER_ORDER = 20;
export const DEFAULT_SEATS_PER_ORDER = 6;
/** Records and tokens of larger orders have format version 2, because readers of version 1 would find them invalid. */
const MAX_SEATS_OF_VERSION_1 = 6;
export const ORDER_VERSION = 2;

export function orderVersionOf(seats: readonly unknown[]): 1 | 2 {
  return seats.length > MAX_SEATS_OF_VERSION_1 ? 2 : 1;
}

export const MAX_USER_ID_LENGTH = 64;
export const MAX_IDEMPOTENCY_KEY_LENGTH = 128;
