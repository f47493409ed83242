/** Plugins for Stryker, which passes syntax trees of Babel and mutants to them. */
import { hash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';

interface SyntaxNode {
  readonly type: string;
  readonly name?: string;
  readonly id?: SyntaxNode;
  readonly callee?: SyntaxNode;
  readonly object?: SyntaxNode;
  readonly property?: SyntaxNode;
}

interface Mutant {
  readonly id: string;
  readonly fileName: string;
  readonly location: { readonly start: Position; readonly end: Position };
  readonly mutatorName: string;
  readonly replacement: string;
}

/** In results, the first line and the first column have number 1. */
interface Position {
  readonly line: number;
  readonly column: number;
}

type Status = 'Killed' | 'Timeout' | 'Survived' | 'NoCoverage' | 'RuntimeError' | 'CompileError' | 'Ignored';

const repository = path.resolve(import.meta.dirname, '..', '..');
const { MUTATION_SEED, MUTATION_COUNT, MUTATION_KILLED = '' } = process.env;
const KILLED_BEFORE = 'killed before';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Tests do not verify log lines. */
const logCalls = {
  shouldIgnore({ node }: { readonly node: SyntaxNode }): string | undefined {
    if (node.type !== 'CallExpression' || node.callee?.type !== 'MemberExpression') return undefined;
    const { object } = node.callee;
    const receiver = object?.type === 'MemberExpression' ? object.property : object;
    const name = receiver?.type === 'PrivateName' ? receiver.id?.name : receiver?.name;
    return name === 'logger' ? 'log line' : undefined;
  },
};

function keyOf({ id, fileName, replacement }: Mutant): string {
  return JSON.stringify([fileName, id, replacement]);
}

/** Each mutant has its own rank, so the sample hardly changes if new tests make other mutants testable. */
function sampleOf(ids: readonly string[]): string[] {
  const ranked = ids.map((id) => ({ id, rank: hash('sha256', `${MUTATION_SEED} ${id}`) }));
  ranked.sort((left, right) => (left.rank < right.rank ? -1 : 1));
  return ranked.slice(0, Number(MUTATION_COUNT)).map(({ id }) => id);
}

/**
 * Selects the mutants to test. Stryker has no option for this, but it skips mutants that a checker rejects. It passes
 * all mutants to the first call of `group`.
 */
function createSample() {
  let selected: ReadonlySet<string> | null = null;
  const killed = new Set(fs.readFileSync(MUTATION_KILLED, 'utf8').split('\n'));
  return {
    init: async () => {},
    async group(mutants: readonly Mutant[]) {
      const ids = mutants.map(({ id }) => id);
      selected ??= new Set(sampleOf(ids));
      return [ids];
    },
    async check(mutants: readonly Mutant[]) {
      const resultOf = (mutant: Mutant) => {
        if (selected?.has(mutant.id) !== true) return { status: 'compileError', reason: 'not selected' };
        return killed.has(keyOf(mutant)) ? { status: 'compileError', reason: KILLED_BEFORE } : { status: 'passed' };
      };
      return Object.fromEntries(mutants.map((mutant) => [mutant.id, resultOf(mutant)]));
    },
  };
}

/** Prints a dot for each killed mutant, the change of each that survives or times out, and the totals. */
function createReporter() {
  const counts = { all: 0, killed: 0, timedOut: 0, survived: 0 };
  /** Read at the start, because files of the repository can change during the run. */
  const sources = new Map<string, string>();
  return {
    onMutationTestingPlanReady({
      mutantPlans,
    }: {
      readonly mutantPlans: readonly { readonly mutant: Mutant }[];
    }): void {
      for (const { fileName } of mutantPlans.map(({ mutant }) => mutant)) {
        if (sources.has(fileName)) continue;
        const original = path.join(repository, path.relative(process.cwd(), fileName));
        sources.set(fileName, fs.readFileSync(original, 'utf8'));
      }
    },
    onMutantTested(mutant: Mutant & { readonly status: Status; readonly statusReason?: string }): void {
      const { status, statusReason } = mutant;
      if (status !== 'Ignored') counts.all += 1;
      if (statusReason === KILLED_BEFORE) counts.killed += 1;
      // A runtime error, such as an unhandled rejection, fails a run of Vitest too.
      if (status === 'Killed' || status === 'RuntimeError') {
        fs.appendFileSync(MUTATION_KILLED, `${keyOf(mutant)}\n`);
        counts.killed += 1;
        process.stdout.write('.');
      }
      if (status !== 'Survived' && status !== 'NoCoverage' && status !== 'Timeout') return;
      counts[status === 'Timeout' ? 'timedOut' : 'survived'] += 1;
      print(`\n${status}: ${describeMutant(mutant, sources.get(mutant.fileName) ?? '')}`);
    },
    onMutationTestReportReady(): void {
      const total = counts.killed + counts.timedOut + counts.survived;
      const share = total === 0 ? 0 : (100 * counts.killed) / total;
      print(
        `\n${total} of ${counts.all} mutants: ${counts.killed} killed (${share.toFixed(1)} %), ${counts.survived} survived`,
      );
      print(
        `${counts.timedOut} timed out, because they hang or because the machine is busy. --resume tries them again.`,
      );
    },
  };
}

function describeMutant({ fileName, location, mutatorName, replacement }: Mutant, source: string): string {
  const { start, end } = location;
  const lines = source.split('\n');
  const original = lines.slice(start.line - 1, end.line).join('\n');
  const tail = (lines[end.line - 1] ?? '').slice(end.column - 1);
  const mutated = original.slice(0, start.column - 1) + replacement + tail;
  const [before, after] = [original, mutated].map((text) => text.trim().replaceAll(/\s*\n\s*/g, ' '));
  return `${path.relative(process.cwd(), fileName)}:${start.line}:${start.column} ${mutatorName}\n  - ${before}\n  + ${after}`;
}

export const strykerPlugins = [
  { kind: 'Ignore', name: 'log-calls', value: logCalls },
  { kind: 'Checker', name: 'sample', factory: createSample },
  { kind: 'Reporter', name: 'survivors', factory: createReporter },
];
