import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { alignedPause, BackgroundLoop } from './background-loop.ts';

const HOUR_MS = 3_600_000;

it('continues after a failure, and does not miss a wake-up during a round', async () => {
  const loop = new BackgroundLoop();
  const run = vi.fn().mockRejectedValueOnce('down').mockResolvedValueOnce(0);
  run.mockImplementationOnce(async () => loop.wake());
  const onError = vi.fn();
  loop.start({ name: 'task', run, pauseMs: HOUR_MS, maxRetryMs: 1, onError });
  await expect.poll(() => run).toHaveBeenCalledTimes(4);
  await loop.stop();
  expect([run.mock.calls.length, onError.mock.calls]).toEqual([4, [['down']]]);
});

it('ends pauses of whole seconds together, and leaves the others alone', () => {
  expect([3020, 3400, 2999].map((now) => now + alignedPause(1000, now))).toEqual([4000, 4000, 4000]);
  expect([0, 250, 1500].map((ms) => alignedPause(ms, 3020))).toEqual([0, 250, 1500]);
});

it('runs a task beside one that hangs, and reports no round that its stop has aborted', async () => {
  const loop = new BackgroundLoop();
  const [run, onError] = [vi.fn(), vi.fn()];
  const hang = (signal: AbortSignal) => once(signal, 'abort').then(() => signal.throwIfAborted());
  loop.start({ name: 'task', run: hang, pauseMs: HOUR_MS, onError });
  loop.start({ name: 'task', run, pauseMs: 1, onError });
  await expect.poll(() => run.mock.calls.length).toBeGreaterThan(2);
  await loop.stop();
  expect(onError).not.toHaveBeenCalled();
});

it('pauses for longer after twelve idle rounds, until it is woken', async () => {
  const loop = new BackgroundLoop();
  const [idle, busy] = [vi.fn().mockResolvedValue('idle'), vi.fn()];
  loop.start({ name: 'idle', run: idle, pauseMs: 1, quietPauseMs: HOUR_MS, onError: vi.fn() });
  loop.start({ name: 'busy', run: busy, pauseMs: 1, quietPauseMs: HOUR_MS, onError: vi.fn() });
  await expect.poll(() => busy.mock.calls.length).toBeGreaterThan(40);
  expect([idle.mock.calls.length, loop.isQuiet]).toEqual([12, true]);
  loop.wake();
  expect(loop.isQuiet).toBe(false);
  await expect.poll(() => idle).toHaveBeenCalledTimes(24);
  await loop.stop();
});
