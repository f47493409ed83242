/** Cells of a seat list that have a label: what spreadsheets do to them, and how a list says that one is meant as written. */
import { invalidValue } from '@seatlog/runtime';
import { parseLabel, parseRange } from './labels.ts';

const TOTAL = '((sub|grand) ?-?)?totals?|sum|(zwischen|gesamt)?summe|gesamt(ergebnis)?|ergebnis|totaal|totale';
export const ONLY_TOTAL = new RegExp(`^(${TOTAL}):?$`, 'i');
/** Such as `Stalls Total`, which is how spreadsheets label a subtotal. */
export const WITH_TOTAL = new RegExp(`^(${TOTAL})\\b|\\b(${TOTAL}):?$`, 'i');

const FORMULA = /^[=+\-@＝＋－＠]/;
const NUMBER_FORMAT = /^(\d+)[.,]00?$/;
const DESTROYED =
  /^#(N\/A|REF!|NAME\?|VALUE!|DIV\/0!|#+)$|^\d([.,]\d+)?E\+\d+$|^\d\d?[-.] ?(Jan|Feb|Mar|Mrz|Apr|Ma[iy]|Ju[nl]|Aug|Sep|O[ck]t|Nov|De[cz])$/;

/** Without an apostrophe in front, a spreadsheet or the reader would take such a label for something else. */
function needsApostrophe(label: string): boolean {
  if (/^'+\d*$/.test(label)) return true;
  const bare = label.replace(/^'+/, '');
  return (
    parseRange(bare) !== null || [FORMULA, NUMBER_FORMAT, DESTROYED, WITH_TOTAL].some((pattern) => pattern.test(bare))
  );
}

/** Any other apostrophe is part of the label, as in `'t Hoekje`. */
export function isLiteralCell(cell: string): boolean {
  return cell.startsWith("'") && needsApostrophe(cell);
}

/** A list that has such a number is drawn in the order of its lines, even if that looks sorted by mistake. */
export function isLiteralNumber(cell: string): boolean {
  return /^'\d+$/.test(cell);
}

/** Undoes a number format, and refuses what a spreadsheet has destroyed. */
export function parseLabelCell(cell: string): string {
  if (isLiteralCell(cell)) return parseLabel(cell.slice(1));
  if (DESTROYED.test(cell)) {
    const hint = 'format the column as text and enter the value again, or put an apostrophe in front if it is right';
    throw invalidValue(cell, 'was changed by a spreadsheet', hint);
  }
  return parseLabel(cell.replace(NUMBER_FORMAT, '$1'));
}

/** The inverse of `parseLabelCell`. */
export function writeLabelCell(label: string): string {
  return needsApostrophe(label) ? `'${label}` : label;
}

/**
 * Returns the parser for the cells of a column of rows or seats. It refuses `1-10`, which may be ten seats or one. A
 * column that also has a label such as `1-1` or `2-1` joins two numbers in its names, and has no ranges.
 */
export function singleLabelParser(column: readonly string[]): (cell: string) => string {
  const ranges = column.flatMap((cell) => parseRange(cell) ?? []);
  if (ranges.some(({ from, to }) => from === to || to === 1)) return parseLabelCell;
  return (cell) => {
    if (parseRange(cell) === null) return parseLabelCell(cell);
    throw invalidValue(cell, 'looks like a range', `write one line per seat, or '${cell} if this is one name`);
  };
}
