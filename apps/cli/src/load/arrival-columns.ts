/** Finds the columns of a recording by their headings, and refuses one that may change its meaning. Pure. */
import { InputError, quoted } from '@seatlog/runtime';
import { hasClock, isDate, type TimeFormat, UNITS_MS, withoutMidnight } from './arrival-times.ts';

const TIME = /^(time|timestamp|datetime|date|day|ts|t|at|createdat|arrival|arrivedat|elapsed|offset)(utc)?$/;
const DAY = /^(date|day)(utc)?$/;
const UNITS = [
  [/^(ms|millis|milliseconds?)$/, UNITS_MS.ms],
  [/^(s|secs?|seconds?)$/, UNITS_MS.second],
  [/^(mins?|minutes?)$/, UNITS_MS.minute],
  [/^(h|hours?)$/, UNITS_MS.hour],
  [DAY, UNITS_MS.day],
] as const;
const COUNT = /^(count|n|value|arrivals|buyers|visitors|visits|users|sessions|requests|orders|hits)$/;
const RATE = /^(rate|rps|qps)$|pers(ec|econd)?$/;

export interface Columns extends TimeFormat {
  /** -1 if there is none. */
  readonly time: number;
  readonly date: number;
  readonly count: number;
  readonly isRate: boolean;
  /** If there is no column of counts: the headings of those that could be one. */
  readonly numbers: readonly string[];
}

const nameOf = (heading: string): string =>
  /\d/.test(heading)
    ? ''
    : heading
        .toLowerCase()
        .replace('/', 'per')
        .replaceAll(/[^a-z]/g, '');

/** Reads `minute`, and `time in ms`. */
function unitOf(name: string): number | undefined {
  const unit = name.replace(/^(timestamp|time|elapsed|offset)(in)?/, '');
  return UNITS.find(([pattern]) => pattern.test(unit))?.[1];
}

const isTime = (name: string): boolean => TIME.test(name) || unitOf(name) !== undefined;
const isCount = (name: string): boolean => COUNT.test(name) || RATE.test(name);

export const isHeader = (cells: readonly string[]): boolean =>
  cells.map(nameOf).some((name) => isTime(name) || isCount(name));

interface Column {
  readonly heading: string;
  readonly index: number;
  readonly name: string;
  /** Its cell in the first row. */
  readonly first: string;
}

function unclear(columns: readonly Column[], problem: string, hint: string): InputError {
  const headings = columns.slice(0, 3).map(({ heading }) => quoted(heading));
  return new InputError('AMBIGUOUS_VALUE', `the column ${headings.join(' or ')} ${problem}`, hint);
}

export function columnsOf(headings: readonly string[], rows: readonly (readonly string[])[]): Columns {
  const all = headings.map((heading, index) => ({
    heading,
    index,
    name: nameOf(heading),
    first: rows[0]?.[index] ?? '',
  }));
  const count = countColumn(all);
  const others = all.filter(({ name, first }) => !isCount(name) && (first !== '' || isTime(name)));
  const date = others
    .filter(({ name, first }) => DAY.test(name) || (isDate(first) && !/^\d+$/.test(first)))
    .find(({ index }) => rows.every((cells) => !hasClock(withoutMidnight(cells[index] ?? ''))));
  const withoutDate = others.filter((column) => column !== date);
  const time = timeColumn(withoutDate);
  const unknown = withoutDate.filter((column) => column !== time);
  if (count !== undefined && time === undefined && unknown.length > 0)
    throw unclear(unknown, 'cannot be read as times', 'name it "time", "second", "minute" or "hour", or delete it');
  const { index = -1, name = '' } = time ?? date ?? {};
  const numbers = unknown.filter((column) => /^\d+$/.test(column.first) && !/id$|status/.test(column.name));
  return {
    time: index,
    date: date && time ? date.index : -1,
    count: count?.index ?? -1,
    isRate: RATE.test(count?.name ?? ''),
    unitMs: unitOf(name),
    isElapsed: /^(elapsed|offset|s|secs?|seconds?)$/.test(name),
    hasFractions: count === undefined,
    numbers: count ? [] : numbers.map(({ heading }) => heading),
  };
}

function countColumn(columns: readonly Column[]): Column | undefined {
  const counts = columns.filter(({ name }) => isCount(name));
  const named = counts.find(({ name }) => name === 'count');
  if (named !== undefined || counts.length < 2) return named ?? counts[0];
  throw unclear(counts, 'may have the arrivals', 'give the right one the heading "count"');
}

/** A column with times of day needs no known heading. One that has both wins, and one such as `hour` comes last. */
function timeColumn(columns: readonly Column[]): Column | undefined {
  const named = columns.filter(({ name }) => isTime(name));
  const clocks = columns.filter(({ first }) => hasClock(first));
  const best = named.find(({ first }) => hasClock(first)) ?? named.find(({ name }) => TIME.test(name));
  const others = clocks.length > 0 ? clocks : named;
  if (best !== undefined || others.length < 2) return best ?? others[0];
  throw unclear(others, 'may have the times', 'put them into one column with the heading "time"');
}
