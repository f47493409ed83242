/** Parsers of booleans and numbers. They ignore spaces and quotes around the value, and throw an `InputError`. */
import { InputError, invalidValue, quoted } from './input-error.ts';
import { bareValue, trimSpaces } from './spaces.ts';

export interface Bounds {
  readonly min?: number | undefined;
  readonly max?: number | undefined;
}

export interface Spelling {
  /** Accepts only what Kafka accepts. For text that is stored, and later read by other programs. */
  readonly plain?: boolean;
}

const MAX_LENGTH = 100;
const LONG_MAX = 2n ** 63n - 1n;
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
/** Digits in groups of three, with a separator that is never a decimal mark. */
const GROUPED = /^[+-]?\d{1,3}(?:[\s_'’]\d{3})+(?:\.\d+)?$/;

/** Trims a typed value. The limit of its length bounds the work of all patterns. */
export function shortValue(text: string, { plain = false }: Spelling = {}): string {
  const value = plain ? trimSpaces(text) : bareValue(text);
  if (value.length <= MAX_LENGTH) return value;
  throw invalidValue(value, 'is too long', `use at most ${MAX_LENGTH} characters`);
}

/** Accepts `true` and `false` in any letter case, and unless `plain` also `yes`, `on`, `1` and the like. */
export function parseBoolean(text: string, spelling: Spelling = {}): boolean {
  const value = shortValue(text, spelling).toLowerCase();
  if (value === 'true' || value === 'false') return value === 'true';
  if (spelling.plain !== true && ['yes', 'y', 'on', 'enabled', '1'].includes(value)) return true;
  if (spelling.plain !== true && ['no', 'n', 'off', 'disabled', '0'].includes(value)) return false;
  throw invalidValue(text, 'is not a boolean', 'write true or false');
}

/** Returns the choice that equals the text in any letter case. */
export function parseChoice<const Choice extends string>(text: string, choices: readonly Choice[]): Choice {
  const value = shortValue(text);
  const choice =
    choices.find((known) => known === value) ?? choices.find((known) => known.toLowerCase() === value.toLowerCase());
  if (choice !== undefined) return choice;
  throw invalidValue(text, 'is not a valid choice', `use one of ${choices.join(', ')}`);
}

/** Accepts `10000`, and unless `plain` also `10_000`, `10 000`, `1e4`, `10000.0` and `0x2710`. */
export function parseInteger(text: string, options: Bounds & Spelling = {}): number {
  const value = shortValue(text, options);
  const number = toNumber(value, 'a whole number', Number.POSITIVE_INFINITY);
  if (!Number.isInteger(number) || (options.plain === true && !/^[+-]?\d+$/.test(value))) {
    throw invalidValue(text, 'is not a whole number', 'write digits only');
  }
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = options;
  return withinBounds(text, number, { min, max });
}

/** Parses a signed 64-bit integer without loss of precision. */
export function parseLong(text: string, spelling: Spelling = {}): bigint {
  const value = shortValue(text, spelling);
  const long = /^[+-]?\d+$/.test(value) ? BigInt(value) : BigInt(parseInteger(text, spelling));
  if (long >= -LONG_MAX - 1n && long <= LONG_MAX) return long;
  throw invalidValue(text, 'does not fit into 64 bits', `use at most ${LONG_MAX}`);
}

/** Parses a decimal number. `1.500` is ambiguous unless 1500 is above `max`. */
export function parseNumber(text: string, bounds: Bounds = {}): number {
  return withinBounds(text, toNumber(shortValue(text), 'a number', bounds.max ?? Number.POSITIVE_INFINITY), bounds);
}

export function withinBounds(text: string, value: number, { min, max }: Bounds, unit = ''): number {
  if (min !== undefined && value < min) throw invalidValue(text, 'is too small', `use at least ${min}${unit}`);
  if (max !== undefined && value > max) throw invalidValue(text, 'is too large', `use at most ${max}${unit}`);
  return value;
}

function toNumber(text: string, kind: 'a number' | 'a whole number', max: number): number {
  const value = text.replace(/^[−–]/, '-');
  const digits = value.replace(/[.,]/g, '');
  if (/^[+-]?[1-9]\d{0,2}[.,]\d{3}$/.test(value) && Number(digits) <= max) {
    const fraction = String(Number(value.replace(',', '.')));
    const decimal = /\.\d{3}$/.test(fraction) ? `${fraction}0` : fraction;
    const problem = `${quoted(text)} is ambiguous: the separator may group thousands or begin a fraction`;
    const isWhole = kind === 'a whole number' && fraction.includes('.');
    throw new InputError('AMBIGUOUS_VALUE', problem, isWhole ? `write ${digits}` : `write ${digits} or ${decimal}`);
  }
  const plain = GROUPED.test(value) ? value.replace(/[\s_'’]/g, '') : value;
  const number = DECIMAL.test(plain) || /^0x[\da-f]+$/i.test(plain) ? Number(plain) : Number.NaN;
  // The addition turns -0 into 0.
  if (Number.isFinite(number)) return number + 0;
  if (/^[+-]?\d+(?:[.,]\d+)+$/.test(value)) {
    throw invalidValue(text, `is not ${kind}`, 'omit separators of thousands, and use a point before a fraction');
  }
  throw invalidValue(
    text,
    `is not ${kind}`,
    text.includes('#') ? 'put the comment on its own line' : 'write digits only',
  );
}
