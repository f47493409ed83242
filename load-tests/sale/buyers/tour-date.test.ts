import { expect, it } from 'vitest';
import { chooseDate } from './tour-date.ts';

it.each([[[600]], [[450, 150]], [[180, 150, 120, 90, 60]]])(
  'the first date has three times the fans of the last: %j',
  (expected) => {
    const dates = expected.map(() => ({ fans: 0 }));
    for (let fan = 0.5; fan < 600; fan += 1) chooseDate(dates, fan / 600).fans += 1;
    expect(dates.map(({ fans }) => fans)).toEqual(expected);
  },
);
