/** The report of a run of the lab, and its tables. Pure. */
import { isSettingName } from '../../run/plan/matrix.ts';
import { settingDefinitions } from '../../run/plan/settings.ts';
import { ExitCode, exitCodeOf } from '../../run/runner/exit-code.ts';
import { isSpeed } from '../../run/statistics/attempt-figures.ts';
import type { Cell } from '../../run/statistics/cell.ts';
import { median } from '../../run/statistics/median.ts';
import type { RunSummary } from '../../run/statistics/summarize-run.ts';
import { type VerdictName, verdictNames } from '../../run/verdict.ts';
import {
  figureLabel,
  formatComparison,
  formatFigure,
  formatNumber,
  formatOutcome,
  formatValue,
  settingText,
  simulatedIn,
} from '../labels.ts';
import { hasRows, type Report, type Section, type Table } from '../report.ts';
import { DAMAGES, conditionsOf, verdictOf } from './verdict.ts';

const MAX_LISTED_ATTEMPTS = 50;

export function labReport(summary: RunSummary): Report {
  const { plan, cells } = summary;
  const exitCode = exitCodeOf(summary);
  const hasFailed = exitCode === ExitCode.UNEXPECTED || exitCode === ExitCode.THRESHOLD;
  const hasDamage = cells.some(({ verdict }) => DAMAGES.some((name) => verdict[name]?.found));
  return {
    mark: hasFailed ? '✗' : exitCode !== ExitCode.OK || hasDamage ? '!' : '✓',
    question: plan.question,
    verdict: verdictOf(summary),
    sections: sectionsOf(summary).filter(hasRows),
    conditions: conditionsOf(summary),
    command: plan.command,
    file: null,
  };
}

function sectionsOf(summary: RunSummary): Section[] {
  const { plan, cells, attempts, capacities, timedAttempts } = summary;
  const terms = plan.dimensions.flatMap(({ name }) =>
    isSettingName(name) ? `\`${name}\`: ${settingDefinitions[name].description}.` : [],
  );
  const steps = (timedAttempts.length > 0 ? capacities : []).flatMap(({ cell, steps: own }) =>
    own.map(({ offeredPerSecond, ackedPerSecond, p99Ms, held }) => [
      ...[cell, formatNumber(offeredPerSecond), formatNumber(ackedPerSecond)],
      held ? formatValue('p99Ms', p99Ms) : 'saturated',
    ]),
  );
  const noisy = attempts.filter(({ status }) => status === 'noisy').slice(0, MAX_LISTED_ATTEMPTS);
  return [
    {
      title: 'What happened to the records',
      guide: `Totals of all attempts. A lost record was reported as written, but is missing afterwards. ${terms.join(' ')}`,
      table: verdictTable(summary),
      keys: plan.dimensions.length,
    },
    {
      title: 'Figures',
      guide:
        'Medians of the attempts, with the lowest and the highest value in brackets. Latencies count from the scheduled time. A p99 needs 1,000 samples in an attempt.',
      table: cells.length > 1 ? figureTable(summary) : allFigures(summary),
      keys: plan.dimensions.length,
    },
    {
      title: 'CPU time by process',
      guide: 'Per 1,000 acknowledged records. It depends less on the number of cores than a rate does.',
      table: cpuTable(summary),
      keys: plan.dimensions.length,
      isFolded: cells.length > 1,
    },
    {
      title: 'Steps of the capacity',
      guide: 'The rate rose until the cell could not reach it.',
      table: [['cell', 'offered/s', 'acknowledged/s', 'p99'], ...steps],
      isFolded: true,
    },
    {
      title: 'What was set aside',
      guide: `Attempts are set aside for signs of noise, never for their result, and their verdicts still count. At most ${MAX_LISTED_ATTEMPTS} are listed.`,
      table: [['attempt', 'cell', 'reason'], ...noisy.map(({ number, cell, why = '' }) => [String(number), cell, why])],
      style: 'text',
      isFolded: true,
    },
  ];
}

/** Includes `undecided` only if anything is. */
export function shownVerdicts(cells: readonly Cell[]): readonly VerdictName[] {
  return verdictNames.filter((name) =>
    cells.some(({ verdict }) => name in verdict && (name !== 'undecided' || verdict.undecided?.found !== 0)),
  );
}

export function outcomeText(cell: Cell, name: VerdictName): string {
  const outcome = cell.verdict[name];
  if (name === 'undecided') return formatOutcome(outcome).replace('✗', '?').replace('✓ ', '');
  const attempts = cell.attempts.filter(({ verdict }) => name in verdict).length;
  const frequency = outcome?.attemptsWithAny && attempts > 1 ? ` in ${outcome.attemptsWithAny} of ${attempts}` : '';
  return `${formatOutcome(outcome)}${frequency}${outcome?.asExpected === false ? ', unexpected' : ''}`;
}

function tableOfCells({ plan, cells }: RunSummary, header: readonly string[], rowOf: (cell: Cell) => string[]): Table {
  const names = plan.dimensions.map(({ name }) => name);
  const rows = cells.map((cell) => [...names.map((name) => settingText(name, cell.settings[name])), ...rowOf(cell)]);
  return [[...names, ...header], ...rows];
}

function verdictTable(summary: RunSummary, names = shownVerdicts(summary.cells)): Table {
  if (names.length === 0) return [];
  return tableOfCells(summary, ['records', ...names], (cell) => [
    formatNumber(cell.verdict.lost?.examined ?? 0),
    ...names.map((name) => outcomeText(cell, name)),
  ]);
}

/** Has a column that compares the first figure with the baseline. It comes first unless the numbers are quotable. */
function figureTable(summary: RunSummary): Table {
  const { mainFigures, cells, grade } = summary;
  const [first] = mainFigures;
  if (first === undefined) return [];
  const isCompared = cells.some(({ figures }) => figures[first]?.toBaseline);
  const withComparison = (values: string[], comparison: string): string[] =>
    isCompared ? values.toSpliced(grade.name === 'quotable' || !isSpeed(first) ? 1 : 0, 0, comparison) : values;
  const header = withComparison(mainFigures.map(figureLabel), `${figureLabel(first)} against baseline`);
  return tableOfCells(summary, header, (cell) =>
    withComparison(
      mainFigures.map((name) => (cell.figures[name] ? formatFigure(name, cell.figures[name]) : whyMissing(cell))),
      cell.figures[first] === undefined ? '' : formatComparison(cell.figures[first]),
    ),
  );
}

/** Of a single cell. A zero is only listed if it is good news. */
function allFigures({ cells: [cell] }: RunSummary): Table {
  const rows = Object.entries(cell?.figures ?? {})
    .filter(([name, { high }]) => high > 0 || name === 'dropped' || name === 'maxLag')
    .map(([name, figure]) => [figureLabel(name), formatFigure(name, figure)]);
  return [['figure', 'value'], ...rows];
}

/** The figures, behind the verdicts that are not an expected zero in every cell. Without figures, all verdicts. */
export function damageAndFigureTable(summary: RunSummary): Table {
  const { plan, cells } = summary;
  const figures = figureTable(summary);
  if (figures.length === 0) return verdictTable(summary);
  const damages = shownVerdicts(cells).filter((name) =>
    cells.some(({ verdict: { [name]: outcome } }) => outcome && (outcome.found !== 0 || outcome.asExpected === false)),
  );
  if (damages.length === 0) return figures;
  return verdictTable(summary, damages).map((row, index) => [
    ...row,
    ...(figures[index] ?? []).slice(plan.dimensions.length),
  ]);
}

function whyMissing({ attempts }: Cell): string {
  return attempts.some(({ saturated, rate }) => saturated === true && rate !== 'max') ? 'saturated' : '–';
}

function cpuTable(summary: RunSummary): Table {
  const { timedAttempts } = summary;
  const processes = [...new Set(timedAttempts.flatMap(({ cpuMsPerThousand }) => Object.keys(cpuMsPerThousand)))];
  if (processes.length === 0) return [];
  return tableOfCells(summary, processes, ({ cell }) =>
    processes.map((process) => {
      const times = timedAttempts.flatMap((one) => (one.cell === cell ? (one.cpuMsPerThousand[process] ?? []) : []));
      return times.length === 0 ? '–' : `${formatNumber(median(times))} ms`;
    }),
  );
}

/** The rows of `cells.csv`, by the names of its columns. */
export function cellRows(summary: RunSummary): Record<string, unknown>[] {
  const { plan, cells } = summary;
  return cells.map(({ run, cell, settings, grade, attempts, verdict, figures }) => ({
    run,
    cell,
    ...Object.fromEntries(plan.dimensions.map(({ name }) => [name, settings[name]])),
    grade,
    attempts: attempts.length,
    ...Object.fromEntries(verdictNames.map((name) => [name, verdict[name]?.found])),
    ...Object.fromEntries(
      Object.entries(figures).flatMap(([name, figure]) => [
        [name, figure.median],
        [`${name}Low`, figure.low],
        [`${name}High`, figure.high],
      ]),
    ),
    ...(simulatedIn(summary) && {
      simulated: simulatedIn({ plan: { ...plan, cells: [{ cell, settings }] }, attempts }),
    }),
  }));
}
