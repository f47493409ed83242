/** Finds the columns of a recording by their fixed headings, and refuses a column that may change its meaning. Pure. */
import { listNames } from '@seatlog/event-files';
import { bareValue, InputError } from '@seatlog/runtime';

export const UNITS_MS = { time: 1000, ms: 1, minute: 60_000, hour: 3_600_000 } as const;
export type TimeHeading = keyof typeof UNITS_MS;

const TIMES = Object.keys(UNITS_MS) as TimeHeading[];
const AMOUNTS = ['count', 'rate'] as const;
/** Also with separators of thousands, a currency or a unit. */
const NUMBER = /^[+-]?\p{Sc}?\d{1,20}([.,\s'’_]\d{3}){0,6}([.,]\d+)?(e[+-]?\d+|\s?[\p{L}\p{Sc}%/]{1,5})?$/iu;
/** A whole cell such as `2026-05-01`, `1.5.26`, `20260501` or `May 1, 2026`. A spreadsheet can add the time 00:00. */
const DATE =
  /^(\d{4}([/.-])\d\d?\2\d\d?|\d\d?([/.-]) ?\d\d?\3 ?(\d\d){1,2}|20\d\d[01]\d[0-3]\d|(\d\d?[/. -]+\p{L}{3,9}|\p{L}{3,9} \d\d?)[/., -]+\d{4})([T ]00:00(:00)?)?$/u;
/** A time with a year, or one that counts from 1970. */
const DATED_TIME = /\d{4}.*:|\d[/.-]\d\d?[/.-]\d.*:|^\d{10}/;
const TIME_HINT = 'name the column of the times "time", or "ms", "minute" or "hour" for numbers in that unit';
const AMOUNT_HINT = 'name a column "rate" if it has buyers per second, or "count" if it has the buyers of each row';

/** A missing column has the index -1. */
export interface Columns {
  readonly time: { readonly index: number; readonly heading: TimeHeading };
  readonly date: { readonly index: number };
  readonly amount: { readonly index: number; readonly heading: (typeof AMOUNTS)[number] };
}

const nameOf = (heading: string): string => bareValue(heading).toLowerCase();

/** Known headings count most. A line with values, such as the title `Time,18:00`, ranks below a line without any. */
export function rankHeader(cells: readonly string[]): number {
  const names = cells.map(nameOf);
  const known = [TIMES, AMOUNTS].filter((headings) => headings.some((heading) => names.includes(heading))).length;
  const isText = names.filter(Boolean).length > 1 && !names.some((name) => /\d/.test(name));
  return known === 0 ? Number(isText) : 2 * known + Number(!names.some((name) => /^\d/.test(name)));
}

export function columnsOf(header: readonly string[], rows: readonly (readonly string[])[]): Columns {
  const refuse = (indexes: readonly number[], problem: string, hint: string): never => {
    const names = listNames(indexes.map((index) => header[index] || `number ${index + 1}`));
    throw new InputError('AMBIGUOUS_VALUE', `the column${indexes.length > 1 ? 's' : ''} ${names} ${problem}`, hint);
  };
  const all = [...header.keys()];
  const find = <Heading extends string>(headings: readonly Heading[]): { index: number; heading: Heading } => {
    const found = all.filter((index) => headings.some((heading) => heading === nameOf(header[index] ?? '')));
    if (found.length > 1) refuse(found, 'have the same purpose', 'keep only one of them');
    const [index = -1] = found;
    return { index, heading: (index < 0 ? headings[0] : nameOf(header[index] ?? '')) as Heading };
  };
  const [time, date, amount] = [find(TIMES), find(['date']), find(AMOUNTS)];
  // Times and numbers both have digits.
  const valuesOf = (index: number): string[] => rows.map((cells) => cells[index] ?? '').filter((one) => /\d/.test(one));
  const others = all.filter((index) => index !== time.index && index !== amount.index);
  if (time.index < 0 && amount.index < 0) refuse(all, 'cannot be read', `${TIME_HINT}; ${AMOUNT_HINT}`);
  const mayBeTimes = time.index < 0 ? others.filter((index) => valuesOf(index).length > 0) : [];
  if (mayBeTimes.length > 0) refuse(mayBeTimes, 'may have the times', `${TIME_HINT}, or delete the other columns`);
  // Without their dates, the times of different days would be added up, or played in the wrong order.
  const lacksDates = date.index < 0 && valuesOf(time.index).some((value) => !DATED_TIME.test(value));
  const hasDates = (values: readonly string[]): boolean =>
    values.every((value) => DATE.test(value)) && new Set(values).size > 1;
  const dates = lacksDates ? others.filter((index) => hasDates(valuesOf(index))) : [];
  if (dates.length > 0) refuse(dates, 'may have the dates of the times', 'name such a column "date", or delete it');
  const hasNumbers = (values: readonly string[]): boolean =>
    values.filter((value) => NUMBER.test(value)).length > values.length / 2;
  const numbers = amount.index < 0 ? others.filter((index) => index !== date.index && hasNumbers(valuesOf(index))) : [];
  if (numbers.length > 0)
    refuse(numbers, 'may have numbers of buyers', `${AMOUNT_HINT}; if each row is one buyer, delete such columns`);
  return { time, date, amount };
}
