/** Finds the positions of a seat list under headings of another program, such as `map_x` and `map_y`. */
import { InputError, quoted } from '@seatlog/runtime';
import { foldName } from './labels.ts';
import { parseCoordinate } from './numbers.ts';
import type { Place, Problems } from './problems.ts';
import type { CsvRow } from './split-csv.ts';

/** Indexes of two columns. */
interface Pair {
  readonly x: number;
  readonly y: number;
}

/** Returns a pair only if it is the only one that places every seat. Otherwise, a warning says how to choose one. */
export function findPositions(
  { cells }: CsvRow,
  rows: readonly CsvRow[],
  used: readonly number[],
  header: Place,
  problems: Problems,
): Pair | null {
  const headings = cells.map((cell, index) => (used.includes(index) ? '' : foldName(cell.slice(0, 200))));
  const pairs = headings
    .map((heading, x) => ({ x, y: headings.findIndex((other) => partnersOf(heading).includes(other)) }))
    .filter(({ y }) => y >= 0);
  const complete = pairs.filter((pair) => placesEverySeat(rows, pair));
  const pair = complete[0] ?? pairs[0];
  if (pair === undefined) return null;
  const x = quoted(cells[pair.x] ?? '');
  const y = quoted(cells[pair.y] ?? '');
  if (complete.length === 1) {
    problems.warn(header, `taking the positions of the seats from the columns ${x} and ${y}`);
    return pair;
  }
  const cause = complete.length === 0 ? 'they do not give each seat a place of its own' : 'other columns do too';
  problems.warn(
    header,
    `${x} and ${y} look like positions, but ${cause}; to use them, add columns: { x: ${x}, y: ${y} } to the event file`,
  );
  return null;
}

/** Returns the headings that the column for y can have. */
function partnersOf(heading: string): string[] {
  const partners = [heading.replace(/x$/, 'y'), heading.replace(/^x/, 'y'), heading.replace(/left$/, 'top')];
  return partners.filter((partner) => partner !== heading);
}

/** Some programs write 0 for a seat that has no position. */
function placesEverySeat(rows: readonly CsvRow[], { x, y }: Pair): boolean {
  if (!rows.every(({ cells }) => isCoordinate(cells[x] ?? '') && isCoordinate(cells[y] ?? ''))) return false;
  return new Set(rows.map(({ cells }) => `${cells[x]} ${cells[y]}`)).size > rows.length / 2;
}

/** The decimal mark does not matter yet, because it only decides which number it is. */
function isCoordinate(cell: string): boolean {
  try {
    return Number.isFinite(parseCoordinate(cell, '.'));
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}
