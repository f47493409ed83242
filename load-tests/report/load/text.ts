/** The result of a load test for a terminal, and as Markdown. */
import { terminalLines } from '@seatlog/runtime';
import {
  alignedText,
  bullets,
  markdownBullets,
  markdownCode,
  markdownTable,
  markdownText,
  paragraphs,
} from '../tables.ts';
import { type LoadResult, markOf } from './result.ts';
import { type Section, sectionsOf } from './sections.ts';

const MAX_ROWS = 24;

export interface TerminalLayout {
  /** Says where the report is. */
  readonly footer?: string;
  /** A reader at a terminal sees the end of the output, so the verdict can come last. */
  readonly isResultLast?: boolean;
}

export const verdictText = (mark: string, sentences: readonly string[]): string => `${mark} ${sentences.join('\n  ')}`;

function sectionText({ title, table, notes = [], style }: Section): string {
  const rows = style === 'figures' ? table.slice(1) : table;
  return [title, alignedText(rows), ...notes.map((note) => `  ${note}`)].join('\n');
}

export function terminalLoadReport(
  result: LoadResult,
  { footer = '', isResultLast = false }: TerminalLayout = {},
): string {
  const verdict = verdictText(markOf(result), result.verdict);
  const tables = sectionsOf(result, MAX_ROWS).map(sectionText);
  const conditions = result.conditions.length > 0 ? `Conditions\n${bullets(result.conditions)}` : '';
  return terminalLines(
    isResultLast
      ? paragraphs(conditions, ...tables, footer, verdict)
      : paragraphs(verdict, ...tables, conditions, footer),
  );
}

export function markdownLoadReport(result: LoadResult, headingLevel = 1): string {
  const heading = '#'.repeat(headingLevel);
  const [first = '', ...others] = result.verdict;
  const sections = sectionsOf(result, MAX_ROWS).flatMap(({ title, guide, table, notes = [] }) => [
    `${heading}# ${title}`,
    markdownText(guide),
    markdownTable(table),
    markdownText(notes.join(' ')),
  ]);
  const conditions = result.conditions.length > 0 ? [`${heading}# Conditions`, markdownBullets(result.conditions)] : [];
  const beginning = [`${heading} ${markOf(result)} ${markdownText(first)}`, markdownBullets(others)];
  const file =
    result.file === null
      ? []
      : [`${heading}# The study`, `\`\`\`\`yaml\n${terminalLines(result.file).trimEnd()}\n\`\`\`\``];
  return `${paragraphs(...beginning, markdownCode(result.command), ...sections, ...conditions, ...file)}\n`;
}
