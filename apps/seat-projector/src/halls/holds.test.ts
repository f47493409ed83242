import { expect, it } from 'vitest';
import { Holds } from './holds.ts';

it('ends each hold at its latest deadline', () => {
  const holds = new Holds();
  const change = (heldUntil: Record<string, number | null>) =>
    holds.apply({ type: 'changes', eventId: 'gala', heldUntil: new Map(Object.entries(heldUntil)) });
  change({ extended: 100, shortened: 400, freed: 50 });
  change({ extended: 300, freed: null });
  expect([holds.expire(100), holds.nextDeadline]).toEqual([[], 300]);
  change({ shortened: 200 });
  expect([199, 200, 299, 300].map((now) => holds.expire(now))).toEqual([[], ['shortened'], [], ['extended']]);
  expect(holds.nextDeadline).toBe(Infinity);
});
