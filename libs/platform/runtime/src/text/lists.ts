import { InputError, quoted } from './input-error.ts';
import { bareValue } from './spaces.ts';

/** Splits at commas and line breaks. Removes spaces and quotes around the list and its items, and empty items. */
export function parseList(text: string): string[] {
  return bareValue(text)
    .split(/[,\r\n]/)
    .map(bareValue)
    .filter((item) => item !== '');
}

/** Like `parseList`, for items that may be numbers. Refuses `10,000`, which is more likely one number than two. */
export function parseNumberList(text: string): string[] {
  const [grouped] = /(?<![\d.])[1-9]\d{0,2}(?:,[1-9]\d\d){0,4},0\d\d(?:,\d{3}){0,4}(?!\d)/.exec(text) ?? [];
  if (grouped === undefined) return parseList(text);
  const problem = `${quoted(grouped)} is ambiguous: a comma separates the values of a list`;
  throw new InputError('AMBIGUOUS_VALUE', problem, `write ${grouped.replaceAll(',', '')} for one number`);
}
