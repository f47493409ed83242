/** The latency and the rate limit of the simulated provider. */
import type { SimulatorSettings } from './settings.ts';

/** The 99th percentile of the standard normal distribution. */
const Z_99 = 2.326;
const MAX_LATENCY_MS = 60_000;

/** `random` returns a number in [0, 1). */
export function drawLatencyMs(
  { latencyMs, latencyP99Ms }: Pick<SimulatorSettings, 'latencyMs' | 'latencyP99Ms'>,
  random: () => number,
): number {
  if (latencyP99Ms <= latencyMs) return latencyMs;
  const median = Math.max(latencyMs, 1);
  const normal = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  return Math.min(median * (latencyP99Ms / median) ** (normal / Z_99), MAX_LATENCY_MS);
}

/** Holds the tokens of one second. */
export class TokenBucket {
  #tokens = Infinity;
  #filledAt = 0;

  take(perSecond: number, nowMs: number): boolean {
    if (perSecond === 0) return true;
    this.#tokens = Math.min(perSecond, this.#tokens + ((nowMs - this.#filledAt) * perSecond) / 1000);
    this.#filledAt = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }
}
