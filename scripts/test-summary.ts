// The last lines of a run of the tests: failures, skipped tests, rules without a test that passed, and the counts.

export interface TestResult {
  /** The same in every run of a checkout. */
  readonly id: string;
  readonly file: string;
  /** With the names of its suites. */
  readonly name: string;
  readonly state: 'passed' | 'failed' | 'skipped';
  /** The message of a failure. */
  readonly error?: string | undefined;
  /** Has the tag `long`. */
  readonly isLong?: boolean;
  /** What to install, if the test was skipped because the machine lacks something. */
  readonly remedy?: string | undefined;
}

export interface RuleCheck {
  readonly ids: readonly string[];
  /** Whether a rule may stay untested because the machine lacks what its tests need. */
  readonly excusesMachine: boolean;
}

export interface Summary {
  readonly text: string;
  readonly hasPassed: boolean;
}

export interface FileDuration {
  readonly file: string;
  /** With the time of its imports. */
  readonly ms: number;
}

const MAX_NAMES_PER_REASON = 5;
const SLOWEST_FILES = 20;
const LEFT_OUT =
  'LEFT OUT to save time: the tests with the tag `long`, which include most system tests.\n' +
  '  `npm run test:all` runs every test. `npm run test:rest` runs only those that were left out.';

/** Returns the ids of the rules in the tables of rules.md. */
export function ruleIdsIn(page: string): string[] {
  return page.match(/(?<=^\| )[A-Z]\d+(?= \|)/gm) ?? [];
}

/** Joins the results of two runs, of which each has skipped the tests of the other. */
export function joinResults(earlier: readonly TestResult[], later: readonly TestResult[]): TestResult[] {
  const byId = new Map(earlier.map((result) => [result.id, result]));
  for (const result of later) {
    if ((byId.get(result.id)?.state ?? 'skipped') === 'skipped') byId.set(result.id, result);
  }
  return [...byId.values()];
}

/** Without `rules`, the run is only a selection of the tests, so that most reasons for skipping are not worth a line. */
export function summarize(results: readonly TestResult[], rules?: RuleCheck): Summary {
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ state }) => state);
  const untested = rules === undefined ? [] : untestedRules(results, rules);
  const failures = [
    ...failed.map(({ file, name, error }) => `FAILED: ${file} ${name}\n  ${error}`),
    ...untested.map((id) => `FAILED: rule ${id} has no test that ran and passed, with ${id} in its title`),
  ];
  const worthNaming = skipped.filter(({ remedy }) => remedy !== undefined || rules !== undefined);
  const counts = `${passed.length} passed, ${failures.length} failed, ${skipped.length} skipped`;
  return { text: [...describeSkipped(worthNaming), ...failures, counts].join('\n'), hasPassed: failures.length === 0 };
}

/** The tests that are left to a later run do not count as skipped. That run also checks the rules. */
export function summarizeQuickRun(results: readonly TestResult[]): Summary {
  const selected = results.filter(({ isLong, state }) => !isLong || state !== 'skipped');
  const { text, hasPassed } = summarize(selected, { ids: [], excusesMachine: true });
  const lines = text.split('\n');
  return { text: lines.toSpliced(-1, 0, LEFT_OUT).join('\n'), hasPassed };
}

export function describeSlowest(files: readonly FileDuration[]): string {
  const slowest = files.toSorted((left, right) => right.ms - left.ms).slice(0, SLOWEST_FILES);
  const lines = slowest.map(({ file, ms }) => `${(ms / 1000).toFixed(1).padStart(8)} s  ${file}`);
  return [`The ${lines.length} slowest files:`, ...lines].join('\n');
}

function untestedRules(results: readonly TestResult[], { ids, excusesMachine }: RuleCheck): string[] {
  const counts = ({ state, remedy }: TestResult): boolean =>
    state === 'passed' || (excusesMachine && remedy !== undefined);
  const words = new Set(results.filter(counts).flatMap(({ name }) => name.split(/\W+/)));
  return ids.filter((id) => !words.has(id));
}

function describeSkipped(skipped: readonly TestResult[]): string[] {
  const byReason = Map.groupBy(skipped, ({ remedy }) => remedy ?? 'Their files say why.');
  return [...byReason].flatMap(([reason, tests]) => [
    `SKIPPED ${tests.length} ${tests.length === 1 ? 'test' : 'tests'}. ${reason}`,
    ...(tests.length <= MAX_NAMES_PER_REASON
      ? tests.map(({ file, name }) => `  ${file} ${name}`)
      : new Set(tests.map(({ file }) => `  ${file}`))),
  ]);
}
