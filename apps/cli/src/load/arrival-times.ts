/** Reads the times of a recording: numbers in a unit, instants, or times of day with or without a date. Pure. */
import { type DecimalMark, parseDecimal } from '@seatlog/event-files';
import { InputError, invalidValue, parseDate, quoted } from '@seatlog/runtime';
import { type TimeHeading, UNITS_MS } from './arrival-columns.ts';

const CLOCK =
  /^(?<date>.{0,60}?)(?:(?<=\d{4}):|[T\s,]{0,20}(?<![\d:+-]))(?<hours>\d\d?):(?<minutes>[0-5]\d)(?::(?<seconds>[0-6]\d(?:[.,]\d+)?))?\s{0,5}(?<half>[ap]m)?\s{0,5}(?:z|utc|gmt|(?<zone>[+-]\d\d(?::?\d\d)?))?\]?$/i;
const YEAR_LAST = /^(\d\d?)[/.-] ?(\d\d?)[/.-] ?(\d\d|\d{4})$/;
const SERIAL_DATE = /^[3-6]\d{4}[.,]\d{5,}$/;
const SINCE_1970 = /^\d{10}(\d{3})?([.,]\d+)?$/;
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAY_MS = 86_400_000;
/** Single buyers whose times have fractions are spread evenly within such an interval. */
const MIN_RESOLUTION_MS = 100;

const ambiguous = (text: string, problem: string, hint: string): InputError =>
  new InputError('AMBIGUOUS_VALUE', `${quoted(text)} ${problem}`, hint);

/** Returns the smallest step that these times can have, by their form and their values. */
export function resolutionOf(times: readonly string[], heading: TimeHeading, valuesMs: readonly number[]): number {
  const lacksSeconds = (time: string): boolean => CLOCK.test(time) && !CLOCK.exec(time)?.groups?.['seconds'];
  if (times.every(lacksSeconds)) return UNITS_MS.minute;
  return (
    [UNITS_MS[heading], 1000].find((step) => step > 1 && valuesMs.every((ms) => ms % step === 0)) ?? MIN_RESOLUTION_MS
  );
}

/** Returns a function that reads the rows in their order, as milliseconds from any fixed moment. */
export function timeReader(
  times: readonly string[],
  dateCells: readonly string[],
  heading: TimeHeading,
  mark: DecimalMark | null,
): (index: number) => number {
  // A spreadsheet can write a date with the time 00:00.
  const dates = times.map(
    (time, index) => CLOCK.exec(time)?.groups?.['date'] || (dateCells[index] ?? '').replace(/[T ]00:00(:00)?$/, ''),
  );
  const readDate = dateReader(new Set(dates));
  let previousMs: number | undefined;
  let hasFallen = false;
  return (index) => {
    const [time = '', date = ''] = [times[index], dates[index]];
    const clock = CLOCK.exec(time)?.groups;
    const ms = clock ? clockMs(time, clock) : numberMs(time, heading, mark);
    const hasOtherDate = date !== (dates[index - 1] ?? date);
    if (!clock && SINCE_1970.test(time)) return ms;
    if (!clock && hasOtherDate && heading !== 'hour')
      throw ambiguous(
        time,
        'may count from the start or from its date',
        'write a time like 18:00:05, or delete the dates',
      );
    // Hours and minutes can count from the start, or be those of a clock, which begins again at 0.
    const cycleMs = clock
      ? date === ''
        ? DAY_MS
        : 0
      : { hour: DAY_MS, minute: UNITS_MS.hour, time: 0, ms: 0 }[heading];
    const stepMs = hasOtherDate ? 0 : ms - (previousMs ?? ms);
    hasFallen ||= stepMs < 0;
    if (
      cycleMs > 0 &&
      Math.abs(stepMs) > cycleMs / 2 &&
      (clock || (hasFallen && Math.max(ms, ms - stepMs) < cycleMs))
    ) {
      const problem = `may be ${cycleMs === DAY_MS ? 'on another day' : 'in another hour'} than the row before`;
      throw ambiguous(time, problem, 'write the times with their dates, like 2026-05-01 23:59');
    }
    previousMs = ms;
    return readDate(date) + ms;
  };
}

/** A day above 12 shows the order of day and month for all dates. That order does not matter if there is only one date. */
function dateReader(dates: ReadonlySet<string>): (date: string) => number {
  const hasDayAt = (part: number): boolean => dates.values().some((date) => Number(YEAR_LAST.exec(date)?.[part]) > 12);
  const order = hasDayAt(1) ? '$3-$2-$1' : hasDayAt(2) ? '$3-$1-$2' : '';
  const days = new Map<string, number>();
  const parse = (date: string): number =>
    parseDay(order === '' ? date : date.replace(YEAR_LAST, order).replace(/^(?=\d\d-\d\d?-\d\d?$)/, '20'));
  return (date) => (dates.size > 1 ? days.getOrInsertComputed(date, parse) : 0);
}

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

function clockMs(text: string, clock: Partial<Record<string, string>>): number {
  const { date, hours, minutes, seconds, half, zone = '+00' } = clock;
  if (seconds === undefined && date === '' && Number(hours) > 23)
    throw ambiguous(text, 'may be hours and minutes, or minutes and seconds', 'write all three, as in 00:10:05');
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const zoneMinutes = 60 * Number(zone.slice(1, 3)) + (zone.length > 3 ? Number(zone.slice(-2)) : 0);
  const minute = 60 * hour + Number(minutes) + (zone.startsWith('-') ? zoneMinutes : -zoneMinutes);
  return Math.round(1000 * (60 * minute + Number(seconds?.replace(',', '.') ?? 0)));
}

function numberMs(text: string, heading: TimeHeading, mark: DecimalMark | null): number {
  if (/\de\+?(0?9|1\d)$/i.test(text))
    throw invalidValue(text, 'was rounded by a spreadsheet', 'format the column as text');
  if (SERIAL_DATE.test(text))
    throw ambiguous(
      text,
      'looks like a date that was saved as a number of days',
      'format the column as a date with seconds',
    );
  const isInstant = SINCE_1970.test(text) && UNITS_MS[heading] <= 1000;
  if (/^\d{8}/.test(text) && !isInstant && heading !== 'ms')
    throw ambiguous(text, 'may be a date with a time, or count from 1970', 'write it like 2026-05-01 18:00');
  if (/^\D|\d[:/-]\d|\d\.\d\d?\.\d/.test(text))
    throw invalidValue(text, 'is not a time', 'write seconds, 18:00:05, or 2026-05-01 18:00:05');
  return parseDecimal(text, mark) * (isInstant && /^\d{13}/.test(text) ? 1 : UNITS_MS[heading]);
}
