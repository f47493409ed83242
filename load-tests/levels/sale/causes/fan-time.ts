/** Divides the time of all fans of a rehearsal among what they spent it on. Pure. */
import type { FanStep } from '@seatlog/shop-client';
import type { SeriesPoint } from '../../../engine/run-folder/attempt.ts';
import { MOST_ORDERS_SHARE } from '../../../engine/run-folder/rehearsal.ts';
import { sum } from '../../../engine/statistics/sum.ts';

/** `seats` is the wait for seats that other fans are shopping for, and `baskets` that for seats which fans have left. */
const USES = [
  ...['shopping', 'seats', 'baskets', 'workers', 'api', 'provider'],
  ...['growth', 'setting', 'first-orders', 'shoppers', 'operator', 'unknown'],
] as const;

export type Use = (typeof USES)[number];
export type FanSecond = Pick<SeriesPoint, 'fans' | 'admission'>;

export interface MeasuredFans {
  readonly seconds: readonly FanSecond[];
  /** The time of each step, added up over all fans. */
  readonly stepsMs: Readonly<Partial<Record<FanStep, number>>>;
  readonly figures: Readonly<Record<string, number>>;
}

export interface FanTime {
  /** Per fan. It leaves out the queue for the last seats, whose length is a matter of luck. */
  readonly meanMs: Readonly<Record<Use, number>>;
  /** The whole sale, and its part in which the queue waited for abandoned baskets. */
  readonly saleMs: number;
  readonly basketsMs: number;
}

/** `payee` is the part for which fans wait after they have pressed Pay. */
export function fanTimeOf({ seconds, stepsMs, figures }: MeasuredFans, payee: 'api' | 'provider'): FanTime {
  const { page = 0, files = 0, place = 0, basket = 0, order = 0, ticket = 0 } = stepsMs;
  const counts = seconds.flatMap(({ fans }) => fans ?? []);
  const last = counts.at(-1);
  const totalMs = Object.fromEntries(USES.map((use) => [use, 0])) as Record<Use, number>;
  totalMs.shopping = Math.max(0, 1000 * sum(counts.map(({ shopping }) => shopping)) - basket - order - ticket);
  totalMs.api = page + files + place + basket;
  totalMs[payee] += order;
  totalMs.workers = ticket;
  const waits = waitsOf(seconds, figures);
  for (const { use, waiting, bought } of waits) {
    if (bought <= MOST_ORDERS_SHARE * (last?.bought ?? 0)) totalMs[use] += 1000 * waiting;
  }
  const fans = Math.max(1, sum(Object.values(last ?? {})));
  return {
    meanMs: Object.fromEntries(USES.map((use) => [use, totalMs[use] / fans])) as FanTime['meanMs'],
    saleMs: 1000 * counts.length,
    basketsMs: 1000 * waits.filter(({ use }) => use === 'baskets').length,
  };
}

/** Returns the seconds in which fans waited in an open queue, each with what kept the queue from admitting them. */
function waitsOf(seconds: readonly FanSecond[], { queuedBuyers = 0, leftBuyers = 0 }: MeasuredFans['figures']) {
  const limits = new Set(seconds.flatMap(({ admission }) => admission?.limit ?? []));
  const waits: { readonly use: Use; readonly waiting: number; readonly bought: number }[] = [];
  let limit: string | undefined;
  for (const { fans, admission } of seconds) {
    if (fans === undefined) continue;
    // A busy API may not report every second. If it never does, the first shopper shows that the sale has begun.
    limit = admission?.limit ?? limit;
    if (limits.size === 0 && queuedBuyers > 0 && fans.shopping > 0) limit = 'unknown';
    if (limit === undefined || fans.waiting === 0) continue;
    let use = USES.find((one) => one === limit) ?? 'unknown';
    // A rush of arrivals takes a part of the pace, so a higher pace would admit more.
    if (limit === 'arrivals') use = limits.has('setting') ? 'setting' : 'growth';
    if (limit === 'seats' && fans.shopping < leftBuyers) use = 'baskets';
    waits.push({ use, waiting: fans.waiting, bought: fans.bought });
  }
  return waits;
}
