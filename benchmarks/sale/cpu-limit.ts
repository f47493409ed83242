import { cpuMsOf } from '../runner/process-cpu.ts';

const CHECK_INTERVAL_MS = 5;
/** Unused time is kept for this long, like the quota of a container. */
const PERIOD_MS = 100;

/** Limits a process to a share of one CPU, by pausing it whenever it has used its quota. Needs no privileges. */
export function limitCpu(processId: number, share: number): Disposable {
  let checkedAt = performance.now();
  let usedMs = cpuMsOf([processId]);
  let quotaMs = 0;
  const timer = setInterval(() => {
    const now = performance.now();
    const totalMs = cpuMsOf([processId]);
    const wasRunning = quotaMs >= 0;
    quotaMs = Math.min(share * PERIOD_MS, quotaMs + share * (now - checkedAt) - (totalMs - usedMs));
    checkedAt = now;
    usedMs = totalMs;
    if (wasRunning !== quotaMs >= 0) process.kill(processId, wasRunning ? 'SIGSTOP' : 'SIGCONT');
  }, CHECK_INTERVAL_MS);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      process.kill(processId, 'SIGCONT');
    },
  };
}
