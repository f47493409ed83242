/** CSV files for spreadsheets. */
import { Readable } from 'node:stream';
import { StreamableFile } from '@nestjs/common';
import { stringify } from 'csv-stringify/sync';
import { z } from 'zod';

/** The query parameter `decimal`. Where numbers have a decimal comma, spreadsheets expect semicolons between cells. */
export const decimalMarkSchema = z.enum(['point', 'comma']).default('point');
export type DecimalMark = z.infer<typeof decimalMarkSchema>;

/** A decimal is the text of a number with a point, such as `22.50`. */
export type CsvRow = readonly (string | number | { readonly decimal: string })[];
type Parts = AsyncIterable<readonly CsvRow[]> | Iterable<readonly CsvRow[]>;

/** Spreadsheets would run a cell that begins with `=`, `+`, `-` or `@`. With quotes, no text can start another cell. */
const FORMAT = { escape_formulas: true, quoted: true, quoted_empty: true, record_delimiter: 'windows' } as const;

/** Reads each part when the client is ready for it. If a part fails, the response is cut off, so that the client notices. */
export function csvFile(header: readonly string[], parts: Parts, mark: DecimalMark): StreamableFile {
  const format = {
    ...FORMAT,
    delimiter: mark === 'comma' ? ';' : ',',
    cast: {
      // A negative number is no formula. Only it gets options of its own, because they cost more than a whole row.
      object: ({ decimal }: Record<string, unknown>) => {
        const value = String(decimal).replace('.', mark === 'comma' ? ',' : '.');
        return value.startsWith('-') ? { value, escape_formulas: false } : value;
      },
    },
  };
  async function* write(): AsyncIterable<string> {
    // Excel needs the byte order mark to read UTF-8.
    yield stringify([header], { ...format, bom: true });
    for await (const rows of parts) yield stringify([...rows], format);
  }
  return new StreamableFile(Readable.from(write(), { objectMode: false }), { type: 'text/csv; charset=utf-8' });
}
