/** Seat lists: CSV with one line per seat. */
import { parseBoolean, quoted } from '@seatlog/runtime';
import { seatFlags } from '@seatlog/seating-plans';
import { readCsvTable } from './csv-table.ts';
import type { CsvRow } from './split-csv.ts';
import type { DraftPlan, DraftSeat } from './draft.ts';
import {
  isLiteralCell,
  isLiteralNumber,
  ONLY_TOTAL,
  parseLabelCell,
  singleLabelParser,
  WITH_TOTAL,
} from './label-cells.ts';
import { parseFlags } from './labels.ts';
import { MAX_SEATS_PER_EVENT } from './limits.ts';
import { type DecimalMark, decimalMarkOf, parseCoordinate, parsePrice } from './numbers.ts';
import { listNames, Problems, type Source } from './problems.ts';
import { type Column, rankHeader, readHeader, type SeatListOptions, suggestPriceColumn } from './seat-columns.ts';
import { flattenLevels, type ListedSeat } from './seat-levels.ts';
import { orderSeats } from './seat-order.ts';
import { findStrayLines } from './stray-lines.ts';
import { findPositions } from './position-columns.ts';

/** A list without sections has this one. */
const ONLY_SECTION = 'Hall';
/** How spreadsheets save a checkbox, in the languages whose headings are known. */
const TICKED = /^(true|wahr|vrai|verdadero|vero|waar|x|ja|oui|s[iíì])$/i;
const UNTICKED = /^(false|falsch|faux|falso|onwaar|nein|non|nee)$/i;
/** The apostrophe that keeps a spreadsheet from reading a cell as a formula. In a label, `parseLabelCell` removes it. */
const FORMULA_GUARD = /^'(?=[=+\-@])/;
const LABEL_COLUMNS: ReadonlySet<Column> = new Set(['level', 'section', 'row', 'seat', 'category']);
const IGNORED_TOTALS = 'ignoring this line of totals';

export function readSeatList(
  text: string,
  file: string,
  options: SeatListOptions,
  problems: Problems,
): Pick<DraftPlan, 'seats' | 'priceHint'> {
  const source: Source = { file, lineOf: () => null };
  const table = readCsvTable(text, source, problems, {
    rankHeader: (cells) => rankHeader(cells, options),
    maxRows: MAX_SEATS_PER_EVENT,
    tooManyRows: `an event has at most ${MAX_SEATS_PER_EVENT} seats`,
  });
  if (table === null)
    throw problems.fatal({ source, at: 1 }, text.trim() === '' ? 'the file is empty' : 'the file has no header');
  const indexes = readHeader(table.header, source, options, problems);
  const cellOf: CellOf = ({ cells }, column) => {
    const cell = cells[indexes.get(column) ?? -1] ?? '';
    return LABEL_COLUMNS.has(column) ? cell : cell.replace(FORMULA_GUARD, '');
  };
  // A column of checkboxes has a value in every row of its sheet.
  const filled = table.rows.filter(({ cells }) => !cells.every((cell) => cell === '' || UNTICKED.test(cell)));
  const rows = withoutTotals(filled, cellOf, ({ line }) => problems.warn({ source, at: line }, IGNORED_TOTALS));
  const header = { source, at: table.header.line };
  const found = indexes.has('x') ? null : findPositions(table.header, rows, [...indexes.values()], header, problems);
  if (found !== null) indexes.set('x', found.x).set('y', found.y);
  const mark =
    decimalMarkOf(rows.flatMap((row) => [cellOf(row, 'x'), cellOf(row, 'y')])) ??
    (table.delimiter === ',' ? '.' : null);
  const hasPositions = rows.some((row) => cellOf(row, 'x') !== '' || cellOf(row, 'y') !== '');
  const inRows = new Set(rows.filter((row) => cellOf(row, 'row') !== '').map((row) => cellOf(row, 'section')));
  const heights = hasPositions && indexes.has('z') ? readHeights(rows, cellOf, mark, source) : null;
  if (heights === null) indexes.delete('z');
  const used = new Set(indexes.values());
  const ignored = table.header.cells.flatMap((cell, index) =>
    cell === '' || used.has(index) ? [] : [{ heading: cell, column: index }],
  );
  const headings = ignored.map(({ heading }) => heading);
  const priceHint = indexes.has('price') ? undefined : suggestPriceColumn(headings);
  if (headings.length > 0)
    problems.warn(header, `ignoring the columns ${listNames(headings)}${priceHint ? `; ${priceHint}` : ''}`);
  const parseRow = singleLabelParser(rows.map((row) => cellOf(row, 'row')));
  const parseSeat = singleLabelParser(rows.map((row) => cellOf(row, 'seat')));

  const lines = rows.flatMap((row, position): ListedSeat[] => {
    const place = { source, at: row.line };
    if (row.cells.length > table.header.cells.length) {
      problems.add(
        place,
        `the line has more cells than the header; put quotes around a value with ${quoted(table.delimiter)}`,
      );
      return [];
    }
    const required: Column[] = ['seat'];
    if (indexes.has('section')) required.unshift('section');
    if (inRows.has(cellOf(row, 'section'))) required.push('row');
    if (hasPositions) required.push('x', 'y');
    const missing = required.filter((column) => cellOf(row, column) === '');
    if (missing.length > 0) {
      problems.add(place, `the line has no ${missing.join(', ')}; fill in merged cells, and remove totals and notes`);
      return [];
    }
    const read = <Value>(column: Column, parse: (cell: string) => Value): Value | undefined =>
      cellOf(row, column) === '' ? undefined : problems.attempt(place, column, () => parse(cellOf(row, column)));
    const seat = { ...place, ...readSeat(read, { currency: options.currency, mark, parseRow, parseSeat }) };
    return [{ seat, level: read('level', parseLabelCell) ?? '', z: heights?.[position] ?? null, cells: row.cells }];
  });
  const listed = withoutStrayLines(lines, cellOf, problems);
  warnOfUnnumberedSeat(listed, problems);
  const seats = flattenLevels(
    listed,
    {
      hasSections: indexes.has('section'),
      levelHeading: table.header.cells[indexes.get('level') ?? -1],
      isLevelNamed: Boolean(options.columns.level),
      isYNamed: Boolean(options.columns.y),
      ignored,
    },
    problems,
  );
  const isOrderMeant = rows.some((row) => isLiteralNumber(cellOf(row, 'row')) || isLiteralNumber(cellOf(row, 'seat')));
  return { seats: hasPositions || isOrderMeant ? seats : orderSeats(seats, problems), priceHint };
}

/** Drops the lines that are certainly totals, and refuses those that may be. A flag or an apostrophe marks a seat. */
function withoutStrayLines(lines: readonly ListedSeat[], cellOf: CellOf, problems: Problems): readonly ListedSeat[] {
  const doubts = findStrayLines(lines);
  return lines.filter((line, index) => {
    const doubt = doubts.get(index);
    if (doubt === undefined || line.seat.blocked || /\p{L}/u.test(cellOf(line, 'flags'))) return true;
    if ((['section', 'row', 'seat'] as const).some((column) => isLiteralCell(cellOf(line, column)))) return true;
    const remedy = 'remove it, or write "seat" in its column "flags" if it is one';
    if (doubt.isTotals) problems.warn(line.seat, IGNORED_TOTALS);
    else problems.add(line.seat, `this line may not be a seat, because ${doubt.reason}; ${remedy}`);
    return false;
  });
}

function warnOfUnnumberedSeat(listed: readonly ListedSeat[], problems: Problems): void {
  const unnumbered = listed.filter(({ seat }) => !/\d/.test(seat.seatLabel));
  const seat = unnumbered[0]?.seat;
  if (seat === undefined || 2 * unnumbered.length >= listed.length) return;
  problems.warn(
    seat,
    `most seats have numbers, but this one is ${quoted(seat.seatLabel)}; remove the line if it is no seat`,
  );
}

type CellOf = (row: Pick<CsvRow, 'cells'>, column: Column) => string;

/** A section can have a name such as `Total Lounge`, so a line of totals must also differ from the lines of seats. */
function withoutTotals(rows: readonly CsvRow[], cellOf: CellOf, onTotals: (row: CsvRow) => void): readonly CsvRow[] {
  const hasRows = rows.some((row) => cellOf(row, 'row') !== '');
  const sizes = new Map<string, number>();
  for (const row of rows) sizes.set(cellOf(row, 'section'), (sizes.get(cellOf(row, 'section')) ?? 0) + 1);
  return rows.filter((row, index) => {
    const level = cellOf(row, 'level');
    const section = cellOf(row, 'section');
    const rowLabel = cellOf(row, 'row');
    const seat = cellOf(row, 'seat');
    const isAlone = sizes.get(section) === 1;
    const lacksRow = hasRows && rowLabel === '';
    const countsOthers = index > 2 && index === rows.length - 1 && seat === String(index);
    const isTotals =
      [level, rowLabel, seat].some((cell) => ONLY_TOTAL.test(cell)) ||
      (ONLY_TOTAL.test(section) && (isAlone || rowLabel === '')) ||
      (isAlone && WITH_TOTAL.test(section) && !isLiteralCell(section) && rowLabel === '') ||
      (isAlone && lacksRow && countsOthers && cellOf(row, 'category') === '');
    if (isTotals) onTotals(row);
    return !isTotals;
  });
}

/** Returns null unless every line has a number there. */
function readHeights(
  rows: readonly CsvRow[],
  cellOf: CellOf,
  mark: DecimalMark | null,
  source: Source,
): number[] | null {
  const heights: number[] = [];
  const unreported = new Problems();
  for (const row of rows) {
    const height = unreported.attempt({ source, at: row.line }, 'z', () => parseCoordinate(cellOf(row, 'z'), mark));
    if (height === undefined) return null;
    heights.push(height);
  }
  return heights;
}

interface CellFormats {
  readonly currency: string | null;
  readonly mark: DecimalMark | null;
  readonly parseRow: (cell: string) => string;
  readonly parseSeat: (cell: string) => string;
}

function readSeat(
  read: <Value>(column: Column, parse: (cell: string) => Value) => Value | undefined,
  { currency, mark, parseRow, parseSeat }: CellFormats,
): Omit<DraftSeat, 'source' | 'at'> {
  const [x, y] = (['x', 'y'] as const).map((axis) => read(axis, (cell) => parseCoordinate(cell, mark)));
  const flags = read('flags', parseFlags) ?? [];
  return {
    sectionLabel: read('section', parseLabelCell) ?? ONLY_SECTION,
    rowLabel: read('row', parseRow) ?? '',
    seatLabel: read('seat', parseSeat) ?? '',
    category: read('category', parseLabelCell) ?? '',
    price: read('price', (cell) => parsePrice(cell, currency)) ?? null,
    position: x === undefined || y === undefined ? null : { x, y },
    flags: seatFlags.filter((flag) => flags.includes(flag)),
    blocked:
      read('blocked', (cell) => TICKED.test(cell) || (!UNTICKED.test(cell) && parseBoolean(cell))) === true ||
      flags.includes('blocked'),
  };
}
