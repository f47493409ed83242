/** Seat lists: CSV with one line per seat. */
import { formatPrice } from '@seatlog/booking';
import { parseBoolean, quoted } from '@seatlog/runtime';
import { type HallSeat, seatFlags } from '@seatlog/seating-plans';
import { stringify } from 'csv-stringify/sync';
import { readCsvTable } from './csv-table.ts';
import type { CsvRow } from './split-csv.ts';
import type { DraftSeat } from './draft.ts';
import {
  isLiteralCell,
  isLiteralNumber,
  ONLY_TOTAL,
  parseLabelCell,
  singleLabelParser,
  WITH_TOTAL,
  writeLabelCell,
} from './label-cells.ts';
import { foldName, parseFlags } from './labels.ts';
import { MAX_SEATS_PER_EVENT } from './limits.ts';
import { type DecimalMark, decimalMarkOf, parseCoordinate, parsePrice } from './numbers.ts';
import { listNames, Problems, type Source } from './problems.ts';
import { flattenLevels, type ListedSeat } from './seat-levels.ts';
import { orderSeats, wouldBeSorted } from './seat-order.ts';
import { findPositions } from './position-columns.ts';

const WRITTEN_COLUMNS = ['section', 'row', 'seat', 'category', 'price', 'x', 'y', 'flags'] as const;
export const columnNames = [...WRITTEN_COLUMNS, 'blocked', 'level', 'z'] as const;
type Column = (typeof columnNames)[number];

export interface SeatListOptions {
  /** Null to check only the form of the prices. */
  readonly currency: string | null;
  /** Headings that the event file names. */
  readonly columns: Readonly<Partial<Record<Column, string | null | undefined>>>;
}

/** Patterns of folded headings. The first one that matches a heading wins. */
const USUAL_HEADINGS: Readonly<Record<Column, readonly RegExp[]>> = {
  section: [/^section(name|label)?$/, /^(zone|block|sector|area|bereich|sektor)(name)?$/, /^seatsection(name|label)?$/],
  row: [/^row(name|label|number|no|nr)?$/, /^(reihe|rang|fila|rij)$/, /^seatrow(name|label|number|no|nr)?$/],
  seat: [
    /^seat(name|label|number|no|nr)?$/,
    /^((sitz)?platz|sitz)(nummer|nr)?$|^(place|asiento|posto|stoel)$/,
    /^number$/,
  ],
  category: [/^(price|seat)?category(name)?$/, /^(preis)?kategorie$|^categorie$|^price(level|band|zone)$/],
  price: [/^(ticket|seat)?price(in)?([a-z]{3})?$/, /^(preis|prix|precio|prezzo|prijs)(in)?([a-z]{3})?$/],
  x: [/^(pos|position)?x(pos|position|coordinate|px|cm|m)?$/],
  y: [/^(pos|position)?y(pos|position|coordinate|px|cm|m)?$/],
  flags: [/^(flags?|attributes|merkmale)$/],
  blocked: [/^(blocked|gesperrt)$/],
  level: [/^(level|tier|floor|deck)(name|label|number|no|nr)?$/, /^(ebene|etage|niveau|nivel|piano)$/],
  z: [/^(pos|position)?z(pos|position|coordinate|px|cm|m)?$/],
};
/** Headings such as "Tier" have other meanings too, so these columns neither make a header nor cause an error. */
const OPTIONAL_COLUMNS: ReadonlySet<Column> = new Set(['level', 'z']);

/** A list without sections has this one. */
const ONLY_SECTION = 'Hall';

export function readSeatList(text: string, file: string, options: SeatListOptions, problems: Problems): DraftSeat[] {
  const source: Source = { file, lineOf: () => null };
  const rankHeader = (cells: readonly string[]): number => {
    const known = columnNames.filter(
      (column) => !OPTIONAL_COLUMNS.has(column) && findColumn(cells, column, options).length > 0,
    );
    return known.length >= 2 ? 2 : Number(known.includes('seat'));
  };
  const table = readCsvTable(text, source, problems, { rankHeader, maxRows: MAX_SEATS_PER_EVENT });
  if (table === null)
    throw problems.fatal({ source, at: 1 }, text.trim() === '' ? 'the file is empty' : 'the file has no header');
  const indexes = readHeader(table.header, source, options, problems);
  const cellOf = ({ cells }: CsvRow, column: Column): string => cells[indexes.get(column) ?? -1] ?? '';
  const rows = withoutTotals(table.rows, cellOf, ({ line }) =>
    problems.warn({ source, at: line }, 'ignoring this line of totals'),
  );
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
  if (headings.length > 0) problems.warn(header, `ignoring the columns ${listNames(headings)}`);
  const parseRow = singleLabelParser(rows.map((row) => cellOf(row, 'row')));
  const parseSeat = singleLabelParser(rows.map((row) => cellOf(row, 'seat')));

  const listed = rows.flatMap((row, position): ListedSeat[] => {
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
  warnOfStrayLine(listed, problems);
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
  return hasPositions || isOrderMeant ? seats : orderSeats(seats, problems);
}

/** In a list with few columns, a note or a placeholder such as `n/a` has all that a seat needs. */
function warnOfStrayLine(listed: readonly ListedSeat[], problems: Problems): void {
  const unnumbered = listed.filter(({ seat }) => !/\d/.test(seat.seatLabel));
  const seat = unnumbered[0]?.seat;
  if (seat === undefined || 2 * unnumbered.length >= listed.length) return;
  problems.warn(
    seat,
    `most seats have numbers, but this one is ${quoted(seat.seatLabel)}; remove the line if it is no seat`,
  );
}

type CellOf = (row: CsvRow, column: Column) => string;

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
      read(
        'blocked',
        (cell) => /^(x|ja|wahr)$/i.test(cell) || (!/^(nein|falsch)$/i.test(cell) && parseBoolean(cell)),
      ) === true || flags.includes('blocked'),
  };
}

function findColumn(cells: readonly string[], column: Column, { columns }: SeatListOptions): number[] {
  const headings = cells.map((cell) => foldName(cell.slice(0, 200)));
  const taken = new Set(Object.values(columns).map((heading) => foldName(heading ?? '')));
  const indexesOf = (matches: (heading: string) => boolean) =>
    headings.flatMap((heading, index) => (matches(heading) ? [index] : []));
  const named = columns[column];
  if (named) return indexesOf((heading) => heading === foldName(named));
  const found = USUAL_HEADINGS[column].map((pattern) =>
    indexesOf((heading) => !taken.has(heading) && pattern.test(heading)),
  );
  return found.find(({ length }) => length > 0) ?? [];
}

function readHeader(
  { line, cells }: CsvRow,
  source: Source,
  options: SeatListOptions,
  problems: Problems,
): Map<Column, number> {
  const place = { source, at: line };
  const indexes = new Map<Column, number>();
  for (const column of columnNames) {
    const found = findColumn(cells, column, options);
    const named = options.columns[column];
    if (OPTIONAL_COLUMNS.has(column) && !named && found.length > 1) continue;
    if (found[0] !== undefined) indexes.set(column, found[0]);
    if (found.length > 1) {
      problems.add(
        place,
        `several columns could be the ${column}: ${listNames(found.map((index) => cells[index] ?? ''))}; rename one`,
      );
    } else if (found.length === 0 && (named || column === 'seat')) {
      const hint = `name the columns in the first line, or set columns.${column} in the event file`;
      problems.add(place, `the header has no column ${quoted(named ?? column)}, only ${listNames(cells)}; ${hint}`);
    }
  }
  const z = indexes.get('z');
  if (z !== undefined && indexes.has('x') && !indexes.has('y')) indexes.set('y', z).delete('z');
  if (indexes.has('x') !== indexes.has('y')) problems.add(place, 'the header has only one of x and y');
  const [, , currency] = /^(price|preis)\W+(?:in )?([A-Z]{3})\W*$/i.exec(cells[indexes.get('price') ?? -1] ?? '') ?? [];
  if (
    currency !== undefined &&
    options.currency !== null &&
    currency.toUpperCase() !== options.currency &&
    Intl.supportedValuesOf('currency').includes(currency)
  ) {
    problems.add(place, `the prices are in ${currency}, but the event is in ${options.currency}`);
  }
  problems.throwIfAny();
  return indexes;
}

/** Starts with a byte order mark, because Excel reads UTF-8 only with one. */
export function writeSeatList(seats: readonly HallSeat[], currency: string): string {
  const keepsOrder = seats[0]?.position === null && wouldBeSorted(seats);
  const writeNumber = (label: string): string =>
    keepsOrder && /^\d+$/.test(label) ? `'${label}` : writeLabelCell(label);
  const inRows = new Set(seats.filter(({ rowLabel }) => rowLabel !== '').map(({ sectionLabel }) => sectionLabel));
  const rows = seats.map((seat) => [
    writeLabelCell(seat.sectionLabel),
    // Among rows, an empty cell would be a mistake.
    seat.rowLabel === '' && inRows.has(seat.sectionLabel) ? "'" : writeNumber(seat.rowLabel),
    writeNumber(seat.seatLabel),
    writeLabelCell(seat.category),
    // A blocked seat without a price is stored with 0, and must not be free once it is opened.
    seat.blocked && seat.price === 0 ? '' : formatPrice(seat.price, currency),
    seat.position?.x,
    seat.position?.y,
    [...seat.flags, ...(seat.blocked ? ['blocked'] : [])].join(' '),
  ]);
  return stringify([WRITTEN_COLUMNS, ...rows], { bom: true });
}
