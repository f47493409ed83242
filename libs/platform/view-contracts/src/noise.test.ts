import { expect, it } from 'vitest';
import { differenceOf } from './noise.ts';

it("one question has Student's interval of 95 %, whatever its answer", () => {
  for (const log of [0, 0.15, 1]) {
    const after = [-0.02, 0, 0.02].map((noise) => 100 * Math.exp(log + noise));
    const { interval } = differenceOf('ratePerSecond', [100, 100, 100], after, { questions: 1 });
    expect(interval?.map(Math.log)).toEqual(
      [-4.303, 4.303].map((t) => expect.closeTo(log + (t * 0.02) / Math.sqrt(3), 4)),
    );
  }
});
