import { terminalLines, terminalText } from '@seatlog/runtime';
import { causeSentences } from '../engine/statistics/cause-sentences.ts';
import { hasFigures, mainAttempt } from '../engine/statistics/load-figures.ts';
import { missedThresholds, type RunSummary } from '../engine/statistics/summarize-run.ts';
import { adviceOf } from './advice/advice.ts';
import { fanTable } from './fan-chart.ts';
import { plural, simulatedIn } from './labels.ts';
import { failureTable, loadFacts, loadFindings, loadNotes, stepTable } from './load-answer.ts';
import { attemptTable, listNotes, roundTable } from './load-values.ts';
import { paceStepTable } from './pace-answer.ts';
import { dateTable, fanStepTable } from './rehearsal-answer.ts';
import {
  caveats,
  describeMachine,
  furtherAnswer,
  gradeSentences,
  type Headline,
  headline,
  problems,
  runNotes,
  verdictHeadline,
} from './sentences.ts';
import { stageTable } from './stage-charts.ts';
import {
  alignedText,
  bullets,
  cpuTable,
  damageAndFigureTable,
  figureRows,
  figureTable,
  markdownTable,
  markdownText,
  paragraphs,
  type Table,
  verdictTable,
} from './tables.ts';

/** The HTML report has all dates of a tour. */
const MAX_DATES = 6;

const symbols: Readonly<Record<Headline['type'], string>> = { clean: '✓', damage: '✗', unexpected: '✗', unknown: '?' };

function headlineText({ text, detail }: Headline, symbol: string): string {
  return `${symbol} ${text}\n  ${detail}`.trimEnd();
}

const loadText = (one: Headline): string => headlineText(one, one.type === 'unknown' ? '!' : symbols[one.type]);

/** `footer` says where the report is. A reader at a terminal sees the end of the output, so the result can come last. */
export function terminalReport(summary: RunSummary, { footer = '', isResultLast = false } = {}): string {
  const first = headline(summary);
  const advice = adviceOf(summary);
  const { load } = summary.plan;
  const arranged = (result: string, ...parts: readonly (string | null)[]): string =>
    terminalLines(isResultLast ? paragraphs(...parts, footer, result) : paragraphs(result, ...parts, footer));
  if (load !== undefined && summary.cells.length > 1) {
    const tables = [attemptTable(load, summary), roundTable(summary)].map(alignedText);
    return terminalLines(paragraphs(bullets(listNotes(load, summary)), footer, ...tables, loadText(first)));
  }
  if (load !== undefined) {
    const { tables, notes } = loadParts(summary);
    return arranged(loadText(first), ...tables.map(alignedText), bullets(notes));
  }
  const isMatrix = summary.cells.length > 1;
  const { stages, bottleneck } = summary.attempts.at(-1) ?? {};
  return arranged(
    headlineText(first, first.text === advice?.recommendation ? '→' : symbols[first.type]),
    alignedText(verdictTable(summary)),
    isMatrix ? furtherAnswer(summary) : causeSentences(bottleneck, false),
    ...(isMatrix
      ? [advice?.table ?? figureTable(summary)]
      : [figureRows(summary, { isBrief: true }), stageTable(stages), cpuTable(summary)]
    ).map(alignedText),
    bullets([...problems(summary), ...missedThresholds(summary), ...runNotes(summary)]),
  );
}

/** The first table has no header. */
function loadParts(summary: RunSummary): { readonly tables: readonly Table[]; readonly notes: readonly string[] } {
  const { load, cells } = summary.plan;
  const cell = cells[0];
  const attempt = mainAttempt(summary);
  if (load === undefined || cell === undefined || attempt === undefined || !hasFigures(attempt))
    return { tables: [], notes: [] };
  const facts = loadFacts(load, cell.settings, attempt).map(({ label, value, remark }) => [
    label,
    `${value} (${remark})`,
  ]);
  const cpu = load.target === undefined && attempt.rehearsal === undefined ? cpuTable(summary) : [];
  const tables = [
    [...facts, ...loadFindings(load, cell.settings, attempt)],
    ...(attempt.rehearsal
      ? [fanTable(attempt), fanStepTable(attempt), dateTable(attempt, MAX_DATES)]
      : [stageTable(attempt.stages)]),
    attemptTable(load, summary),
    failureTable(attempt),
    stepTable(attempt),
    paceStepTable(attempt),
    cpu,
  ];
  return { tables, notes: loadNotes(summary, attempt) };
}

export function markdownReport(summary: RunSummary): string {
  const { plan, attempts } = summary;
  const { type, text, detail } = headline(summary);
  if (plan.load !== undefined) {
    const { tables, notes } = loadParts(summary);
    const withHeaders =
      summary.cells.length > 1
        ? [attemptTable(plan.load, summary), roundTable(summary)].map(markdownTable)
        : tables.map((table, index) => markdownTable(index === 0 ? [['', ''], ...table] : table));
    const beginning = `# ${markdownText(text)}\n${markdownText(detail)}`;
    return `${paragraphs(beginning, ...withHeaders, markdownBullets(notes), markdownCode(plan.command))}\n`;
  }
  const figures = markdownTable(adviceOf(summary)?.table ?? figureTable(summary));
  const report = paragraphs(
    `# ${markdownText(plan.question ?? plan.run)}`,
    markdownCode(plan.command),
    `**${markdownText(text)}** ${markdownText(detail)}`,
    type === 'clean' && plan.asks === 'speed' && figures !== '' ? null : markdownTable(verdictTable(summary)),
    figures === '' ? null : 'Figures are medians of the attempts, with the lowest and the highest value in brackets.',
    figures,
    markdownBullets([
      ...problems(summary),
      ...runNotes(summary),
      `${plural(attempts.length, 'attempt')} on ${plan.createdAt.slice(0, 10)}: ${describeMachine(plan.fingerprint)}.`,
    ]),
    markdownText(furtherAnswer(summary) ?? ''),
  );
  return `${report}\n`;
}

/**
 * What a page in `load-tests/experiments` shows of its run. Its index says what holds for every run. The date and
 * the commit stay in `plan.json`.
 */
export function markdownFigures(summary: RunSummary): string {
  const { command, fingerprint } = summary.plan;
  const advice = adviceOf(summary);
  const { text, detail } = simulatedIn(summary) === null ? verdictHeadline(summary) : headline(summary);
  return paragraphs(
    markdownCode(command.replace(/^npx /, '')),
    `**${markdownText(text)}** ${markdownText(detail)}`,
    markdownTable(advice?.table ?? damageAndFigureTable(summary)),
    markdownBullets([
      ...problems(summary),
      gradeSentences(summary, { isBrief: true }),
      ...caveats(summary),
      `Machine: ${plural(fingerprint.cores, 'core')} (${fingerprint.cpu}).`,
    ]),
  );
}

function markdownCode(line: string): string {
  return `\`\`\`\n${terminalText(line)}\n\`\`\``;
}

function markdownBullets(texts: readonly (string | null)[]): string {
  return bullets(texts.map((text) => text && markdownText(text)));
}
