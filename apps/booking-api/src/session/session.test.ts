import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { parseSetCookie } from 'cookie';
import { beforeEach, describe, expect, it } from 'vitest';
import { apiFixture, EVENT, reserve, seat } from '../testing/api-fixture.ts';
import { SessionService } from './session.service.ts';

describe('buyer sessions', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeEach(() => fixture.reset());

  const createSession = (headers = {}) => fixture.app.inject({ method: 'POST', url: '/session', headers });
  const buyWith = (headers: Readonly<Record<string, string>>) =>
    fixture.app.inject({
      method: 'POST',
      url: `/events/${EVENT}/reservations`,
      headers: { ...headers, 'idempotency-key': 'key-1' },
      payload: { userId: 'ann', seats: [seat(1)], payment: { method: 'card', cardToken: 'tok_ok' } },
    });

  it('have different ids of 128 bits, also when their random bytes are drawn again', () => {
    const ids = Array.from({ length: 1000 }, () => fixture.app.get(SessionService).renew({}).id);
    expect(new Set(ids).size).toBe(1000);
    expect(new Set(ids.map((id) => Buffer.from(id, 'base64url').length))).toEqual(new Set([16]));
  });

  it('are accepted as a cookie and as a bearer token', async () => {
    const response = await createSession();
    const { session } = response.json<{ readonly session: string }>();
    expect(response.statusCode).toBe(201);
    expect(response.cookies).toMatchObject([
      { name: 'seatlog-session', value: session, path: '/', httpOnly: true, sameSite: 'Lax' },
    ]);
    const byCookie = await buyWith({ cookie: `theme=dark; seatlog-session=${session}` });
    const byToken = await buyWith({ authorization: `Bearer ${session}`, cookie: 'seatlog-session=other' });
    expect(byCookie.statusCode).toBe(202);
    expect(byToken.json()).toEqual(byCookie.json());
  });

  it.each([
    [{ 'sec-fetch-site': 'cross-site', origin: 'https://other.example' }, 0],
    [{ 'sec-fetch-site': 'same-site', origin: 'https://blog.shop.example' }, 0],
    [{ origin: 'http://shop.example:8000' }, 0],
    [{ origin: 'null' }, 0],
    [{ origin: 'http://shop.example' }, 1],
    [{ 'sec-fetch-site': 'same-origin', origin: 'https://name-at-the-proxy.example' }, 1],
  ])('are not replaced by a page of another origin: %j gets %i cookies', async (headers, cookies) => {
    expect((await createSession({ host: 'shop.example', ...headers })).cookies).toHaveLength(cookies);
  });

  it('have a secure cookie behind a proxy with HTTPS', async () => {
    const [cookie] = (await createSession({ 'x-forwarded-proto': 'https' })).cookies;
    expect(cookie).toMatchObject({ secure: true });
  });

  it.each([{ cookie: 'seatlog-session=forged' }, { authorization: 'Bearer forged' }])(
    'must be valid: %j',
    async (headers) => {
      const response = await buyWith(headers);
      expect(response.statusCode).toBe(401);
      expect(response.headers['www-authenticate']).toBe('Bearer');
      expect(response.json()).toMatchObject({ code: 'SESSION_REQUIRED', hint: expect.stringContaining('/session') });
    },
  );

  it('keep the order of a buyer from others who know the name, the seats and the idempotency key', async () => {
    // Any request of the same buyer for these seats can resume this attempt and get its token.
    fixture.publisher.outcomes.push('unknown-but-written');
    await reserve(fixture.app, { userId: 'ann' });
    for (const key of ['key-1', 'key-2']) {
      const stolen = await reserve(fixture.app, { userId: 'ann', buyer: 'eve', key });
      expect(stolen).toMatchObject({ status: 409, body: { code: 'SEAT_TAKEN' } });
    }
    expect((await reserve(fixture.app, { userId: 'ann' })).status).toBe(202);
  });
});

describe('shops with different secrets in one browser', () => {
  const cookies = new Map<string, string>();
  beforeEach(() => cookies.clear());

  function visit(secret: string, host: string): string {
    const sessions = new SessionService({ REQUIRE_SESSION: true, TOKEN_SECRET: secret, FORMER_TOKEN_SECRETS: [] });
    const {
      id,
      cookies: [cookie = ''],
    } = sessions.renew({ host, cookie: [...cookies.values()].join('; ') });
    cookies.set(cookie.slice(0, cookie.indexOf('=')), cookie.slice(0, cookie.indexOf(';')));
    return id;
  }

  it('keep their own sessions, also after one has moved to another port', () => {
    const ids = [visit('first', '127.0.0.1:8080'), visit('second', '127.0.0.1:20001')];
    expect([visit('first', '127.0.0.1:8080'), visit('second', '127.0.0.1:20002')]).toEqual(ids);
    expect([...cookies.keys()]).toEqual(['seatlog-session', 'seatlog-session-20001']);
  });

  it('keep them among the cookies of many others', () => {
    const visitAll = () =>
      Array.from({ length: 20 }, (_, index) => visit(`shop ${index}`, `localhost:${8000 + index}`));
    const ids = visitAll();
    expect(visitAll()).toEqual(ids);
  });

  it('replace the cookie on the default port, where only the secret can have changed', () => {
    expect(visit('first', 'shop.example')).not.toBe(visit('second', 'shop.example'));
    expect([...cookies.keys()]).toEqual(['seatlog-session']);
  });
});

describe.each(['oldest', 'newest'])(
  'a first visit in several tabs of a browser that sends its %s cookie first',
  (order) => {
    const sessions = new SessionService({ REQUIRE_SESSION: true, TOKEN_SECRET: 'secret', FORMER_TOKEN_SECRETS: [] });
    const jar = new Map<string, string>();
    beforeEach(() => jar.clear());

    function headers(): { readonly cookie: string } {
      const pairs = [...jar].map((pair) => pair.join('='));
      return { cookie: (order === 'oldest' ? pairs : pairs.toReversed()).join('; ') };
    }

    /** Returns the session that the browser has after this response. */
    function receive({ cookies }: { readonly cookies: readonly string[] }): string | null {
      for (const { name, value = '', maxAge } of cookies.map((cookie) => parseSetCookie(cookie))) {
        if (maxAge === 0) jar.delete(name);
        else jar.set(name, value);
      }
      return sessions.identify(headers());
    }

    it('keeps the session that arrives first, and has one cookie at a later visit', () => {
      const [slow, first, last] = [sessions.renew({}, 0), sessions.renew({}, 1), sessions.renew({}, 1)];
      expect(receive(first)).toBe(first.id);
      const reload = sessions.renew(headers(), 5000);
      for (const page of [slow, reload, last]) expect(receive(page)).toBe(first.id);
      expect(receive(sessions.renew(headers(), 3_600_000))).toBe(first.id);
      expect([...jar.keys()]).toEqual(['seatlog-session']);
    });

    it('keeps the first session while it deletes more copies than fit into one response', () => {
      const [first] = Array.from({ length: 20 }, (_, now) => receive(sessions.renew({}, now)));
      for (let visit = 0; visit < 3; visit++) expect(receive(sessions.renew(headers(), 3_600_000))).toBe(first);
      expect([...jar.keys()]).toEqual(['seatlog-session']);
    });

    it('sends the session in the first and in the last header, for programs that keep only one', () => {
      const first = sessions.renew({}, 0);
      receive(first);
      for (const { cookies } of [first, sessions.renew(headers(), 3_600_000)]) {
        const ids = [0, -1].map((index) => sessions.identify({ cookie: cookies.at(index)?.split(';')[0] }));
        expect(ids).toEqual([first.id, first.id]);
      }
    });

    it('does not bring back a session that was replaced or deleted', () => {
      receive(sessions.renew({}));
      const session = sessions.create();
      const id = sessions.require({ authorization: `Bearer ${session}` });
      expect(receive({ cookies: [sessions.toCookie(session, headers())] })).toBe(id);
      jar.delete('seatlog-session');
      const page = sessions.renew(headers());
      expect(receive(page)).toBe(page.id);
    });
  },
);
