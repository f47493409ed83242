import { describe, expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const EVENT = `${HEAD}plan: seats.csv\n`;
const parse = (csv: string, settings = '') => parseTexts(EVENT + settings, { 'seats.csv': csv });

describe('a line of totals', () => {
  const SEATS = 'section,row,seat,price\nStalls,A,1,20\nStalls,A,2,20\nStalls,A,3,20\n';

  it.each(['Total,,3,60', 'Stalls Total,,3,60', 'Summe:,,,60', ',,TOTAL,60', 'Stalls,Subtotal,3,60', 'Yhteensä,,3,60'])(
    'such as %s is reported, and is no seat',
    (line) => {
      const { hall, warnings } = parse(SEATS + line);
      expect(hall.seats).toHaveLength(3);
      expect(warnings).toEqual([{ file: 'seats.csv', line: 5, message: 'ignoring this line of totals' }]);
    },
  );

  it.each(['Total Lounge,,1,60\nTotal Lounge,,2,60', 'Total Box,A,1,60', 'Throne,,1,60'])(
    'is not seen in %s',
    (lines) => {
      expect(parse(SEATS + lines).warnings).toEqual([]);
    },
  );
});

const HEADER = 'section,row,seat,category,price,flags\n';
const row = (section: string, label: string, seats: number, price = 10): string =>
  Array.from({ length: seats }, (_, at) => `${section},${label},${at + 1},Premium,${price}\n`).join('');
const [A, B, CIRCLE] = [row('Stalls', 'A', 4), row('Stalls', 'B', 5), row('Circle', 'A', 3, 20)];

describe('a line whose number and price add up others', () => {
  it.each([
    ['at the end', `${A}${B}${CIRCLE}Anzahl,,12,12,150`, [14]],
    ['at the top', `合計,,12,-,150\n${A}${B}${CIRCLE}`, [2]],
    ['with a count in every column', `${A}${B}${CIRCLE}12,12,12,12,150`, [14]],
    ['with a word', `${A}${B}${CIRCLE}Razem,,12 miejsc,-,150`, [14]],
    ['below each section', `${A}${B}Antal,,9,-,90\n${CIRCLE}Antal,,3,-,60\nAntal,,12,-,150`, [11, 15, 16]],
    ['below each row', `${A}Stalls,Count,4,-,40\n${B}Stalls,Count,5,-,50\n${CIRCLE}`, [6, 12]],
    ['in a summary', `${A}${B}${CIRCLE}Count,Stalls,9,-,90\nCount,Circle,3,-,60`, [14, 15]],
  ])('is ignored %s', (_, lines, ignored) => {
    const { hall, warnings } = parse(HEADER + lines);
    expect(hall).toEqual(parse(HEADER + A + B + CIRCLE).hall);
    expect(warnings).toMatchObject(ignored.map((line) => ({ line, message: 'ignoring this line of totals' })));
  });
});

describe('an unclear line', () => {
  it.each([
    'Count,,9,Premium,10',
    'Count,,8,Premium,80',
    'Count,,12,Premium,120',
    'Capacity,,500,Premium,0',
    'Count,-,28,Premium,560',
    'Average,,5.5,Premium,10',
    'Stalls,Count,9,Premium,10',
    'Stalls,B,15,Premium,50',
    'Stalls,B,Razem,Premium,50',
    'Stalls,B,aisle,Premium,10',
    'Stalls,B,5 seats,Premium,10',
    'Bereich,Reihe,Platz,Premium,10',
  ])('such as %s is refused, unless it is marked as a seat, as it is in an export', (line) => {
    const problem = expect.stringContaining('seats.csv, line 11: this line may not be a seat');
    expect(problemsOf(EVENT, { 'seats.csv': HEADER + A + B + line })).toEqual([problem]);
    const event = parse(`${HEADER}${A}${B}${line},seat`);
    expect(event.hall.seats).toHaveLength(10);
    const files = Object.fromEntries(exportEvent(event));
    expect(parseTexts(String(files['gala.yaml']), files).hall).toEqual(event.hall);
  });

  it.each(['n/a', 'Updated in May 2020', '3 seats'])('such as %s is refused in a list with one column', (line) => {
    const problems = problemsOf(`${EVENT}prices: { Hall: 5 }`, { 'seats.csv': `seat\n1\n2\n3\n${line}` });
    expect(problems).toEqual([expect.stringContaining('line 5: this line may not be a seat')]);
  });

  it.each([
    'Box,,4,Premium,10\nBox,,5,Premium,10',
    'Box,,101,Premium,10',
    'Box,-,4,Premium,10\nBox,-,5,Premium,10',
    'Tables,,2.1,Premium,10\nTables,,2.2,Premium,10',
    'Left,,1,Premium,10\nRight,,2,Premium,10',
    'Box,,Left,Premium,10\nBox,,Right,Premium,10',
    'Box 1,,1,Premium,90\nBox 2,,1,Premium,90',
    'Stalls,C,5,Premium,10',
    'Stalls,B,5 bis,Premium,10',
    'Stalls,B,Rollstuhl 1,Premium,10',
    'Stalls,B,Rollstuhl,Premium,10,wheelchair',
  ])('is not seen in %j', (lines) => {
    expect(parse(HEADER + A + B + lines).hall.seats).toHaveLength(9 + lines.split('\n').length);
  });
});
