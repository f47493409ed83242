/** How buyers arrive and what they do. */
import type { Profile as Ramp } from '../../engine/generator/arrival-schedule.ts';
import type { Settings } from '../../engine/plan/settings.ts';

export interface Profile {
  readonly ramp: Ramp;
  /** `distinct`: each buyer wants other seats. `zipf`: the n-th seat is wanted 1/n as often as the first. */
  readonly choice: 'distinct' | 'zipf';
  /** Default number of seats. Without it, there are enough for all buyers. */
  readonly seats?: number;
  /** Shares of the buyers that cancel their order immediately, and that hold seats without buying them. */
  readonly cancelling: number;
  readonly abandoning: number;
  /** Requests for the seat list per buyer. */
  readonly readers: number;
  /** Requests for the progress of the waiting room that each buyer sends after its order. */
  readonly polls: number;
  /** Buyers go through the waiting room, which is off otherwise. */
  readonly queues?: true;
  /** Buyers send the requests of the page, and choose their seats themselves. */
  readonly shops?: true;
}

const constant: Profile = { ramp: 'constant', choice: 'distinct', cancelling: 0, abandoning: 0, readers: 0, polls: 0 };

export const profiles: Readonly<Record<Settings['profile'], Profile>> = {
  constant,
  spike: { ...constant, ramp: 'spike' },
  'opening-rush': { ...constant, ramp: 'spike', seats: 5000 },
  'hot-seat': { ...constant, seats: 1 },
  zipf: { ...constant, choice: 'zipf' },
  'polling-storm': { ...constant, seats: 5000, readers: 10 },
  'abandoned-holds': { ...constant, abandoning: 0.5 },
  'cancel-and-rebuy': { ...constant, cancelling: 0.75 },
  soak: { ...constant, cancelling: 0.5, abandoning: 0.1 },
  crowd: { ...constant, seats: 5000, queues: true },
  'queue-polls': { ...constant, seats: 1, polls: 10 },
  page: { ...constant, queues: true, shops: true },
};
