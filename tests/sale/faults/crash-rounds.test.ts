// @module-tag long
import { describe, expect, it } from 'vitest';
import { crashPoints } from './crash-points.ts';
import { replayVariables, roundsFor, fixedRounds } from './crash-rounds.ts';
import { victims } from './victims.ts';

const rejectRandomSeed = (): never => {
  throw new Error('the seed must not be random');
};

describe('selection of rounds', () => {
  it('covers all victims and all crash points by default', () => {
    expect(roundsFor({}, rejectRandomSeed)).toBe(fixedRounds);
    expect(new Set(fixedRounds.map(({ victim }) => victim))).toEqual(new Set(victims));
    expect(new Set(fixedRounds.map(({ point }) => point))).toEqual(new Set(crashPoints));
  });

  it('repeats a round with the printed variables', () => {
    const [round] = roundsFor({ CRASH_ROUNDS: '1' }, () => 42);
    if (round === undefined) throw new Error('no round');
    const printed = /^CRASH_SEED=(.+) CRASH_VICTIM=(.+) CRASH_POINT='(.+)'$/.exec(replayVariables(round));
    const [, CRASH_SEED, CRASH_VICTIM, CRASH_POINT] = printed ?? [];
    expect(roundsFor({ CRASH_SEED, CRASH_VICTIM, CRASH_POINT }, rejectRandomSeed)).toEqual([round]);
  });

  it('selects the same rounds for the same seed, and uses each victim once before it repeats one', () => {
    const select = (CRASH_SEED: string) => roundsFor({ CRASH_ROUNDS: '40', CRASH_SEED }, rejectRandomSeed);
    expect(select('7')).toEqual(select('7'));
    expect(select('7')).not.toEqual(select('8'));
    const firstRounds = select('7').slice(0, victims.length);
    expect(new Set(firstRounds.map(({ victim }) => victim))).toEqual(new Set(victims));
  });

  it('rejects unknown values, and lists the valid ones', () => {
    expect(() => roundsFor({ CRASH_VICTIM: 'nobody' }, () => 1)).toThrow('one of: broker, ');
    expect(() => roundsFor({ CRASH_POINT: 'never' }, () => 1)).toThrow('after the first 202');
    expect(() => roundsFor({ CRASH_ROUNDS: '0' }, () => 1)).toThrow('CRASH_ROUNDS is "0"');
  });
});
