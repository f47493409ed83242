import { reservationIdOf, signStatusToken, signTicketCode, verifySession, verifyTicketCode } from '@seatlog/booking';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { afterAll, expect, it } from 'vitest';
import { apiFixture, get, reserve, seat, sessionHeader, TOKEN_SECRET } from '../testing/api-fixture.ts';
import { SessionService } from './session.service.ts';

const NEW_SECRET = 'the next secret, which is long enough';
const DOOR_SECRET = 'the-secret-of-the-door';
const resources = new AsyncDisposableStack();
afterAll(() => resources.disposeAsync());
const stored = resources.use(await databaseFixture());
const before = resources.use(await apiFixture());
const after = resources.use(
  await apiFixture({
    redisUrl: before.redisUrl,
    configuration: {
      DATABASE_URL: stored.url,
      DOOR_SECRET,
      TOKEN_SECRET: NEW_SECRET,
      FORMER_TOKEN_SECRETS: [TOKEN_SECRET],
    },
  }),
);

it.each(['ann', null])('T18: repeats an order and shows its status after a rotation (session: %s)', async (buyer) => {
  const request = { buyer, seats: [seat(buyer === null ? 1 : 2)] };
  const first = await reserve(before.app, request);
  expect(await reserve(after.app, request)).toMatchObject({ status: 202, body: first.body });
  expect(await get(after.app, String(first.body['statusUrl']))).toMatchObject({ status: 200 });
});

it('T18: keeps a session, and signs its cookie with the new secret', () => {
  const sessions = after.app.get(SessionService);
  const id = before.app.get(SessionService).require(sessionHeader('ann'));
  expect(sessions.require(sessionHeader('ann'))).toBe(id);
  const [, cookie = ''] = /=([^;]+)/.exec(sessions.renew(sessionHeader('ann')).cookies.join()) ?? [];
  expect(verifySession(cookie, NEW_SECRET)).toBe(id);
});

it('T18: opens a former link, and admits a ticket once with either of its codes', async () => {
  const order = orderOf('bob', 1, 5);
  await stored.apply(...created(order));
  const reservationId = reservationIdOf(order.orderId, seat(5));
  const open = (secret: string) => after.app.inject(`/reservations/${signStatusToken(order, secret)}/tickets`);
  expect((await open('a secret that the shop has never had')).statusCode).toBe(404);
  const { code } = (await open(TOKEN_SECRET)).json().tickets[0];
  expect(verifyTicketCode(code, NEW_SECRET)).toBe(reservationId);
  const results: string[] = [];
  for (const each of [signTicketCode(reservationId, 'unknown'), signTicketCode(reservationId, TOKEN_SECRET), code]) {
    const headers = { authorization: `Bearer ${DOOR_SECRET}` };
    const payload = { code: each, scanId: `scan-number-${results.length}` };
    results.push(
      (await after.app.inject({ method: 'POST', url: '/door/events/gala/scans', headers, payload })).json().result,
    );
  }
  expect(results).toEqual(['UNKNOWN_CODE', 'ADMITTED', 'ALREADY_ADMITTED']);
});
