/**
 * Selects the rounds. By default the fixed ones, which kill every victim. `CRASH_ROUNDS=N` runs N random rounds based on
 * `CRASH_SEED` (default: random). `CRASH_VICTIM`, which can be a list, and `CRASH_POINT` restrict the choice. A seed, a
 * victim and a point repeat one round.
 */
import { SeededRandom } from '@seatlog/runtime/testing';
import { type CrashPoint, crashPoints } from './crash-points.ts';
import { type Victim, victims } from './victims.ts';

export interface CrashRound {
  readonly seed: number;
  readonly victim: Victim;
  readonly point: CrashPoint;
}

export const fixedRounds: readonly CrashRound[] = [
  { seed: 1, victim: 'broker', point: 'while buyers compete for seats' },
  { seed: 2, victim: 'reservation-worker', point: 'while the worker is behind' },
  { seed: 3, victim: 'booking-api', point: 'after the first 202' },
  { seed: 4, victim: 'outbox-relay', point: 'right after an outbox claim' },
  { seed: 5, victim: 'fulfilment', point: 'between a refund and its record' },
  { seed: 6, victim: 'redis', point: 'while buyers compete for seats' },
  { seed: 7, victim: 'redis-emptied', point: 'while cancellations are in flight' },
  { seed: 8, victim: 'postgres', point: 'while the worker is behind' },
  { seed: 9, victim: 'broker', point: 'while cancellations are in flight' },
  { seed: 10, victim: 'reservation-worker', point: 'between rows and offset commit' },
  { seed: 11, victim: 'redis-failover', point: 'while cancellations are in flight' },
  { seed: 12, victim: 'payment-simulator', point: 'while captures wait for the provider' },
  { seed: 13, victim: 'payment-simulator', point: 'while refunds wait for the provider' },
  { seed: 14, victim: 'fulfilment', point: 'between a capture and its record' },
  { seed: 15, victim: 'booking-api', point: 'during 3-D Secure' },
  { seed: 16, victim: 'fulfilment', point: 'while draining' },
  { seed: 17, victim: 'seat-projector', point: 'while buyers compete for seats' },
  { seed: 18, victim: 'event-statistics', point: 'while cancellations are in flight' },
  { seed: 19, victim: 'console', point: 'during 3-D Secure' },
  { seed: 20, victim: 'postgres-restored', point: 'while cancellations are in flight' },
  { seed: 21, victim: 'broker-emptied', point: 'while the worker is behind' },
  { seed: 22, victim: 'booking-api', point: 'after refunds and disputes at the provider' },
];

/** The rounds of `npm test`: the broker and Redis. */
export const sampleOfRounds: readonly CrashRound[] = fixedRounds.filter(({ seed }) => [1, 6].includes(seed));

export interface CrashRoundEnvironment {
  readonly CRASH_ROUNDS?: string | undefined;
  readonly CRASH_SEED?: string | undefined;
  readonly CRASH_VICTIM?: string | undefined;
  readonly CRASH_POINT?: string | undefined;
}

export function roundsFor(environment: CrashRoundEnvironment, randomSeed: () => number): readonly CrashRound[] {
  if (Object.values(environment).every((value) => value === undefined)) return fixedRounds;
  const count = parsePositiveInteger('CRASH_ROUNDS', environment.CRASH_ROUNDS ?? '1');
  const first =
    environment.CRASH_SEED === undefined ? randomSeed() : parsePositiveInteger('CRASH_SEED', environment.CRASH_SEED);
  const possible = {
    victims:
      environment.CRASH_VICTIM === undefined
        ? victims
        : environment.CRASH_VICTIM.split(',').map((victim) => parseChoice('CRASH_VICTIM', victim, victims)),
    points:
      environment.CRASH_POINT === undefined
        ? crashPoints
        : [parseChoice('CRASH_POINT', environment.CRASH_POINT, crashPoints)],
  };
  const random = new SeededRandom(first);
  const cycle = <T>(all: readonly T[]): (() => T) => {
    let remaining: T[] = [];
    return () => {
      if (remaining.length === 0) remaining = random.shuffled(all);
      return remaining.pop() as T;
    };
  };
  // Uses each victim and each point once before it repeats one.
  const nextVictim = cycle(possible.victims);
  const nextPoint = cycle(possible.points);
  return Array.from({ length: count }, (_, index) => ({
    seed: first + index,
    victim: nextVictim(),
    point: nextPoint(),
  }));
}

export function replayVariables({ seed, victim, point }: CrashRound): string {
  return `CRASH_SEED=${seed} CRASH_VICTIM=${victim} CRASH_POINT='${point}'`;
}

function parseChoice<T extends string>(name: string, value: string, all: readonly T[]): T {
  const found = all.find((one) => one === value);
  if (found === undefined) throw new Error(`${name} is "${value}", but must be one of: ${all.join(', ')}`);
  return found;
}

function parsePositiveInteger(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1)
    throw new Error(`${name} is "${text}", but must be a positive integer`);
  return value;
}
