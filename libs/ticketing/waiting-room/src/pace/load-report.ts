/** When the shop counts as slow. The API and the virtual sale both turn what they measure into a report here. Pure. */
import type { ApiLoad } from '@seatlog/booking';
import { ROUND_MS } from './pace.ts';

/**
 * The API is slow if a basket or an order waits longer in its line, or if the 95th percentile of orders takes longer
 * without the provider's time. A ticket then takes about `NOTICEABLE_MS`.
 */
const SLOW = { lineMs: 300, orderMs: 1300 };
/** A rehearsed pace keeps the API busy on purpose, so its requests may take this many times as long. */
const TOLERANCE_WITH_SETTING = 2;
/** A buyer notices a wait of this length, whether it is for entering the shop or for the workers. */
export const NOTICEABLE_MS = 2000;

/** What one API process has measured. */
export interface ApiReadings extends Pick<ApiLoad, 'api' | 'coreShare' | 'coreSpeed' | 'newcomers'> {
  readonly lineMs: number;
  readonly orderMs: number;
  /** Buyers who take their turn wait behind all shoppers, so they can be stuck while baskets and orders are quick. */
  readonly turnMs: number;
  /** The provider's rate limit, which is Infinity if it was not configured, and how long orders wait for it. */
  readonly provider: { readonly perSecond: number; readonly delayMs: number };
  /** These count seats. Each is null while it is unknown. */
  readonly workers: {
    readonly reportedPerSecond: number | null;
    readonly confirmedPerSecond: number | null;
    readonly backlog: number | null;
    readonly drainMs: number | null;
  };
}

interface Sale {
  /** The shop's pace from the console or the configuration; null for the automatic one. */
  readonly paceSetting: number | null;
  readonly seatsPerBuyer: number;
}

export function loadReport(readings: ApiReadings, { paceSetting, seatsPerBuyer }: Sale): ApiLoad {
  const { lineMs, orderMs, turnMs, provider, workers, ...ofProcess } = readings;
  const toOrders = (seats: number | null): number => (seats ?? 0) / seatsPerBuyer;
  const tolerance = paceSetting === null ? 1 : TOLERANCE_WITH_SETTING;
  return {
    ...ofProcess,
    setPace: paceSetting ?? undefined,
    isSlow: lineMs > tolerance * SLOW.lineMs || orderMs > tolerance * SLOW.orderMs || turnMs > NOTICEABLE_MS,
    // A known limit of the provider is a pace of its own.
    isProviderSlow: provider.perSecond === Infinity && provider.delayMs > ROUND_MS,
    confirmedPerSecond: (workers.drainMs ?? 0) > NOTICEABLE_MS ? toOrders(workers.confirmedPerSecond) : null,
    workersPerSecond: toOrders(workers.reportedPerSecond) || undefined,
    backlog: toOrders(workers.backlog),
  };
}
