import { expect, it } from 'vitest';
import type { Attempt } from '../run-folder/attempt.ts';
import { planTurns } from './turn-plan.ts';

const tested = (perSecond: number, facts: Partial<Attempt> = {}) =>
  ({
    seconds: 8,
    counts: { acked: 8 * perSecond },
    figures: {},
    saturated: true,
    wasCpuFull: true,
    ...facts,
  }) as Attempt;

it.each([
  ['one second of the fastest shop', [tested(400), tested(650)], true, 650],
  ['enough buyers for a rate, also after a very slow test', [tested(0), tested(40)], true, 300],
  ['the whole load if the CPU was not the limit', [tested(400), tested(100, { wasCpuFull: false })], true, Infinity],
  ['the whole load if a shop kept up', [tested(400), tested(650, { saturated: false })], false, Infinity],
])('a turn has %s', (_, attempts, isOverload, maxBuyers) => {
  expect(planTurns(attempts)).toEqual({ isOverload, maxBuyers });
});
