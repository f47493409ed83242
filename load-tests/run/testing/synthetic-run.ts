/** Invents runs, for tests of statistics and reports. */
import type { Dimension, PlannedAttempt } from '../plan/plan.ts';
import { defaultSettings, type Settings, type SettingValue } from '../plan/settings.ts';
import type { Attempt, MachineNoise, Run } from '../run-folder/attempt.ts';
import type { Expectation, Outcome } from '../verdict.ts';

export const quietMachine: MachineNoise = {
  othersShare: 0.01,
  stealShare: 0,
  probeBefore: 50,
  probeAfter: 50,
  syncMs: null,
  swappedPages: 0,
  clockJumpMs: 0,
  freeDiskShare: 0.5,
};

export const disturbed: Partial<Attempt> = {
  status: 'noisy',
  signs: ['generator', 'others'],
  machine: { ...quietMachine, othersShare: 0.45 },
};

export function outcome(found: number | null, expected: Expectation = 'none'): Outcome {
  return { found, expected, examined: 10_000, examples: [] };
}

export function withLatency(p50: number, count = 10_000): Pick<Attempt, 'latencyMs'> {
  const fromSchedule = { count, p50, p95: 2 * p50, p99: 4 * p50, p999: 8 * p50, max: 9 * p50, histogram: 'HIST' };
  return { latencyMs: { fromSchedule, fromSend: { ...fromSchedule, p50: p50 / 2, p95: p50, p99: 2 * p50 } } };
}

const cleanAttempt: Omit<Attempt, keyof PlannedAttempt | 'number'> = {
  startedAt: '2030-01-01T12:00:00.000Z',
  status: 'counted',
  signs: [],
  rate: 1000,
  seconds: 10,
  warmUpSeconds: 3,
  unsteady: false,
  counts: { offered: 10_000, started: 10_000, acked: 10_000, refused: {}, undecided: 0, dropped: 0, delivered: 10_000 },
  ...withLatency(2),
  figures: {},
  verdict: { lost: outcome(0), duplicated: outcome(0), reordered: outcome(0) },
  violations: [],
  cpuMsPerThousand: { 'broker-1': 40, 'broker-2': 30, generator: 25 },
  machine: quietMachine,
  series: Array.from({ length: 10 }, (_, index) => ({
    second: index + 1,
    offered: 1000,
    acked: 1000,
    delivered: 1000,
    lag: 0,
    p99Ms: 8,
    isr: 3,
  })),
};

/** The first values of `matrix` are the baseline. `measure` returns how an attempt differs from a clean one. */
export function syntheticRun(
  matrix: Readonly<Record<string, readonly SettingValue[]>>,
  measure: (attempt: Settings & PlannedAttempt) => Partial<Attempt> = () => ({}),
  rounds = 5,
): Run {
  const dimensions = Object.entries(matrix).map(([name, values]) => ({ name, values }) as Dimension);
  const cells = dimensions
    .reduce<Settings[]>(
      (rows, { name, values }) => rows.flatMap((row) => values.map((value) => ({ ...row, [name]: value }))),
      [defaultSettings],
    )
    .map((settings) => ({ cell: dimensions.map(({ name }) => `${name}=${settings[name]}`).join(), settings }));
  const attempts = Array.from({ length: rounds }, (_, index) => index + 1).flatMap((round) =>
    [...cells, cells[0]!].map(({ cell, settings }, index): Attempt => {
      const planned = { round, place: index + 1, cell, twin: index === cells.length };
      const number = (round - 1) * (cells.length + 1) + planned.place;
      return { ...cleanAttempt, ...planned, number, ...measure({ ...settings, ...planned }) };
    }),
  );
  const plan: Run['plan'] = {
    run: '2030-01-01-example',
    name: 'example',
    question: 'Which acknowledged records survive their leader?',
    asks: 'speed',
    level: 'broker',
    command: 'npx seatlog lab run example',
    createdAt: cleanAttempt.startedAt,
    seed: 1,
    rounds,
    dimensions,
    cells,
    baseline: cells[0]!.cell,
    order: attempts.map(({ round, place, cell, twin }) => ({ round, place, cell, twin })),
    thresholds: {},
    figures: [],
    notes: [],
    estimatedSeconds: 60,
    fingerprint: {
      commit: 'aaaaaaa1',
      changed: false,
      node: 'v24.0.0',
      system: 'linux',
      cpu: 'Example CPU',
      cores: 2,
      memoryGiB: 8,
    },
  };
  return { plan, attempts, capacities: [] };
}

/** A load test with a list. */
export function syntheticList(...[matrix, measure]: Parameters<typeof syntheticRun>): Run {
  const { plan, attempts } = syntheticRun(matrix, measure, 1);
  const load = {
    thresholds: [],
    settleMs: 0,
  };
  const order = plan.order.filter(({ twin }) => !twin);
  return {
    plan: { ...plan, level: 'ticketing', order, load },
    attempts: attempts.slice(0, order.length),
    capacities: [],
  };
}

/** Has six cells per partition count, and data for every chart. */
export function runWithAllCharts(partitionCounts: readonly number[]): Run {
  const matrix = {
    acks: ['all', '1', '0'],
    partitions: partitionCounts,
    fault: ['none', 'slow-followers:20ms+kill-leader'],
  };
  const run = syntheticRun(matrix, ({ acks, partitions, fault, round, place }) => {
    const jitter = 1 + 0.05 * Math.sin(round * place);
    const measurement = withLatency(((acks === 'all' ? 3 : 1) + partitions / 10) * jitter);
    if (fault === 'none') return measurement;
    const rates = [1000, 1000, 1000, 0, 0, 0, 4000, 1000, 1000, 1000];
    return {
      ...measurement,
      verdict: { ...cleanAttempt.verdict, lost: acks === 'all' ? outcome(0) : outcome(round + place, 'certain') },
      fault: { name: fault, atMs: 3000, leaderlessMs: 3200 * jitter, wholeMs: 5000, killed: ['broker-1'] },
      series: cleanAttempt.series.map((point, index) => ({
        ...point,
        acked: rates[index]!,
        delivered: rates[index]!,
        isr: index === 6 ? 2 : 3,
      })),
    };
  });
  const capacities = run.plan.cells.map(({ cell }, index) => {
    const steps = [2000, 3000, 4500, 6750].map((rate) => ({
      offeredPerSecond: rate,
      ackedPerSecond: rate,
      p99Ms: index + rate / 500,
      held: rate < 5000,
    }));
    return { cell, low: 4500, high: 6750, steps };
  });
  return { ...run, capacities };
}
