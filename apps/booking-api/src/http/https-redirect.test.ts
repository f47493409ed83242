import { expect, it } from 'vitest';
import { type ApiFixture, apiFixture, EVENT } from '../testing/api-fixture.ts';

async function visit({ app }: ApiFixture, method: 'GET' | 'POST', url: string, protocol?: string) {
  const headers = { host: 'tickets.example.org:80', ...(protocol && { 'x-forwarded-proto': protocol }) };
  const response = await app.inject({ method, url, headers });
  return [response.statusCode, response.headers.location, response.headers['set-cookie']];
}

it('E14: a public shop redirects plain HTTP before it gives out a session', async () => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true } });
  for (const [method, url] of [
    ['GET', `/hall/${EVENT}?seat=1`],
    ['GET', '/door'],
    ['POST', '/session'],
    ['POST', `/events/${EVENT}/reservations`],
  ] as const) {
    expect(await visit(api, method, url, 'http')).toEqual([308, `https://tickets.example.org${url}`, undefined]);
  }
  for (const protocol of ['https', undefined]) expect((await visit(api, 'GET', '/events', protocol))[0]).toBe(200);
});

it.each([
  ['https://tickets.example.org:8444', 'https://tickets.example.org:8444/events'],
  ['https://tickets.example.org', 'https://tickets.example.org/events'],
  ['http://localhost:8080', 'https://tickets.example.org/events'],
])('a public shop at %s redirects to %s', async (SHOP_URL, location) => {
  await using api = await apiFixture({ configuration: { PUBLIC_SHOP: true, SHOP_URL } });
  expect(await visit(api, 'GET', '/events', 'http')).toEqual([308, location, undefined]);
});

it('any other shop serves plain HTTP behind a proxy', async () => {
  await using api = await apiFixture();
  expect((await visit(api, 'GET', '/events', 'http'))[0]).toBe(200);
});
