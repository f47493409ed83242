import { invalidValue, quoted, trimSpaces } from '@seatlog/runtime';
import type { SeatFlag } from '@seatlog/seating-plans';
import { MAX_LABEL_LENGTH, MAX_SEATS_PER_EVENT } from './limits.ts';

const RANGE = /^(\d{1,6}|[A-Z]{1,3}) ?(?:-|–|\.\.) ?(\d{1,6}|[A-Z]{1,3})$/;
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

const FLAG_NAMES: readonly (readonly [RegExp, SeatFlag | 'blocked'])[] = [
  [/^(wheelchair(space|seat)?|accessible|rollstuhl(platz)?)$/, 'wheelchair'],
  [/^(companion(seat)?|carer|begleit(ung|person|platz))$/, 'companion'],
  [/^((restricted|obstructed|limited)(view)?|sichteinschrankung)$/, 'restricted-view'],
  [/^(blocked|gesperrt)$/, 'blocked'],
];

/** Returns text in one spelling, because macOS decomposes accents and spreadsheets keep stray spaces. */
export function parseLabel(text: string, maxLength = MAX_LABEL_LENGTH): string {
  if (/^[!-~]{0,20}$/.test(text)) return text;
  const label = trimSpaces(text.replaceAll(/[\u200b\u2060\ufeff\u00ad]/g, ''))
    .replaceAll(/\s+/g, ' ')
    .normalize('NFC');
  if (label.length > maxLength) throw invalidValue(label, 'is too long', `use at most ${maxLength} characters`);
  if (/[\p{Cc}\p{Cs}\ufffd]/u.test(label)) {
    throw invalidValue(label, 'has a control character or a damaged one', 'type it again, and save the file as UTF-8');
  }
  if (/[ÂÃ][\u00a0-\u00bfŸœ–„‰]|â€/.test(label)) {
    throw invalidValue(label, 'looks like UTF-8 that was opened in another encoding', 'type its accents again');
  }
  return label;
}

/** Returns only the letters and digits of a name, in lower case and without accents. */
export function foldName(name: string): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Expands a list such as `1-4, 12a` or `A-H, J`. A range can count downwards. */
export function expandLabels(list: string): string[] {
  const labels: string[] = [];
  for (const item of list.split(/[,;]/).map((part) => parseLabel(part))) {
    if (item === '') throw invalidValue(list, 'has an empty entry', 'write it like 1-4, 12a');
    for (const label of expandRange(item)) labels.push(label);
    if (labels.length > MAX_SEATS_PER_EVENT) {
      throw invalidValue(list, 'is too long', `an event has at most ${MAX_SEATS_PER_EVENT} seats`);
    }
  }
  return labels;
}

function expandRange(item: string): readonly string[] {
  const [, first, last] = RANGE.exec(item) ?? [];
  if (first === undefined || last === undefined) return [item];
  const isNumber = /\d/.test(first);
  if (isNumber !== /\d/.test(last)) return [item];
  const [from, to] = isNumber ? [Number(first), Number(last)] : [fromLetters(first), fromLetters(last)];
  const format = isNumber
    ? (value: number) => String(value).padStart(first.startsWith('0') ? first.length : 0, '0')
    : toLetters;
  if (!isNumber && isRepeated(first) && isRepeated(last) && first.length === last.length && first.length > 1) {
    // Theatres count AA, BB, CC.
    return expandRange(`${first.charAt(0)}-${last.charAt(0)}`).map((letter) => letter.repeat(first.length));
  }
  return Array.from({ length: Math.abs(to - from) + 1 }, (_, step) => format(from + step * Math.sign(to - from)));
}

function isRepeated(letters: string): boolean {
  return letters === letters.charAt(0).repeat(letters.length);
}

/** Counts like the columns of a spreadsheet: Z is followed by AA and AB. */
function fromLetters(letters: string): number {
  return Array.from(letters).reduce((value, letter) => value * LETTERS.length + LETTERS.indexOf(letter) + 1, 0);
}

function toLetters(value: number): string {
  return value === 0
    ? ''
    : toLetters(Math.floor((value - 1) / LETTERS.length)) + LETTERS.charAt((value - 1) % LETTERS.length);
}

/** Parses a cell such as `wheelchair, restricted view`. */
export function parseFlags(text: string): (SeatFlag | 'blocked')[] {
  const flagOf = (word: string) => FLAG_NAMES.find(([pattern]) => pattern.test(foldName(word)))?.[1];
  return text
    .split(/[,;|+/\n]/)
    .flatMap((part) => (flagOf(part) === undefined ? part.split(/\s+/) : [part]))
    .filter((word) => !/^[-–\s]*$/.test(word))
    .map((word) => {
      const flag = flagOf(word);
      if (flag !== undefined) return flag;
      throw invalidValue(
        text,
        `has the unknown flag ${quoted(word)}`,
        'use wheelchair, companion, restricted view or blocked',
      );
    });
}
