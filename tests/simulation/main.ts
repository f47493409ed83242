// `npm run simulate`: runs one seed, many seeds, or mutants of the protocol. See CONTRIBUTING.md#search-for-rare-faults.
import os from 'node:os';
import { parseArgs } from 'node:util';
import { libraryPath, type SimulationLibrary } from './libraries.ts';
import { runMutants } from './mutants/mutant-run.ts';
import { runSeeds } from './seed-pool.ts';
import type { FailedSeed } from './seed-worker.ts';

const USAGE = `npm run simulate -- --seed N [--trace]               runs one seed and prints its trace hash
npm run simulate -- --seeds N [--from N] [--jobs N]  runs many seeds
npm run simulate -- --mutant ID | --mutants all|nodes|transactions|groups|operations [--seeds N] [--jobs N]
Seeds run whole nodes and real clients, while nodes, disks and connections fail.
With --transactions or --groups, the clients use transactions or the consumer protocol, and one broker fails at a time.
With --operations, an operator moves, trims and recreates the partitions.
`;

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    from: { type: 'string', default: '1' },
    jobs: { type: 'string', default: String(os.availableParallelism()) },
    trace: { type: 'boolean', default: false },
    transactions: { type: 'boolean', default: false },
    groups: { type: 'boolean', default: false },
    operations: { type: 'boolean', default: false },
    mutant: { type: 'string' },
    mutants: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});

const print = (line: string): void => void process.stdout.write(`${line}\n`);

function parseWholeNumber(name: string, text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  process.stderr.write(`--${name} must be a whole number, not ${text}.\n${USAGE}`);
  process.exit(2);
}

const jobs = Math.max(1, parseWholeNumber('jobs', values.jobs));
const simulation = (['transactions', 'groups', 'operations'] as const).find((name) => values[name]);
const library = libraryPath(simulation ?? 'nodes');

async function runOne(seed: number): Promise<boolean> {
  const { simulate } = (await import(library)) as SimulationLibrary;
  const result = await simulate({ seed, ...(values.trace && { trace: print }) });
  if (result.failure !== null) print(result.failure.message);
  print(
    `seed ${seed}: ${result.events} events, ${result.elections} elections, ${result.acknowledged} acknowledged, ` +
      `trace ${result.traceHash}, ${result.failure === null ? 'passed' : 'FAILED'}`,
  );
  return result.failure === null;
}

function printFailure({ seed, traceHash, invariant, message }: FailedSeed): void {
  const options = simulation === undefined ? '' : ` --${simulation}`;
  print(`seed ${seed} failed: ${invariant}; trace ${traceHash}; npm run simulate -- --seed ${seed}${options}`);
  print(`  ${message.split('\n')[0]}`);
}

async function runMany(seeds: number, from: number): Promise<boolean> {
  const startedAt = performance.now();
  let lastReportAt = startedAt;
  let printedFailures = 0;
  const report = await runSeeds({
    from,
    seeds,
    jobs,
    library,
    onReport(sums) {
      for (const failed of sums.failures.slice(printedFailures)) printFailure(failed);
      printedFailures = sums.failures.length;
      if (performance.now() - lastReportAt < 10_000) return;
      lastReportAt = performance.now();
      print(`${sums.seeds} seeds so far, ${sums.failures.length} failed`);
    },
  });
  const seconds = (performance.now() - startedAt) / 1000;
  const perCore = report.seeds / (report.milliseconds / 1000);
  print(
    `${report.events} events, ${report.elections} elections, ${report.acknowledged} acknowledged; ` +
      `${seconds.toFixed(1)} s, ${(report.seeds / seconds).toFixed(1)} seeds/s, ${perCore.toFixed(1)} seeds/s per core`,
  );
  print(`${report.seeds} seeds, ${report.failures.length} failed`);
  return report.failures.length === 0;
}

async function run(): Promise<boolean> {
  if (values.mutant !== undefined || values.mutants !== undefined) {
    const seeds = parseWholeNumber('seeds', values.seeds ?? '1000');
    return runMutants({ selection: values.mutant ?? values.mutants ?? 'all', seeds, jobs, print });
  }
  if (values.seed !== undefined) return runOne(parseWholeNumber('seed', values.seed));
  if (values.seeds !== undefined)
    return runMany(parseWholeNumber('seeds', values.seeds), parseWholeNumber('from', values.from));
  process.stderr.write(USAGE);
  return values.help;
}

process.exitCode = (await run()) ? 0 : 1;
