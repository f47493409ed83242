/** A kept run is a small copy of a run, next to the page that shows its figures. Pure. */
import { CommandError } from '@seatlog/runtime';
import { planFile } from '../../run/plan/plan.ts';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import { figureOf } from '../../run/statistics/attempt-figures.ts';
import { type RunSummary, summarizeRun } from '../../run/statistics/summarize-run.ts';
import { plural, simulatedIn } from '../labels.ts';
import { markdownBullets, markdownCode, markdownTable, markdownText, paragraphs } from '../text.ts';
import { damageAndFigureTable } from './sections.ts';
import { caveats, gradeSentences, problems, verdictHeadline } from './verdict.ts';

export const MAX_KEPT_BYTES = 300_000;
const KEPT_EXAMPLES = 2;
const BEGIN = '<!-- figures -->';
const END = '<!-- /figures -->';

/** Returns the files by name. If they are too large, only the first round keeps its series and details. */
export function keptFiles({ plan, attempts, capacities }: Run): Readonly<Record<string, string>> {
  for (const detailedRounds of [Infinity, 1, 0]) {
    const kept = attempts.map((attempt) => (attempt.round > detailedRounds ? withoutDetails(attempt) : attempt));
    const files = {
      'plan.json': planFile(plan),
      'capacities.json': compactLine(capacities),
      'attempts.jsonl': kept.map(compactLine).join(''),
    };
    if (Buffer.byteLength(Object.values(files).join('')) < MAX_KEPT_BYTES) return files;
  }
  throw new CommandError(
    `${plan.run} does not fit into ${MAX_KEPT_BYTES / 1000} kB. Keep a run with fewer cells or rounds.`,
  );
}

function withoutDetails(attempt: Attempt): Attempt {
  const maxLag = figureOf(attempt, 'maxLag');
  const figures = maxLag === undefined ? attempt.figures : { ...attempt.figures, maxLag };
  return { ...attempt, figures, series: [], details: undefined };
}

function compactLine(data: unknown): string {
  const line = JSON.stringify(data, (key, value: unknown) => {
    if (key === 'histogram') return undefined;
    if (key === 'examples' && Array.isArray(value)) return value.slice(0, KEPT_EXAMPLES);
    return typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(5)) : value;
  });
  return `${line}\n`;
}

/** Replaces what is between the markers of a page with the figures of the run. Appends them if there are no markers. */
export function pageWithFigures(page: string, run: Run): string {
  const figures = `${BEGIN}\n\n${markdownFigures(summarizeRun(run))}\n\n${END}`;
  const markers = new RegExp(`${BEGIN}.*?${END}`, 's');
  return markers.test(page) ? page.replace(markers, () => figures) : `${page}\n${figures}\n`;
}

/**
 * What a page in `load-tests/experiments` shows of its run. Its index says what holds for every run. The date and
 * the commit stay in `plan.json`.
 */
export function markdownFigures(summary: RunSummary): string {
  const { command, fingerprint } = summary.plan;
  const { text, detail } = verdictHeadline(summary);
  const simulated = simulatedIn(summary);
  return paragraphs(
    markdownCode(command.replace(/^npx /, '')),
    `**${markdownText(text)}** ${markdownText(detail)}`,
    markdownTable(damageAndFigureTable(summary)),
    markdownBullets([
      ...problems(summary),
      ...(simulated === null ? [] : [`Simulated: ${simulated}.`]),
      ...gradeSentences(summary, { isBrief: true }),
      ...caveats(summary),
      `Machine: ${plural(fingerprint.cores, 'core')} (${fingerprint.cpu}).`,
    ]),
  );
}
