import { type ChildProcess, fork } from 'node:child_process';
import path from 'node:path';
import type { FailedSeed, RangeReport, SeedRange } from './seed-worker.ts';

export interface PoolOptions {
  readonly from: number;
  readonly seeds: number;
  readonly jobs: number;
  readonly untilFailure?: boolean;
  /** Path of the simulation to run. */
  readonly library: string;
  readonly onReport?: (sums: PoolReport) => void;
  /** Kills the workers. */
  readonly signal?: AbortSignal | undefined;
}

export interface PoolReport {
  seeds: number;
  events: number;
  elections: number;
  acknowledged: number;
  /** CPU time of all workers. */
  milliseconds: number;
  failures: FailedSeed[];
}

const SEEDS_PER_RANGE = 25;

export async function runSeeds(options: PoolOptions): Promise<PoolReport> {
  const sums: PoolReport = {
    seeds: 0,
    events: 0,
    elections: 0,
    acknowledged: 0,
    milliseconds: 0,
    failures: [],
  };
  const end = options.from + options.seeds;
  let next = options.from;
  const takeRange = (): SeedRange | null => {
    if (next >= end || (options.untilFailure === true && sums.failures.length > 0)) return null;
    const count = Math.min(SEEDS_PER_RANGE, end - next);
    const range = { from: next, count, untilFailure: options.untilFailure ?? false };
    next += count;
    return range;
  };
  const add = (report: RangeReport): void => {
    sums.seeds += report.seeds;
    sums.events += report.events;
    sums.elections += report.elections;
    sums.acknowledged += report.acknowledged;
    sums.milliseconds += report.milliseconds;
    sums.failures.push(...report.failures);
    options.onReport?.(sums);
  };
  const jobs = Math.min(options.jobs, Math.ceil(options.seeds / SEEDS_PER_RANGE));
  const failed = new AbortController();
  const signal = AbortSignal.any([failed.signal, options.signal ?? failed.signal]);
  try {
    await Promise.all(Array.from({ length: jobs }, () => runWorker(options.library, signal, takeRange, add)));
  } catch (error) {
    failed.abort();
    throw error;
  }
  sums.failures.sort((left, right) => left.seed - right.seed);
  return sums;
}

function runWorker(
  library: string,
  signal: AbortSignal,
  takeRange: () => SeedRange | null,
  add: (report: RangeReport) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const worker: ChildProcess = fork(path.join(import.meta.dirname, 'seed-worker.ts'), [library], {
      signal,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      // Otherwise the worker would get the options of the test runner.
      execArgv: [],
    });
    let isDone = false;
    const sendNextRange = (): void => {
      const range = takeRange();
      if (range !== null) {
        worker.send(range);
        return;
      }
      isDone = true;
      worker.disconnect();
    };
    worker.on('message', (report: RangeReport) => {
      add(report);
      sendNextRange();
    });
    worker.on('error', reject);
    worker.on('exit', (code) => {
      if (isDone) resolve();
      else reject(new Error(`A simulation worker exited with code ${code} before its seeds were finished.`));
    });
    sendNextRange();
  });
}
