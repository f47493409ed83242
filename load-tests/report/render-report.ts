import { jsonLines, type StoredRun } from '../run/run-folder/run-folder.ts';
import { type RunSummary, summarizeRun, type SummaryOptions } from '../run/statistics/summarize-run.ts';
import { csvOfRows } from './csv.ts';
import type { Comparison } from './lab/compare-runs.ts';
import { cellRows, labReport } from './lab/sections.ts';
import { resultJson, resultRows } from './load/data.ts';
import { type LoadResult, loadResultOf } from './load/result.ts';
import { loadReport } from './load/sections.ts';
import { markdownStudyReport, studyRows, terminalLoadReport, terminalStudyReport } from './load/study-formats.ts';
import { type StudyResult, studyResultOf } from './load/study-result.ts';
import type { Markup } from './markup.ts';
import { markdownLayout, type TerminalLayout, terminalLayout } from './text.ts';

export const reportFormats = ['html', 'md', 'csv', 'jsonl'] as const;
export type ReportFormat = (typeof reportFormats)[number];

const MAX_CHART_NAME_LENGTH = 120;

/** Not imported statically, because loading the chart library takes half a second. */
const pages = () => import('./html.ts');

type Files = Record<string, string>;
type Formats<Result> = Readonly<Record<ReportFormat, (result: Result) => Files | Promise<Files>>>;

const labFormats: Formats<RunSummary> = {
  html: async (summary) => filesOf((await pages()).htmlLabReport(summary)),
  md: (summary) => ({ 'report.md': markdownLayout(labReport(summary)) }),
  csv: (summary) => ({ 'cells.csv': csvOfRows(cellRows(summary)) }),
  jsonl: (summary) => ({ 'cells.jsonl': jsonLines(summary.cells) }),
};

const loadFormats: Formats<LoadResult> = {
  html: async (result) => filesOf((await pages()).htmlLoadReport(result)),
  md: (result) => ({ 'report.md': markdownLayout(loadReport(result)) }),
  csv: (result) => ({ 'result.csv': csvOfRows(resultRows(result)) }),
  jsonl: (result) => ({ 'result.json': `${resultJson(result)}\n` }),
};

const studyFormats: Formats<StudyResult> = {
  html: async (study) => filesOf((await pages()).htmlStudyReport(study)),
  md: (study) => ({ 'report.md': markdownStudyReport(study) }),
  csv: (study) => ({ 'result.csv': csvOfRows(studyRows(study)) }),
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
  return (await pages()).htmlComparison(comparison).markup;
}

/** The lab leaves out the tables that its page folds away. */
export function terminalReport(run: StoredRun, options: SummaryOptions & TerminalLayout = {}): string {
  if (run.questions !== undefined) return terminalStudyReport(studyResultOf(run), options);
  if (run.plan.load !== undefined) return terminalLoadReport(loadResultOf(run), options);
  const report = labReport(summarizeRun(run, options));
  return terminalLayout({ ...report, sections: report.sections.filter(({ isFolded }) => !isFolded) }, options);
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
