import { expect, it } from 'vitest';
import { DatabaseClock } from './database-clock.ts';

it.each([
  [0, 0],
  [0, 3_600_000],
  [0, -3_600_000],
  [0, -2000],
  [700, 700],
  [-5000, -5000],
])('converts the times of a database whose clock is off by %d ms, and after 5 s by %d ms', (before, after) => {
  const clock = new DatabaseClock();
  const databaseTime = (at: number) => at + (at < 5000 ? before : after);
  for (let at = 0; at < 10_000; at += 230) clock.record(databaseTime(at), at - 1, at + 1);
  // A slow query says nothing about the clock.
  clock.record(databaseTime(10_000), 10_000, 12_000);
  const times = [1000, 4000, 6000, 9000];
  expect(times.map((at) => clock.convert(databaseTime(at), at - 100))).toEqual(times);
});
