/** A report for a terminal, and as Markdown. */
import { terminalLines, terminalText } from '@seatlog/runtime';
import type { Report, Section, Table } from './report.ts';

export interface TerminalLayout {
  /** Says where the report is. */
  readonly footer?: string;
  /** A reader at a terminal sees the end of the output, so the verdict can come last. */
  readonly isResultLast?: boolean;
}

export const verdictText = (mark: string, sentences: readonly string[]): string => `${mark} ${sentences.join('\n  ')}`;

export function terminalLayout(
  report: Pick<Report, 'verdict' | 'sections' | 'conditions'> & { readonly mark: string },
  { footer = '', isResultLast = false }: TerminalLayout = {},
): string {
  const verdict = verdictText(report.mark, report.verdict);
  const tables = report.sections.map(sectionText);
  const conditions = report.conditions.length > 0 ? `Conditions\n${bullets(report.conditions)}` : '';
  return terminalLines(
    isResultLast
      ? paragraphs(conditions, ...tables, footer, verdict)
      : paragraphs(verdict, ...tables, conditions, footer),
  );
}

function sectionText({ title, table, notes = [], style }: Section): string {
  const rows = style === 'figures' ? table.slice(1) : table;
  return [title, alignedText(rows), ...notes.map((note) => `  ${note}`)].join('\n');
}

export function markdownLayout(report: Report, headingLevel = 1): string {
  const { mark, question, verdict, sections, conditions, command, file } = report;
  const heading = '#'.repeat(headingLevel);
  const [first = '', ...others] = verdict;
  const parts = [
    `${heading} ${mark} ${markdownText(first)}`,
    markdownBullets(others),
    headingLevel === 1 && question !== null ? `Question: ${markdownText(question)}` : null,
    markdownCode(command),
    ...sections.flatMap(({ title, guide, table, notes = [] }) => [
      `${heading}# ${title}`,
      markdownText(guide),
      markdownTable(table),
      markdownText(notes.join(' ')),
    ]),
    ...(conditions.length > 0 ? [`${heading}# Conditions`, markdownBullets(conditions)] : []),
    ...(file === null ? [] : [`${heading}# The study`, markdownYaml(file)]),
  ];
  return `${paragraphs(...parts)}\n`;
}

function alignedText(cells: Table): string {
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

const bullets = (texts: readonly string[]): string => texts.map((text) => `- ${text}`).join('\n');

export const markdownBullets = (texts: readonly string[]): string => bullets(texts.map(markdownText));

export const markdownCode = (line: string): string => `\`\`\`\n${terminalText(line)}\n\`\`\``;

export const markdownYaml = (text: string): string => `\`\`\`\`yaml\n${terminalLines(text).trimEnd()}\n\`\`\`\``;
