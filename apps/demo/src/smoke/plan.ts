/**
 * Plans the smoke test: which buyers request which seats, and in which special cases. Pure: the same seed and the same
 * free seats produce the same plan.
 */
import { DEFAULT_SEATS_PER_ORDER } from '@seatlog/booking';
import { SeededRandom } from '@seatlog/runtime/testing';

export type Task =
  | { readonly type: 'buy'; readonly buyer: number; readonly seatIds: readonly string[] }
  /** All buyers request the same seat at the same time. */
  | { readonly type: 'compete'; readonly buyers: readonly number[]; readonly seatIds: readonly string[] }
  /** Sends one request several times concurrently, repeats it later, and then uses its key for another seat. */
  | {
      readonly type: 'repeat';
      readonly buyer: number;
      readonly seatIds: readonly string[];
      readonly otherSeatIds: readonly string[];
      readonly times: number;
    }
  /** Pays with a declined card first, then with a valid one. */
  | { readonly type: 'decline'; readonly buyer: number; readonly seatIds: readonly string[] }
  /** Buys the seats and cancels the order. If there is a `nextBuyer`, it then buys the same seats. */
  | {
      readonly type: 'cancel';
      readonly buyer: number;
      readonly seatIds: readonly string[];
      readonly nextBuyer: number | null;
    };

export interface SmokeSize {
  readonly buyers: number;
  /** Total number of seats. Those that the special cases do not need are bought normally. */
  readonly seats: number;
  readonly contests: number;
  readonly buyersPerContest: number;
  readonly repeats: number;
  readonly declines: number;
  readonly cancellations: number;
}

/** Sells at least 500 seats, to at least 50 concurrent buyers. */
export const smokeSize: SmokeSize = {
  buyers: 64,
  seats: 720,
  contests: 30,
  buyersPerContest: 12,
  repeats: 30,
  declines: 30,
  cancellations: 40,
};

const REPEATED_TIMES = 4;

export interface SmokePlan {
  /** Tasks by buyer. Each buyer executes its tasks one after another; all buyers run concurrently. */
  readonly tasksByBuyer: readonly (readonly Task[])[];
}

export function planSmoke(freeSeatIds: readonly string[], size: SmokeSize, seed: number): SmokePlan {
  if (freeSeatIds.length < size.seats) {
    throw new RangeError(`the smoke test needs ${size.seats} free seats, but there are only ${freeSeatIds.length}`);
  }
  const random = new SeededRandom(seed);
  const seats = random.shuffled(freeSeatIds).slice(0, size.seats);
  const takeSeats = (count: number): readonly string[] => seats.splice(0, count).toSorted();
  const anyBuyer = (): number => random.below(size.buyers);
  const tasks: Task[] = [];

  for (let index = 0; index < size.contests; index += 1) {
    const buyers = random.shuffled(Array.from({ length: size.buyers }, (_, buyer) => buyer));
    tasks.push({ type: 'compete', buyers: buyers.slice(0, size.buyersPerContest), seatIds: takeSeats(1) });
  }
  for (let index = 0; index < size.repeats; index += 1) {
    const seatIds = takeSeats(2);
    const otherSeatIds = takeSeats(1);
    tasks.push({ type: 'repeat', buyer: anyBuyer(), seatIds, otherSeatIds, times: REPEATED_TIMES });
  }
  for (let index = 0; index < size.declines; index += 1) {
    tasks.push({ type: 'decline', buyer: anyBuyer(), seatIds: takeSeats(1 + random.below(2)) });
  }
  for (let index = 0; index < size.cancellations; index += 1) {
    const nextBuyer = index % 2 === 0 ? anyBuyer() : null;
    tasks.push({ type: 'cancel', buyer: anyBuyer(), seatIds: takeSeats(1 + random.below(3)), nextBuyer });
  }
  for (let buyer = 0; seats.length > 0; buyer = (buyer + 1) % size.buyers) {
    tasks.push({ type: 'buy', buyer, seatIds: takeSeats(1 + random.below(DEFAULT_SEATS_PER_ORDER)) });
  }
  return { tasksByBuyer: distribute(random.shuffled(tasks), size.buyers) };
}

function distribute(tasks: readonly Task[], count: number): readonly (readonly Task[])[] {
  return Array.from({ length: count }, (_, buyer) => tasks.filter((_task, index) => index % count === buyer));
}
