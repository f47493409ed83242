import { expect, it } from 'vitest';
import { supersedes } from './shop-changes.ts';

it('T19: a higher edition replaces the stored one, and so does the earlier of two with the same number', () => {
  const stored = { edition: 2, editedAt: 100 };
  const replaces = (edition: number, editedAt: number) => supersedes({ edition, editedAt }, stored);
  expect(supersedes(stored, undefined)).toBe(true);
  expect([replaces(3, 99), replaces(3, 101), replaces(2, 99)]).toEqual([true, true, true]);
  expect([replaces(1, 99), replaces(1, 101), replaces(2, 100), replaces(2, 101)]).toEqual([false, false, false, false]);
});
