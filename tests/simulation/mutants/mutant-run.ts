import { failureOfTest } from './mutant-test.ts';
import { MutatedCopy } from './mutated-copy.ts';
import { type Mutant, mutants } from './mutants.ts';
import { runSeeds } from '../seed-pool.ts';

export interface MutantRunOptions {
  /** The id of a mutant, `all`, or the name of a simulation. */
  readonly selection: string;
  readonly seeds: number;
  readonly jobs: number;
  readonly print: (line: string) => void;
  /** Kills the workers. */
  readonly signal?: AbortSignal | undefined;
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
  return mutants.filter(({ id, simulation = 'nodes' }) => id === selection || simulation === selection);
}

async function isKilled(mutant: Mutant, options: MutantRunOptions): Promise<boolean> {
  using copy = new MutatedCopy(mutant);
  const { id, rule, test } = mutant;
  const killedBy = await (test === undefined ? killedBySeed(copy.library, options) : killedByTest(test, copy, options));
  const survived = test === undefined ? `${options.seeds} seeds` : `the test "${test}"`;
  options.print(`${id} (${rule}): ${killedBy === null ? `SURVIVED ${survived}` : `killed by ${killedBy}`}`);
  return killedBy !== null;
}

async function killedByTest(title: string, copy: MutatedCopy, { signal }: MutantRunOptions): Promise<string | null> {
  const failure = await failureOfTest(title, copy.folder, signal);
  return failure === null ? null : `the test "${title}": ${failure}`;
}

async function killedBySeed(library: string, { seeds, jobs, signal }: MutantRunOptions): Promise<string | null> {
  const report = await runSeeds({ from: 1, seeds, jobs, untilFailure: true, library, signal });
  const [first] = report.failures;
  return first === undefined ? null : `seed ${first.seed}: ${first.invariant}`;
}
