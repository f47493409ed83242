import { expect, it } from 'vitest';
import { type ApiFixture, apiFixture, EVENT, get, reserve, seats } from '../testing/api-fixture.ts';

async function change({ repository, catalogue }: ApiFixture, values: object, price = 4500) {
  repository.seats = seats.map((seat) => ({ ...seat, price }));
  repository.events = repository.events.map((event) => ({ ...event, ...values, revision: event.revision + 1 }));
  await catalogue.refresh();
}

it('E14: sells no real event with simulated payments', async () => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true } });
  await change(api, { test: false });
  expect(await reserve(api.app)).toMatchObject({ status: 404, body: { detail: `Event ${EVENT} is not on sale` } });
  expect(JSON.stringify((await get(api.app, '/events')).body)).not.toContain(EVENT);
  await api.catalogue.refresh();
  expect(api.log.filter(({ level }) => level === 'error')).toMatchObject([
    { eventId: EVENT, msg: expect.stringContaining('STRIPE_SECRET_KEY') },
  ]);

  // A free event needs no provider, until it gets a price.
  await change(api, {}, 0);
  expect((await reserve(api.app)).status).toBe(202);
  await change(api, {});
  expect((await reserve(api.app, { userId: 'bob' })).status).toBe(404);
});

it("E14: withholds the demo's events until they are cancelled", async () => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true } });
  await change(api, { eventId: 'spring-gala' });
  expect(api.catalogue.events).toEqual([]);
  expect(api.log.at(-1)?.['msg']).toContain('seatlog events cancel spring-gala');
  await change(api, { cancelledAt: new Date(0) });
  expect(api.catalogue.events).toHaveLength(1);
});

it('sells a real event without the switch, and warns of simulated payments and missing limits', async () => {
  await using api = await apiFixture();
  await change(api, { test: false });
  expect((await reserve(api.app)).status).toBe(202);
  expect(api.log.filter(({ level }) => level === 'warn').map(({ msg }) => msg)).toEqual([
    expect.stringContaining('its payments are simulated'),
    expect.stringContaining('MAX_HELD_SEATS_PER_ADDRESS'),
  ]);
});
