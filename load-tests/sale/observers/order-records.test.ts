import { expect, it } from 'vitest';
import { OrderRecords } from './order-records.ts';

const orders = [1, 2, 12].map((number) => ({
  orderId: String(number),
  userId: `load-abcdef-${number}`,
  idempotencyKey: `key-${number}-0123456789`,
}));

function recordsOf(...texts: string[]): OrderRecords {
  const records = new OrderRecords(orders);
  for (const [index, text] of texts.entries()) records.add(0, 2 * index, text);
  return records;
}

it('L29 finds the order without a record, although another has two and a similar buyer', () => {
  const texts = ['{"buyer":"load-abcdef-2"}', '{"buyer":"load-abcdef-12"}', '{"buyer":"load-abcdef-12"}'];
  expect(recordsOf(...texts).missingIds).toEqual(new Set(['1']));
});

it('finds a key between the bytes of a binary format', () => {
  expect(recordsOf(...orders.map(({ idempotencyKey }) => `\u0012H${idempotencyKey}z\u0001`)).missing).toBe(0);
});

it('only counts records that name no order beyond doubt', () => {
  expect(recordsOf('{"id":1}', '{"id":2}')).toMatchObject({ missingIds: null, missing: 1 });
});

it('does not count the markers of transactions as unread', () => {
  const records = recordsOf('a', 'b');
  expect([undefined, 1, 3].map((offset) => records.unread(new Map(offset ? [[0, offset]] : [])))).toEqual([2, 1, 0]);
});
