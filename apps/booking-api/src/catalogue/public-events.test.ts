import { exitCodeOf } from '@seatlog/service';
import { expect, it } from 'vitest';
import { type ApiFixture, apiFixture, EVENT, get, reserve, seats } from '../testing/api-fixture.ts';
import { PublicEvents } from './public-events.ts';

async function change({ repository, catalogue }: ApiFixture, values: object, price = 4500) {
  repository.seats = seats.map((seat) => ({ ...seat, price }));
  repository.events = repository.events.map((event) => ({ ...event, ...values, revision: event.revision + 1 }));
  await catalogue.refresh();
}

const start = ({ app }: ApiFixture) => app.get(PublicEvents).onModuleInit();

it('E14: sells no real event with simulated payments, at the start or later', async () => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true } });
  await start(api);
  await change(api, { test: false });
  expect(await reserve(api.app)).toMatchObject({ status: 404, body: { detail: `Event ${EVENT} is not on sale` } });
  expect(JSON.stringify((await get(api.app, '/events')).body)).not.toContain(EVENT);
  await api.catalogue.refresh();
  expect(api.log.filter(({ level }) => level === 'error')).toMatchObject([
    { eventId: EVENT, msg: expect.stringContaining('STRIPE_SECRET_KEY') },
  ]);
  const refusal = await start(api).catch((error: unknown) => error);
  expect([exitCodeOf(refusal), String(refusal)]).toEqual([78, expect.stringContaining('STRIPE_SECRET_KEY')]);

  // A free event needs no provider, until it gets a price.
  await change(api, {}, 0);
  await start(api);
  expect((await reserve(api.app)).status).toBe(202);
  await change(api, {});
  expect((await reserve(api.app, { userId: 'bob' })).status).toBe(404);
});

it("E14: refuses the demo's events until they are cancelled, but starts without its database", async () => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true } });
  await change(api, { eventId: 'spring-gala' });
  expect(api.catalogue.events).toEqual([]);
  await expect(start(api)).rejects.toThrow('seatlog events cancel spring-gala');
  api.repository.failure = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
  await start(api);
  api.repository.failure = null;
  await change(api, { cancelledAt: new Date(0) });
  await start(api);
});

it('sells a real event without the switch, and warns of simulated payments and missing limits', async () => {
  await using api = await apiFixture();
  await change(api, { test: false });
  await start(api);
  expect((await reserve(api.app)).status).toBe(202);
  expect(api.log.filter(({ level }) => level === 'warn').map(({ msg }) => msg)).toEqual([
    expect.stringContaining('its payments are simulated'),
    expect.stringContaining('MAX_HELD_SEATS_PER_ADDRESS'),
  ]);
});
