import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { announceRestart } from './overrides.ts';
import { ScriptedProcess } from './testing/scripted-process.ts';
import { supervise } from './supervise.ts';

function start() {
  const process = new ScriptedProcess('reservation-worker');
  const stopping = new AbortController();
  const lines: string[] = [];
  const processes = new Map([[process.name, process]]);
  const [supervised] = supervise({ processes }, stopping.signal, (line) => lines.push(line));
  return { process, supervised: supervised!, stopping, lines };
}

describe('supervise', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('restarts a process that was killed, however often', async () => {
    const { process, lines } = start();
    for (let kills = 1; kills <= 20; kills += 1) {
      process.kill();
      await vi.advanceTimersByTimeAsync(30_000);
      expect(process.restartedAt).toHaveLength(kills);
    }
    expect(lines[0]).toContain('reservation-worker exited (SIGKILL); restarting it');
    expect(lines.at(-1)).toContain('reservation-worker restarted');
  });

  it('does not increase the delay after an orderly shutdown', async () => {
    const { process } = start();
    for (let stops = 1; stops <= 5; stops += 1) {
      await process.stop();
      await vi.advanceTimersByTimeAsync(100);
      expect(process.restartedAt).toHaveLength(stops);
    }
  });

  it('does not report an announced restart, but reports the next crash', async () => {
    const { process, lines } = start();
    announceRestart(globalThis.process.pid, process.pid);
    process.kill();
    await vi.advanceTimersByTimeAsync(0);
    expect([process.restartedAt.length, lines]).toEqual([1, []]);
    process.kill();
    await vi.advanceTimersByTimeAsync(0);
    expect(lines).toEqual([expect.stringContaining('exited (SIGKILL)')]);
  });

  it('retries a failed restart with increasing delays', async () => {
    const { process, lines } = start();
    process.failuresLeft = 5;
    process.kill();
    await vi.advanceTimersByTimeAsync(60_000);
    const delays = process.restartedAt.slice(1).map((at, index) => at - (process.restartedAt[index] ?? 0));
    expect(delays).toEqual([200, 400, 800, 1600, 3200]);
    expect(lines.filter((line) => line.includes('no disk'))).toHaveLength(5);
    expect(lines.at(-1)).toContain('reservation-worker restarted');
  });

  it('keeps a process down on request, and starts it without a backoff', async () => {
    const { process, supervised } = start();
    for (let kills = 0; kills < 10; kills += 1) {
      await supervised.kill();
      await vi.advanceTimersByTimeAsync(1000);
      expect(process.restartedAt).toHaveLength(kills);
      supervised.start();
      await vi.advanceTimersByTimeAsync(0);
      expect(supervised.status.state).toBe('running');
    }
  });

  it('ignores exits while the stack stops', async () => {
    const { process, stopping, lines } = start();
    stopping.abort();
    process.kill();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(process.restartedAt).toEqual([]);
    expect(lines).toEqual([]);
  });
});
