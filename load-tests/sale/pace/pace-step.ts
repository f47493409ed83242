/** Decides whether a shop has held one pace. Pure. */
import type { FanActivity, PaceStep } from '../../run/run-folder/rehearsal.ts';
import { sum } from '../../run/statistics/sum.ts';

/** The share of the fans' steps that may be slow. */
export const FELT_SHARE = 0.05;
/** A pace is too high after so many seconds with each trouble. A stall of a second or two causes fewer. */
const TROUBLE_SECONDS = { errors: 2, slow: 5, brake: 6 };
/** A step holds only if its last seconds had no trouble, because an overload builds up slowly. */
const CALM_SECONDS = 2;
/** The share of the pace at which fans must have entered the shop. Their pages learn of a turn a little late. */
const MIN_ENTERED_SHARE = 0.95;
/** A brake that acts for fewer seconds than above still fails a step, if it keeps fans out. */
const BRAKED = { seconds: 4, minEnteredShare: 0.94 };
/** A lowered pace that grows by more than this factor has not reached its limit. Workers get faster with larger batches. */
const STILL_RISING = 1.1;
const MIN_STEP_SECONDS = 20;
const FULL_LOAD_SECONDS = 4;
/** What keeps a queue below its pace without any fan feeling it. */
const LIMITS = ['workers', 'provider', 'shoppers', 'operator'] as const;

export interface SaleSecond extends FanActivity {
  readonly arrivals: number;
  readonly orders: number;
  readonly failedRequests: number;
  /** What the queue may admit per second, and why. Null if the shop has not said. */
  readonly queue: { readonly pace: number; readonly limit: string | null } | null;
}

type Trouble = keyof typeof TROUBLE_SECONDS;

const TROUBLES: Readonly<Record<Trouble, (second: SaleSecond) => boolean>> = {
  errors: ({ failedRequests }) => failedRequests > 0,
  slow: ({ steps, slowSteps }) => slowSteps > FELT_SHARE * steps,
  // A shop forgets earlier overloads when its pace is set, so this limit always comes from the present step.
  brake: ({ queue }) => queue?.limit === 'api',
};

export const isTroubled = (second: SaleSecond): boolean => Object.values(TROUBLES).some((has) => has(second));

/** The shop has the full load of a pace only when the slowest fans order, after one and a half mean shopping times. */
export function stepSeconds(thinkMs: number): number {
  return Math.max(MIN_STEP_SECONDS, Math.ceil((1.5 * thinkMs) / 1000) + FULL_LOAD_SECONDS);
}

/** Returns null while the step must go on. It holds once fans have entered at its pace for `length` seconds. */
export function judgeStep(pace: number, seconds: readonly SaleSecond[], length: number): PaceStep | null {
  const recent = seconds.slice(-length);
  const enteredPerSecond = entryRate(recent);
  const step = { pace, seconds: seconds.length, enteredPerSecond };
  const trouble = (Object.keys(TROUBLES) as Trouble[]).find(
    (name) => recent.filter(TROUBLES[name]).length >= TROUBLE_SECONDS[name],
  );
  if (trouble !== undefined) return { ...step, outcome: 'too-high', reason: trouble };
  if (seconds.length < length) return null;
  if (recent.filter(TROUBLES.brake).length >= BRAKED.seconds && enteredPerSecond < BRAKED.minEnteredShare * pace)
    return { ...step, outcome: 'too-high', reason: 'brake' };
  if (recent.slice(-CALM_SECONDS).some(isTroubled)) return null;
  if (enteredPerSecond >= MIN_ENTERED_SHARE * pace) return { ...step, outcome: 'held', reason: null };
  if (seconds.length < 2 * length) return null;
  const limit = LIMITS.find((name) => recent.filter(({ queue }) => queue?.limit === name).length > length / 2);
  const isRising = enteredPerSecond > STILL_RISING * entryRate(seconds.slice(-2 * length, -length));
  return limit === undefined || isRising ? null : { ...step, outcome: 'limited', reason: limit };
}

/** The rate at which fans entered in the last `length` seconds. It is 0 if those had more trouble than a stall causes. */
export function sustainedRate(seconds: readonly SaleSecond[], length: number): number {
  const recent = seconds.slice(-length);
  const hasTrouble = recent.some(TROUBLES.errors) || recent.filter(isTroubled).length > CALM_SECONDS;
  return recent.length < length || hasTrouble ? 0 : entryRate(recent);
}

function entryRate(seconds: readonly SaleSecond[]): number {
  return sum(seconds.map(({ entries }) => entries)) / seconds.length;
}
