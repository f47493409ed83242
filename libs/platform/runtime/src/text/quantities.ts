/** Parsers of durations, sizes and dates. They ignore spaces and quotes around the value, and throw an `InputError`. */
import { InputError, invalidValue, quoted } from './input-error.ts';
import { type Bounds, parseInteger, parseNumber, shortValue, withinBounds } from './numbers.ts';

export type DurationUnit = 'ms' | 's' | 'm' | 'h' | 'd';

const UNITS_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;
const UNIT_NAMES: readonly (readonly [RegExp, DurationUnit])[] = [
  [/^(?:ms|msecs?|millis|milliseconds?)$/, 'ms'],
  [/^(?:s|secs?|seconds?)$/, 's'],
  [/^(?:m|mins?|minutes?)$/, 'm'],
  [/^(?:h|hrs?|hours?)$/, 'h'],
  [/^(?:d|days?)$/, 'd'],
];
const ISO_DURATION = /^p(?=.*\d)(\d+d)?(?:t(\d+h)?(\d+m)?(\d+(?:\.\d+)?s)?)?$/;
const SIZE_PREFIXES = 'KMGT';
const DATE =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T\s](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?\s?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/i;

/**
 * Returns the milliseconds of `20ms`, `1.5 s`, `1h30m`, `2 days` or `PT15M`. A number without a unit is accepted only
 * if `unit` is set. The bounds are in milliseconds.
 */
export function parseDuration(text: string, options: Bounds & { readonly unit?: DurationUnit } = {}): number {
  const value = shortValue(text).toLowerCase();
  const bounds = { min: options.min ?? 0, max: options.max ?? Number.MAX_SAFE_INTEGER };
  if (options.unit !== undefined && /\d$/.test(value) && !/[dhms]/.test(value)) {
    return withinBounds(text, parseNumber(value) * UNITS_MS[options.unit], bounds, ' ms');
  }
  const terms = ISO_DURATION.exec(value)?.slice(1).join('') ?? value;
  let total = 0;
  let previous = Number.POSITIVE_INFINITY;
  for (const term of terms.split(/(?<=[a-z])\s*(?=\d)/)) {
    const [, amount = '', name = ''] = /^(\d[\d.,_\s]*)([a-z]+)$/.exec(term) ?? [];
    const [, unit] = UNIT_NAMES.find(([pattern]) => pattern.test(name)) ?? [];
    if (unit === undefined || UNITS_MS[unit] >= previous) {
      throw invalidValue(text, 'is not a duration', 'use a unit, as in 20ms, 5s, 15m, 1h30m or PT15M');
    }
    previous = UNITS_MS[unit];
    // 1.500s is a usual way to write milliseconds, but 1.500ms is not a usual way to write microseconds.
    const isFraction = unit !== 'ms' && /^\d+\.\d+\s*$/.test(amount);
    total += (isFraction ? Number(amount) : parseNumber(amount)) * previous;
  }
  // The rounding removes the error of a product such as 0.07 × 1000, but must not turn a positive time into 0.
  return withinBounds(text, Math.round(total * 1000) / 1000 || total, bounds, ' ms');
}

/** Returns the bytes of `16384`, `512 B`, `16KiB` or `1.5Gi`. `16k` and `16KB` are ambiguous. */
export function parseSize(text: string, bounds: Bounds = {}): number {
  const value = shortValue(text);
  const [, amount = '', prefix = '', binary] = /^(\d[\d.,]*)\s*([kmgt])(i)?b?$/i.exec(value) ?? [];
  if (prefix === '') return parseInteger(value.replace(/(?<=\d)\s*(?:b|bytes?)$/i, ''), { min: 0, ...bounds });
  const power = SIZE_PREFIXES.indexOf(prefix.toUpperCase()) + 1;
  const number = parseNumber(amount);
  if (binary === undefined) {
    const problem = `${quoted(value)} is ambiguous: the unit may be a power of 1000 or of 1024`;
    const hint = `write ${Math.round(number * 1000 ** power)} or ${amount}${prefix.toUpperCase()}iB`;
    throw new InputError('AMBIGUOUS_VALUE', problem, hint);
  }
  return withinBounds(text, Math.round(number * 1024 ** power), { max: Number.MAX_SAFE_INTEGER, ...bounds }, ' bytes');
}

/** Formats a limit exactly: `16 MiB`, `1000 bytes`. */
export function formatSize(bytes: number): string {
  const power = [4, 3, 2, 1].find((candidate) => bytes > 0 && bytes % 1024 ** candidate === 0);
  return power === undefined ? `${bytes} bytes` : `${bytes / 1024 ** power} ${SIZE_PREFIXES.charAt(power - 1)}iB`;
}

/** Returns the milliseconds since 1970 of an ISO 8601 date with an optional time and zone. The default zone is UTC. */
export function parseDate(text: string): number {
  const value = shortValue(text);
  const hint = 'write it like 2026-05-01T18:00:00, in UTC or followed by a zone such as +02:00';
  if (/^\d\d?[./-]\d\d?[./-]\d\d/.test(value)) {
    throw new InputError('AMBIGUOUS_VALUE', `${quoted(value)} is ambiguous: the day or the month may be first`, hint);
  }
  const match = DATE.exec(value);
  if (match === null) throw invalidValue(text, 'is not a date', hint);
  const [, year, month, day, hour = '0', minute = '00', second = '00', fraction = '', zone = 'Z'] = match;
  const clock = `${hour.padStart(2, '0')}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  const date = `${year}-${month}-${day}`;
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}` : 'Z';
  const time = Date.parse(`${date}T${clock}${offset}`);
  // Date.parse turns February 30 into a day of March.
  if (Number.isNaN(time) || new Date(`${date}T00:00Z`).getUTCDate() !== Number(day)) {
    throw invalidValue(text, 'does not exist in the calendar', 'check the month, the day and the time');
  }
  return time;
}
