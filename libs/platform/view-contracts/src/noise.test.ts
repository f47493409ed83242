import { expect, it } from 'vitest';
import { differenceOf } from './noise.ts';

it('a comparison keeps risk for its last look only if it knows which look that is', () => {
  const [before, after] = [
    [500, 500, 500, 500],
    [465, 535, 465, 535],
  ];
  const answerOf = (isLastLook?: boolean) =>
    differenceOf('ratePerSecond', before, after, { samples: 'turns', questions: 1, isSequential: true, isLastLook })
      .answer;
  expect([answerOf(false), answerOf(true), answerOf()]).toEqual(['undecided', 'same', 'same']);
});
