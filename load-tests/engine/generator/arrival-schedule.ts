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
