import { bareValue, InputError, invalidValue, parseDate, quoted } from '@seatlog/runtime';
import { Temporal } from 'temporal-polyfill';

const FORMAT = "write it like 2027-03-01 20:00, by the venue's clock";

/** Refuses abbreviations and offsets, because `EST` and `+01:00` have no daylight saving time. */
export function parseTimeZone(text: string): string {
  const name = bareValue(text).replaceAll(' ', '_');
  try {
    if (/\/|^UTC$/i.test(name)) return Temporal.Instant.fromEpochMilliseconds(0).toZonedDateTimeISO(name).timeZoneId;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  const similar = Intl.supportedValuesOf('timeZone').find((zone) =>
    zone.toLowerCase().endsWith(`/${name.toLowerCase()}`),
  );
  throw invalidValue(text, 'is not the name of a time zone', `use a name such as ${similar ?? 'Europe/Berlin'}`);
}

/** Reads a time of the venue's clock, or one with an offset. Refuses one that the clock skips or shows twice. */
export function parseVenueTime(text: string, timeZone: string): Date {
  const value = bareValue(text).replaceAll(/\s+/g, ' ');
  const [, offset] = /^\d{4}-\d\d-\d\d[T ]\d\d?:\d\d[\d:.,]* ?(Z|UTC|[+-][\d:]+|)$/i.exec(value) ?? [];
  if (offset === undefined)
    throw invalidValue(text, /^[\d-]{10}$/.test(value) ? 'has no time of day' : 'is not a date and time', FORMAT);
  const time = parseDate(value);
  if (time < 0) throw invalidValue(text, 'is before 1970', FORMAT);
  if (offset !== '') return new Date(time);
  const clock = Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO('UTC').toPlainDateTime();
  const earlier = clock.toZonedDateTime(timeZone, { disambiguation: 'earlier' });
  const later = clock.toZonedDateTime(timeZone, { disambiguation: 'later' });
  if (earlier.equals(later)) return new Date(earlier.epochMilliseconds);
  if (!earlier.toPlainDateTime().equals(clock)) {
    throw invalidValue(text, `does not exist in ${timeZone}, because the clocks go forward`, 'choose another time');
  }
  const problem = `${quoted(text)} exists twice in ${timeZone}, because the clocks go back`;
  throw new InputError(
    'AMBIGUOUS_VALUE',
    problem,
    `add ${earlier.offset} for the first time, or ${later.offset} for the second`,
  );
}

/** The inverse of `parseVenueTime`. */
export function writeVenueTime(time: Date, timeZone: string): string {
  const zoned = Temporal.Instant.fromEpochMilliseconds(time.getTime()).toZonedDateTimeISO(timeZone);
  const clock = zoned.toPlainDateTime();
  const isUnique = (['earlier', 'later'] as const).every((disambiguation) =>
    clock.toZonedDateTime(timeZone, { disambiguation }).equals(zoned),
  );
  return `${clock.toString().replace('T', ' ').replace(/:00$/, '')}${isUnique ? '' : zoned.offset}`;
}
