/** Compares the cells of two runs that have the same settings. Pure. */
import { CommandError } from '@seatlog/runtime';
import { differenceOf, differs } from '@seatlog/view-contracts/noise';
import { hasWaiting } from '../../run/plan/simulated-waiting.ts';
import type { Run } from '../../run/run-folder/attempt.ts';
import { isLatency, isSpeed } from '../../run/statistics/attempt-figures.ts';
import type { Cell, Figure } from '../../run/statistics/cell.ts';
import { MIN_ROUNDS } from '../../run/statistics/difference.ts';
import { type RunSummary, summarizeRun } from '../../run/statistics/summarize-run.ts';
import {
  capitalize,
  cellLabel,
  describeCommit,
  figureLabel,
  formatComparison,
  formatFigure,
  listOf,
  plural,
  simulationNotes,
} from '../labels.ts';
import { hasRows, type Report, type Section, type Table } from '../report.ts';
import { terminalLayout } from '../text.ts';
import { outcomeText, shownVerdicts } from './sections.ts';

export interface Comparison {
  readonly before: RunSummary;
  /** Has only the matched cells. The ratios and words of their figures refer to the earlier run. */
  readonly after: RunSummary;
  /** The cells of the earlier run, by the name of the later cell. */
  readonly earlierCells: ReadonlyMap<string, Cell>;
  readonly headline: string;
  readonly notes: readonly string[];
}

/** With `anyway`, speeds are compared even if the runs are too noisy or were measured under different conditions. */
export function compareRuns(earlier: Run, later: Run, { anyway = false } = {}): Comparison {
  const before = summarizeRun(earlier, { showAnyway: anyway });
  const after = summarizeRun(later, { showAnyway: anyway });
  const pairs = matchCells(before, after);
  const changed = [...new Set(pairs.flatMap(([a, b]) => changedSettings(a.settings, b.settings)))];
  const obstacles = [
    before.plan.fingerprint.cpu !== after.plan.fingerprint.cpu && 'the CPUs differ',
    before.plan.fingerprint.cores !== after.plan.fingerprint.cores && 'the numbers of cores differ',
    before.plan.fingerprint.node !== after.plan.fingerprint.node && 'the Node.js releases differ',
    changed.includes('durability') && 'the durability settings differ',
    [before, after].some(({ grade }) => grade.name === 'worthless') && 'a run is too noisy to compare',
  ].filter((obstacle) => obstacle !== false);
  const ratesDiffer = pairs.some(([a, b]) => a.attempts[0]?.rate !== b.attempts[0]?.rate);
  const dependsOnRate = (name: string): boolean => isLatency(name) || name === 'ratePerSecond';
  const isOfWaiting = (name: string): boolean => isLatency(name) && hasWaiting(pairs.map(([, cell]) => cell.settings));
  const mainFigures = after.mainFigures
    .filter((name) => pairs.some(([a, b]) => name in a.figures && name in b.figures))
    .filter(
      (name) =>
        anyway ||
        !isSpeed(name) ||
        ((obstacles.length === 0 || isOfWaiting(name)) && !(ratesDiffer && dependsOnRate(name))),
    );
  const noise = Object.fromEntries(
    mainFigures.map((name) => [name, Math.max(before.noise[name] ?? 0, after.noise[name] ?? 0)]),
  );
  const cells = pairs.map(([a, b]): Cell => {
    const figures = mainFigures.flatMap((name) => {
      const from = a.figures[name];
      const to = b.figures[name];
      return from && to
        ? [[name, compareFigures(name, from, to, noise[name] ?? 0, pairs.length * mainFigures.length)] as const]
        : [];
    });
    return { ...b, figures: Object.fromEntries(figures) };
  });
  const unmatched = before.cells.length + after.cells.length - 2 * pairs.length;
  const hint = anyway ? '' : ' Use --anyway to see them.';
  const notes = [
    `Before: ${before.plan.run}, ${describeCommit(before.plan.fingerprint)}, ${before.grade.name}.`,
    `After: ${after.plan.run}, ${describeCommit(after.plan.fingerprint)}, ${after.grade.name}.`,
    obstacles.length > 0 && `Speeds are not comparable, because ${listOf(obstacles, 'and')}.${hint}`,
    ratesDiffer && `Latencies are not comparable, because the runs offered different rates.${hint}`,
    changed.length > 0 && `The runs differ in ${listOf(changed, 'and')}.`,
    ...simulationNotes(before, after),
    unmatched > 0 && `The comparison omits ${plural(unmatched, 'cell')} that only one run has.`,
    Math.min(before.plan.rounds, after.plan.rounds) < MIN_ROUNDS &&
      `A difference can only be shown with at least ${MIN_ROUNDS} rounds.`,
  ].filter((note) => note !== false);
  const earlierCells = new Map(pairs.map(([a, b]) => [b.cell, a]));
  return {
    before,
    after: { ...after, cells, mainFigures, noise },
    earlierCells,
    headline: headlineOf(pairs, cells),
    notes,
  };
}

type Pair = readonly [before: Cell, after: Cell];

function matchCells(before: RunSummary, after: RunSummary): readonly Pair[] {
  const dimensions = [...before.plan.dimensions, ...after.plan.dimensions];
  const pairs = after.cells.flatMap((cell): Pair[] => {
    const match = before.cells.find(({ settings }) =>
      dimensions.every(({ name }) => settings[name] === cell.settings[name]),
    );
    return match === undefined ? [] : [[match, cell]];
  });
  if (pairs.length > 0 && before.plan.level === after.plan.level) return pairs;
  throw new CommandError(
    `${before.plan.run} and ${after.plan.run} have no cell with the same settings. To repeat the first run: ${before.plan.command}`,
  );
}

const changedSettings = <Some extends object>(before: Some, after: Some): (keyof Some)[] =>
  (Object.keys({ ...before, ...after }) as (keyof Some)[]).filter((name) => before[name] !== after[name]);

/** Two runs have no rounds in common, so the range contains the ratios of all pairs of attempts. */
function compareFigures(name: string, before: Figure, after: Figure, noise: number, questions: number): Figure {
  if (Math.min(before.repeats, after.repeats) < MIN_ROUNDS)
    return {
      ...after,
      toBaseline: null,
      word: before.median === after.median ? 'no difference shown' : 'too few attempts',
    };
  const ratios = [after.median / before.median, after.low / before.high, after.high / before.low] as const;
  // A share of all attempts has no values of its own, and stands for each of them.
  const samplesOf = ({ values, repeats, median }: Figure): readonly number[] =>
    values.length > 0 ? values : Array.from({ length: repeats }, () => median);
  // The lab also asks about differences that no buyer would feel, so only the noise between its twins is tolerated.
  const difference = differenceOf(name, samplesOf(before), samplesOf(after), {
    questions,
    tolerance: noise,
    min: 0,
  });
  const word = !differs(difference) ? 'no difference shown' : after.median > before.median ? 'higher' : 'lower';
  return { ...after, toBaseline: before.median > 0 ? ratios : null, word };
}

function headlineOf(pairs: readonly Pair[], cells: readonly Cell[]): string {
  const names = shownVerdicts(cells).filter((name) => name !== 'undecided');
  const signature = ({ verdict }: Cell): string => names.map((name) => Math.sign(verdict[name]?.found ?? -1)).join();
  const changed = pairs.filter(([a, b]) => signature(a) !== signature(b)).length;
  const verdicts = changed === 0 ? 'The verdicts are the same.' : `The verdict changed in ${plural(changed, 'cell')}.`;
  const figures = cells.flatMap((cell) => Object.values(cell.figures));
  if (figures.length === 0) return `${verdicts} Speeds were not compared.`;
  if (pairs.flat().some(({ attempts }) => attempts.length < MIN_ROUNDS))
    return `${verdicts} There are too few attempts to compare all figures.`;
  const different = figures.filter(({ word }) => word !== 'no difference shown').length;
  return `${verdicts} ${different || 'None'} of ${plural(figures.length, 'figure')} changed by more than the noise.`;
}

function verdictChanges({ after, earlierCells }: Comparison): Table {
  const names = shownVerdicts(after.cells);
  const rows = after.cells.map((cell) => [
    cellLabel(after.plan, cell),
    ...names.map((name) => `${outcomeText(earlierCells.get(cell.cell) ?? cell, name)} → ${outcomeText(cell, name)}`),
  ]);
  return names.length === 0 ? [] : [['cell', ...names], ...rows];
}

function figureChanges({ after: { plan, cells, mainFigures }, earlierCells }: Comparison): Section[] {
  const row = (label: string, { cell, figures }: Cell, name: string): string[] => [
    label,
    ...[earlierCells.get(cell)?.figures[name], figures[name]].map((figure) =>
      figure ? formatFigure(name, figure) : '–',
    ),
    figures[name] === undefined ? '' : formatComparison(figures[name]),
  ];
  const section = (title: string, key: string, rows: Table): Section => ({
    title: capitalize(title),
    guide: '',
    table: [[key, 'before', 'after', 'difference'], ...rows],
  });
  return cells.length < mainFigures.length
    ? cells.map((cell) =>
        section(
          `with ${cellLabel(plan, cell)}`,
          'figure',
          mainFigures.map((name) => row(figureLabel(name), cell, name)),
        ),
      )
    : mainFigures.map((name) =>
        section(
          figureLabel(name),
          'cell',
          cells.map((cell) => row(cellLabel(plan, cell), cell, name)),
        ),
      );
}

export function comparisonReport(comparison: Comparison): Pick<Report, 'verdict' | 'sections' | 'conditions'> {
  const verdicts = {
    title: 'Verdicts',
    guide: 'Totals of all attempts, before and after.',
    table: verdictChanges(comparison),
  };
  return {
    verdict: [comparison.headline, ...comparison.notes],
    sections: [verdicts, ...figureChanges(comparison)].filter(hasRows),
    conditions: [],
  };
}

/** A comparison neither passes nor fails, so it has no mark. */
export const terminalComparison = (comparison: Comparison): string =>
  terminalLayout({ ...comparisonReport(comparison), mark: '' }).trimStart();
