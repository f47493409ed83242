import { LatencyHistogram } from '@seatlog/load-tests/instruments';

/** Kafka's tools call 2^20 bytes a megabyte. */
export const MEGABYTE = 1024 * 1024;

export type ThroughputFigures = ReturnType<Throughput['figures']>;

/** Rates and latencies of the records since `startedAt`. Times are in milliseconds. */
export class Throughput {
  readonly #latencies = LatencyHistogram.empty();
  readonly #startedAt: number;
  #bytes = 0;
  #latencySum = 0;

  constructor(startedAt: number) {
    this.#startedAt = startedAt;
  }

  record(latencyMs: number, bytes: number): void {
    this.#latencies.record(latencyMs);
    this.#latencySum += latencyMs;
    this.#bytes += bytes;
  }

  figures(now: number) {
    const { count, ...percentiles } = this.#latencies.figures();
    const seconds = (now - this.#startedAt) / 1000;
    return {
      records: count,
      recordsPerSecond: count / seconds,
      megabytesPerSecond: this.#bytes / MEGABYTE / seconds,
      latencyMs: { mean: this.#latencySum / Math.max(count, 1), ...percentiles },
    };
  }
}

/** Kafka's lines have whole milliseconds, which is too coarse on one machine. */
export function precisePercentiles({ p50, p99, p999, max }: Record<'p50' | 'p99' | 'p999' | 'max', number>): string {
  return `${p50.toFixed(3)} ms 50th, ${p99.toFixed(3)} ms 99th, ${p999.toFixed(3)} ms 99.9th, ${max.toFixed(3)} ms max`;
}
