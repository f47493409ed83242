import { terminalLines } from '@seatlog/runtime';
import { missedThresholds, type RunSummary } from '../engine/statistics/summarize-run.ts';
import { plural, simulatedIn } from './labels.ts';
import type { TerminalLayout } from './load/text.ts';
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
import {
  alignedText,
  bullets,
  cpuTable,
  damageAndFigureTable,
  figureRows,
  figureTable,
  markdownBullets,
  markdownCode,
  markdownTable,
  markdownText,
  paragraphs,
  verdictTable,
} from './tables.ts';

const symbols: Readonly<Record<Headline['type'], string>> = { clean: '✓', damage: '✗', unexpected: '✗', unknown: '?' };

export function terminalReport(summary: RunSummary, layout: TerminalLayout = {}): string {
  const { footer = '', isResultLast = false } = layout;
  const { type, text, detail } = headline(summary);
  const arranged = (result: string, ...parts: readonly (string | null)[]): string =>
    terminalLines(isResultLast ? paragraphs(...parts, footer, result) : paragraphs(result, ...parts, footer));
  const isMatrix = summary.cells.length > 1;
  return arranged(
    `${symbols[type]} ${text}\n  ${detail}`.trimEnd(),
    alignedText(verdictTable(summary)),
    isMatrix ? furtherAnswer(summary) : null,
    ...(isMatrix ? [figureTable(summary)] : [figureRows(summary, { isBrief: true }), cpuTable(summary)]).map(
      alignedText,
    ),
    bullets([...problems(summary), ...missedThresholds(summary), ...runNotes(summary)]),
  );
}

export function markdownReport(summary: RunSummary): string {
  const { plan, attempts } = summary;
  const { type, text, detail } = headline(summary);
  const figures = markdownTable(figureTable(summary));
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
  const { text, detail } = simulatedIn(summary) === null ? verdictHeadline(summary) : headline(summary);
  return paragraphs(
    markdownCode(command.replace(/^npx /, '')),
    `**${markdownText(text)}** ${markdownText(detail)}`,
    markdownTable(damageAndFigureTable(summary)),
    markdownBullets([
      ...problems(summary),
      gradeSentences(summary, { isBrief: true }),
      ...caveats(summary),
      `Machine: ${plural(fingerprint.cores, 'core')} (${fingerprint.cpu}).`,
    ]),
  );
}
