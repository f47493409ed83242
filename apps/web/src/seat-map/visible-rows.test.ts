import { expect, it } from 'vitest';
import { createPlan } from '../../testing/plans.ts';
import { HallLayout, type Bounds } from '@seatlog/seating-plans';
import { MAX_CELLS, visibleRows } from './visible-rows.ts';

it('W14: returns the rows in view and two more on each side', () => {
  const layout = new HallLayout(createPlan('hall', 1, 9, 6));
  const [section] = layout.sections;
  if (section === undefined) throw new Error('The plan has no sections');
  const yOf = (row: number) => section.rows[row]?.bounds.top ?? 0;
  const view: Bounds = { left: -50, right: 50, top: yOf(3) - 1, bottom: yOf(4) + 1 };
  expect(visibleRows(section, view, 3).map(({ label }) => label)).toEqual(['2', '3', '4', '5', '6', '7']);
});

it('W14: never returns more seats than the DOM may have, and always the active row', () => {
  const layout = new HallLayout(createPlan('arena', 4, 60, 50));
  for (const section of layout.sections) {
    for (const active of [0, 30, 59]) {
      const rows = visibleRows(section, { left: -9999, right: 9999, top: -9999, bottom: 9999 }, active);
      expect(rows.reduce((sum, { seats }) => sum + seats.length, 0)).toBeLessThanOrEqual(MAX_CELLS);
      expect(rows.map(({ order }) => order)).toContain(active);
    }
  }
});
