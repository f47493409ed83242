/** The results as tables of text. The first row of a table has the names of the columns. */
import { terminalText } from '@seatlog/runtime';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { isSpeed } from '../engine/statistics/attempt-figures.ts';
import type { Cell } from '../engine/statistics/cell.ts';
import { median } from '../engine/statistics/median.ts';
import { sum } from '../engine/statistics/sum.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { type VerdictName, verdictNames } from '../engine/verdict.ts';
import { figureLabel, formatComparison, formatFigure, formatNumber, formatOutcome, formatPercent } from './labels.ts';

export type Table = readonly (readonly string[])[];

/** Includes `undecided` only if anything is. */
export function shownVerdicts(cells: readonly Cell[]): readonly VerdictName[] {
  return verdictNames.filter((name) =>
    cells.some(({ verdict }) => name in verdict && (name !== 'undecided' || verdict.undecided?.found !== 0)),
  );
}

export function checkedAttempts(cell: Cell, name: VerdictName): number {
  return cell.attempts.filter(({ verdict }) => name in verdict).length;
}

export function outcomeText(cell: Cell, name: VerdictName): string {
  const outcome = cell.verdict[name];
  if (name === 'undecided') return formatOutcome(outcome).replace('✗', '?').replace('✓ ', '');
  const attempts = checkedAttempts(cell, name);
  const frequency = outcome?.attemptsWithAny && attempts > 1 ? ` in ${outcome.attemptsWithAny} of ${attempts}` : '';
  return `${formatOutcome(outcome)}${frequency}${outcome?.asExpected === false ? ', unexpected' : ''}`;
}

function tableOfCells({ plan, cells }: RunSummary, header: readonly string[], rowOf: (cell: Cell) => string[]): Table {
  const names = plan.dimensions.map(({ name }) => name);
  const rows = cells.map((cell) => [...names.map((name) => String(cell.settings[name] ?? 'default')), ...rowOf(cell)]);
  return [[...names, ...header], ...rows];
}

export function verdictTable(summary: RunSummary, names = shownVerdicts(summary.cells)): Table {
  if (names.length === 0) return [];
  return tableOfCells(summary, ['records', ...names], (cell) => [
    formatNumber(cell.verdict.lost?.examined ?? 0),
    ...names.map((name) => outcomeText(cell, name)),
  ]);
}

/** Has a column that compares the first figure with the baseline. It comes first unless the numbers are quotable. */
export function figureTable(summary: RunSummary): Table {
  const { mainFigures, cells, grade } = summary;
  const [first] = mainFigures;
  if (first === undefined) return [];
  const isCompared = cells.some(({ figures }) => figures[first]?.toBaseline);
  const withComparison = (values: string[], comparison: string): string[] =>
    isCompared ? values.toSpliced(grade.name === 'quotable' || !isSpeed(first) ? 1 : 0, 0, comparison) : values;
  const header = withComparison(mainFigures.map(figureLabel), `${figureLabel(first)} against baseline`);
  return tableOfCells(summary, header, (cell) =>
    withComparison(
      mainFigures.map((name) => (name in cell.figures ? formatFigure(name, cell.figures[name]) : whyMissing(cell))),
      cell.figures[first] === undefined ? '' : formatComparison(cell.figures[first]),
    ),
  );
}

/** All figures of a single cell. With `isBrief`, a zero is only listed if it is good news. */
export function figureRows({ cells: [cell] }: RunSummary, { isBrief = false } = {}): Table {
  return Object.entries(cell?.figures ?? {})
    .filter(([name, { high }]) => !isBrief || high > 0 || name === 'dropped' || name === 'maxLag')
    .map(([name, figure]) => [figureLabel(name), formatFigure(name, figure)]);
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

export function whyMissing({ attempts }: Cell): string {
  return attempts.some(({ saturated, rate }) => saturated === true && rate !== 'max') ? 'saturated' : '–';
}

/** Returns the median CPU time per 1,000 records of each process, the largest first. */
export function cpuByProcess(attempts: readonly Attempt[]): readonly (readonly [process: string, ms: number])[] {
  const times = attempts.flatMap(({ cpuMsPerThousand }) => Object.entries(cpuMsPerThousand));
  return [...Map.groupBy(times, ([process]) => process)]
    .map(([process, ofProcess]) => [process, median(ofProcess.map(([, ms]) => ms))] as const)
    .sort(([, a], [, b]) => b - a);
}

export function cpuTable({ timedAttempts }: RunSummary): Table {
  const times = cpuByProcess(timedAttempts);
  const total = sum(times.map(([, ms]) => ms));
  const rows = times.map(([process, ms]) => [process, `${formatNumber(ms)} ms`, formatPercent(ms / total)]);
  return total === 0 ? [] : [['process', figureLabel('cpuMsPerThousand'), 'share'], ...rows];
}

export function alignedText(cells: Table): string {
  const table = cells.map((row) => row.map(terminalText));
  const widths = (table[0] ?? []).map((_, column) => Math.max(...table.map((row) => row[column]?.length ?? 0)));
  return table
    .map((row) => `  ${row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('  ')}`.trimEnd())
    .join('\n');
}

/** Returns the text as one line that has no HTML, links, emphasis or column borders. */
export function markdownText(text: string): string {
  return terminalText(text)
    .replaceAll(/[\\`*|]|~(?=\S)|\](?=[([])|&(?=#?\w)|(?<![\p{L}\p{N}])_/gu, '\\$&')
    .replaceAll(/<(?=[a-z/!?])/gi, '&lt;');
}

export function markdownTable([header, ...rows]: Table): string {
  if (header === undefined) return '';
  return [header, header.map(() => '---'), ...rows].map((row) => `| ${row.map(markdownText).join(' | ')} |`).join('\n');
}

export function paragraphs(...texts: readonly (string | null)[]): string {
  return texts.filter((text) => text !== null && text !== '').join('\n\n');
}

export function bullets(texts: readonly (string | null)[]): string {
  return texts.flatMap((text) => (text === null ? [] : [`- ${text}`])).join('\n');
}

export function markdownBullets(texts: readonly (string | null)[]): string {
  return bullets(texts.map((text) => text && markdownText(text)));
}

export function markdownCode(line: string): string {
  return `\`\`\`\n${terminalText(line)}\n\`\`\``;
}
