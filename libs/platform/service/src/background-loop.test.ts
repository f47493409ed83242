import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { alignedPause, BackgroundLoop } from './background-loop.ts';

const HOUR_MS = 3_600_000;

it('continues after a failure, and does not miss a wake-up during a round', async () => {
  const loop = new BackgroundLoop();
  const run = vi.fn().mockRejectedValueOnce('down').mockResolvedValueOnce(0);
  run.mockImplementationOnce(async () => loop.wake());
  const onError = vi.fn();
  loop.start({ name: 'task', run, pauseMs: HOUR_MS, retryMs: 1, onError });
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

it('pauses a quiet task for longer, until it is woken', async () => {
  const loop = new BackgroundLoop();
  const quiet = vi.fn();
  const thirdRound = Promise.withResolvers<void>();
  let rounds = 0;
  const count = async () => void (++rounds === 3 && thirdRound.resolve());
  loop.start({ name: 'quiet', run: quiet, pauseMs: 1, isQuiet: () => true, onError: vi.fn() });
  loop.start({ name: 'busy', run: count, pauseMs: 1, isQuiet: () => false, onError: vi.fn() });
  await thirdRound.promise;
  expect(quiet).toHaveBeenCalledOnce();
  loop.wake();
  await new Promise(setImmediate);
  expect(quiet).toHaveBeenCalledTimes(2);
  await loop.stop();
});
