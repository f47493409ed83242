/** Reads the times of a recording: numbers in a unit, instants, or times of day with or without a date. Pure. */
import { parseInstant } from '@seatlog/load-tests';
import { InputError, parseDate, parseNumber, quoted } from '@seatlog/runtime';

const CLOCK =
  /^(?<date>.{0,60}?)(?:(?<=\d{4}):|[T\s,]{0,20}(?<![\d:+-]))(?<hours>\d\d?):(?<minutes>[0-5]\d)(?::(?<seconds>[0-6]\d(?:[.,]\d+)?))?\s{0,5}(?<half>[ap]m)?\s{0,5}(?:z|utc|gmt|(?<zone>[+-]\d\d(?::?\d\d)?))?\]?$/i;
const DATE = /^(\d{4}[/.-]\d\d?[/.-]\d\d?|\d\d?[/. -](\d\d?|[a-z]{3,9})[/. -]\d{2,4}|[a-z]{3,9} \d\d?,? \d{4})$/i;
const SERIAL_DATE = /^[3-6]\d{4}[.,]\d{5,}$/;
const SINCE_1970 = /^\d{10}(\d{3})?(\.\d+)?$/;
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
export const UNITS_MS = { ms: 1, second: 1000, minute: 60_000, hour: 3_600_000, day: 86_400_000 } as const;

export interface TimeCells {
  readonly time: string;
  /** From a column of its own. Empty if there is none. */
  readonly date: string;
}

export interface TimeFormat {
  /** The unit that the heading names. A number is in seconds without one. */
  readonly unitMs: number | undefined;
  /** Whether the heading says that the times count from the start, so that they are not times of day. */
  readonly isElapsed: boolean;
  /** Whether `1,250` has a fraction. */
  readonly hasFractions: boolean;
}

export const hasClock = (text: string): boolean => CLOCK.test(text);
/** A spreadsheet can write a date with the time 00:00. */
export const withoutMidnight = (text: string): string => text.replace(/[T ]00:00(:00)?$/, '');
export const isDate = (text: string): boolean => DATE.test(withoutMidnight(text));

/** Returns the step in which the times of these rows advance at the least, as far as their form tells it. */
export function resolutionOf(rows: readonly TimeCells[], { unitMs = 0 }: TimeFormat): number {
  const lacksSeconds = ({ time }: TimeCells): boolean => hasClock(time) && !CLOCK.exec(time)?.groups?.['seconds'];
  if (rows.every(({ time }) => /^\d{1,9}$/.test(time))) return unitMs;
  return rows.every(lacksSeconds) ? UNITS_MS.minute : 0;
}

/** Returns a function that reads the rows in their order, as milliseconds from any fixed moment. */
export function timeReader(rows: readonly TimeCells[], format: TimeFormat): (row: TimeCells) => number {
  const dateOf = ({ time, date }: TimeCells): string => CLOCK.exec(time)?.groups?.['date'] || withoutMidnight(date);
  // The order of day and month does not matter if all rows have the same date.
  const hasSeveralDates = new Set(rows.map(dateOf)).size > 1;
  const dates = new Map<string, number>();
  let previousMs: number | undefined;
  return (row) => {
    const { time } = row;
    const date = dateOf(row);
    const dateMs = (): number => (hasSeveralDates ? dates.getOrInsertComputed(date, parseDay) : 0);
    const clock = CLOCK.exec(time)?.groups;
    if (clock === undefined) {
      const ms = numberMs(time, format);
      if (format.unitMs === UNITS_MS.hour) return dateMs() + ms;
      if (!hasSeveralDates || SINCE_1970.test(time)) return ms;
      throw ambiguous(
        time,
        'may count from the start or from its date',
        'write a time such as 18:00:05, or delete the dates',
      );
    }
    const ms = dateMs() + clockMs(time, clock, format);
    if (date === '' && Math.abs(ms - (previousMs ?? ms)) > UNITS_MS.day / 2)
      throw ambiguous(
        time,
        'may be on another day than the row before',
        'add a column "date" to times around midnight',
      );
    previousMs = ms;
    return ms;
  };
}

const ambiguous = (text: string, problem: string, hint: string): InputError =>
  new InputError('AMBIGUOUS_VALUE', `${quoted(text)} ${problem}`, hint);

/** Also reads `2026/5/1`, `20260501`, `May 1, 2026`, and `[10/Oct/2026` of an access log. */
function parseDay(text: string): number {
  const [, day, name = '', year] =
    /^\[?(\d\d?)[/. -]([a-z]{3})[a-z]*[/. -](\d{4})$/i.exec(text.replace(/^([a-z]+) (\d\d?),? /i, '$2 $1 ')) ?? [];
  const month = MONTHS.indexOf(name.toLowerCase()) + 1;
  const parts =
    month > 0
      ? [year, month, day]
      : (/^(\d{4})(\d\d)(\d\d)$/.exec(text) ?? /^(\d{4})[/.-](\d\d?)[/.-](\d\d?)$/.exec(text))?.slice(1);
  return parseDate(parts?.map((part) => String(part).padStart(2, '0')).join('-') ?? text);
}

function clockMs(text: string, clock: Partial<Record<string, string>>, { isElapsed }: TimeFormat): number {
  const { date, hours, minutes, seconds, half, zone = '+00' } = clock;
  if (seconds === undefined && date === '' && (isElapsed || Number(hours) > 23))
    throw ambiguous(text, 'may be hours and minutes, or minutes and seconds', 'write all three, as in 00:10:05');
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const zoneMinutes = 60 * Number(zone.slice(1, 3)) + (zone.length > 3 ? Number(zone.slice(-2)) : 0);
  const minute = 60 * hour + Number(minutes) + (zone.startsWith('-') ? zoneMinutes : -zoneMinutes);
  return Math.round(1000 * (60 * minute + Number(seconds?.replace(',', '.') ?? 0)));
}

function numberMs(text: string, { unitMs = UNITS_MS.second, hasFractions }: TimeFormat): number {
  if (/\de\+?(0?9|1\d)$/i.test(text))
    throw new InputError('INVALID_VALUE', `${quoted(text)} was rounded by a spreadsheet`, 'format the column as text');
  if (SERIAL_DATE.test(text))
    throw ambiguous(
      text,
      'looks like a date that a spreadsheet saved as a number of days',
      'format the column as a date with seconds',
    );
  if (unitMs === UNITS_MS.day && SINCE_1970.test(text)) return parseInstant(text);
  if (unitMs > UNITS_MS.second && /^\d{8}/.test(text))
    throw ambiguous(text, 'may be a date with a time, or count from 1970', 'write it like 2026-05-01 18:00');
  if (isDate(text)) return parseDay(text);
  if (/\d[:/-]\d|\d\.\d+\.\d|^\d{10}/.test(text)) return parseInstant(text);
  const isFraction = hasFractions && unitMs > 1 && /^\d+[.,]\d+$/.test(text);
  return unitMs * (isFraction ? Number(text.replace(',', '.')) : parseNumber(text, { min: 0 }));
}
