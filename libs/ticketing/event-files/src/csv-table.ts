/** Splits CSV as spreadsheets save it into a header and rows. */
import { trimSpaces } from '@seatlog/runtime';
import { CsvError, parse } from 'csv-parse/sync';
import type { Problems, Source } from './problems.ts';

export interface CsvRow {
  readonly line: number;
  /** Trimmed, and without the empty ones at the end. */
  readonly cells: readonly string[];
}

export interface CsvTable {
  readonly delimiter: string;
  readonly header: CsvRow;
  /** Without empty rows. */
  readonly rows: readonly CsvRow[];
}

const DELIMITERS = [',', ';', '\t', '|'];
const MAX_HEADER_LINE = 50;
/** The apostrophe that keeps a spreadsheet from reading text as a formula. */
const FORMULA_GUARD = /^'(?=[=+\-@＝＋－＠])/;

/** Returns null if none of the first lines is a header. Throws if the file has more than `maxRows` rows below it. */
export function readCsvTable(
  text: string,
  source: Source,
  problems: Problems,
  { isHeader, maxRows }: { readonly isHeader: (cells: readonly string[]) => boolean; readonly maxRows: number },
): CsvTable | null {
  const lines = text.split('\n', MAX_HEADER_LINE);
  for (const [index, line] of lines.entries()) {
    const delimiter = DELIMITERS.find((candidate) => isHeader(line.split(candidate, 1000)));
    if (delimiter === undefined) continue;
    const titles = lines.slice(0, index);
    for (const [above, title] of titles.entries()) {
      if (/[\p{L}\p{N}]/u.test(title) && !/^"?sep=/i.test(title)) {
        problems.warn({ source, at: above + 1 }, 'ignoring this line above the header');
      }
    }
    const body = text.slice(titles.reduce((length, title) => length + title.length + 1, 0));
    const [header, ...rows] = parseRows(body, delimiter, { source, problems, skippedLines: index, maxRows });
    // Exports that were joined repeat their header.
    const names = header?.cells.join();
    return header === undefined
      ? null
      : { delimiter, header, rows: rows.filter(({ cells }) => cells.join() !== names) };
  }
  return null;
}

interface RowOptions {
  readonly source: Source;
  readonly problems: Problems;
  readonly skippedLines: number;
  readonly maxRows: number;
}

function parseRows(body: string, delimiter: string, { source, problems, skippedLines, maxRows }: RowOptions): CsvRow[] {
  const rows: CsvRow[] = [];
  try {
    parse(body, {
      delimiter,
      record_delimiter: '\n',
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      on_record: (record: string[], { lines }) => {
        const cells = record.map(unwrap);
        const length = cells.findLastIndex((cell) => cell !== '') + 1;
        const line = skippedLines + lines;
        if (length > 0) rows.push({ line, cells: cells.slice(0, length) });
        if (rows.length > maxRows + 1)
          throw problems.fatal({ source, at: line }, `an event has at most ${maxRows} seats`);
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw problems.fatal({ source, at: (rows.at(-1)?.line ?? skippedLines) + 1 }, 'a quote is not closed');
  }
  return rows;
}

/** Removes what keeps a cell text: an apostrophe, `="007"`, or quotes after a space. */
function unwrap(cell: string): string {
  const text = trimSpaces(cell);
  const isQuoted = text.startsWith('="') || text !== cell;
  return (isQuoted ? text.replace(/^=?"([^"]*)"$/, '$1') : text).replace(FORMULA_GUARD, '');
}
