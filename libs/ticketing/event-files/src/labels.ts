import { type InputError, invalidValue, quoted, trimSpaces } from '@seatlog/runtime';
import type { SeatFlag } from '@seatlog/seating-plans';
import { MAX_LABEL_LENGTH, MAX_RAW_LENGTH, MAX_SEATS_PER_EVENT } from './limits.ts';

const RANGE = /^(\d{1,6}|[A-Z]{1,3}) ?(?:-|–|\.\.) ?(\d{1,6}|[A-Z]{1,3})$/;
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** `seat` only says that its line is one, although it looks like totals or a note. */
type ListedFlag = SeatFlag | 'blocked' | 'seat';

const FLAG_NAMES: readonly (readonly [RegExp, ListedFlag])[] = [
  [/^(wheelchair(space|seat)?|accessible|rollstuhl(platz)?)$/, 'wheelchair'],
  [/^(companion(seat)?|carer|begleit(ung|person|platz))$/, 'companion'],
  [/^((restricted|obstructed|limited)(view)?|sichteinschrankung)$/, 'restricted-view'],
  [/^(blocked|gesperrt)$/, 'blocked'],
  [/^seat$/, 'seat'],
];

/** Returns text in one spelling, because macOS decomposes accents and spreadsheets keep stray spaces. */
export function parseLabel(text: string, maxLength = MAX_LABEL_LENGTH): string {
  if (/^[!-~]{0,20}$/.test(text)) return text;
  if (text.length > maxLength + MAX_RAW_LENGTH) throw tooLong(text, maxLength);
  const label = trimSpaces(text.replaceAll(/[\u200b\u2060\ufeff\u00ad]/g, ''))
    .replaceAll(/\s+/g, ' ')
    .normalize('NFC');
  if (label.length > maxLength) throw tooLong(label, maxLength);
  if (/[\p{Cc}\p{Cs}\ufffd]/u.test(label)) {
    throw invalidValue(label, 'has a control character or a damaged one', 'type it again, and save the file as UTF-8');
  }
  if (/[ÂÃ][\u00a0-\u00bfŸœ–„‰]|â€/.test(label)) {
    throw invalidValue(label, 'looks like UTF-8 that was opened in another encoding', 'type its accents again');
  }
  return label;
}

function tooLong(text: string, maxLength: number): InputError {
  return invalidValue(text, 'is too long', `use at most ${maxLength} characters`);
}

/** Returns only the letters and digits of a name, in lower case and without accents. */
export function foldName(name: string): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Rows 1, A and AA belong to three series. Any other label, such as `Front`, is a series of its own. */
export function kindOfRow(label: string): string {
  if (/^\d+$/.test(label)) return 'number';
  return /^([A-Z]{1,2}|[a-z]{1,2})$/.test(label)
    ? label.replaceAll(/[A-Z]/g, 'A').replaceAll(/[a-z]/g, 'a')
    : `:${label}`;
}

/** Labels that are counted, such as `1-4` or `H-A`. */
export interface LabelRange {
  readonly from: number;
  readonly to: number;
  readonly length: number;
  labelAt(index: number): string;
  has(label: string): boolean;
}

/** Returns null for a single label. */
export function parseRange(item: string): LabelRange | null {
  const [, first, last] = RANGE.exec(item) ?? [];
  if (first === undefined || last === undefined) return null;
  const counted = (
    from: number,
    to: number,
    format: (value: number) => string,
    read: (label: string) => number,
  ): LabelRange => ({
    from,
    to,
    length: Math.abs(to - from) + 1,
    labelAt: (index) => format(from + index * Math.sign(to - from)),
    has(label) {
      const value = read(label);
      return (
        Number.isInteger(value) && value >= Math.min(from, to) && value <= Math.max(from, to) && format(value) === label
      );
    },
  });
  const isNumber = /\d/.test(first);
  if (isNumber !== /\d/.test(last)) return null;
  if (isNumber) {
    const width = first.startsWith('0') ? first.length : 0;
    return counted(Number(first), Number(last), (value) => String(value).padStart(width, '0'), Number);
  }
  // Theatres count AA, BB, CC.
  const repeats = isRepeated(first) && isRepeated(last) && first.length === last.length ? first.length : 1;
  const [from, to] = repeats > 1 ? [first.charAt(0), last.charAt(0)] : [first, last];
  return counted(
    fromLetters(from),
    fromLetters(to),
    (value) => toLetters(value).repeat(repeats),
    (label) => fromLetters(label.slice(0, repeats > 1 ? 1 : 4)),
  );
}

/** Labels that are not spelled out yet, so that a long range costs nothing until it is used. */
export type LabelRun = Pick<LabelRange, 'length' | 'labelAt' | 'has'>;

/** Parses a list such as `1-4, 12a` or `A-H, J`. A range can count downwards. */
export function parseLabelList(list: string): LabelRun[] {
  const runs = list.split(/[,;]/).map((part): LabelRun => {
    const item = parseLabel(part);
    if (item === '') throw invalidValue(list, 'has an empty entry', 'write it like 1-4, 12a');
    return parseRange(item) ?? { length: 1, labelAt: () => item, has: (label) => label === item };
  });
  if (countLabels(runs) <= MAX_SEATS_PER_EVENT) return runs;
  throw invalidValue(list, 'is too long', `an event has at most ${MAX_SEATS_PER_EVENT} seats`);
}

export function countLabels(runs: readonly LabelRun[]): number {
  return runs.reduce((sum, { length }) => sum + length, 0);
}

export function* labelsOf(runs: readonly LabelRun[]): Generator<string, void> {
  for (const run of runs) for (let index = 0; index < run.length; index++) yield run.labelAt(index);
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
export function parseFlags(text: string): ListedFlag[] {
  if (text.length > MAX_RAW_LENGTH) throw tooLong(text, MAX_RAW_LENGTH);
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
