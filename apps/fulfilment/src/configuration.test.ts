import { expect, it } from 'vitest';
import { configurationSchema } from './configuration.ts';

it.each([
  ['ERASE_CONTACTS_AFTER_MS', '30d', '30'],
  ['PAYMENT_SETTLEMENT_PERCENT', '100', '101'],
  ['PAYMENT_CONCURRENCY', '1', '0'],
  ['PAYMENT_RECONCILE_INTERVAL_MS', '100', '99'],
] as const)('%s may be %s, but not %s', (name, ...values) => {
  expect(values.map((value) => configurationSchema.shape[name].safeParse(value).success)).toEqual([true, false]);
});

it("does not take the time for a refund from the API's PAYMENT_TIMEOUT_MS", () => {
  expect(configurationSchema.shape).not.toHaveProperty('PAYMENT_TIMEOUT_MS');
  expect(configurationSchema.shape.SETTLEMENT_TIMEOUT_MS.parse(undefined)).toBe(80_000);
});
