/** Figures and tables of the reports. */

export { median } from '@seatlog/load-tests/instruments';

export const MIB = 1024 * 1024;

export const percent = (share: number): string => `${(share * 100).toFixed(0)} %`;
export const times = (ratio: number): string => `${ratio.toFixed(2)}x`;
export const thousands = (value: number): string => Math.round(value).toLocaleString('en');

/** Aligns the first column on the left and the others on the right. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths = Array.from({ length: Math.max(...rows.map(({ length }) => length)) }, (_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const align = (cell: string, column: number): string =>
    column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart((widths[column] ?? 0) + 2);
  return rows.map((row) => `  ${row.map(align).join('')}`).join('\n');
}

/** Prints the text, and the report as one line of JSON. */
export function printReport(text: string, report: object): void {
  process.stdout.write(`${text}\n${JSON.stringify(report)}\n`);
}

/** Shows the text of another program's report, and returns the JSON of its last line. */
export function showReport(output: string): unknown {
  const lines = output.trimEnd().split('\n');
  console.error(lines.filter((line) => !line.startsWith('{')).join('\n'));
  return JSON.parse(lines.at(-1) ?? '');
}
