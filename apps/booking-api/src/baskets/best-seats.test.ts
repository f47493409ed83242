import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { plainSeat } from '@seatlog/seating-plans';
import { bestSeatsSchema } from '@seatlog/contracts';
import { beforeEach, expect, it, vi } from 'vitest';
import { apiFixture, type ApiFixture, EVENT, PRICE, reserve, sessionHeader } from '../testing/api-fixture.ts';

const hallOf = (rows: number, perRow: number, section = 'A') =>
  Array.from({ length: rows * perRow }, (_, index) =>
    plainSeat(EVENT, { section, row: `${Math.floor(index / perRow) + 1}`, number: (index % perRow) + 1, price: PRICE }),
  );

const options = { maxReservations: 500, configuration: { MAX_HELD_SEATS_PER_SESSION: 4 } };
const first = fixtureOfSuite(() => apiFixture(options));
const apis = [first, fixtureOfSuite(() => apiFixture({ ...options, redisUrl: first.redisUrl }))] as const;
beforeEach(() => {
  // All buyers compete at once, instead of a few per turn.
  for (const { gates } of apis)
    vi.spyOn(gates.line, 'join').mockImplementation((_track, request) => void request.start());
  return apis[0].reset();
});

async function putOnSale(seats: ApiFixture['repository']['seats']): Promise<void> {
  for (const { repository, catalogue } of apis) {
    repository.seats = seats;
    repository.events = repository.events.map((event) => ({ ...event, revision: event.revision + 1 }));
    await catalogue.refresh();
  }
}

async function best(buyer: string, payload: object, { app } = apis[0]) {
  const url = `/events/${EVENT}/basket/best`;
  const response = await app.inject({ method: 'POST', url, headers: sessionHeader(buyer), payload });
  if (response.statusCode !== 200) return { code: response.json().code, seats: [] };
  const basket = bestSeatsSchema.parse(response.json());
  return { ...basket, code: null, seats: basket.seats.map(({ seatId }) => seatId) };
}

it('E6: 500 buyers at the same moment get 500 different pairs from two instances, without a refusal', {
  tags: 'long',
}, async () => {
  await putOnSale(hallOf(25, 40));
  const buyers = Array.from({ length: 500 }, (_, index) => best(`buyer-${index}`, { count: 2 }, apis[index % 2]));
  const baskets = await Promise.all(buyers);
  expect(baskets).toMatchObject(baskets.map(() => ({ code: null, together: true, refused: [] })));
  const seats = baskets.flatMap((basket) => basket.seats);
  expect(new Set(seats).size).toBe(1000);
  expect((await apis[0].seatLock.readSeats(seats)).every(({ state }) => state === 'HELD')).toBe(true);
  expect((await best('late', { count: 1 })).code).toBe('NO_SEATS_AVAILABLE');
});

it('E6: picks from the own seats again, and leaves the basket alone if it refuses', async () => {
  await putOnSale(hallOf(1, 3));
  await best('ann', { count: 2 });
  const all = await best('ann', { count: 3 });
  expect(all.seats).toHaveLength(3);
  expect((await best('ann', { count: 4 })).code).toBe('NO_SEATS_AVAILABLE');
  expect((await apis[0].seatLock.readSeats(all.seats)).map(({ state }) => state)).toEqual(['HELD', 'HELD', 'HELD']);
  await best('ann', { count: 1 }, apis[1]);
  expect((await best('bob', { count: 2 })).seats).toHaveLength(2);
});

it('E6: keeps to the limits, and gives the seats of a refused buyer to the next one', async () => {
  await putOnSale(hallOf(1, 5));
  const [greedy, modest] = await Promise.all([best('ann', { count: 5 }), best('bob', { count: 4 })]);
  expect([greedy.code, modest.code]).toEqual(['HOLD_LIMIT_REACHED', null]);
  expect((await best('eve', { count: 7 })).code).toBe('VALIDATION');
  expect((await best('eve', { count: 1, section: 'Z' })).code).toBe('NOT_FOUND');
});

it('E7: adds standing places to a basket up to the capacity, and sells them like seats', async () => {
  await putOnSale([...hallOf(1, 2), ...hallOf(1, 2, 'Floor').map((seat) => ({ ...seat, standing: true }))]);
  const { seats: keep } = await best('ann', { count: 2 });
  expect((await best('bob', { count: 1 })).code).toBe('NO_SEATS_AVAILABLE');
  const basket = await best('ann', { count: 2, section: 'Floor', keep });
  expect(basket.seats).toEqual([...keep, 'gala:Floor-1-1', 'gala:Floor-1-2']);
  expect((await best('bob', { count: 1, section: 'Floor' })).code).toBe('NO_SEATS_AVAILABLE');
  const basketToken = 'token' in basket ? basket.token : '';
  expect((await reserve(apis[0].app, { seats: basket.seats, basketToken })).status).toBe(202);
});
