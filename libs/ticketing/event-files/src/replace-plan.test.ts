import { listPriceOf } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import { replacePlan } from './replace-plan.ts';
import { HEAD, parseTexts } from './testing/parse-texts.ts';

const FIRST = 'section,row,seat,category\nPit,A,1,Best\nPit,A,2,Best\nPit,A,3,Best\nBox/Left,,1,Box\nBox/Left,,2,Box\n';
const SETTINGS = `plan: hall.csv
prices: { Best: 80, Box: 20, Pit/A/3: 95 }
blocked: [Pit/A/1, Box/Left/2]
flags: { wheelchair: [Pit/A/2] }
`;
const exported = Object.fromEntries(exportEvent(parseTexts(HEAD + SETTINGS, { 'hall.csv': FIRST })));
const fileOf = (name: string, content?: string | Uint8Array) => ({ name, bytes: Buffer.from(content ?? '') });
const textFor = (list: string) =>
  replacePlan(fileOf('gala.yaml', exported['gala.yaml']), fileOf('gala.csv', exported['gala.csv']), (name) =>
    fileOf(name, list),
  );

it.each([
  ['the first list', FIRST, '80 blocked, 80 wheelchair, 95, 20, 20 blocked'],
  ['a list with a new seat', `${FIRST}Pit,B,1,Best\n`, '80 blocked, 80 wheelchair, 95, 80, 20, 20 blocked'],
  ['a list without a former section', FIRST.replaceAll(/^Box.*\n/gm, ''), '80 blocked, 80 wheelchair, 95'],
  ['a list without categories', 'section,row,seat\nPit,A,1\nPit,A,3\n', '80 blocked, 95'],
  [
    'a list with prices and one kind of flag',
    'section,row,seat,price,flags\nPit,A,1,70,\nPit,A,2,70,\nPit,A,3,70,wheelchair\n',
    '80 blocked, 80 wheelchair, 95 wheelchair',
  ],
  [
    'a list with its own blocked seat, an old price and a new seat',
    'section,row,seat,price,flags\nPit,A,1,30,\nPit,A,2,30,\nPit,A,3,30,blocked\nPit,A,4,30,\n',
    '80 blocked, 80 wheelchair, 95 blocked, 80',
  ],
  [
    'a list with several prices',
    'section,row,seat,price\nPit,A,1,80\nPit,A,2,30\nPit,A,3,30\nPit,A,4,120\nLoft,A,1,10\n',
    '80 blocked, 80 wheelchair, 95, 120, 10',
  ],
  [
    'the exported list, in which all seats are unblocked',
    String(exported['gala.csv']).replaceAll('blocked', '').replaceAll(',', ';'),
    '80, 80 wheelchair, 95, 20, 20',
  ],
])('E1: an exported event keeps its marks and prices with %s', (_, list, expected) => {
  const { hall } = parseTexts(textFor(list)!, { 'gala.csv': list });
  const seats = hall.seats.map((seat) => [
    listPriceOf(seat)! / 100,
    ...seat.flags,
    ...(seat.blocked ? ['blocked'] : []),
  ]);
  expect(seats.map((seat) => seat.join(' ')).join(', ')).toBe(expected);
});

it('waits for a list without mistakes', () => {
  expect(textFor(`${FIRST}Pit,A,1,Best\n`)).toBeNull();
});
