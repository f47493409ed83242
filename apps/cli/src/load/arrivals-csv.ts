/** A recorded curve: one row per buyer with a time, or one row per interval with a count or a rate. */
import {
  type DecimalMark,
  decimalMarkOf,
  formatProblem,
  ONLY_TOTAL,
  parseDecimal,
  Problems,
  readCsvTable,
} from '@seatlog/event-files';
import { type Curve, MAX_LOAD_SECONDS, MAX_RATE, type Stage } from '@seatlog/load-tests';
import { InputError, inputAt, invalidValue } from '@seatlog/runtime';
import { columnsOf, rankHeader } from './arrival-columns.ts';
import { resolutionOf, timeReader } from './arrival-times.ts';

const MAX_ROWS = 300_000;
const TOO_MANY_ROWS = `a recording has at most ${MAX_ROWS} rows; export only the counts per second`;

type Point = readonly [ms: number, amount: number];

/** With `speed` 2, the same buyers arrive in half the time. Throws an `InputError` that names the line. */
export function parseArrivalsCsv(text: string, file: string, speed: number, note: (line: string) => void): Curve {
  const source = { file, lineOf: () => null };
  const problems = new Problems();
  const table = readCsvTable(text, source, problems, { rankHeader, maxRows: MAX_ROWS, tooManyRows: TOO_MANY_ROWS });
  const rows = (table?.rows ?? []).filter(({ cells, line }) => {
    const isTotals = ONLY_TOTAL.test(cells.find((cell) => cell !== '') ?? '');
    if (isTotals) problems.warn({ source, at: line }, 'ignoring this line of totals');
    return !isTotals;
  });
  if (table === null || rows.length === 0) throw problems.fatal({ source, at: 1 }, 'the file has no arrivals');
  for (const warning of problems.warnings) note(`warning: ${formatProblem(warning)}`);
  const { header, delimiter } = table;
  const cells = rows.map((row) => row.cells);
  const { time, date, amount } = inputAt(`${file}, line ${header.line}`, () => columnsOf(header.cells, cells));
  const column = ({ index }: { readonly index: number }): string[] => cells.map((row) => row[index] ?? '');
  const [times, amounts] = [column(time), column(amount)];
  // Counts are usually whole, so the delimiter does not show that a count of 1.120 has a fraction.
  const hasPoints = delimiter === ',' && !(amount.heading === 'count' && amounts.some((one) => one.includes('.')));
  const mark = decimalMarkOf([...amounts, ...times]) ?? (hasPoints ? '.' : null);
  const readTime = timeReader(times, column(date), time.heading, mark);
  const points = rows.map(({ line, cells: { length } }, index): Point => {
    if (length > header.cells.length)
      throw problems.fatal(
        { source, at: line },
        `the line has more cells than the header; put quotes around a value with "${delimiter}"`,
      );
    if (time.index >= 0 && times[index] === '')
      throw problems.fatal({ source, at: line }, 'the line has no time; fill in merged cells, and remove totals');
    return inputAt(`${file}, line ${line}`, () => [
      time.index < 0 ? index * 1000 : readTime(index),
      amount.index < 0 ? 1 : parseAmount(amounts[index] ?? '', mark),
    ]);
  });
  const resolutionMs = resolutionOf(
    times,
    time.heading,
    points.map(([ms]) => ms),
  );
  const curve = curveOf(points, amount.index < 0 ? 'buyer' : amount.heading, resolutionMs);
  const seconds = curve.slice(0, -1).reduce((total, [duration]) => total + duration, 0) / speed;
  if (seconds <= MAX_LOAD_SECONDS)
    return curve.map(([duration, rate]) => [duration / speed, rate * speed, rate * speed]);
  const problem = `${file}: the arrivals would take ${Math.round(seconds / 3600)} hours, and the limit is 24`;
  throw new InputError('INVALID_VALUE', problem, 'check the times, or raise --speed');
}

function parseAmount(text: string, mark: DecimalMark | null): number {
  const amount = parseDecimal(text, mark);
  if (amount >= 0 && amount <= MAX_RATE) return amount;
  throw invalidValue(text, 'is not a number of buyers', `write a number from 0 to ${MAX_RATE}`);
}

/**
 * The interval of a count or a rate ends at the next time, and the last interval is as long as the one before it.
 * Single buyers are spread evenly within `resolutionMs`. Rows with the same time are added up.
 */
function curveOf(points: readonly Point[], row: 'buyer' | 'count' | 'rate', resolutionMs: number): Stage[] {
  const firstMs = points.reduce((min, [ms]) => Math.min(min, ms), Infinity);
  const stepMs = row === 'buyer' ? resolutionMs : 1;
  const amounts = new Map<number, number>();
  for (const [ms, amount] of points) {
    const startMs = stepMs * Math.floor((ms - firstMs + 0.01) / stepMs);
    amounts.set(startMs, (amounts.get(startMs) ?? 0) + amount);
  }
  const starts = [...amounts.keys()].sort((a, b) => a - b);
  return starts.flatMap((startMs, index): Stage[] => {
    const gapMs = Math.abs((starts[index + 1] ?? starts[index - 1] ?? resolutionMs) - startMs);
    const seconds = (row === 'buyer' ? resolutionMs : gapMs) / 1000;
    const rate = (amounts.get(startMs) ?? 0) / (row === 'rate' ? 1 : seconds);
    const pause = index + 1 < starts.length && row === 'buyer' ? (gapMs - resolutionMs) / 1000 : 0;
    const stage: Stage = [seconds, rate, rate];
    return pause > 0 ? [stage, [pause, 0, 0]] : [stage];
  });
}
