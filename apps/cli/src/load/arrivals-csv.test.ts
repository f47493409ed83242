import { InputError } from '@seatlog/runtime';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseArrivalsCsv } from './arrivals-csv.ts';

const parse = (text: string, speed = 1) => parseArrivalsCsv(text, 'sale.csv', speed, () => {});
const twoNoneOne = [
  [1, 2, 2],
  [1, 0, 0],
  [1, 1, 1],
];

it.each([
  'count\n2\n0\n1\n',
  'Opening night\n\nTime;Rate\n5;2\n7;1\n6;0\n',
  'time,count,failures\n0,2,9\n1,0,9\n2,1,9\nTotal,3,27\n',
  'Count\nTime,18:00\n\n"TIME"\t" count "\n0\t2\n1\t0\n2\t1\n',
  'time;count\n31.05.2026 23:59:59;2\n01.06.2026 00:00:00;0\n01.06.2026 00:00:01;1\n',
  'time,count\n5/31/26 11:59:59 PM,2\n6/1/26 12:00:00 AM,0\n6/1/26 12:00:01 AM,1\n',
  'time,address\n0,10.0.0.1\n0,10.0.0.2\n2,10.0.0.1\n',
  'time\n2027-01-10T10:00:00Z\n2027-01-10T11:00:00+01:00\n2027-01-10T10:00:02Z\n',
  'path,time\n/a,1799575200\n/b,1799575202000\n/c,1799575200\n',
  'Time\n01/10/2027 10:00:00 AM\n01/10/2027 10:00:00 AM\n01/10/2027 10:00:02 AM\n',
  'date,time,count\n2026-05-01,23:59:59,2\n2026-05-02,00:00:01,1\n2026-05-02,00:00:00,0\n',
  'time;date;count\n11:59:59 PM;2026/5/1;2\n12:00:00 AM;2026/5/2;0\n12:00:01 AM;2026/5/2;1\n',
  'time\n[31/Oct/2026:23:59:59 +0000]\n[01/Nov/2026:00:59:59 +0100]\n[01/Nov/2026:00:00:01 +0000]\n',
  'date,time,count\n"May 31, 2026",23:59:59,2\n1 June 2026,00:00:00,0\n1 June 2026,00:00:01,1\n',
  'day,time,count\n2026-05-01,10:00:00,2\n2026-05-01,10:00:01,0\n2026-05-01,10:00:02,1\n',
  'time,concert\n2026-05-01 10:00:00,2026-09-01\n2026-05-01 10:00:00,2026-09-02\n2026-05-01 10:00:02,2026-09-01\n',
  'ms,count\n0,2\n1000,0\n2000,1\n',
])('L4 reads the arrivals of %j', (text) => {
  expect(parse(text)).toEqual(twoNoneOne);
});

it.each([
  ['time,count\n2026-05-01 10:00:00,120\n2026-05-01 10:01:00,60\n', 60],
  ['minute,count\n0,120\n1,60\n', 60],
  ['time,count\n10:00,120\n10:01,60\n', 60],
  [`time\n${'10:00\n'.repeat(120)}${'10:01\n'.repeat(60)}`, 60],
  ['Hour,Count\n9,7200\n10,3600\n', 3600],
  ['Date,Hour,Count\n20260501,23,7200\n20260502,00,3600\n', 3600],
])('L4 plays each interval of a recording for as long as it lasted: %#', (text, seconds) => {
  expect(parse(text)).toEqual([
    [seconds, 2, 2],
    [seconds, 1, 1],
  ]);
});

it.each([
  [
    'time,count\n0,120\n60,4\n62,2\n',
    [
      [60, 2],
      [2, 2],
      [2, 1],
    ],
  ],
  [
    'time,rate\n0,2\n60,3\n62,1\n',
    [
      [60, 2],
      [2, 3],
      [2, 1],
    ],
  ],
  [
    'minute,count\n0,2700\n45,60\n46,0\n',
    [
      [2700, 1],
      [60, 1],
      [60, 0],
    ],
  ],
  [
    'time;rate\n0;2,5\n10;12,250\n',
    [
      [10, 2.5],
      [10, 12.25],
    ],
  ],
  [
    'time,rate\n0,0.250\n10,12.250\n',
    [
      [10, 0.25],
      [10, 12.25],
    ],
  ],
  [
    'time,count\n0,"1,120"\n10,960\n',
    [
      [10, 112],
      [10, 96],
    ],
  ],
])('L4 ends the interval of a row at the next row: %j', (text, stages) => {
  expect(parse(text).map(([seconds, rate]) => [seconds, rate])).toEqual(stages);
});

it('reads the documented column beside others without a warning', () => {
  const notes: string[] = [];
  parseArrivalsCsv('time,user\n10:00:00,ada\n10:00:01,bo\n', 'sale.csv', 1, (line) => notes.push(line));
  expect(notes).toEqual([]);
});

it('L4 plays the same buyers faster, and spreads a count over its interval', () => {
  expect(parse('time,count\n10:00:00,600\n10:01:00,60\n', 2)).toEqual([
    [30, 20, 20],
    [30, 2, 2],
  ]);
  expect(parse('time\n0.000\n0.050\n0.250\n').map(([, rate]) => rate)).toEqual([20, 0, 10]);
});

it.each([
  ['2\n0\n1\n', 'the column "2" cannot be read'],
  ['timestamp,requests\n0,"1,120"\n', 'line 1: the columns "timestamp", "requests" cannot be read'],
  ['count\n5\nmany\n', 'sale.csv, line 3: "many" is not a number'],
  ['time,count\n0,-5\n', '"-5" is not a number of buyers'],
  ['time;count\n0;1,200\n', 'line 2: "1,200" is ambiguous'],
  ['time,count\n0,1.200\n', 'line 2: "1.200" is ambiguous'],
  ['time,count\n0,1,200\n', 'line 2: the line has more cells than the header'],
  ['time,count\n0,5\n1,5\n,10\n', 'line 4: the line has no time'],
  ['time\n01/02/2027 23:59:59\n02/02/2027 00:00:00\n', 'the day or the month may be first'],
  ['time\n1.79958E+09\n', 'rounded by a spreadsheet'],
  ['time\n0\n1799575200\n', 'the limit is 24'],
  ['time,count\n46400.4166666667,5\n', 'saved as a number of days'],
  ['second,count\n0,5\n10,5\n', 'line 1: the column "second" may have the times'],
  ['date,count\n2026-05-01 10:00,5\n', 'line 1: the column "date" may have the times'],
  ['day,time,count\n2026-05-01,10:00,5\n2026-05-02,10:00,5\n', 'line 1: the column "day" may have the dates'],
  ['Datum;time\n01.05.26;18:00:00\n02.05.26;09:00:00\n', 'the column "Datum" may have the dates'],
  ['day,hour,rate\n20260501,18,5\n20260502,9,5\n', 'the column "day" may have the dates'],
  ['time,on\n18:00,"May 1, 2026"\n09:00,2 May 2026\n', 'the column "on" may have the dates'],
  ['hour,minute,count\n10,0,5\n10,1,5\n', 'line 1: the columns "hour", "minute" have the same purpose'],
  ['time,count,rate\n0,50,5\n', 'line 1: the columns "count", "rate" have the same purpose'],
  ['time,shoppers\n10:00,50\n10:01,70\n', 'line 1: the column "shoppers" may have numbers of buyers'],
  ['time,views\n10:00,\n10:01,"1,120"\n10:07,n/a\n', 'the column "views" may have numbers'],
  ['time,user,value\n0,ada,€59.90\n', 'the column "value" may have numbers'],
  ['time,count\n23:59:59,5\n00:00:00,5\n', 'line 3: "00:00:00" may be on another day'],
  ['hour,count\n22,5\n23,5\n0,5\n', 'line 4: "0" may be on another day'],
  ['hour,count\n1,5\n0,5\n23,5\n', 'line 4: "23" may be on another day'],
  ['minute,count\n58,5\n59,5\n0,5\n', 'line 4: "0" may be in another hour'],
  ['time,count\n23:55,5\n24:05,5\n', 'may be hours and minutes, or minutes and seconds'],
  ['date,time,count\n46155,10:00:00,5\n46156,10:00:00,5\n', 'line 2: "46155" is not a date'],
  ['hour,count\n2026050110,5\n', 'may be a date with a time'],
  ['date,time,count\n2026-05-01,0,5\n2026-05-02,1,5\n', 'may count from the start or from its date'],
  ['count\n', 'has no arrivals'],
])('L4 refuses %j', (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

it('refuses too many rows or cells before it splits them', () => {
  expect(() => parse(`time\n${'1\n'.repeat(700_000)}`)).toThrow('at most 300000 rows');
  expect(() => parse(`time\n1${','.repeat(5_000_001)}`)).toThrow('more cells than the limit');
});

it('L4 reads the same buyers from every form of their times, numbers and separators, at any time of day', () => {
  const forms: Record<string, (iso: string) => string[]> = {
    time: (iso) => [iso],
    Time: (iso) => [`${iso.slice(0, 10).split('-').reverse().join('.')} ${iso.slice(11, 19)}`],
    'date,time': (iso) => [iso.slice(0, 10), iso.slice(11, 19)],
    'time,date': (iso) => [iso.slice(11, 19), iso.slice(0, 10)],
    TIME: (iso) => [String(Date.parse(iso) / 1000)],
    ms: (iso) => [String(Date.parse(iso))],
  };
  const rows = fc.array(fc.record({ seconds: fc.integer({ min: 1, max: 90 }), halves: fc.nat(500) }), { minLength: 2 });
  const format = fc.tuple(fc.constantFrom(',', ';', '\t', '|'), fc.constantFrom('', 'Orders\n\n'));
  return fc.assert(
    fc.property(fc.integer({ min: -300, max: 20 }), rows, format, (first, drawn, [delimiter, title]) => {
      const own = drawn.map((row, index) => ({
        ...row,
        seconds: drawn[Math.min(index, drawn.length - 2)]?.seconds ?? 0,
      }));
      const startOf = (index: number) => own.slice(0, index).reduce((total, { seconds }) => total + seconds, first);
      const at = (index: number) => new Date(Date.UTC(2026, 0, 1, 0, 0, startOf(index))).toISOString();
      for (const [heading, write] of Object.entries(forms))
        for (const amount of ['count', 'rate']) {
          const lines = own.map(({ seconds, halves }, index) => [
            ...write(at(index)),
            String((halves / 2) * (amount === 'count' ? seconds : 1)).replace('.', delimiter === ';' ? ',' : '.'),
          ]);
          const text = [[...heading.split(','), amount], ...lines].map((cells) => cells.join(delimiter)).join('\n');
          expect(parse(title + text)).toEqual(own.map(({ seconds, halves }) => [seconds, halves / 2, halves / 2]));
        }
    }),
  );
});

it('reads any rows as finite stages, or refuses them', () => {
  const heading = fc.constantFrom('time', 'date', 'count', 'minute', 'hour', 'rate', 'other', '');
  const cell = fc.constantFrom(
    '',
    '0',
    '7',
    '1.5',
    '-1',
    '10:00',
    '23:59:60',
    '2026-05-01',
    '2026-02-30',
    '20260502',
    'x',
  );
  const rows = fc.array(fc.array(cell, { maxLength: 3 }), { maxLength: 4 });
  return fc.assert(
    fc.property(fc.array(heading, { maxLength: 3 }), rows, (header, own) => {
      try {
        expect(
          parse([header, ...own].join('\n'))
            .flat()
            .every((value) => value >= 0 && value < Infinity),
        ).toBe(true);
      } catch (error) {
        expect(error).toBeInstanceOf(InputError);
      }
    }),
    { numRuns: 2000 },
  );
});
