/** Exponential backoff: doubles from `initialMs` up to `maxMs`, with ±20 % jitter. */
import { backoffMs } from '@seatlog/runtime';
import type { Ports } from './ports.ts';
import { aborted, type TimeLimit } from './time-limit.ts';

export interface BackoffLimits {
  readonly initialMs: number;
  readonly maxMs: number;
}

const JITTER = 0.2;

/**
 * Returns the pause before the next attempt in milliseconds. `failures` is the number of consecutive failures, from 1;
 * `fraction` is a random number in [0, 1).
 */
export function retryPauseMs(limits: BackoffLimits, failures: number, fraction: number): number {
  const baseMs = backoffMs(Math.max(failures, 1) - 1, limits.initialMs, limits.maxMs);
  return Math.round(baseMs * (1 - JITTER + 2 * JITTER * fraction));
}

/**
 * Waits before the next attempt. Returns false immediately if the deadline would pass, and rejects with ABORTED if the
 * signal has aborted.
 */
export async function backOff(
  { ports, retryBackoff }: { readonly ports: Ports; readonly retryBackoff: BackoffLimits },
  failures: number,
  { deadline, signal }: TimeLimit,
): Promise<boolean> {
  const pause = retryPauseMs(retryBackoff, failures, ports.random.fraction());
  if (ports.clock.monotonic() + pause > deadline) return false;
  await new Promise<void>((resolve) => void ports.timers.schedule(pause, resolve));
  if (signal?.aborted === true) throw aborted(signal);
  return true;
}
