import { expect, it } from 'vitest';
import { rateOfTurn } from './turn-rate.ts';

const timesOf = (timeOf: (index: number) => number) => Array.from({ length: 100 }, (_, index) => timeOf(index));

it('a constant delay and a few late orders do not lower the rate of a turn', () => {
  const times = timesOf((index) => (index < 95 ? 700 + 10 * index : 9000));
  expect(rateOfTurn(times, 1)).toBeCloseTo(100);
});

it('a burst has the same rate whether its responses come one by one or all at the end', () => {
  const bursts = [timesOf((index) => 5000 + 10 * index), timesOf(() => 5900)];
  for (const times of bursts) expect(rateOfTurn(times, 0.2, 5000)).toBeCloseTo(100);
});

it('a turn without an order has the rate 0', () => {
  expect([rateOfTurn([], 1), rateOfTurn([], 0.2, 5000)]).toEqual([0, 0]);
});
