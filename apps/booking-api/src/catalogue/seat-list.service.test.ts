import { syncBuiltinESMExports } from 'node:module';
import v8 from 'node:v8';
import { plainSeat } from '@seatlog/seating-plans';
import { beforeEach, expect, it, vi } from 'vitest';
import { SeatListService } from './seat-list.service.ts';

// The cache gets a fifth of this heap, which is enough to build four of the lists at a time.
beforeEach(() => {
  const heap = vi.spyOn(v8, 'getHeapStatistics').mockReturnValue({ heap_size_limit: 8_000_000 } as v8.HeapInfo);
  syncBuiltinESMExports();
  return () => {
    heap.mockRestore();
    syncBuiltinESMExports();
  };
});

const seats = Array.from({ length: 1000 }, (_, index) =>
  plainSeat('tour', { section: 'A', row: '1', number: index + 1, price: 1 }),
);

it.each([
  { nights: 30, form: 'rows', builds: 30 },
  { nights: 10, form: 'full', builds: 10 },
  { nights: 30, form: 'full', builds: 60 },
] as const)(
  'E24: two readings of $nights nights in the form $form need $builds builds',
  async ({ nights, form, builds }) => {
    const stores = { readLiveReservations: async () => [], readHall: vi.fn<() => Promise<[]>>(async () => []) };
    const service = new SeatListService(stores as never, stores as never, { SEAT_LIST_CACHE_MS: 600_000 });
    const entries = Array.from({ length: nights }, () => ({
      event: { eventId: 'tour', currency: 'EUR' },
      hall: { size: seats.length, unpack: () => ({ seats }) },
      prices: { size: seats.length },
      parkedSeats: new Set(),
    }));
    for (const entry of [...entries, ...entries]) await service.read(entry as never, form);
    expect(stores.readHall).toHaveBeenCalledTimes(builds);
  },
);
