import { filterBatch, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { copyOf, missingCopy } from './batch-copy.ts';

it('never shows another record for an offset that has none', () => {
  const builder = new MemoryRecordsBuilder();
  for (const value of 'abcde') builder.append(1, null, Buffer.from(value), []);
  const raw = { bytes: filterBatch(builder.build({}), [1, 3], null), file: null };
  const contents = [0, 1, 2, 3, 4].map((offset) => {
    const copy = copyOf(1, raw, offset);
    return copy.batch === null ? copy.absence : copy.batch.fields.find(({ name }) => name === 'value')?.text;
  });
  expect(contents).toEqual(['compacted', 'b', 'compacted', 'd', 'compacted']);
});

it('knows why a read has failed only outside of the log', () => {
  const at = (offset: number) => missingCopy(1, { logStartOffset: 5, highWatermark: 9 }, offset, 'No response.');
  expect([at(4), at(9)]).toMatchObject([{ absence: 'deleted' }, { absence: 'unwritten' }]);
  for (const offset of [5, 8]) expect(at(offset)).toEqual({ brokerId: 1, batch: null, reason: 'No response.' });
});
