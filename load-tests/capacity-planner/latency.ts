/** Latencies are not derived from queueing theory, but interpolated between the measured ones. */
import { sum } from '../engine/statistics/sum.ts';
import { byQuantile, type Calibration, capacityOf, type Quantile, type Step } from './calibration.ts';

export interface LoadedSecond {
  /** Demand as a share of the capacity. */
  readonly utilization: number;
  readonly accepted: number;
  readonly hasQueue: boolean;
}

const QUANTILES = [
  ['p50', 0.5],
  ['p95', 0.95],
  ['p99', 0.99],
  ['max', 1],
] as const;
const BISECTIONS = 30;

type Curve = Calibration['queueLatencies'];

/** Returns the utilization that the accepted orders meet on average. */
export function meanUtilization(seconds: readonly LoadedSecond[]): number {
  const selling = seconds.filter(({ accepted }) => accepted > 0);
  const orders = sum(selling.map(({ accepted }) => accepted));
  return sum(selling.map(({ accepted, utilization }) => (utilization * accepted) / orders));
}

/** Returns the time within which `share` of all accepted orders get their response. */
export function latencyQuantileMs(calibration: Calibration, seconds: readonly LoadedSecond[], share: number): number {
  const parts = latencyParts(
    calibration,
    seconds.filter(({ accepted }) => accepted > 0),
  );
  const target = share * sum(parts.map(({ accepted }) => accepted));
  let low = 0;
  let high = parts.reduce((max, { latency }) => Math.max(max, latency.max), 0);
  for (let round = 0; round < BISECTIONS; round += 1) {
    const middle = (low + high) / 2;
    if (sum(parts.map(({ accepted, latency }) => accepted * shareWithin(latency, middle))) < target) low = middle;
    else high = middle;
  }
  return low;
}

function latencyParts(calibration: Calibration, seconds: readonly LoadedSecond[]) {
  const { steps, queueLatencies } = calibration;
  const capacity = capacityOf(calibration);
  const direct = toRising(
    steps.map(({ offeredPerSecond, latencyMs }) => ({ utilization: offeredPerSecond / capacity, latencyMs })),
  );
  if (!seconds.some(({ hasQueue }) => hasQueue)) {
    return seconds.map(({ accepted, utilization }) => ({ accepted, latency: latencyAt(direct, utilization) }));
  }
  // The load behind a queue is never steady, so whole sales are compared. Beyond the largest one, overload dominates.
  // The mean load understates the p99 of a small sale, which comes from a peak of a few seconds.
  const overloaded = direct.filter(
    ({ utilization }) => utilization >= Math.max(1, queueLatencies.at(-1)?.utilization ?? 0),
  );
  return [{ accepted: 1, latency: latencyAt(toRising([...queueLatencies, ...overloaded]), meanUtilization(seconds)) }];
}

/**
 * Replaces neighboring latencies that fall with their geometric mean (isotonic regression). More load does not make orders
 * faster, so such a difference is noise of the machine.
 */
function toRising(curve: Curve): Curve {
  const at = (index: number, name: Quantile): number => {
    const logs = curve.map(({ latencyMs }) => Math.log(latencyMs[name]));
    const mean = (from: number, to: number) => sum(logs.slice(from, to + 1)) / (to + 1 - from);
    const lowestMean = (from: number) => Math.min(...logs.slice(index).map((_, after) => mean(from, index + after)));
    return Math.exp(Math.max(...logs.slice(0, index + 1).map((_, from) => lowestMean(from))));
  };
  return curve.map(({ utilization }, index) => ({ utilization, latencyMs: byQuantile((name) => at(index, name)) }));
}

/** Outside of the measured points, the nearest one applies. */
function latencyAt(curve: Curve, utilization: number): Step['latencyMs'] {
  const below = curve.findLast((point) => point.utilization <= utilization) ?? curve[0];
  if (below === undefined) throw new Error('The calibration has no latencies');
  const above = curve.find((point) => point.utilization > utilization) ?? below;
  if (above === below) return below.latencyMs;
  const weight = (utilization - below.utilization) / (above.utilization - below.utilization);
  // In a queue, the reciprocal of the latency falls linearly with the rate.
  return byQuantile((name) => 1 / ((1 - weight) / below.latencyMs[name] + weight / above.latencyMs[name]));
}

function shareWithin(latency: Step['latencyMs'], ms: number): number {
  let fromMs = 0;
  let fromShare = 0;
  for (const [name, share] of QUANTILES) {
    if (ms < latency[name]) return fromShare + ((share - fromShare) * (ms - fromMs)) / (latency[name] - fromMs);
    fromMs = latency[name];
    fromShare = share;
  }
  return 1;
}
