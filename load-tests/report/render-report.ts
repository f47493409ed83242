import { jsonLines, type StoredRun } from '../engine/run-folder/run-folder.ts';
import { type RunSummary, summarizeRun, type SummaryOptions } from '../engine/statistics/summarize-run.ts';
import type { Comparison } from './compare-runs.ts';
import { csvReport } from './data-reports.ts';
import { resultCsv, resultJson } from './load/data.ts';
import { type LoadResult, loadResultOf } from './load/result.ts';
import { type StudyResult, studyResultOf } from './load/study-result.ts';
import { markdownStudyReport, studyCsv } from './load/study-formats.ts';
import { markdownLoadReport } from './load/text.ts';
import type { Markup } from './markup.ts';
import { markdownReport } from './text-reports.ts';

export const reportFormats = ['html', 'md', 'csv', 'jsonl'] as const;
export type ReportFormat = (typeof reportFormats)[number];

const MAX_CHART_NAME_LENGTH = 120;

/** Not imported statically, because loading the chart library takes half a second. */
const labPages = () => import('./html-report.ts');
const loadPages = () => import('./load/html.ts');

type Files = Record<string, string>;
type Formats<Result> = Readonly<Record<ReportFormat, (result: Result) => Files | Promise<Files>>>;

const labFormats: Formats<RunSummary> = {
  html: async (summary) => filesOf((await labPages()).htmlReport(summary)),
  md: (summary) => ({ 'report.md': markdownReport(summary) }),
  csv: (summary) => ({ 'cells.csv': csvReport(summary) }),
  jsonl: (summary) => ({ 'cells.jsonl': jsonLines(summary.cells) }),
};

const loadFormats: Formats<LoadResult> = {
  html: async (result) => filesOf((await loadPages()).htmlLoadReport(result)),
  md: (result) => ({ 'report.md': markdownLoadReport(result) }),
  csv: (result) => ({ 'result.csv': resultCsv(result) }),
  jsonl: (result) => ({ 'result.json': `${resultJson(result)}\n` }),
};

const studyFormats: Formats<StudyResult> = {
  html: async (study) => filesOf((await loadPages()).htmlStudyReport(study)),
  md: (study) => ({ 'report.md': markdownStudyReport(study) }),
  csv: (study) => ({ 'result.csv': studyCsv(study) }),
  jsonl: (study) => ({ 'result.json': `${resultJson(study)}\n` }),
};

/** Returns the contents of the files of a format, by their paths in the folder of the run. */
export async function renderReport(run: StoredRun, format: ReportFormat, options: SummaryOptions = {}): Promise<Files> {
  if (run.questions !== undefined) return studyFormats[format](studyResultOf(run));
  if (run.plan.load !== undefined) return loadFormats[format](loadResultOf(run));
  return labFormats[format](summarizeRun(run, options));
}

function filesOf({ markup, charts = [] }: Markup): Files {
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
  folder: { read(): StoredRun; write(file: string, text: string): void },
  options: SummaryOptions & { readonly formats?: readonly ReportFormat[] | undefined } = {},
): Promise<readonly string[]> {
  const { formats = reportFormats } = options;
  const run = folder.read();
  const rendered = await Promise.all(formats.map((format) => renderReport(run, format, options)));
  const files = rendered.flatMap((ofFormat) => Object.entries(ofFormat));
  for (const [file, content] of files) folder.write(file, content);
  return files.map(([file]) => file);
}
