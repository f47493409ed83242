import { expect, it } from 'vitest';
import { replayTransactionRecord } from './transaction-log.ts';

it.each([
  ['version 2', Uint8Array.of(0, 0, 0, 1, 97), Uint8Array.of(0, 2)],
  ['type 1', Uint8Array.of(0, 1, 0, 1, 97), Uint8Array.of(0, 0)],
])('refuses a record of %s', (format, key, value) => {
  expect(() => replayTransactionRecord(new Map(), key, value)).toThrow(`newer release wrote a record of ${format}`);
});
