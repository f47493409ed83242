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
  'Opening night\n\nSecond;Requests/s\n5;2\n7;1\n6;0\n',
  'second,count\n0,2\n1,0\n2,1\n',
  'time\n2027-01-10T10:00:00Z\n2027-01-10T11:00:00+01:00\n2027-01-10T10:00:02Z\n',
  'path,timestamp\n/a,1799575200\n/b,1799575202000\n/c,1799575200\n',
  'Time\n01/10/2027 10:00:00 AM\n01/10/2027 10:00:00 AM\n01/10/2027 10:00:02 AM\n',
  'date,time,count\n2026-05-01,23:59:59,2\n2026-05-02,00:00:01,1\n2026-05-02,00:00:00,0\n',
  'Uhrzeit;Tag;count\n11:59:59 PM;2026/5/1;2\n12:00:00 AM;2026/5/2;0\n12:00:01 AM;2026/5/2;1\n',
  'time,status\n[31/Oct/2026:23:59:59 +0000],200\n[01/Nov/2026:00:59:59 +0100],200\n[01/Nov/2026:00:00:01 +0000],404\n',
  'date,time,count\n"May 31, 2026",23:59:59,2\n1 June 2026,00:00:00,0\n1 June 2026,00:00:01,1\n',
  'Time (ms),count\n0,2\n1000,0\n2000,1\n',
])('L4 reads the arrivals of %j', (text) => {
  expect(parse(text)).toEqual(twoNoneOne);
});

it.each([
  ['period,count\n2026-05-01 10:00:00,120\n2026-05-01 10:01:00,60\n', 60],
  ['minute,visitors\n0,120\n1,60\n', 60],
  ['time,count\n10:00,120\n10:01,60\n', 60],
  [`time\n${'10:00\n'.repeat(120)}${'10:01\n'.repeat(60)}`, 60],
  ['Hour,Sessions\n9,7200\n10,3600\n', 3600],
  ['Date,Hour,Sessions\n20260501,23,7200\n20260502,00,3600\n', 3600],
])('L4 plays each interval of a recording for as long as it lasted: %#', (text, seconds) => {
  expect(parse(text)).toEqual([
    [seconds, 2, 2],
    [seconds, 1, 1],
  ]);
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
  ['2\n0\n1\n', 'has no header "time" or "count"'],
  ['count\n5\nmany\n', 'sale.csv, line 3: "many" is not a number'],
  ['second,count\n0,"1,200"\n', 'line 2: "1,200" is ambiguous'],
  ['time\n01/02/2027 23:59:59\n02/02/2027 00:00:00\n', 'the day or the month may be first'],
  ['time\n1.79958E+09\n', 'rounded by a spreadsheet'],
  ['time\n0\n1799575200\n', 'the limit is 24'],
  ['time,count\n46400.4166666667,5\n', 'saved as a number of days'],
  ['bucket,count\n0,5\n1,5\n', 'line 1: the column "bucket" cannot be read as times'],
  ['date,slot,count\n2026-05-01,1,5\n2026-05-01,2,5\n', 'line 1: the column "slot" cannot be read as times'],
  ['hour,minute,count\n10,0,5\n10,1,5\n', 'line 1: the column "hour" or "minute" may have the times'],
  ['time,users,orders\n0,50,5\n', 'line 1: the column "users" or "orders" may have the arrivals'],
  ['time,reqs\n10:00,50\n10:01,70\n10:02,9\n', 'line 1: the column "reqs" may have the counts'],
  ['time,count\n23:59:59,5\n00:00:00,5\n', 'line 3: column "time": "00:00:00" may be on another day'],
  ['elapsed,count\n00:00,5\n00:05,5\n', 'may be hours and minutes, or minutes and seconds'],
  ['date,time,count\n46155,10:00:00,5\n46156,10:00:00,5\n', 'line 2: column "date" or "time": "46155" is not a date'],
  ['day,count\n1,5\n2,5\n3,5\n', 'would take 48 hours'],
  ['hour,count\n2026050110,5\n', 'may be a date with a time'],
  ['date,second,count\n2026-05-01,0,5\n2026-05-02,1,5\n', 'may count from the start or from its date'],
  ['count\n', 'has no arrivals'],
])('L4 refuses %j', (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

it('refuses too many rows or cells before it splits them', () => {
  expect(() => parse(`time\n${'1\n'.repeat(400_000)}`)).toThrow('more rows than the limit');
  expect(() => parse(`time\n1${','.repeat(5_000_001)}`)).toThrow('more cells than the limit');
});

it('L4 reads the same counts from every form of their times, at any time of day', () => {
  const forms: Record<string, (iso: string) => string> = {
    time: (iso) => iso,
    date_trunc: (iso) => iso.slice(0, 19).replace('T', ' '),
    'date,time': (iso) => iso.slice(0, 19).replace('T', ','),
    'time,day': (iso) => `${iso.slice(11, 19)},${iso.slice(0, 10)}`,
    timestamp: (iso) => String(Date.parse(iso) / 1000),
  };
  const counts = fc.array(fc.nat(500), { minLength: 2, maxLength: 20 });
  return fc.assert(
    fc.property(fc.integer({ min: -20, max: 20 }), fc.constantFrom(1, 10, 60), counts, (first, seconds, own) => {
      const at = (row: number) => new Date(Date.UTC(2026, 0, 1, 0, 0, (first + row) * seconds)).toISOString();
      for (const [heading, write] of Object.entries(forms)) {
        const text = [`${heading},count`, ...own.map((count, row) => `${write(at(row))},${count}`)].join('\n');
        expect(parse(text)).toEqual(own.map((count) => [seconds, count / seconds, count / seconds]));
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
