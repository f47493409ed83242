import { expect, it, vi } from 'vitest';
import { applyOrPark } from './parking.ts';

it('decodes a record once, however often its handler reads it and is retried', async () => {
  const decode = vi.fn(() => ({ seatId: 'a' }));
  class FetchedRecord {
    get value() {
      return decode();
    }
  }
  const records = [new FetchedRecord()] as never;
  const read: unknown[] = [];
  const apply = async ([record]: readonly { value: unknown }[]) => void read.push(record?.value, record?.value);

  for (const attempt of [1, 2]) await applyOrPark(records, { attempt }, { apply }, (work) => work({} as never));

  expect(read).toEqual(Array.from({ length: 4 }, () => ({ seatId: 'a' })));
  expect(decode).toHaveBeenCalledTimes(1);
});
