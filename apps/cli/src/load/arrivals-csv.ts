/** A recorded curve: one row per arrival with its time, or one row per interval with a count. */
import { type Curve, MAX_LOAD_SECONDS, MAX_RATE, type Stage } from '@seatlog/load-tests';
import { bareValue, InputError, inputAt, parseNumber, quoted } from '@seatlog/runtime';
import { rowsOf } from '../csv-rows.ts';
import { type Columns, columnsOf, isHeader } from './arrival-columns.ts';
import { resolutionOf, timeReader } from './arrival-times.ts';

const HINT = 'write a column "time" with one row per arrival, or a column "count" with one row per second';
const FORMAT = { delimiters: ['\t', ';', '|', ','], minCells: 2, hint: HINT };
/** Arrivals are spread evenly within such an interval. */
const RESOLUTION_MS = 100;
/** A sale has at most 300,000 buyers. The rest is for titles and headers. */
const MAX_ROWS = 301_000;
const MAX_CELLS = 5_000_000;

type Point = readonly [ms: number, count: number];

/** With `speed` 2, the same buyers arrive in half the time. Throws an `InputError` that names the line. */
export function parseArrivalsCsv(text: string, file: string, speed: number, note: (line: string) => void): Curve {
  refuseLargeFile(text, file);
  const all = rowsOf(text, file, FORMAT).map(({ line, cells }) => ({ line, cells: cells.map(bareValue) }));
  const start = all.findIndex(({ cells }) => isHeader(cells));
  const header = all[start];
  if (!header) throw new InputError('INVALID_LINE', `${file} has no header "time" or "count"`, HINT);
  if (start > 0) note(`warning: ignoring ${start} row(s) above the data of ${file}`);
  // Exports that were joined repeat their header.
  const headings = header.cells.join();
  const rows = all.slice(start).filter(({ cells }) => cells.join() !== headings);
  if (rows.length === 0) throw new InputError('INVALID_LINE', `${file} has no arrivals`, HINT);
  const ofHeader = `${file}, line ${header.line}`;
  const columns = inputAt(ofHeader, () =>
    columnsOf(
      header.cells,
      rows.map(({ cells }) => cells),
    ),
  );
  const timed = rows.map((row) => ({
    ...row,
    time: row.cells[columns.time] ?? '',
    date: row.cells[columns.date] ?? '',
  }));
  const ofTimes = header.cells.filter((_, index) => index === columns.date || index === columns.time).map(quoted);
  const readTime = timeReader(timed, columns);
  const points = timed.map((row, index) =>
    inputAt(`${file}, line ${row.line}`, (): Point => {
      const { cells } = row;
      if (cells.length > header.cells.length) throw new InputError('INVALID_LINE', 'the row has too many cells', HINT);
      const ms = columns.time < 0 ? index * 1000 : inputAt(`column ${ofTimes.join(' or ')}`, () => readTime(row));
      return [ms, columns.count < 0 ? 1 : parseNumber(cells[columns.count] ?? '', { min: 0, max: MAX_RATE })];
    }),
  );
  inputAt(ofHeader, () => refuseUnnamedCounts(points, columns));
  return inputAt(file, () => curveOf(points, columns, resolutionOf(timed, columns), speed));
}

/** Single arrivals do not come in even steps, so such rows are intervals, whose counts must not be ignored. */
function refuseUnnamedCounts(points: readonly Point[], { numbers: [heading] }: Columns): void {
  const gaps = points.slice(1).map(([ms], index) => Math.abs(ms - (points[index]?.[0] ?? 0)));
  const shortest = gaps.reduce((min, gap) => Math.min(min, gap), Infinity);
  const isEven = shortest > 0 && gaps.filter((gap) => gap === shortest).length > gaps.length / 2;
  if (heading === undefined || !isEven) return;
  const hint = 'give it the heading "count", or delete it if each row is one arrival';
  throw new InputError('AMBIGUOUS_VALUE', `the column ${quoted(heading)} may have the counts of the arrivals`, hint);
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

/** A count lasts for the shortest interval of the file. Intervals without a row have no arrivals. */
function curveOf(points: readonly Point[], columns: Columns, resolutionMs: number, speed: number): Curve {
  const times = [...new Set(points.map(([ms]) => ms))].sort((a, b) => a - b);
  const [firstMs = 0] = times;
  const shortestMs = times.reduce((min, ms, index) => Math.min(min, ms - (times[index - 1] ?? -Infinity)), Infinity);
  const isWhole = times.every((ms) => ms % 1000 === 0);
  const ofForm = Math.max(resolutionMs, isWhole ? 1000 : RESOLUTION_MS);
  const stepMs = columns.count >= 0 && times.length > 1 ? Math.max(RESOLUTION_MS, shortestMs) : ofForm;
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
