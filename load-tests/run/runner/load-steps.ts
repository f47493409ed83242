/** The load before a measurement: the warm-up, and the steps that find the capacity for `--rate auto`. */
import type { Capacity, CapacityStep, SeriesPoint } from '../run-folder/attempt.ts';
import { median } from '../statistics/median.ts';

const MAX_WARM_UP_SECONDS = 20;
const MAX_STEADY_CHANGE = 0.1;
const STEP_FACTOR = 1.5;
const MAX_STEPS = 20;

const isSteady = (earlier: number, later: number): boolean => Math.abs(later - earlier) <= earlier * MAX_STEADY_CHANGE;

/**
 * Offers load for `minSeconds`, and then until the last two seconds have about the same rate, if there are two and
 * `untilSteady` is set. Returns the number of seconds.
 */
export async function warmUp(
  offerSecond: () => Promise<CapacityStep>,
  minSeconds: number,
  untilSteady: boolean,
): Promise<number> {
  const rates: number[] = [];
  const isChanging = (): boolean => untilSteady && rates.length >= 2 && !isSteady(rates.at(-2) ?? 0, rates.at(-1) ?? 0);
  while (rates.length < minSeconds || (rates.length < MAX_WARM_UP_SECONDS && isChanging())) {
    rates.push((await offerSecond()).ackedPerSecond);
  }
  return rates.length;
}

export function isUnsteady(series: readonly SeriesPoint[]): boolean {
  const third = Math.floor(series.length / 3);
  const rates = series.map(({ acked }) => acked);
  return third > 0 && !isSteady(median(rates.slice(0, third)), median(rates.slice(-third)));
}

/**
 * Raises the rate until a step fails, or lowers it until one holds, and then halves the gap `bisections` times. A step
 * fails only if it does so twice, because one stall of the machine would otherwise end the search. `offer` can end the
 * search by returning null.
 */
export async function findCapacity<Step extends CapacityStep>(
  offer: (rate: number) => Promise<Step | null>,
  firstRate: number,
  bisections = 0,
): Promise<Pick<Capacity, 'low' | 'high'> & { readonly steps: readonly Step[] }> {
  const steps: Step[] = [];
  let low = 0;
  let high: number | null = null;
  let remaining = bisections;
  for (let rate = firstRate; rate > low && steps.length < MAX_STEPS;) {
    const first = await offer(rate);
    if (first === null) break;
    const step = first.held ? first : ((await offer(rate)) ?? first);
    steps.push(step);
    if (step.held) low = rate;
    else high = rate;
    if (high === null) rate = Math.ceil(rate * STEP_FACTOR);
    else if (low === 0) rate = Math.floor(rate / STEP_FACTOR);
    else rate = remaining-- > 0 ? Math.floor((low + high) / 2) : low;
  }
  return { low, high, steps: steps.toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond) };
}

/** All cells are measured at one rate, because latencies at different rates cannot be compared. */
export function commonRate(capacities: readonly Capacity[]): number {
  return Math.max(1, Math.round(Math.min(...capacities.map(({ low }) => low)) / 2));
}
