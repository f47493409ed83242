import { decodeRecords, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { describeBatch } from './batch-anatomy.ts';

const bytes = fc.option(fc.uint8Array({ maxLength: 200, size: 'max' }));
const record = fc.record({
  timestamp: fc.integer({ min: 0, max: 2 ** 45 }),
  key: bytes,
  value: bytes,
  headers: fc.array(fc.record({ key: fc.string(), value: bytes }), { maxLength: 10 }),
});

it('W23: the fields cover any batch without gaps or overlaps, and locate the key and the value', async () => {
  const property = fc.property(
    fc.array(record, { minLength: 1 }),
    fc.nat(),
    fc.nat(4),
    (records, pick, compression) => {
      const builder = new MemoryRecordsBuilder();
      for (const { timestamp, key, value, headers } of records) builder.append(timestamp, key, value, headers);
      const batch = builder.build({ compression });
      const expected = decodeRecords(batch)[pick % records.length]!;
      const stored = describeBatch(batch, expected.offset)!;
      const { fields, bytes: text } = stored.unpacked ?? stored;
      for (const part of [stored, stored.unpacked ?? stored]) {
        const starts = [...part.fields.map(({ from }) => from), Buffer.byteLength(part.bytes, 'base64')];
        expect([0, ...part.fields.map(({ to }) => to)]).toEqual(starts);
      }
      for (const name of ['key', 'value'] as const) {
        const { from = 0, to = 0 } = fields.find((field) => field.name === name) ?? {};
        expect([...Buffer.from(text, 'base64').subarray(from, to)]).toEqual([...(expected[name] ?? [])]);
      }
      expect(fields.find(({ name }) => name === 'timestamp delta')?.text).toBe(
        `${expected.timestamp - records[0]!.timestamp} ms`,
      );
    },
  );
  await fc.assert(property);
});
