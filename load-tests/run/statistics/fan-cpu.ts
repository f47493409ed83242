/**
 * Divides the CPU time of a rehearsal between the fans who only wait and those who buy. Both results are upper bounds,
 * because they include the idle shop. Pure.
 */
import type { SeriesPoint } from '../run-folder/attempt.ts';
import { sum } from './sum.ts';

/** With fewer, a figure would mostly show the idle shop and its cold start. */
export const MIN_FANS = 1000;
export const MIN_ORDERS = 100;
/** If fewer fans buy, most of the time is spent on those who wait. */
const MIN_BUYING_SHARE = 0.5;
/** Up to this many orders per fan, the orders hardly add to the time of the arrivals. */
const FEW_ORDERS = 0.01;

type Second = Pick<SeriesPoint, 'offered' | 'firstScreens' | 'acked' | 'cpuMs'>;

/**
 * The first seconds, in which fans arrive and almost nobody has ordered. Null if too few fans came in them. A fan counts
 * from the first screen, because a busy shop does the work for an arrival seconds later.
 */
function arrivalsOf(series: readonly Second[]): { readonly fans: number; readonly cpuMs: number } | null {
  const total = { fans: 0, orders: 0, cpuMs: 0 };
  const end = series.findLastIndex(({ firstScreens }) => firstScreens) + 1;
  for (const { firstScreens = 0, acked, cpuMs } of series.slice(0, end)) {
    if (cpuMs === undefined || total.orders + acked > FEW_ORDERS * (total.fans + firstScreens)) break;
    total.fans += firstScreens;
    total.orders += acked;
    total.cpuMs += cpuMs;
  }
  return total.fans >= MIN_FANS ? total : null;
}

export function cpuMsPerWaitingFan(series: readonly Second[]): number | undefined {
  const arrivals = arrivalsOf(series);
  return arrivals ? arrivals.cpuMs / arrivals.fans : undefined;
}

/** All time after those first seconds. It includes the later requests of the fans who wait. */
export function cpuMsPerBuyingFan(series: readonly Second[]): number | undefined {
  const orders = sum(series.map(({ acked }) => acked));
  const cpuMs = sum(series.map((one) => one.cpuMs ?? 0)) - (arrivalsOf(series)?.cpuMs ?? 0);
  const needed = Math.max(MIN_ORDERS, MIN_BUYING_SHARE * sum(series.map(({ offered }) => offered)));
  return orders >= needed && cpuMs > 0 ? cpuMs / orders : undefined;
}
