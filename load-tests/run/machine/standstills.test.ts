import { expect, it } from 'vitest';
import { type ClockReadings, Standstills } from './standstills.ts';

it.each<[string, number, ClockReadings]>([
  ['a paused machine', 20_000, { at: 20_000, uptimeMs: 20_000, cpuMs: 5 }],
  ['a sleep that stops the steady clock', 20_000, { at: 250, uptimeMs: 20_000, cpuMs: 5 }],
  ['a busy machine', 0, { at: 1500, uptimeMs: 1500, cpuMs: 5 }],
  ['a long computation', 0, { at: 5000, uptimeMs: 5000, cpuMs: 2000 }],
])('counts %s as a standstill of %i ms, and only in its own period', (_, expected, later) => {
  let readings: ClockReadings = { at: 0, uptimeMs: 0, cpuMs: 0 };
  using standstills = new Standstills(() => readings);
  readings = later;
  expect(standstills.msBetween(-1000, 1000)).toBe(expected);
  expect(standstills.msBetween(30_000, 40_000)).toBe(0);
});
