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
])('L4 reads the arrivals of %j', (text) => {
  expect(parse(text)).toEqual(twoNoneOne);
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
  ['count\n', 'has no arrivals'],
])('L4 refuses %j', (text, message) => {
  expect(() => parse(text)).toThrow(message);
});

it('refuses too many rows or cells before it splits them', () => {
  expect(() => parse(`time\n${'1\n'.repeat(400_000)}`)).toThrow('more rows than the limit');
  expect(() => parse(`time\n1${','.repeat(5_000_001)}`)).toThrow('more cells than the limit');
});
