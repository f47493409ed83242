/** A recorded curve: one row per arrival with its time, or one row per interval with a count. */
import { type Curve, MAX_LOAD_SECONDS, MAX_RATE, parseInstant, type Stage } from '@seatlog/load-tests';
import { bareValue, InputError, inputAt, parseNumber, quoted } from '@seatlog/runtime';
import type { CsvRow } from '@seatlog/event-files/csv';
import { rowsOf } from '../csv-rows.ts';

const HINT = 'write a column "time" with one row per arrival, or a column "count" with one row per second';
const FORMAT = { delimiters: ['\t', ';', '|', ','], minCells: 2, hint: HINT };
const TIME =
  /^(time|timestamp|datetime|date|ts|t|at|createdat|arrival|arrivedat|s|sec|seconds?|elapsed|offset)(ins|s|seconds|utc)?$/;
const COUNT = /^(count|n|value|arrivals|buyers|visitors|visits|users|sessions|requests|orders|hits)$/;
const RATE = /^(rate|rps|qps)$|pers(ec|econd)?$/;
const CLOCK = /^(.{0,60}?)[T\s,]{0,20}(\d\d?):(\d\d):(\d\d(?:[.,]\d+)?)\s*([ap]m)?$/i;
const SERIAL_DATE = /^[3-6]\d{4}[.,]\d{5,}$/;
/** Arrivals are spread evenly within such an interval. */
const RESOLUTION_MS = 100;
/** A sale has at most 300,000 buyers. The rest is for titles and headers. */
const MAX_ROWS = 301_000;
const MAX_CELLS = 5_000_000;

interface Columns {
  /** -1 if there is none. */
  readonly time: number;
  readonly count: number;
  readonly isRate: boolean;
}

/** With `speed` 2, the same buyers arrive in half the time. Throws an `InputError` that names the line. */
export function parseArrivalsCsv(text: string, file: string, speed: number, note: (line: string) => void): Curve {
  refuseLargeFile(text, file);
  const all = rowsOf(text, file, FORMAT).map(({ line, cells }) => ({ line, cells: cells.map(bareValue) }));
  const start = all.findIndex((row) => columnsOf(row) !== null);
  const header = all[start];
  const columns = header && columnsOf(header);
  if (!columns) throw new InputError('INVALID_LINE', `${file} has no header "time" or "count"`, HINT);
  if (start > 0) note(`warning: ignoring ${start} row(s) above the data of ${file}`);
  // Exports that were joined repeat their header.
  const rows = all.slice(start).filter(({ cells }) => cells.join() !== header.cells.join());
  if (rows.length === 0) throw new InputError('INVALID_LINE', `${file} has no arrivals`, HINT);
  if (columns.count < 0 && header.cells.length > 1)
    note(`warning: ${file} has no column "count", so each row is one arrival`);
  const readTime = timeReader(
    rows.map(({ cells }) => cells[columns.time] ?? ''),
    columns.count < 0,
  );
  const points = rows.map(({ line, cells }, index) =>
    inputAt(`${file}, line ${line}`, () => {
      if (cells.length > header.cells.length) throw new InputError('INVALID_LINE', 'the row has too many cells', HINT);
      const ms = columns.time < 0 ? index * 1000 : readTime(cells[columns.time] ?? '');
      return [ms, columns.count < 0 ? 1 : parseNumber(cells[columns.count] ?? '', { min: 0, max: MAX_RATE })] as const;
    }),
  );
  return inputAt(file, () => curveOf(points, columns, speed));
}

/** Counts before the text is split, because cells need many times the memory of their text. */
function refuseLargeFile(text: string, file: string): void {
  const refuseAbove = (max: number, pattern: RegExp, what: string): void => {
    if (text.matchAll(pattern).drop(max).next().done) return;
    const hint = 'a sale has at most 300000 buyers; export only the counts per second';
    throw new InputError('FILE_TOO_LARGE', `${file} has more ${what} than the limit of ${max}`, hint);
  };
  refuseAbove(MAX_ROWS, /^.*\d/gm, 'rows');
  refuseAbove(MAX_CELLS, /[\t;|,\n]/g, 'cells');
}

/** Returns null if the row is not a header. */
function columnsOf({ cells }: CsvRow): Columns | null {
  const names = cells.map((cell) =>
    /\d/.test(cell)
      ? ''
      : cell
          .toLowerCase()
          .replace('/', 'per')
          .replaceAll(/[^a-z]/g, ''),
  );
  // A column with the time of day is better than one with the date.
  const times = names.flatMap((name, index) => (TIME.test(name) ? index : []));
  const time = times.find((index) => names[index] !== 'date') ?? times[0] ?? -1;
  const count = names.findIndex((name) => COUNT.test(name) || RATE.test(name));
  return time < 0 && count < 0 ? null : { time, count, isRate: RATE.test(names[count] ?? '') };
}

/** The order of day and month does not matter if all rows have the same date. */
function timeReader(texts: readonly string[], hasFractions: boolean): (text: string) => number {
  const dates = new Set(texts.map((text) => CLOCK.exec(text)?.[1]));
  return (text) => {
    const [, date, hours, minutes, seconds = '', half] = CLOCK.exec(text) ?? [];
    if (date !== undefined && dates.size === 1 && !/[+-]$/.test(date)) {
      const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
      return 1000 * ((hour * 60 + Number(minutes)) * 60 + Number(seconds.replace(',', '.')));
    }
    if (/\de\+?(0?9|1\d)$/i.test(text))
      throw new InputError(
        'INVALID_VALUE',
        `${quoted(text)} was rounded by a spreadsheet`,
        'format the column as text',
      );
    if (SERIAL_DATE.test(text))
      throw new InputError(
        'AMBIGUOUS_VALUE',
        `${quoted(text)} looks like a date that a spreadsheet saved as a number of days`,
        'format the column as a date with seconds',
      );
    if (/\d[:/-]\d|\d\.\d+\.\d|^\d{10}/.test(text)) return parseInstant(text);
    return (
      1000 *
      (hasFractions && /^\d+[.,]\d+$/.test(text) ? Number(text.replace(',', '.')) : parseNumber(text, { min: 0 }))
    );
  };
}

/** A count lasts for the shortest interval of the file. Intervals without a row have no arrivals. */
function curveOf(points: readonly (readonly [ms: number, count: number])[], columns: Columns, speed: number): Curve {
  const times = [...new Set(points.map(([ms]) => ms))].sort((a, b) => a - b);
  const [firstMs = 0] = times;
  const shortestMs = times.reduce((min, ms, index) => Math.min(min, ms - (times[index - 1] ?? -Infinity)), Infinity);
  const isWhole = times.every((ms) => ms % 1000 === 0);
  const stepMs =
    columns.count >= 0 && times.length > 1 ? Math.max(RESOLUTION_MS, shortestMs) : isWhole ? 1000 : RESOLUTION_MS;
  const seconds = ((times.at(-1) ?? 0) - firstMs) / 1000 / speed;
  if (seconds > MAX_LOAD_SECONDS)
    throw new InputError(
      'INVALID_VALUE',
      `the arrivals would take ${Math.round(seconds / 3600)} hours, and the limit is 24`,
      'check the times, or raise --speed',
    );
  const counts = new Map<number, number>();
  for (const [ms, count] of points) {
    const step = (columns.count < 0 ? Math.floor : Math.round)((ms - firstMs + 0.001) / stepMs);
    counts.set(step, (counts.get(step) ?? 0) + (columns.isRate ? (count * stepMs) / 1000 : count));
  }
  const duration = stepMs / 1000 / speed;
  const curve: Stage[] = [];
  let next = 0;
  for (const [step, count] of [...counts].sort(([a], [b]) => a - b)) {
    if (step > next) curve.push([(step - next) * duration, 0, 0]);
    curve.push([duration, count / duration, count / duration]);
    next = step + 1;
  }
  return curve;
}
