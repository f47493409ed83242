/** The figures of one attempt. The name of a figure contains its unit. */
import type { Attempt, Latency } from '../run-folder/attempt.ts';
import { sum } from './sum.ts';

/** A quantile needs ten samples above it. */
const MIN_SAMPLES = { p50: 1, p95: 200, p99: 1000, p999: 10_000, max: 1 } as const;
export type Quantile = keyof typeof MIN_SAMPLES;

export function quantileOf(latency: Latency | undefined, quantile: Quantile): number | undefined {
  return latency !== undefined && latency.count >= MIN_SAMPLES[quantile] ? latency[quantile] : undefined;
}

/** Beyond the capacity, latencies only reflect the duration of the measurement. */
export function hasLatency({ status, saturated, rate }: Attempt): boolean {
  return status !== 'saturated' && saturated !== true && rate !== 'max';
}

/** A slow shop sells for longer than its buyers arrive, and that time counts too. A sold-out hall has stopped selling. */
export function sellingMsOf({
  figures: { sellingMs, lastOrderMs = Infinity },
}: Pick<Attempt, 'figures'>): number | undefined {
  return sellingMs && Math.min(sellingMs, lastOrderMs);
}

export function ackedPerSecond(attempt: Pick<Attempt, 'counts' | 'seconds' | 'figures'>): number {
  return (1000 * attempt.counts.acked) / (sellingMsOf(attempt) ?? 1000 * attempt.seconds);
}

const readers: Readonly<Record<string, (attempt: Attempt) => number | null | undefined>> = {
  offeredPerSecond: ({ counts, seconds, rate }) =>
    counts.offered > 0 && rate !== 'max' ? counts.offered / seconds : null,
  ratePerSecond: (attempt) => (attempt.counts.offered > 0 ? ackedPerSecond(attempt) : null),
  acked: ({ counts }) => (counts.offered > 0 ? counts.acked : null),
  refused: ({ counts }) => (counts.offered > 0 ? sum(Object.values(counts.refused)) : null),
  dropped: ({ counts }) => (counts.offered > 0 ? counts.dropped : null),
  lostPerAttempt: ({ verdict }) => verdict.lost?.found,
  p50Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSchedule, 'p50'),
  p95Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSchedule, 'p95'),
  p99Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSchedule, 'p99'),
  p999Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSchedule, 'p999'),
  fromSendP50Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSend, 'p50'),
  fromSendP99Ms: ({ latencyMs }) => quantileOf(latencyMs.fromSend, 'p99'),
  fromSendMaxMs: ({ latencyMs }) => quantileOf(latencyMs.fromSend, 'max'),
  toConsumerP50Ms: ({ latencyMs }) => quantileOf(latencyMs.toConsumer, 'p50'),
  toConsumerP99Ms: ({ latencyMs }) => quantileOf(latencyMs.toConsumer, 'p99'),
  maxLag: ({ series }) => Math.max(...series.flatMap(({ lag }) => lag ?? [])),
  cpuMsPerThousand: ({ cpuMsPerThousand }) => sum(Object.values(cpuMsPerThousand)) || null,
  leaderlessMs: ({ fault }) => fault?.leaderlessMs,
  wholeMs: ({ fault }) => fault?.wholeMs,
  busiestPartitionShare: ({ recordsByPartition = [] }) => Math.max(...recordsByPartition) / sum(recordsByPartition),
};

/** The figures that all levels have. Subjects add their own. */
export const figureNames: readonly string[] = ['capacityPerSecond', ...Object.keys(readers)];

export function figureOf(attempt: Attempt, name: string): number | undefined {
  // The duration of a request does not include the backlog, so it is valid at any rate.
  if (isLatency(name) && !name.startsWith('fromSend') && !hasLatency(attempt)) return undefined;
  const value = attempt.figures[name] ?? readers[name]?.(attempt);
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
}

export function isLatency(name: string): boolean {
  return /p\d+Ms$/i.test(name);
}

/** Returns whether noise distorts the figure. Counts and sizes are valid on a busy machine as well. */
export function isSpeed(name: string): boolean {
  return /Ms|Micros|PerSecond|Lag$/.test(name);
}
