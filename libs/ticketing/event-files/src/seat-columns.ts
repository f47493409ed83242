/** Finds the columns of a seat list by their headings. */
import { quoted } from '@seatlog/runtime';
import { foldName } from './labels.ts';
import { foreignCurrencyIn } from './numbers.ts';
import { listNames, type Problems, type Source } from './problems.ts';
import type { CsvRow } from './split-csv.ts';

export const WRITTEN_COLUMNS = ['section', 'row', 'seat', 'category', 'price', 'x', 'y', 'flags'] as const;
export const columnNames = [...WRITTEN_COLUMNS, 'blocked', 'level', 'z'] as const;
export type Column = (typeof columnNames)[number];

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

/** Such a column is only suggested, because it may also be a fee, or what a seat costs the organiser. */
const LIKE_PRICE = /cost|price|amount|fare|fee|tarif|preis|betrag|kosten|prix|importe|\p{Sc}/iu;

/** Returns 2 for cells with two known headings, 1 for those with only that of the seats, and otherwise 0. */
export function rankHeader(cells: readonly string[], options: SeatListOptions): number {
  const known = columnNames.filter(
    (column) => !OPTIONAL_COLUMNS.has(column) && findColumn(cells, column, options).length > 0,
  );
  return known.length >= 2 ? 2 : Number(known.includes('seat'));
}

/** Returns how to use one of these unused columns for the prices, if one looks like them. */
export function suggestPriceColumn(headings: readonly string[]): string | undefined {
  const heading = headings.find((each) => LIKE_PRICE.test(each));
  if (heading === undefined) return undefined;
  return `if the column ${quoted(heading)} has the prices, add columns: { price: ${quoted(heading)} } to the event file`;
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

export function readHeader(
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
  const heading = cells[indexes.get('price') ?? -1] ?? '';
  const unit = options.currency === null ? undefined : foreignCurrencyIn(heading, options.currency);
  if (unit !== undefined) {
    const hint = 'correct the currency in the event file, or the prices and their heading';
    problems.add(place, `the prices are in ${unit}, but the event is in ${options.currency}; ${hint}`);
  }
  problems.throwIfAny();
  return indexes;
}
