// @module-tag long
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { Connections as OpenConnections } from '../http/connections.ts';
import {
  apiFixture,
  EVENT,
  get,
  reserve,
  seat,
  sessionHeader,
  type ApiFixture,
  type ApiFixtureOptions,
} from '../testing/api-fixture.ts';

const HOST = '127.0.0.1';
const SEATS = `/events/${EVENT}/seats`;

interface Connections {
  /** Requests whose headers have arrived. */
  readonly requests: readonly IncomingMessage[];
  /** Opens a connection and writes `text` to it. */
  send(text: string): Socket;
}

describe('admission of requests over sockets', () => {
  async function withServer(
    options: ApiFixtureOptions,
    work: (fixture: ApiFixture, connections: Connections) => Promise<void>,
  ): Promise<void> {
    await using fixture = await apiFixture(options);
    const requests: IncomingMessage[] = [];
    const sockets: Socket[] = [];
    const server = fixture.app.getHttpServer();
    server.prependListener('request', (request: IncomingMessage) => requests.push(request));
    await fixture.app.listen(0, HOST);
    const { port } = server.address() as AddressInfo;
    const send = (text: string): Socket => {
      const socket = connect(port, HOST, () => socket.write(text));
      socket.on('error', () => undefined);
      sockets.push(socket);
      return socket;
    };
    try {
      await work(fixture, { requests, send });
    } finally {
      for (const socket of sockets) socket.destroy();
    }
  }

  it('releases the slots of disconnected clients when their requests are complete', async () => {
    await withServer({ maxReservations: 2 }, async (fixture, { requests, send }) => {
      const { publisher, gates } = fixture;
      const publishing = Promise.withResolvers<void>();
      publisher.hold = publishing.promise;
      const clients = [1, 2].map((number) => send(reservation(number)));
      await expect.poll(() => publisher.calls).toBe(2);
      for (const client of clients) client.destroy();
      await expect.poll(() => requests.every((request) => request.socket.destroyed)).toBe(true);
      // The requests are still being handled, so they keep their slots.
      expect(gates.reservations.inFlight).toBe(2);
      expect((await reserve(fixture.app, { seats: [seat(3)], key: 'k3' })).status).toBe(503);
      publishing.resolve();
      await expect.poll(() => gates.reservations.inFlight).toBe(0);
      expect((await reserve(fixture.app, { seats: [seat(3)], key: 'k3' })).status).toBe(202);
    });
  });

  it('sells while the bodies of other requests are still arriving', async () => {
    await withServer({ maxReservations: 2 }, async (fixture, { requests, send }) => {
      const slow = [1, 2, 3].map((number) => send(reservation(number).slice(0, -1)));
      await expect.poll(() => requests.length).toBe(slow.length);
      expect((await reserve(fixture.app, { seats: [seat(4)], key: 'k4' })).status).toBe(202);
      for (const socket of slow.slice(0, 2)) socket.write('}');
      const responses = await Promise.all(slow.slice(0, 2).map(firstLine));
      expect(responses).toEqual(['HTTP/1.1 202 Accepted', 'HTTP/1.1 202 Accepted']);
      expect(fixture.gates.reservations.inFlight).toBe(0);
    });
  });

  it('rejects a reservation if the last slot was taken while its body arrived, but still creates sessions', async () => {
    await withServer({ maxReservations: 1 }, async ({ app, publisher }, { requests, send }) => {
      const slow = send(reservation(1).slice(0, -1));
      await expect.poll(() => requests.length).toBe(1);
      const publishing = Promise.withResolvers<void>();
      publisher.hold = publishing.promise;
      const fast = reserve(app, { seats: [seat(2)] });
      await expect.poll(() => publisher.calls).toBe(1);
      publisher.hold = Promise.resolve();
      slow.write('}');
      const [rejection, session] = await Promise.all([
        firstLine(slow),
        app.inject({ method: 'POST', url: '/session' }),
      ]);
      publishing.resolve();
      expect([rejection, session.statusCode]).toEqual(['HTTP/1.1 503 Service Unavailable', 201]);
      expect((await fast).status).toBe(202);
    });
  });

  it('rejects a reservation before its body has arrived while draining', async () => {
    await withServer({}, async (fixture, { send }) => {
      fixture.health.startDraining();
      const socket = send(reservation(1).slice(0, -1));
      expect(await firstLine(socket)).toBe('HTTP/1.1 503 Service Unavailable');
    });
  });

  const body = reservation(1).split('\r\n\r\n')[1] ?? '';

  async function whileFull(work: Parameters<typeof withServer>[1]): Promise<void> {
    await withServer({ maxReservations: 1 }, async (fixture, connections) => {
      const publishing = Promise.withResolvers<void>();
      fixture.publisher.hold = publishing.promise;
      const first = reserve(fixture.app, { seats: [seat(9)], key: 'k9' });
      await expect.poll(() => fixture.publisher.calls).toBe(1);
      await work(fixture, connections).finally(publishing.resolve);
      await first;
    });
  }

  it('F70: rejects orders before their bodies are read, and serves other requests on the same connection', async () => {
    await whileFull(async ({ app }, { send }) => {
      const socket = send(reservation(1));
      const [head, document = ''] = String((await once(socket, 'data'))[0]).split('\r\n\r\n');
      expect(head).toMatch(new RegExp(`^HTTP/1.1 503 .*content-length: ${document.length}\r\nretry-after: 1\r`, 's'));
      expect(JSON.parse(document)).toMatchObject({ code: 'OVERLOADED' });
      socket.write('GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n');
      expect(await firstLine(socket)).toBe('HTTP/1.1 200 OK');
      socket.write(reservation(2));
      expect(await firstLine(socket)).toBe('HTTP/1.1 503 Service Unavailable');
      expect((await app.inject('/metrics')).body).toMatch(/outcome="OVERLOADED".*} 2$/m);
    });
  });

  it('F70: starts no order whose buyer has closed or reset the connection', async () => {
    await withServer({}, async ({ app, publisher, payments }, { send }) => {
      const [closed, reset] = [send(reservation(1)), send(reservation(2))];
      closed.once('connect', () => closed.end());
      reset.once('connect', () => reset.resetAndDestroy());
      await expect.poll(async () => (await app.inject('/metrics')).body).toMatch(/outcome="abandoned".*} [12]$/m);
      expect(await firstLine(send(reservation(3)))).toBe('HTTP/1.1 202 Accepted');
      expect([publisher.written.map(({ seatId }) => seatId), payments.authorized.length]).toEqual([[seat(3)], 1]);
    });
  });

  it('Q11: puts each request on the track of its route, and lets none wait that comes from memory', async () => {
    await using api = await apiFixture();
    const join = vi.spyOn(api.gates.line, 'join');
    const trackOf = async (route: string, headers = {}) => {
      const [method, url] = route.split(' ') as ['GET', string];
      join.mockClear();
      await api.app.inject({ method, url, headers });
      return join.mock.calls[0]?.[0] ?? null;
    };
    for (const [route, ofBrowser, ofProgram = ofBrowser] of [
      [`POST /events/${EVENT}/reservations`, 'paying writes', 'program writes'],
      ['GET /reservations/token/tickets', 'paying reads', 'program reads'],
      [`PUT /events/${EVENT}/basket`, 'shopping writes', 'program writes'],
      ['GET /events', 'shopping reads', 'program reads'],
      [`PUT /waiting-room/${EVENT}/place`, 'arriving'],
      ['POST /session', 'arriving'],
      ...['/', `/hall/${EVENT}`, '/assets/a.js', '/metrics', '/door/events'].map((url) => [`GET ${url}`, null]),
    ] as [string, string, string?][]) {
      expect([await trackOf(route, { cookie: 'a=b' }), await trackOf(route)], route).toEqual([ofBrowser, ofProgram]);
    }
  });

  it('Q11: does not count the length of a rush against a visitor who asks for a place at its end', async () => {
    await using api = await apiFixture();
    const join = vi.spyOn(api.gates.line, 'join');
    const now = performance.now();
    using _rush = vi.spyOn(OpenConnections.prototype, 'use').mockReturnValue(now - 20_000);
    await api.app.inject({ method: 'PUT', url: `/waiting-room/${EVENT}/place` });
    await api.app.inject({ url: '/events' });
    expect(join.mock.calls.map(([, { since }]) => since >= now)).toEqual([true, false]);
  });

  describe('F70: during an overload', () => {
    const overload = (gates: ApiFixture['gates']) => vi.spyOn(gates.line, 'isBehind').mockReturnValue(true);

    it('refuses an order on a new connection without the HTTP server, and closes the connection', async () => {
      await whileFull(async ({ app, gates }, { requests, send }) => {
        overload(gates);
        const [head = '', document = ''] = (await readAll(send(reservation(1)))).split('\r\n\r\n');
        expect(head.split('\r\n')).toEqual([
          'HTTP/1.1 503 Service Unavailable',
          'content-type: application/problem+json; charset=utf-8',
          `content-length: ${document.length}`,
          'retry-after: 1',
          'x-seatlog-failover: no',
          'connection: close',
        ]);
        expect([JSON.parse(document).code, requests]).toEqual(['OVERLOADED', []]);
        expect((await app.inject('/metrics')).body).toMatch(/outcome="OVERLOADED".*} 1$/m);
      });
    });

    it('lets an order wait in the line once, and the next one of its connection again', async () => {
      await withServer({}, async ({ gates }, { send }) => {
        overload(gates);
        const join = vi.spyOn(gates.line, 'join');
        const socket = send(reservation(1));
        expect([await firstLine(socket), join.mock.calls.length]).toEqual(['HTTP/1.1 202 Accepted', 1]);
        socket.write(reservation(2));
        expect([await firstLine(socket), join.mock.calls.length]).toEqual(['HTTP/1.1 202 Accepted', 2]);
      });
    });

    it('serves probes, orders that arrive in parts or late, and pipelined ones', async () => {
      await withServer({}, async ({ gates, publisher }, { requests, send }) => {
        overload(gates);
        const [late, parts] = [send(''), send(reservation(2).slice(0, -9))];
        send(reservation(3) + reservation(4));
        expect(await firstLine(send('GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n'))).toBe('HTTP/1.1 200 OK');
        await expect.poll(() => requests.length).toBe(4);
        parts.write(reservation(2).slice(-9));
        expect(await firstLine(parts)).toBe('HTTP/1.1 202 Accepted');
        await sleep(200);
        late.write(reservation(1));
        expect(await firstLine(late)).toBe('HTTP/1.1 202 Accepted');
        expect(publisher.written.map(({ seatId }) => seatId).sort()).toEqual([1, 2, 3, 4].map(seat));
      });
    });

    /** Keeps the orders out of the line, so that a test can start or refuse them. */
    async function hold(gates: ApiFixture['gates'], count: number, open: () => Socket[]) {
      overload(gates);
      const join = vi.spyOn(gates.line, 'join').mockImplementation(() => {});
      const sockets = open();
      await expect.poll(() => join.mock.calls.length).toBe(count);
      return { sockets, waiting: join.mock.calls.map(([, request]) => request) };
    }

    it('starts no order whose buyer has closed or reset the connection', async () => {
      await withServer({}, async ({ app, gates }, { requests, send }) => {
        const { sockets, waiting } = await hold(gates, 2, () => [send(reservation(1)), send(reservation(2))]);
        await new Promise<void>((resolve) => sockets[0]?.end(resolve));
        sockets[1]?.resetAndDestroy();
        await once(sockets[1] as Socket, 'close');
        expect([waiting.map((order) => order.start()), requests]).toEqual([[false, false], []]);
        expect((await app.inject('/metrics')).body).toMatch(/outcome="abandoned".*} 2$/m);
      });
    });

    it('counts waiting orders as connections, and forgets one that is reset before its refusal', async () => {
      await withServer({}, async ({ app, gates }, { send }) => {
        const metrics = async () => (await app.inject('/metrics')).body;
        const { sockets, waiting } = await hold(gates, 1, () => [send(reservation(1))]);
        expect(await metrics()).toMatch(/^booking_connections.* 1$/m);
        sockets[0]?.resetAndDestroy();
        await once(sockets[0] as Socket, 'close');
        waiting[0]?.refuse();
        expect(await metrics()).toMatch(/outcome="abandoned".*} 1$/m);
        expect(await metrics()).toMatch(/^booking_connections.* 0$/m);
      });
    });

    it('serves a request that follows a waiting order on its connection', async () => {
      await withServer({}, async ({ gates }, { send }) => {
        const { sockets, waiting } = await hold(gates, 1, () => [send(reservation(1))]);
        const probe = 'GET /health/live HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n';
        await new Promise((resolve) => sockets[0]?.write(probe, resolve));
        waiting[0]?.start();
        const statuses = (await readAll(sockets[0] as Socket)).match(/HTTP\/1.1 \d+/g);
        expect(statuses).toEqual(['HTTP/1.1 202', 'HTTP/1.1 200']);
      });
    });

    it('responds to a waiting order before the server closes', async () => {
      await withServer({}, async ({ app, gates }, { send }) => {
        const { sockets, waiting } = await hold(gates, 1, () => [send(reservation(1))]);
        const closed = app.getHttpAdapter().close();
        expect(await Promise.race([closed, sleep(200, 'open')])).toBe('open');
        waiting[0]?.refuse();
        expect(await firstLine(sockets[0] as Socket)).toBe('HTTP/1.1 503 Service Unavailable');
        await closed;
      });
    });
  });

  it('F70: above the limit of connections, closes an idle one, or else refuses all but probes', async () => {
    await withServer({ configuration: { MAX_CONNECTIONS: 8 } }, async ({ publisher }, { send }) => {
      const now = performance.now.bind(performance);
      const idle = send('GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n');
      await firstLine(idle);
      const publishing = Promise.withResolvers<void>();
      publisher.hold = publishing.promise;
      const buyers = [1, 2, 3, 4, 5, 6, 7].map((number) => send(reservation(number)));
      await expect.poll(() => publisher.calls).toBe(7);
      using _later = vi.spyOn(performance, 'now').mockImplementation(() => now() + 2000);
      buyers.push(send(reservation(8)));
      await expect.poll(() => [idle.destroyed, publisher.calls]).toEqual([true, 8]);
      expect(await readAll(send(reservation(9)))).toMatch(/^HTTP\/1.1 503 .*connection: close.*OVERLOADED/is);
      expect(await firstLine(send('GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n'))).toBe('HTTP/1.1 200 OK');
      publishing.resolve();
      expect(new Set(await Promise.all(buyers.map(firstLine)))).toEqual(new Set(['HTTP/1.1 202 Accepted']));
    });
  });

  const endings: Readonly<Record<string, string>> = {
    'a request': `GET ${SEATS} HTTP/1.1\r\nhost: x\r\n\r\n`,
    'pipelined requests': `GET ${SEATS} HTTP/1.1\r\nhost: x\r\n\r\n`.repeat(20),
    'pipelined requests that fail': `GET /reservations/forged HTTP/1.1\r\nhost: x\r\n\r\n`.repeat(20),
    'a HEAD request': `HEAD ${SEATS} HTTP/1.1\r\nhost: x\r\n\r\n`,
    'an upgrade': `GET /events HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n`,
    'a request without its token': 'DELETE /reservations/ HTTP/1.1\r\nhost: x\r\n\r\n',
    'a request that expects 100-continue': reservation(1).replace('\r\n', '\r\nexpect: 100-continue\r\n'),
    'a body that is cut off': reservation(1).slice(0, -1),
    'a body that is no JSON': reservation(1).replace(body, 'x'.repeat(body.length)),
    'a body that is too large': reservation(1).replace(/content-length: \d+/, 'content-length: 9000'),
  };

  it.each(Object.entries(endings))('releases each slot once after %s', async (_name, text) => {
    await withServer({}, async (fixture, { requests, send }) => {
      const { gates } = fixture;
      const read = send(text);
      const unread = send(text);
      await expect.poll(() => new Set(requests.map((request) => request.socket)).size).toBe(2);
      unread.destroy();
      read.end();
      await expect.poll(() => requests.every((request) => request.socket.destroyed)).toBe(true);
      await expect.poll(() => [gates.reservations.inFlight, gates.reads.inFlight]).toEqual([0, 0]);
    });
  });

  it('is not ready while its gate is full and no request finishes', async () => {
    await using fixture = await apiFixture({ maxReservations: 1, stuckAfterMs: 0 });
    const publishing = Promise.withResolvers<void>();
    fixture.publisher.hold = publishing.promise;
    expect((await get(fixture.app, '/health/ready')).status).toBe(200);
    const reserving = reserve(fixture.app);
    await expect.poll(() => fixture.publisher.calls).toBe(1);
    await expect
      .poll(() => get(fixture.app, '/health/ready'))
      .toMatchObject({
        status: 503,
        body: {
          checks: {
            'reservation admission': { status: 'down', detail: expect.stringContaining('all 1 slots') },
            'read admission': { status: 'up' },
          },
        },
      });
    publishing.resolve();
    expect((await reserving).status).toBe(202);
    expect((await get(fixture.app, '/health/ready')).status).toBe(200);
  });
});

function reservation(number: number): string {
  const body = JSON.stringify({
    userId: `user-${number}`,
    seats: [seat(number)],
    payment: { method: 'card', cardToken: 'tok_ok' },
  });
  const head = [
    `POST /events/${EVENT}/reservations HTTP/1.1`,
    'host: x',
    'content-type: application/json',
    'idempotency-key: k',
    `authorization: ${sessionHeader(`user-${number}`).authorization}`,
    `content-length: ${body.length}`,
  ];
  return `${head.join('\r\n')}\r\n\r\n${body}`;
}

async function firstLine(socket: Socket): Promise<string | undefined> {
  const [bytes] = await once(socket, 'data');
  return String(bytes).split('\r\n')[0];
}
