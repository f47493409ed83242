export type SaleState = 'not-started' | 'open' | 'ended' | 'cancelled';

type Instant = Date | string | null | undefined;

/** Of a stored event, or of its JSON. A time that is not set does not limit the sale. */
export interface SaleTimes {
  readonly saleStartsAt?: Instant;
  readonly saleEndsAt?: Instant;
  readonly cancelledAt?: Instant;
}

/** Returns what pages and commands say about the online sale of an event. */
export function saleStateAt({ saleStartsAt, saleEndsAt, cancelledAt }: SaleTimes, now: number): SaleState {
  if (cancelledAt) return 'cancelled';
  if (saleEndsAt && now >= new Date(saleEndsAt).getTime()) return 'ended';
  return saleStartsAt && now < new Date(saleStartsAt).getTime() ? 'not-started' : 'open';
}
