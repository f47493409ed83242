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
  switch (profile) {
    case 'constant':
      return {
        count: Math.round(ratePerSecond * seconds),
        at: (index) => (index * 1000) / ratePerSecond,
      };
    case 'spike':
      return spikeSchedule(ratePerSecond, seconds);
  }
}

/**
 * The rate increases linearly for a second, then stays constant. Arrival n is due when the integral of the rate
 * reaches n.
 */
function spikeSchedule(ratePerSecond: number, seconds: number): ArrivalSchedule {
  const inRamp = (ratePerSecond * RAMP_SECONDS) / 2;
  return {
    count: Math.max(1, Math.round(ratePerSecond * seconds - inRamp)),
    at: (index) =>
      1000 *
      (index < inRamp
        ? Math.sqrt((2 * index * RAMP_SECONDS) / ratePerSecond)
        : RAMP_SECONDS + (index - inRamp) / ratePerSecond),
  };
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
  let [seconds, arrivals] = [0, 0];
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
