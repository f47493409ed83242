import { expect, it, onTestFinished, vi } from 'vitest';
import { createMetrics, skipWhileCostly } from './metrics.ts';

it('counts the sockets of its process', async () => {
  expect(await createMetrics({ service: 'test' }).metrics()).toMatch(/^nodejs_active_resources_total\{.*\} \d+$/m);
});

it('counts the CPU time that its process has used before the first scrape', async () => {
  const { user, system } = process.cpuUsage();
  const text = await createMetrics({ service: 'test' }).metrics();
  const seconds = Number(/^process_cpu_seconds_total\S* (.+)$/m.exec(text)?.[1]);
  expect(seconds).toBeGreaterThanOrEqual((user + system) / 1e6);
});

it('does not sample the metrics that it does not offer', async () => {
  const setTimer = vi.spyOn(globalThis, 'setInterval');
  onTestFinished(() => setTimer.mockRestore());
  expect(await createMetrics({ service: 'test' }).metrics()).not.toContain('eventloop_utilization');
  expect(setTimer.mock.calls.filter(([, intervalMs = 0]) => intervalMs < 86_400_000)).toEqual([]);
});

it.each([
  [0.1, 30],
  [2.5, 6],
  [50, 2],
])('collects a gauge that takes %d ms in %i of 30 scrapes, one per second', (costMs, expected) => {
  let [now, count] = [0, 0];
  const scrape = skipWhileCostly(() => void ([now, count] = [now + costMs, count + 1]), { monotonic: () => now });
  for (let second = 0; second < 30; second += 1) {
    now = 1000 * second;
    scrape();
  }
  expect(count).toBe(expected);
});
