import type { Run } from '../engine/run-folder/attempt.ts';
import { jsonLines } from '../engine/run-folder/run-folder.ts';
import { type RunSummary, summarizeRun, type SummaryOptions } from '../engine/statistics/summarize-run.ts';
import type { Comparison } from './compare-runs.ts';
import { csvReport } from './data-reports.ts';
import { resultCsv, resultJson } from './load/data.ts';
import { loadResultOf } from './load/result.ts';
import { markdownLoadReport } from './load/text.ts';
import type { Markup } from './markup.ts';
import { markdownReport } from './text-reports.ts';

export const reportFormats = ['html', 'md', 'csv', 'jsonl'] as const;
export type ReportFormat = (typeof reportFormats)[number];

const MAX_CHART_NAME_LENGTH = 120;

/** Not imported statically, because loading the chart library takes half a second. */
const labPages = () => import('./html-report.ts');
const loadPages = () => import('./load/html.ts');

/** Returns the contents of the files of a format, by their paths in the folder of the run. */
export async function renderReport(summary: RunSummary, format: ReportFormat): Promise<Record<string, string>> {
  const result = summary.plan.load && loadResultOf(summary);
  switch (format) {
    case 'html':
      return filesOf(result ? (await loadPages()).htmlLoadReport(result) : (await labPages()).htmlReport(summary));
    case 'md':
      return { 'report.md': result ? markdownLoadReport(result) : markdownReport(summary) };
    case 'csv':
      return result ? { 'result.csv': resultCsv(result) } : { 'cells.csv': csvReport(summary) };
    case 'jsonl':
      return result ? { 'result.json': `${resultJson(result)}\n` } : { 'cells.jsonl': jsonLines(summary.cells) };
  }
}

function filesOf({ markup, charts = [] }: Markup): Record<string, string> {
  const nameOf = (title: string): string =>
    title
      .toLowerCase()
      .replaceAll(/[^a-z\d]+/g, '-')
      .slice(0, MAX_CHART_NAME_LENGTH);
  return {
    'report.html': markup,
    ...Object.fromEntries(charts.map(({ title, svg }) => [`charts/${nameOf(title)}.svg`, svg])),
  };
}

export async function renderComparison(comparison: Comparison): Promise<string> {
  return (await labPages()).htmlComparison(comparison);
}

/** Writes all formats by default, and returns the paths of the files in the folder. */
export async function writeReports(
  folder: { read(): Run; write(file: string, text: string): void },
  options: SummaryOptions & { readonly formats?: readonly ReportFormat[] | undefined } = {},
): Promise<readonly string[]> {
  const { formats = reportFormats } = options;
  const summary = summarizeRun(folder.read(), options);
  const rendered = await Promise.all(formats.map((format) => renderReport(summary, format)));
  const files = rendered.flatMap((ofFormat) => Object.entries(ofFormat));
  for (const [file, content] of files) folder.write(file, content);
  return files.map(([file]) => file);
}
