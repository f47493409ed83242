import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { OpenFilesBudget, parseOpenFilesLimit } from './open-files-budget.ts';

const budgetOf = (limit: number | null) => new OpenFilesBudget(new ManualClock(), () => limit);

it.each([96, 256, 1024, 65_536, 1_048_576])('F10: logs, segments and connections fit into %i files', (limit) => {
  const budget = budgetOf(limit);
  for (const logs of [1, budget.maxLogs()]) {
    expect(budget.maxConnections(logs)).toBeGreaterThanOrEqual(8);
    expect(logs + budget.maxConnections(logs) + budget.maxInactiveSegments).toBeLessThanOrEqual(limit - 48);
  }
});

it('leaves less room for logs when many connections are open, and has no maximum without a limit', () => {
  expect([budgetOf(1024).maxLogs(), budgetOf(1024).maxLogs(500)]).toEqual([704, 332]);
  expect([budgetOf(null).maxLogs(), budgetOf(null).maxConnections(1)]).toEqual([Infinity, Infinity]);
});

it('follows a changed limit, and keeps the last one while it cannot be read', () => {
  const clock = new ManualClock();
  let read = (): number => 1024;
  const budget = new OpenFilesBudget(clock, () => read());
  expect(budget.maxLogs()).toBe(704);
  read = () => {
    throw new Error('EMFILE');
  };
  clock.advance(1000);
  expect(budget.maxLogs()).toBe(704);
  read = () => 2048;
  clock.advance(1000);
  expect(budget.maxLogs()).toBe(1408);
});

it('parses the soft limit', () => {
  const text =
    'Limit                     Soft Limit           Hard Limit           Units\nMax open files            1024                 524288               files\n';
  expect(parseOpenFilesLimit(text)).toBe(1024);
  expect(parseOpenFilesLimit('Max open files            unlimited            unlimited            files')).toBeNull();
});
