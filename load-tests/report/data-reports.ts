/** The formats for other programs. */
import { stringify } from 'csv-stringify/sync';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { verdictNames } from '../engine/verdict.ts';
import { simulatedIn } from './labels.ts';

/** One row per cell. */
export function csvReport(summary: RunSummary): string {
  const { plan, cells } = summary;
  const isSimulated = simulatedIn(summary) !== null;
  const dimensions = plan.dimensions.map(({ name }) => name);
  const names = [...new Set(cells.flatMap(({ figures }) => Object.keys(figures)))];
  const header = [
    'run',
    'cell',
    ...dimensions,
    'grade',
    'attempts',
    ...verdictNames,
    ...names.flatMap((name) => [name, `${name}Low`, `${name}High`]),
    ...(isSimulated ? ['simulated'] : []),
  ];
  const rows = cells.map(({ run, cell, settings, grade, attempts, verdict, figures }) => [
    run,
    cell,
    ...dimensions.map((name) => settings[name]),
    grade,
    attempts.length,
    ...verdictNames.map((name) => verdict[name]?.found),
    ...names.flatMap((name) => [figures[name]?.median, figures[name]?.low, figures[name]?.high]),
    ...(isSimulated ? [simulatedIn({ plan: { ...plan, cells: [{ cell, settings }] }, attempts })] : []),
  ]);
  return csvText([header, ...rows]);
}

/** RFC 4180. Unknown values are empty, never 0. Text never begins like a formula. */
export function csvText(rows: unknown[][]): string {
  // Configs are text, but -1 is a number to a spreadsheet too. Some spreadsheets split at semicolons.
  const cast = { string: (value: string) => ({ value, escape_formulas: !/^-\d+$/.test(value) }) };
  return stringify(rows, { record_delimiter: 'windows', quoted_match: /[;\r\n]/, cast });
}

/** Returns the attempt with the median latency. Its quantiles and its series belong together, unlike their medians. */
export function typicalAttempt({ timedAttempts }: RunSummary, cell: string): Attempt | undefined {
  const p50 = ({ latencyMs }: Attempt): number => latencyMs.fromSchedule?.p50 ?? 0;
  const sorted = timedAttempts.filter((attempt) => attempt.cell === cell).sort((a, b) => p50(a) - p50(b));
  return sorted[Math.floor(sorted.length / 2)];
}
