/** What the planner knows about a machine. */
import { z } from 'zod';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { median } from '../engine/statistics/median.ts';
import { sum } from '../engine/statistics/sum.ts';

/** The processes that a plan scales. */
export const roles = ['booking-api', 'reservation-worker', 'broker', 'redis', 'postgres'] as const;
export type Role = (typeof roles)[number];

const amount = z.number().nonnegative();
const positive = z.number().positive();
/** Milliseconds of CPU time. `broker` is the sum of three replicas. */
const costSchema = z.record(z.enum([...roles, 'generator']), amount);
const latencySchema = z.record(z.enum(['p50', 'p95', 'p99', 'max']), positive);
const stepSchema = z.object({
  offeredPerSecond: positive,
  acceptedPerSecond: positive,
  latencyMs: latencySchema,
});

export const calibrationSchema = z.object({
  measuredAt: z.iso.datetime({ offset: true }),
  machine: z.object({ cpu: z.string(), cores: z.int().positive(), node: z.string() }),
  /** Time for a fixed computation. On a shared host, it changes with the load of the neighbors. */
  probeMs: positive.optional(),
  /** Sorted by the offered rate. */
  steps: z.tuple([stepSchema], stepSchema),
  /** At the highest throughput, because batches make orders cheaper as the load grows. */
  orderCpuMs: costSchema,
  /** A request for a seat that is taken: HTTP and one Redis script. */
  lockCpuMs: costSchema,
  /** A buyer who joins a queue: one request for a session, and one for a place. */
  arrivalCpuMs: costSchema,
  /** A request for the progress of a queue, which the API serves from memory. */
  pollCpuMs: costSchema,
  /** Orders behind a queue take longer, because they write a record to use their place. Sorted by utilization. */
  queueLatencies: z.array(z.object({ utilization: amount, latencyMs: latencySchema })),
  /** The p95 of an order behind the queue. The model does not use it, but programs may read it. */
  admissionLatencyMs: amount.optional(),
  warnings: z.array(z.string()),
});

export type Calibration = z.infer<typeof calibrationSchema>;
export type Cost = z.infer<typeof costSchema>;
export type Step = z.infer<typeof stepSchema>;
export type Quantile = keyof Step['latencyMs'];

export function byRole<T>(valueOf: (role: Role) => T): Record<Role, T> {
  return Object.fromEntries(roles.map((role) => [role, valueOf(role)])) as Record<Role, T>;
}

export function costBy(msOf: (process: keyof Cost) => number): Cost {
  return { ...byRole(msOf), generator: msOf('generator') };
}

export function byQuantile(msOf: (name: Quantile) => number): Step['latencyMs'] {
  return { p50: msOf('p50'), p95: msOf('p95'), p99: msOf('p99'), max: msOf('max') };
}

/** Orders per second that the machine accepts at most. */
export function capacityOf({ steps }: Pick<Calibration, 'steps'>): number {
  return Math.max(...steps.map((step) => step.acceptedPerSecond));
}

/** Returns the medians of a sale's attempts. The rate counts from the start to the last row in the database. */
export function toStep(attempts: readonly Attempt[]): Step {
  const rates = attempts.map(
    ({ seconds, counts, figures }) => (1000 * counts.acked) / (figures['lastRowMs'] ?? seconds * 1000),
  );
  return {
    offeredPerSecond: Number(attempts[0]?.rate),
    acceptedPerSecond: median(rates),
    latencyMs: byQuantile((name) => median(attempts.map(({ latencyMs }) => latencyMs.fromSchedule?.[name] ?? 0))),
  };
}

/** Returns the medians of the steps of searches. `capacity` is lower than their rates if the workers are the limit. */
export function toSteps(searches: readonly Attempt[], capacity: number): Step[] {
  const steps = searches.flatMap((search) => search.steps ?? []).filter(({ ackedPerSecond }) => ackedPerSecond > 0);
  return [...Map.groupBy(steps, (step) => step.offeredPerSecond)]
    .sort(([a], [b]) => a - b)
    .map(([offeredPerSecond, same]) => ({
      offeredPerSecond,
      acceptedPerSecond: Math.min(capacity, median(same.map((step) => step.ackedPerSecond))),
      latencyMs: byQuantile((name) => median(same.map((step) => step[`${name}Ms`]))),
    }));
}

/** Returns the median cost of an accepted order or of a buyer who has started. */
export function toCost(attempts: readonly Attempt[], per: 'acked' | 'started'): Cost {
  const costIn = ({ cpuMsPerThousand, counts }: Attempt, prefix: string): number => {
    const processes = Object.entries(cpuMsPerThousand).filter(([name]) => name.startsWith(prefix));
    return (sum(processes.map(([, ms]) => ms)) * counts.acked) / 1000 / counts[per];
  };
  return costBy((process) => median(attempts.map((attempt) => costIn(attempt, process))));
}

/** Returns the median cost of a poll. Each buyer of these attempts also requests a seat that is taken. */
export function toPollCost(attempts: readonly Attempt[], lockCost: Cost): Cost {
  const ofBuyer = toCost(attempts, 'started');
  const polls = median(attempts.map(({ figures, counts }) => Number(figures['queuePolls']) / counts.started));
  return costBy((process) => Math.max(0, ofBuyer[process] - lockCost[process]) / polls);
}

export function probeMsOf(attempts: readonly Attempt[]): number {
  return median(attempts.flatMap(({ machine }) => (machine === null ? [] : [machine.probeBefore, machine.probeAfter])));
}

/** Other signs of noise, such as a late generator, are normal on a machine that is nearly saturated. */
export function noiseWarnings(attempts: readonly Attempt[]): string[] {
  const isBusy = attempts.some(({ signs }) => signs.some((sign) => ['others', 'steal', 'swap'].includes(sign)));
  return isBusy ? ['Other processes or virtual machines were using the machine, so it appears slower than it is.'] : [];
}
