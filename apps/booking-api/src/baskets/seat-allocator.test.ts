import { SeededRandom } from '@seatlog/runtime/testing';
import { layoutOf, seatAt } from '@seatlog/seating-plans/testing';
import { expect, it, vi } from 'vitest';
import { SeatAllocator } from './seat-allocator.ts';

it('E6: serves other buyers during a slow read of the hall, and does not offer their seats again after it', async () => {
  let now = 1;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => ++now);
  const held: string[] = [];
  let response = Promise.resolve();
  const allocator = new SeatAllocator(layoutOf([1, 2, 3, 4, 5].map((number) => seatAt(`A-${number}`, number, 1))), {
    async readHall(seatIds) {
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
  const readHall = vi.fn(async (seatIds: readonly string[]) => seatIds.map(() => ({ state: 'FREE' }) as const));
  const allocator = new SeatAllocator(layout, { readHall }, coreShare);
  const hold = async () => ({ refused: [] });
  for (; now < 6000; now += 600)
    await allocator.allocate({ wish: { count: 1 }, own: new Set(), excluded: new Set(), hold });
  expect(readHall).toHaveBeenCalledTimes(reads);
});

/** Sells 2,000 places in pairs. The instances take turns. */
async function sell(instances: number, buyersPerSecond: number, standing = false) {
  let now = 0;
  const random = new SeededRandom(1);
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  using _random = vi.spyOn(Math, 'random').mockImplementation(() => random.below(1000) / 1000);
  const width = standing ? 2000 : 20;
  const seats = Array.from({ length: 2000 }, (_, index) => {
    const [row, number] = [Math.floor(index / width), (index % width) + 1];
    return seatAt(`R${row}-${number}`, number, row, standing ? { standing, position: null } : {});
  });
  const layout = layoutOf(seats, { sections: [{ name: 'S', standing }] });
  const taken = new Set<string>();
  const sold = { state: 'SOLD', epoch: 1, orderId: '', reservationId: '' } as const;
  const readHall = async (seatIds: readonly string[]) =>
    seatIds.map((seatId) => (taken.has(seatId) ? sold : ({ state: 'FREE' } as const)));
  const allocators = Array.from({ length: instances }, () => new SeatAllocator(layout, { readHall }, 0.2));
  let lostRaces = 0;
  const hold = async (seatIds: readonly string[]) => {
    const refused = seatIds.filter((seatId) => taken.has(seatId)).map((seatId) => ({ seatId }));
    if (refused.length > 0) lostRaces += 1;
    else for (const seatId of seatIds) taken.add(seatId);
    return { refused };
  };
  for (let buyer = 0; buyer < 1000; buyer += 1, now += 1000 / buyersPerSecond)
    await allocators[buyer % instances]?.allocate({ wish: { count: 2 }, own: new Set(), excluded: new Set(), hold });
  return { lostRaces, seatIds: [...taken] };
}

it.each([
  ['seats', false],
  ['standing places', true],
])('E6: in a rush, three instances rarely compete for the same %s', async (_, standing) => {
  const { lostRaces, seatIds } = await sell(3, 50, standing);
  expect(seatIds).toHaveLength(2000);
  expect(lostRaces).toBeLessThan(250);
});

it('E6: in a quiet shop, three instances give each buyer the same seats as a single one', {
  tags: 'long',
}, async () => {
  const { lostRaces, seatIds } = await sell(3, 1);
  expect(lostRaces).toBeGreaterThan(0);
  expect(seatIds).toEqual((await sell(1, 1)).seatIds);
});
