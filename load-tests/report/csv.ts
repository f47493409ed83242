import { stringify } from 'csv-stringify/sync';

/** RFC 4180. Unknown values are empty, never 0. Text never begins like a formula. */
export function csvOfRows(rows: readonly Record<string, unknown>[]): string {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  // Configs are text, but -1 is a number to a spreadsheet too. Some spreadsheets split at semicolons.
  const cast = { string: (value: string) => ({ value, escape_formulas: !/^-\d+$/.test(value) }) };
  const cells = [names, ...rows.map((row) => names.map((name) => row[name]))];
  return stringify(cells, { record_delimiter: 'windows', quoted_match: /[;\r\n]/, cast });
}
