import { describe, expect, it } from 'vitest';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const EVENT = `${HEAD}plan: seats.csv\n`;
const CLEAN =
  'section,row,seat,price,x,y,flags\nLoge Süd,A,1,22.50,0.5,-1,\nLoge Süd,A,2a,1200,1.5,-1,wheelchair companion\n';
const GERMAN =
  'Bereich;Reihe;Platz;Preis (EUR);X;Y;Merkmale\r\nLoge Süd;A;1;22,50;0,5;-1;\r\nLoge Süd;A;2a;1.200,00;1,5;-1;"Rollstuhl; Begleitung"\r\n';
const parse = (csv: string | Uint8Array, settings = '') => parseTexts(EVENT + settings, { 'seats.csv': csv });

describe('a seat list', () => {
  it('has labels, prices, positions and flags', () => {
    expect(parse(CLEAN).hall.seats).toMatchObject([
      { sectionLabel: 'Loge Süd', rowLabel: 'A', seatLabel: '1', price: 2250, position: { x: 0.5, y: -1 }, flags: [] },
      { seatLabel: '2a', category: 'Loge Süd', price: 120_000, flags: ['wheelchair', 'companion'] },
    ]);
  });

  it.each([
    ['semicolons and decimal commas', GERMAN],
    ['Windows-1252', Buffer.from(GERMAN, 'latin1')],
    ['tabs and UTF-16', Buffer.from(`\ufeff${CLEAN.replaceAll(',', '\t')}`, 'utf16le')],
    ['a BOM and a separator line', `\ufeffsep=;\n${GERMAN}`],
    ['a title and empty rows', `"Seats, by row",,\n,,,\n${CLEAN.replace('\n', '\n\n,,,,,,\n')},,,\n`],
    [
      'decomposed accents and stray spaces',
      CLEAN.normalize('NFD').replaceAll(',', ' , ').replace('Loge ', 'Loge\u00a0'),
    ],
    [
      'columns in another order',
      'Y,X,FLAGS,Seat No.,Price,Row,Zone\n-1,.5,,1.0,€22.5,A,Loge Süd\n-1,1.5,companion|wheelchair,2a,"1,200.00",A,Loge Süd',
    ],
  ])('gives the same hall with %s', (_, csv) => {
    expect(parse(csv).hall).toEqual(parse(CLEAN).hall);
  });

  it('can have other headings, and reports the columns that it does not use', () => {
    const { hall, warnings } = parse(
      'Tier,Line,Chair,Note\nPit,1,2,old',
      'columns: { section: Tier, row: Line, seat: Chair }\nprices: { Pit: 5 }',
    );
    expect(hall.seats).toMatchObject([{ seatId: 'gala:PIT-1-2', price: 500 }]);
    expect(warnings).toEqual([{ file: 'seats.csv', line: 1, message: 'ignoring the columns "Note"' }]);
  });

  it.each(['Pit.', 'Ｐｉｔ'])('warns that the section %s looks like another one', (name) => {
    const { warnings } = parse(`section,row,seat,price\n${name},1,1,5\nPit,1,2,5`);
    expect(warnings).toEqual([{ file: 'seats.csv', line: 2, message: expect.stringContaining('looks like "Pit"') }]);
  });

  it('has every faulty line reported with its number', () => {
    const csv = 'Title\n\nsection,row,seat,price\nA,1,1,ten\n,1,2,5\nA,1,3,22,50\nA,1,02-Jan,5\nA,1,4,5\nTotal,,,15';
    expect(problemsOf(EVENT, { 'seats.csv': csv })).toEqual([
      expect.stringContaining('seats.csv, line 4: price: "ten" is not a price'),
      expect.stringContaining('seats.csv, line 5: the line has no section'),
      expect.stringContaining('seats.csv, line 6: the line has more cells than the header'),
      expect.stringContaining('seats.csv, line 7: seat: "02-Jan" was changed by a spreadsheet'),
      expect.stringContaining('seats.csv, line 9: the line has no seat'),
    ]);
  });

  it.each([
    ['section,row,seat,price\nA,1,1,5\nA,1,1,6', 'seats.csv, line 3: A, row 1, seat 1 is already in line 2'],
    ['section,row,seat,price\nPit,1,1,5\npit,1,2,5', 'seats.csv, line 3: "pit" differs from "Pit" only in letter case'],
    ['section,row,seat,price\nA,1,1,5\nA,1,2,', 'seats.csv, line 3: the seat has no price'],
    ['section,row,seat\nA,1,1', 'gala.yaml, line 6: the category "A" (seats.csv, line 2) has no price'],
    ['section,row,seat,price\nA,1,"1,5', 'seats.csv, line 2: a quote is not closed'],
    ['A,1,1,5', 'seats.csv, line 1: the file has no header'],
    ['PK\x03\x04', 'seats.csv: the file is a ZIP archive, such as an Excel or Word file'],
  ])('names the cause in %j', (csv, problem) => {
    expect(problemsOf(EVENT, { 'seats.csv': csv })).toEqual([expect.stringContaining(problem)]);
  });
});
