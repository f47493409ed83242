/** Splits CSV as spreadsheets save it. */
import { InputError, trimSpaces } from '@seatlog/runtime';
import { CsvError, parse } from 'csv-parse/sync';

export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

export interface CsvFormat {
  /** The first one wins a tie. */
  readonly delimiters: readonly string[];
  /** Cells of a usual row. */
  readonly minCells: number;
  readonly hint: string;
}

const SAMPLE_LINES = 20;

/** Omits empty rows, and the empty cells at the end of a row. */
export function rowsOf(text: string, file: string, format: CsvFormat): Row[] {
  // Excel reads the delimiter from a first line such as `sep=;`.
  const [declaration = '', declared] = /^"?sep=(.)"?(?=\n)/i.exec(text) ?? [];
  const body = text.slice(declaration.length);
  const rows: Row[] = [];
  try {
    parse(body, {
      delimiter: declared ?? delimiterOf(body, format),
      record_delimiter: '\n',
      relax_column_count: true,
      relax_quotes: true,
      // Rows of another length are slow in csv-parse, and so would be many empty lines.
      skip_empty_lines: true,
      on_record: (cells: string[], { lines }) => {
        const length = cells.findLastIndex((cell) => trimSpaces(cell) !== '') + 1;
        if (length > 0) rows.push({ line: lines, cells: cells.slice(0, length) });
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const line = (rows.at(-1)?.line ?? 0) + 1;
    throw new InputError('INVALID_LINE', `${file}, line ${line}: a quote is not closed`, format.hint);
  }
  return rows;
}

/** Returns the delimiter that splits most of the first lines into at least `minCells` cells. */
function delimiterOf(text: string, { delimiters, minCells }: CsvFormat): string {
  const lines = text.trimStart().split('\n', SAMPLE_LINES);
  const unquoted = lines.map((line) => line.replaceAll(/"[^"]*"/g, ''));
  const scores = delimiters.map(
    (delimiter) => unquoted.filter((line) => line.split(delimiter, minCells).length === minCells).length,
  );
  return delimiters[scores.indexOf(Math.max(...scores))] ?? ',';
}
