import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { fitScript } from './fit-script.ts';

const dump = {
  file: 'shop.dump',
  createdAt: '',
  schema: 'public',
  entries: ['220; 1259 16390 TABLE public orders seatlog'],
  owner: 'seatlog',
  migrations: { applied: [], pending: [], renumbering: '' },
  objects: [],
  lacks: [],
  tablesWithoutRows: [],
};
const fitted = async (script: string) =>
  (await Array.fromAsync(fitScript(Readable.from([script]), dump, 'shop'))).join('');
const setOptions = (schema: string, options: string) =>
  `ALTER TABLE ONLY ${schema}.orders ALTER COLUMN email SET (${options});\n`;

it.each([
  ['pg_attver=1', '\n'],
  ["pg_attver='12'", '\n'],
  ['pg_attver=1, n_distinct=-1', setOptions('"shop"', 'n_distinct=-1')],
  ['n_distinct=5, pg_attver=1, n_distinct_inherited=7', setOptions('"shop"', 'n_distinct=5, n_distinct_inherited=7')],
  ['n_distinct=5', setOptions('"shop"', 'n_distinct=5')],
])('leaves only the option that older servers refuse out of (%s)', async (options, expected) => {
  expect(await fitted(setOptions('public', options))).toBe(expected);
});

it('keeps a row that looks like such a statement', async () => {
  const rows = `${setOptions('public', 'pg_attver=1')}\\.\n`;
  expect(await fitted(`COPY public.orders (name) FROM stdin;\n${rows}`)).toContain(rows);
});
