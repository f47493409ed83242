/** Splits CSV as spreadsheets save it into a header and rows. */
import { trimSpaces } from '@seatlog/runtime';
import { MAX_CELLS, MAX_COLUMNS } from './limits.ts';
import type { Problems, Source } from './problems.ts';
import { type CsvRow, splitCsv } from './split-csv.ts';

export interface CsvTable {
  readonly delimiter: string;
  readonly header: CsvRow;
  /** Without empty rows. */
  readonly rows: readonly CsvRow[];
}

const DELIMITERS = [',', ';', '\t', '|'];
const MAX_HEADER_LINE = 50;
const END_OF_FILE = new RegExp(`${String.fromCharCode(0x1a)}\\n?$`);
/** The apostrophe that keeps a spreadsheet from reading a signed number as a formula. */
const NUMBER_GUARD = /^'(?=[+-][\d.,]+$)/;

export interface TableOptions {
  /** The higher, the surer it is that the cells are the header. The first line with the highest rank is taken. */
  readonly rankHeader: (cells: readonly string[]) => number;
  readonly maxRows: number;
  /** The problem of a file with more rows. */
  readonly tooManyRows: string;
}

/** Returns null if the first lines are empty. Throws if the file has more than `maxRows` rows below its header. */
export function readCsvTable(text: string, source: Source, problems: Problems, options: TableOptions): CsvTable | null {
  const { rankHeader, maxRows, tooManyRows } = options;
  const lines = text.split('\n', MAX_HEADER_LINE);
  const candidates = lines.flatMap((line, index) =>
    DELIMITERS.map((delimiter) => {
      const cells = line.split(delimiter, MAX_COLUMNS);
      const filled = cells.filter((cell) => /[\p{L}\p{N}]/u.test(cell)).length;
      const fit = Math.min(cells.length, (lines[index + 1] ?? '').split(delimiter, MAX_COLUMNS).length);
      return { index, delimiter, filled, fit, width: cells.length, rank: rankHeader(cells) };
    }),
  );
  // Without a known heading, a line with many cells is more likely the header than a title is.
  const [best] = candidates
    .filter(({ filled }) => filled > 0)
    .sort(
      (a, b) =>
        b.rank - a.rank ||
        (a.rank === 0 ? b.filled - a.filled : 0) ||
        a.index - b.index ||
        b.fit - a.fit ||
        b.width - a.width,
    );
  if (best === undefined) return null;
  const { index, delimiter } = best;
  const titles = lines.slice(0, index);
  for (const [above, title] of titles.entries()) {
    if (/[\p{L}\p{N}]/u.test(title) && !/^"?sep=/i.test(title)) {
      problems.warn({ source, at: above + 1 }, 'ignoring this line above the header');
    }
  }
  const body = text
    .slice(titles.reduce((length, title) => length + title.length + 1, 0))
    // `copy /a` of Windows ends a file with Ctrl-Z.
    .replace(END_OF_FILE, '')
    // A spreadsheet can save a million rows of empty cells.
    .replaceAll(new RegExp(`^[ ${delimiter}]+$`, 'gm'), '');
  refuseLargeTable(body, delimiter, options, (line, problem) => problems.fatal({ source, at: index + line }, problem));
  const [header, ...rows] = splitCsv(body, {
    delimiter,
    firstLine: index + 1,
    maxRows: maxRows + 2,
    mapCell: unwrap,
    openQuote: (at) => problems.fatal({ source, at }, 'a quote is not closed'),
  });
  const excess = rows[maxRows];
  if (excess !== undefined) throw problems.fatal({ source, at: excess.line }, tooManyRows);
  if (header !== undefined && header.cells.length > MAX_COLUMNS)
    throw problems.fatal({ source, at: header.line }, `the header has more columns than the limit of ${MAX_COLUMNS}`);
  // Exports that were joined repeat their header.
  const names = header?.cells.join().toLowerCase();
  return header === undefined
    ? null
    : { delimiter, header, rows: rows.filter(({ cells }) => cells.join().toLowerCase() !== names) };
}

/** Counts before the text is split, because cells need many times the memory of their text. */
function refuseLargeTable(
  text: string,
  delimiter: string,
  { maxRows, tooManyRows }: TableOptions,
  refuse: (line: number, problem: string) => Error,
): void {
  let line = 1;
  let filledLines = 0;
  let cells = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === delimiter) cells++;
    else if (text[at] === '\n') {
      // Cells can have line breaks, so a list may have more lines than rows.
      if (text[at - 1] !== '\n' && ++filledLines > 2 * maxRows) throw refuse(line, tooManyRows);
      line++;
    }
    if (cells + filledLines > MAX_CELLS)
      throw refuse(
        line,
        `the file has more cells than the limit of ${MAX_CELLS}; delete the columns that are not used`,
      );
  }
}

/** Removes what keeps a cell text: an apostrophe, `="007"`, or quotes after a space. */
function unwrap(cell: string): string {
  const text = trimSpaces(cell);
  const isQuoted = text.startsWith('="') || text !== cell;
  return (isQuoted ? text.replace(/^=?"([^"]*)"$/, '$1') : text).replace(NUMBER_GUARD, '');
}
