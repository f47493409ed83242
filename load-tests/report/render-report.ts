import type { Run } from '../engine/run-folder/attempt.ts';
import { jsonLines } from '../engine/run-folder/run-folder.ts';
import { type RunSummary, summarizeRun, type SummaryOptions } from '../engine/statistics/summarize-run.ts';
import type { Comparison } from './compare-runs.ts';
import { csvReport, ombReports } from './data-reports.ts';
import { markdownReport } from './text-reports.ts';

export const reportFormats = ['html', 'md', 'csv', 'jsonl', 'omb'] as const;
export type ReportFormat = (typeof reportFormats)[number];

/** Not imported statically, because loading the chart library takes half a second. */
const loadHtml = () => import('./html-report.ts');

/** Returns the contents of the files of a format, by their names. */
export async function renderReport(summary: RunSummary, format: ReportFormat): Promise<Record<string, string>> {
  switch (format) {
    case 'html':
      return { 'report.html': (await loadHtml()).htmlReport(summary) };
    case 'md':
      return { 'report.md': markdownReport(summary) };
    case 'csv':
      return { 'cells.csv': csvReport(summary) };
    case 'jsonl':
      return { 'cells.jsonl': jsonLines(summary.cells) };
    case 'omb':
      return ombReports(summary);
  }
}

export async function renderComparison(comparison: Comparison): Promise<string> {
  return (await loadHtml()).htmlComparison(comparison);
}

/** Writes all formats except `omb` by default, and returns the names of the files. */
export async function writeReports(
  folder: { read(): Run; write(file: string, text: string): void },
  options: SummaryOptions & { readonly formats?: readonly ReportFormat[] | undefined } = {},
): Promise<readonly string[]> {
  const { formats = ['html', 'md', 'csv', 'jsonl'] } = options;
  const summary = summarizeRun(folder.read(), options);
  const rendered = await Promise.all(formats.map((format) => renderReport(summary, format)));
  const files = rendered.flatMap((ofFormat) => Object.entries(ofFormat));
  for (const [file, content] of files) folder.write(file, content);
  return files.map(([file]) => file);
}
