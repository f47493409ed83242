/** The lists and numbers of the lab and of a study, as people type them. Pure. */
import { bareValue, InputError, parseNumberList, quoted, trimSpaces } from '@seatlog/runtime';

const MAX_VALUES = 200;
/** `1,500` and `12,500`. From 100 on, as in `200,800`, one number would be too large for nearly every setting. */
const THOUSANDS = /^[1-9]\d?,\d{3}$/;
/** `1,5m` and `0,5s`. */
const DECIMAL_COMMA = /^(\d+),(\d+) ?([a-z]+)$/i;
const UNIT_OF_AMOUNT = /^(ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|[kmg]i?b?)$/i;

/** Throws an `InputError` for `1 2 4` and `10 200`, which may be a list or one number. */
export function refuseSpacedDigits(text: string): void {
  if (!/\d\s+\.?\d/.test(text)) return;
  const hint = 'separate the values of a list with commas, and write a number without spaces';
  throw new InputError('AMBIGUOUS_VALUE', `${quoted(text)} has a space between digits`, hint);
}

/**
 * Splits `1,2,4` or `[1, 2, 4]` at its commas. Throws an `InputError` if a comma may be part of a value instead. `isValid`
 * says whether the setting can have a value, so `6,128` is a list of partitions, because a topic cannot have 6128.
 */
export function splitList(typed: string, isValid: (value: string) => boolean): string[] {
  const text = trimSpaces(bareValue(typed).replace(/^\[(.*)\]$/s, '$1')).replace(/,$/, '');
  const values = text.split(',', MAX_VALUES + 1).map(trimSpaces);
  if (values.length > MAX_VALUES)
    throw new InputError('INVALID_VALUE', `a list has at most ${MAX_VALUES} values`, 'use fewer');
  parseNumberList(values.join());
  for (const part of text.split(/,\s+/)) refuseCommaInValue(part, isValid);
  return values;
}

/** Throws an `InputError` if `text` is a list of two, but can also be one value. */
export function refuseCommaInValue(text: string, isValid: (value: string) => boolean = () => true): void {
  const [, whole, fraction, unit = ''] = DECIMAL_COMMA.exec(text) ?? [];
  const [single, list] = THOUSANDS.test(text)
    ? [text.replace(',', ''), text.replace(',', ', ')]
    : [`${whole}.${fraction}${unit}`, `${whole}${unit}, ${fraction}${unit}`];
  if (!(THOUSANDS.test(text) || UNIT_OF_AMOUNT.test(unit)) || !isValid(single)) return;
  const hint = `write ${single} for one value, or "${list}" for a list`;
  throw new InputError('AMBIGUOUS_VALUE', `${quoted(text)} is ambiguous`, hint);
}

/** Returns the text that `splitList` splits into these values. */
export function listText(values: readonly unknown[]): string {
  const text = values.join();
  return THOUSANDS.test(text) || DECIMAL_COMMA.test(text) ? values.join(', ') : text;
}
