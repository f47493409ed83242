import { describe, expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const EVENT = `${HEAD}plan: seats.csv\n`;
const parse = (csv: string, settings = '') => parseTexts(EVENT + settings, { 'seats.csv': csv });

describe('a list without positions', () => {
  const read = (seats: string) => {
    const { hall, warnings } = parse(`row,seat,price\n${seats.replaceAll('-', ',').replaceAll(/ |$/g, ',5\n')}`);
    const order = hall.seats.map(({ rowLabel, seatLabel }) => `${rowLabel}-${seatLabel}`).join(' ');
    return [order, ...warnings.map(({ message }) => message.split(';')[0])];
  };

  it.each([
    ['rows that count downwards', 'C-1 B-1 A-1'],
    ['double letters in front', 'AA-1 BB-1 A-1 B-1'],
    ['odd and even sides', 'A-5 A-3 A-1 A-2 A-4 A-6'],
    ['a middle block with its own numbers', 'A-3 A-1 A-101 A-102 A-103 A-2 A-4'],
  ])('keeps %s', (_, seats) => expect(read(seats)).toEqual([seats]));

  it.each([
    ['by price', 'M-1 S-1 A-1 B-1 M-2', 'A-1 B-1 M-1 M-2 S-1', 'the rows of "Hall" are not in order'],
    ['with its rows as text', '1-1 10-1 2-1', '1-1 2-1 10-1', 'the rows of "Hall" are not in order'],
    [
      'with its seats by price',
      'A-3 A-4 B-1 A-1 A-2 A-5',
      'A-1 A-2 A-3 A-4 A-5 B-1',
      'the seats of this row are not in order',
    ],
  ])('is put in order if it is sorted %s', (_, seats, sorted, warning) => {
    expect(read(seats)).toEqual([sorted, expect.stringContaining(warning)]);
  });

  it('keeps whole rows in an unusual order, and shows that order', () => {
    const warning = 'the rows of "Hall" are not in order, and are drawn as "X", "Y", "A"';
    expect(read('X-1 Y-1 A-1')).toEqual(['X-1 Y-1 A-1', warning]);
  });
});

describe('a list that has one block of seats after the other', () => {
  /** Blocks are separated by bars. */
  const listOf = (blocks: string): string =>
    `row,seat,price\n${blocks
      .split(' | ')
      .flatMap((block) => ['A', 'B', 'C'].flatMap((row) => block.split(' ').map((seat) => `${row},${seat},5\n`)))
      .join('')}`;
  const rowOf = ({ hall }: ReturnType<typeof parse>): string =>
    hall.seats.flatMap(({ rowLabel, seatLabel }) => (rowLabel === 'B' ? seatLabel : [])).join(' ');
  const [LEFT, MIDDLE, RIGHT] = ['9 7', '5 3 1 2 4', '6 8'];

  it.each([
    [LEFT, MIDDLE, RIGHT],
    [LEFT, RIGHT, MIDDLE],
    [MIDDLE, LEFT, RIGHT],
    [MIDDLE, RIGHT, LEFT],
    [RIGHT, LEFT, MIDDLE],
    [RIGHT, MIDDLE, LEFT],
  ])('keeps the odd and the even side of %s | %s | %s', (...blocks) => {
    expect(rowOf(parse(listOf(blocks.join(' | '))))).toBe('9 7 5 3 1 2 4 6 8');
  });

  it.each([
    ['4 2 1 3 | 8 6 | 5 7', '8 6 4 2 1 3 5 7'],
    ['3 1 2 4 | 7 5 6 8', '7 5 3 1 2 4 6 8'],
    ['5 3 1 | 2 4 6', '5 3 1 2 4 6'],
    ['3 1 | 101 102 103 | 2 4', '3 1 101 102 103 2 4'],
    ['1 3 5 6 4 2', '1 3 5 6 4 2'],
    ['5 3 1a 1 2 4', '5 3 1a 1 2 4'],
    ['4 5 6 | 1 2 3 | 7 8', '1 2 3 4 5 6 7 8'],
    ['3 4 | 1 2', '1 2 3 4'],
    ['1 2 4 5 7 8 | 3 6', '1 2 3 4 5 6 7 8'],
    ['1 2 3 4 6 8 9 10 | 5 7', '1 2 3 4 5 6 7 8 9 10'],
    ['5 3 1 | 9 8 7 6 4 2', '1 2 3 4 5 6 7 8 9'],
    ['9 7 1 2 3 4 5 6 8 10', '9 7 1 2 3 4 5 6 8 10'],
    ['9 7 | 6 5 4 3 2 1 | 8 10', '9 7 6 5 4 3 2 1 8 10'],
    ['10 8 | 1 2 3 4 5 6 | 7 9', '10 8 1 2 3 4 5 6 7 9'],
  ])('draws %s as %s', (blocks, row) => expect(rowOf(parse(listOf(blocks)))).toBe(row));

  it.each([
    '2 4 6 | 5 3 1',
    '1 3 5 | 2 4 6',
    '1 3 5 2 4 6',
    '1 2 3 4 5 | 7 9 | 6 8',
    '5 3 1 2 4 | 7 9 | 6 8',
    '7 9 1 2 3 4 5 6 8 10',
    '1 2 | 5 3 4 6 | 7 8 | 9 10',
    '5 3 1 2 4 9 7 6 8',
    '5 3 1 2 4 | 9 7 | 6 8 8a',
    '101 102 103 | 3 1 | 2 4',
    '4 5 6 1 2 3',
    '3 1 5',
  ])('refuses %s, unless its order is marked as meant, as it is in an export', (blocks) => {
    const problem = expect.stringContaining('seats.csv, line 2: the order of this row is unclear');
    expect(problemsOf(EVENT, { 'seats.csv': listOf(blocks) })).toEqual([problem]);
    const event = parse(listOf(blocks).replace('A,1,', "A,'1,"));
    expect(rowOf(event)).toBe(blocks.replaceAll(' |', ''));
    const files = Object.fromEntries(exportEvent(event));
    expect(parseTexts(String(files['gala.yaml']), files).hall).toEqual(event.hall);
  });
});
