import { loadReport } from '@seatlog/waiting-room';
import { expect, it } from 'vitest';
import { LoadMeter } from './load-meter.ts';

function report({ lineMs = 0, turnMs = 0, orderMs = 0, providerMs = 0, drainMs = 0, ...share }) {
  const line = { delayMs: (lane: string) => (lane === 'waiting' ? turnMs : 0), length: () => 0 };
  const meter = new LoadMeter(
    { latency: { p95: () => orderMs } } as never,
    { lag: 80, recordsPerSecond: 40, estimatedDrainMs: () => drainMs } as never,
    { delayMs: lineMs, line } as never,
    { authorizationsPerSecond: Infinity, delayMs: providerMs } as never,
    { seatsPerSecond: 200 } as never,
  );
  return loadReport(meter.read(), { paceSetting: null, seatsPerBuyer: 2, ...share });
}

it.each([
  [{}, { isSlow: false, isProviderSlow: false, confirmedPerSecond: null, workersPerSecond: 100, backlog: 40 }],
  [{ lineMs: 400 }, { isSlow: true }],
  [{ orderMs: 1400 }, { isSlow: true }],
  [
    { lineMs: 400, orderMs: 1400, paceSetting: 50 },
    { isSlow: false, setPace: 50 },
  ],
  [{ lineMs: 700, paceSetting: 50 }, { isSlow: true }],
  [{ turnMs: 2100, paceSetting: 50 }, { isSlow: true }],
  [{ providerMs: 1100 }, { isSlow: false, isProviderSlow: true }],
  [{ drainMs: 2100 }, { isSlow: false, confirmedPerSecond: 20 }],
  [
    { drainMs: 2100, seatsPerBuyer: 4 },
    { confirmedPerSecond: 10, workersPerSecond: 50, backlog: 20 },
  ],
])('L18: with %j, the API reports %j', (measured, expected) => {
  expect(report(measured)).toMatchObject(expected);
});
