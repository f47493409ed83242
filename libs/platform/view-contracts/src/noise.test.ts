import { expect, it } from 'vitest';
import { type Difference, differenceOf } from './noise.ts';

/** Compares shops that take `turns` turns each on a machine whose speed varies, with one ratio for each pair of shops. */
function compare(ratios: readonly number[], turns: number): Difference {
  const rates = Array.from({ length: turns }, (_, index) => (index % 2 === 0 ? 450 : 550));
  const [before, after] = [ratios.flatMap(() => rates), ratios.flatMap((ratio) => rates.map((rate) => ratio * rate))];
  return differenceOf('ratePerSecond', before, after, {
    questions: 1,
    turnsByShop: ratios.map(() => turns),
  });
}

it.each([
  [[2], 100, 'undecided'],
  [[2, 2], 4, 'undecided'],
  [[2, 2], 5, 'better'],
  [[0.5, 0.5], 5, 'worse'],
  [[2, 1.05], 5, 'undecided'],
  [[1], 4, 'undecided'],
  [[1], 5, 'same'],
])('L20 shops with the ratios %j in %d turns each are %s', (ratios, turns, answer) => {
  expect(compare(ratios, turns).answer).toBe(answer);
});

it('more shops narrow an interval that more turns cannot', () => {
  const highEnd = (ratios: readonly number[], turns: number): number => compare(ratios, turns).interval![1];
  expect(highEnd([1], 100)).toBe(highEnd([1], 10));
  expect(highEnd([1, 1, 1, 1], 10)).toBeCloseTo(Math.sqrt(highEnd([1], 10)));
});

it('a rate that the load determines has no luck', () => {
  const rates = [30, 30, 30, 30, 30];
  const { interval } = differenceOf('ratePerSecond', rates, rates, {
    questions: 1,
    turnsByShop: [5],
  });
  expect(interval).toEqual([expect.closeTo(1), expect.closeTo(1)]);
});

it("one question has Student's interval of 95 %, whatever its answer", () => {
  for (const log of [0, 0.15, 1]) {
    const after = [-0.02, 0, 0.02].map((noise) => 100 * Math.exp(log + noise));
    const { interval } = differenceOf('ratePerSecond', [100, 100, 100], after, { questions: 1 });
    expect(interval?.map(Math.log)).toEqual(
      [-4.303, 4.303].map((t) => expect.closeTo(log + (t * 0.02) / Math.sqrt(3), 4)),
    );
  }
});
