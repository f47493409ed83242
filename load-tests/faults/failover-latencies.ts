/** Measures how long a partition has no acknowledged records after its leader was killed. */
import { type LatencyFigures, LatencyHistogram } from '../run/generator/latency-histogram.ts';

/**
 * What else failed:
 *
 * - `leader`: nothing.
 * - `controller`: the same node was the active controller. A new controller had to be elected before the broker could
 *   be fenced.
 * - `others`: other brokers were killed shortly before or after.
 */
export type FailoverType = 'leader' | 'controller' | 'others';

interface LeaderFailure {
  readonly failedAt: number;
  readonly type: FailoverType;
}

export class FailoverLatencies {
  readonly #latenciesMs = new Map<FailoverType, number[]>();
  readonly #failures = new Map<number, LeaderFailure>();

  onLeaderFailure(partitions: readonly number[], type: FailoverType, now: number): void {
    for (const partition of partitions) {
      const earlier = this.#failures.get(partition);
      this.#failures.set(partition, earlier ? { ...earlier, type: 'others' } : { failedAt: now, type });
    }
  }

  /**
   * Called for each acknowledged record. Only records that were sent after the leader died count. Returns the elapsed
   * time in milliseconds for the first of them, otherwise null.
   */
  onAcked(partition: number, sentAt: number, now: number): number | null {
    const failure = this.#failures.get(partition);
    if (failure === undefined || sentAt < failure.failedAt) return null;
    this.#failures.delete(partition);
    const latencyMs = now - failure.failedAt;
    this.#latenciesMs.set(failure.type, [...this.latenciesMs(failure.type), latencyMs]);
    return latencyMs;
  }

  /** Partitions without an acknowledged record since their leader died. */
  get unavailablePartitions(): readonly number[] {
    return [...this.#failures.keys()];
  }

  latenciesMs(type: FailoverType): readonly number[] {
    return this.#latenciesMs.get(type) ?? [];
  }
}

export type LatencySummary = Pick<LatencyFigures, 'count' | 'p50' | 'p99' | 'max'>;

export function summarize(values: readonly number[]): LatencySummary {
  const { count, p50, p99, max } = LatencyHistogram.of(values).figures();
  return { count, p50: Math.round(p50), p99: Math.round(p99), max: Math.round(max) };
}
