import { expect, it } from 'vitest';
import { statusesIn } from './results.ts';
import type { Buyer } from './sale.ts';
import { searchFor } from './topic-records.ts';

const buyers = [1, 2, 12].map((number) => ({
  name: `load-abcdef-${number}`,
  purchases: [{ key: `key-${number}-0123456789` }],
  orders: [{ orderId: String(number) }],
})) as unknown as Buyer[];

it.each([
  ['{"buyer":"load-abcdef-12"}', ['load-abcdef-12']],
  ['\u0012Hkey-2-0123456789z\u0001', ['load-abcdef-2']],
  ['{"id":1}', []],
])('L29 finds the buyers in the record %j, and no similar ones', (text, names) => {
  expect(Array.from(searchFor(buyers)(text), ({ name }) => name)).toEqual(names);
});

it.each([
  ['{"status":"CONFIRMED","cancelledAt":null}', ['confirmed']],
  ['OrderCanceled', ['canceled']],
  ['{"confirmed": false, "card": "pm_declined_1", "mail": "unconfirmed"}', []],
  ['"{\\"rejected\\":false}"', []],
])('L29 reads the status in the record %s', (text, statuses) => {
  expect(statusesIn(text)).toEqual(statuses);
});
