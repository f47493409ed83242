/**
 * Arrival times of the buyers, which do not depend on the responses. Pure: a profile determines the number of
 * arrivals, and the time of each in milliseconds from the start.
 */
export const profiles = ['constant', 'spike'] as const;
export type Profile = (typeof profiles)[number];

export interface ArrivalSchedule {
  readonly count: number;
  /** Returns the time of an arrival. Increases with `index`, from 0 to `count` - 1. */
  at(index: number): number;
}

const RAMP_SECONDS = 1;

export function arrivalSchedule(profile: Profile, ratePerSecond: number, seconds: number): ArrivalSchedule {
  if (profile === 'constant')
    return { count: Math.round(ratePerSecond * seconds), at: (index) => (index * 1000) / ratePerSecond };
  const spike = curveSchedule([
    [RAMP_SECONDS, 0, ratePerSecond],
    [seconds - RAMP_SECONDS, ratePerSecond, ratePerSecond],
  ]);
  // Half an arrival earlier, so that the first one is due at once.
  return { count: Math.max(1, spike.count), at: (index) => (index === 0 ? 0 : spike.at(index - 0.5)) };
}

/** The rate changes linearly between two values per second. */
export type Stage = readonly [seconds: number, from: number, to: number];
export type Curve = readonly Stage[];

const arrivalsOf = ([seconds, from, to]: Stage): number => (seconds * (from + to)) / 2;

export function curveSeconds(curve: Curve): number {
  return Number(curve.reduce((sum, [seconds]) => sum + seconds, 0).toFixed(6));
}

/** Arrival n is due when the integral of the rate reaches n + ½, so none is due in a stage without a rate. */
export function curveSchedule(curve: Curve): ArrivalSchedule {
  let seconds = 0;
  let arrivals = 0;
  const starts = curve.map((stage) => {
    const start = { stage, seconds, arrivals };
    seconds += stage[0];
    arrivals += arrivalsOf(stage);
    return start;
  });
  let position = 0;
  return {
    count: Math.floor(arrivals + 0.499),
    at(index) {
      const target = index + 0.5;
      if ((starts[position]?.arrivals ?? 0) > target) position = 0;
      while ((starts[position + 1]?.arrivals ?? Infinity) < target) position += 1;
      const start = starts[position];
      if (start === undefined) return 0;
      const [duration, from, to] = start.stage;
      const rest = target - start.arrivals;
      const rate = Math.sqrt(Math.max(0, from ** 2 + (2 * rest * (to - from)) / duration));
      return 1000 * (start.seconds + (2 * rest) / (from + rate));
    },
  };
}

/** Returns every n-th arrival, so that the shards together follow the schedule. `index` counts from 1. */
export function shardOf(schedule: ArrivalSchedule, shard = { index: 1, count: 1 }): ArrivalSchedule {
  return {
    count: Math.max(0, Math.ceil((schedule.count - shard.index + 1) / shard.count)),
    at: (index) => schedule.at(index * shard.count + shard.index - 1),
  };
}
