import { HallLayout } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { galaPlan } from '../../testing/plans.ts';
import { sameSection } from './same-section.ts';

it('finds a section again after another was added or removed', () => {
  const whole = new HallLayout(galaPlan);
  const withoutFirst = new HallLayout({ ...galaPlan, sections: galaPlan.sections.slice(1) });
  expect(sameSection(0, withoutFirst, whole)).toBe(1);
  expect([null, 0, 1].map((index) => sameSection(index, whole, withoutFirst))).toEqual([null, null, 0]);
});
