import { layoutOf, seatAt } from '@seatlog/seating-plans/testing';
import { expect, it, vi } from 'vitest';
import { SeatAllocator } from './seat-allocator.ts';

it('E6: serves other buyers during a slow read of the hall, and does not offer their seats again after it', async () => {
  let now = 1;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => ++now);
  const held: string[] = [];
  let response = Promise.resolve();
  const allocator = new SeatAllocator(layoutOf([1, 2, 3, 4, 5].map((number) => seatAt(`A-${number}`, number, 1))), {
    async readSeats(seatIds) {
      const sold = { state: 'SOLD', epoch: 1, orderId: '', reservationId: '' } as const;
      const states = seatIds.map((seatId) => (held.includes(seatId) ? sold : ({ state: 'FREE' } as const)));
      await response;
      return states;
    },
  });
  const hold = async (seatIds: readonly string[]) => {
    held.push(...seatIds);
    return { refused: [] };
  };
  const buy = () => allocator.allocate({ wish: { count: 1 }, own: new Set(), excluded: new Set(), hold });
  await buy();

  now += 1000;
  const slowRead = Promise.withResolvers<void>();
  response = slowRead.promise;
  const buyers = [buy(), buy(), buy()];
  await new Promise(setImmediate);
  expect(held).toHaveLength(3);

  slowRead.resolve();
  await Promise.all(buyers);
  expect(new Set(held).size).toBe(4);
});

it.each([
  [1, 10],
  [0.2, 2],
])('E6: with %d of a core, reads a hall of 1,000 seats %i times in six seconds', async (coreShare, reads) => {
  let now = 0;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  const layout = layoutOf(Array.from({ length: 1000 }, (_, index) => seatAt(`A-${index + 1}`, index + 1, 1)));
  const readSeats = vi.fn(async (seatIds: readonly string[]) => seatIds.map(() => ({ state: 'FREE' }) as const));
  const allocator = new SeatAllocator(layout, { readSeats }, coreShare);
  const hold = async () => ({ refused: [] });
  for (; now < 6000; now += 600)
    await allocator.allocate({ wish: { count: 1 }, own: new Set(), excluded: new Set(), hold });
  expect(readSeats).toHaveBeenCalledTimes(reads);
});
