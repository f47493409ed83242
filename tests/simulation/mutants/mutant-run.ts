import { execFile } from 'node:child_process';
import path from 'node:path';
import { MutatedCopy } from './mutated-copy.ts';
import { type Mutant, mutants } from './mutants.ts';
import { runSeeds } from '../seed-pool.ts';

export interface MutantRunOptions {
  /** The id of a mutant, `all`, or the name of a simulation of whole brokers. */
  readonly selection: string;
  readonly seeds: number;
  readonly events: number;
  readonly jobs: number;
  readonly print: (line: string) => void;
  /** Kills the workers. */
  readonly signal?: AbortSignal | undefined;
}

const SCENARIO_TIMEOUT_MS = 60_000;

export async function runMutants(options: MutantRunOptions): Promise<boolean> {
  const selected = selectMutants(options.selection);
  if (selected.length === 0) {
    options.print(`Unknown mutant ${options.selection}. Available: ${mutants.map(({ id }) => id).join(', ')}.`);
    return false;
  }
  let killed = 0;
  for (const mutant of selected) if (await isKilled(mutant, options)) killed += 1;
  options.print(`${selected.length} mutants, ${selected.length - killed} survived`);
  return killed === selected.length;
}

function selectMutants(selection: string): readonly Mutant[] {
  if (selection === 'all') return mutants;
  return mutants.filter(({ id, simulation }) => id === selection || simulation === selection);
}

async function isKilled(mutant: Mutant, options: MutantRunOptions): Promise<boolean> {
  using copy = new MutatedCopy(mutant);
  const killedBy =
    (await killedByScenario(mutant, copy.library, options.signal)) ?? (await killedBySeed(copy.library, options));
  const outcome = killedBy === null ? `SURVIVED ${options.seeds} seeds` : `killed by ${killedBy}`;
  options.print(`${mutant.id} (${mutant.rule}): ${outcome}`);
  return killedBy !== null;
}

/** Runs the scenario in a separate process, because a mutant can make it hang. */
async function killedByScenario(
  { scenario, simulation }: Mutant,
  library: string,
  signal?: AbortSignal,
): Promise<string | null> {
  if (scenario === undefined) return null;
  const worker = path.join(import.meta.dirname, '..', 'scenario-worker.ts');
  const parameters = [worker, library, scenario];
  // Scenarios of transactions have deadlines in virtual time, so a slow machine cannot kill their mutants.
  const timeout = simulation === 'transactions' ? 0 : SCENARIO_TIMEOUT_MS;
  const [status, stdout, stderr] = await new Promise<[unknown, string, string]>((resolve) => {
    execFile(process.execPath, parameters, { timeout, signal }, (error, ...output) =>
      resolve([error === null ? 0 : error.code, ...output]),
    );
  });
  signal?.throwIfAborted();
  if (status === 1 && stdout === '') throw new Error(`Scenario ${scenario} did not start: ${stderr}`);
  return status === 0 ? null : `scenario ${scenario}: ${stdout.split('\n')[0] ?? 'no output'}`;
}

async function killedBySeed(
  library: string,
  { seeds, events, jobs, signal }: MutantRunOptions,
): Promise<string | null> {
  const report = await runSeeds({ from: 1, seeds, events, jobs, untilFailure: true, library, signal });
  const [first] = report.failures;
  return first === undefined ? null : `seed ${first.seed}: ${first.invariant}`;
}
