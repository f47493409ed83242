import { renamedMutants } from '../deprecated.ts';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { MutatedCopy } from './mutated-copy.ts';
import { type Mutant, mutants } from './mutants.ts';
import { runSeeds } from '../seed-pool.ts';

export interface MutantRunOptions {
  /** The id of a mutant, `all`, `transactions`, `groups`, or `rotation` for the two mutants of the day. */
  readonly selection: string;
  readonly seeds: number;
  readonly events: number;
  readonly jobs: number;
  readonly print: (line: string) => void;
}

const MUTANTS_PER_DAY = 2;
const DAY_MS = 86_400_000;
const SCENARIO_TIMEOUT_MS = 60_000;

export function rotation(all: readonly Mutant[], nowMs: number): readonly Mutant[] {
  const first = (Math.floor(nowMs / DAY_MS) * MUTANTS_PER_DAY) % all.length;
  return Array.from({ length: MUTANTS_PER_DAY }, (_, at) => all[(first + at) % all.length] as Mutant);
}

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
  if (selection === 'rotation') return rotation(mutants, Date.now());
  const current = renamedMutants[selection] ?? selection;
  return mutants.filter(({ id, simulation }) => id === current || simulation === selection);
}

export async function isKilled(mutant: Mutant, options: MutantRunOptions): Promise<boolean> {
  using copy = new MutatedCopy(mutant);
  const killedBy = killedByScenario(mutant, copy.library) ?? (await killedBySeed(copy.library, options));
  const outcome = killedBy === null ? `SURVIVED ${options.seeds} seeds` : `killed by ${killedBy}`;
  options.print(`${mutant.id} (${mutant.rule}): ${outcome}`);
  return killedBy !== null;
}

/** Runs the scenario in a separate process, because a mutant can make it hang. */
function killedByScenario({ scenario, simulation }: Mutant, library: string): string | null {
  if (scenario === undefined) return null;
  const worker = path.join(import.meta.dirname, '..', 'scenario-worker.ts');
  const parameters = ['--disable-warning=ExperimentalWarning', worker, library, scenario];
  const { status, stdout, stderr } = spawnSync(process.execPath, parameters, {
    encoding: 'utf8',
    // Scenarios of transactions have deadlines in virtual time, so a slow machine cannot kill their mutants.
    ...(simulation === 'transactions' ? {} : { timeout: SCENARIO_TIMEOUT_MS }),
  });
  if (status === 1 && stdout === '') throw new Error(`Scenario ${scenario} did not start: ${stderr}`);
  return status === 0 ? null : `scenario ${scenario}: ${stdout.split('\n')[0] ?? 'no output'}`;
}

async function killedBySeed(library: string, { seeds, events, jobs }: MutantRunOptions): Promise<string | null> {
  const report = await runSeeds({ from: 1, seeds, events, jobs, untilFailure: true, library });
  const [first] = report.failures;
  return first === undefined ? null : `seed ${first.seed}: ${first.invariant}`;
}
