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
