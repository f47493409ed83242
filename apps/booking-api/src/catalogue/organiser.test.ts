import type { CatalogueEvent } from '@seatlog/booking-database';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, expect, it } from 'vitest';
import { apiFixture, EVENT, get, reserve, seat } from '../testing/api-fixture.ts';

const fixture = fixtureOfSuite(() => apiFixture({ configuration: { FEATURED_EVENTS: ['own'] } }));
beforeAll(async () => {
  await fixture.reset();
});

async function change(changes: Partial<CatalogueEvent>): Promise<void> {
  const { catalogue, repository } = fixture;
  repository.events = repository.events.map((event) => ({ ...event, ...changes, revision: event.revision + 1 }));
  await catalogue.refresh();
}

it('E18: refuses an order without the name and the address that its event requires, but not a retry', async () => {
  const order = (key: string, number: number, contact: object) => {
    const payment = { method: 'card', cardToken: 'tok_ok' };
    return reserve(fixture.app, { key, body: { userId: 'ann', seats: [seat(number)], payment, ...contact } });
  };
  const earlier = await order('earlier', 1, {});
  await change({ requireContact: true });
  for (const [contact, fields] of [
    [{}, ['name', 'email']],
    [{ name: ' \u200b', email: 'ann@example.org' }, ['name']],
    [{ name: 'Ann', email: null }, ['email']],
  ] as const) {
    const body = { code: 'VALIDATION', issues: fields.map((field) => ({ field })) };
    expect(await order('later', 2, contact)).toMatchObject({ status: 400, body });
  }
  expect(fixture.payments.authorized).toHaveLength(1);
  expect(await order('earlier', 1, {})).toMatchObject({ status: 202, body: earlier.body });
  expect((await order('later', 2, { name: 'Ann', email: 'ann@example.org' })).status).toBe(202);
});

it('E17: names the organiser, and serves its logo as an image that browsers keep', async () => {
  const logo = { format: 'png', width: 3, height: 1, digest: 'abc' } as const;
  fixture.repository.logo = { ...logo, bytes: Buffer.from([0x89, 1, 2]) };
  await change({ description: 'Songs', organiser: { name: 'Club', logo } });
  const url = `/events/${EVENT}/logo?v=abc`;
  const organiser = { name: 'Club', logo: { url, width: 3, height: 1 } };
  expect((await get(fixture.app, `/events/${EVENT}`)).body).toMatchObject({ description: 'Songs', organiser });
  const { headers, rawPayload } = await fixture.app.inject(url);
  expect([...rawPayload]).toEqual([0x89, 1, 2]);
  expect(headers).toMatchObject({ 'content-type': 'image/png', 'x-content-type-options': 'nosniff' });
  expect(headers['cache-control']).toContain('immutable');
  expect((await fixture.app.inject(`${url}d`)).headers['cache-control']).toBe('no-cache');
  expect((await get(fixture.app, '/events/other/logo')).status).toBe(404);
});

it('lists featured events first', async () => {
  const { catalogue, repository } = fixture;
  repository.events = repository.events.flatMap((event) => [event, { ...event, eventId: 'own' }]);
  repository.seats = [];
  await catalogue.refresh();
  expect((await get(fixture.app, '/events')).body).toMatchObject([{ eventId: 'own' }, { eventId: EVENT }]);
});
