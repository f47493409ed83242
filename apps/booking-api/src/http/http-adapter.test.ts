import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { text } from 'node:stream/consumers';
import { LISTENING_SOCKET_COUNT } from '@seatlog/service';
import { describe, expect, it, vi } from 'vitest';
import {
  apiFixture,
  EVENT,
  sessionHeader,
  until,
  type ApiFixture,
  type ApiFixtureOptions,
} from '../testing/api-fixture.ts';

const HOST = '127.0.0.1';
const CROWD = 8 * LISTENING_SOCKET_COUNT;

describe('HTTP server with several sockets', { tags: 'linux' }, () => {
  const sockets: Socket[] = [];

  const connectClient = (port: number): Socket => {
    const socket = connect(port, HOST);
    socket.on('error', () => undefined);
    sockets.push(socket);
    return socket;
  };

  async function withServer(
    work: (port: number, fixture: ApiFixture) => Promise<void>,
    options: ApiFixtureOptions = {},
  ): Promise<void> {
    await using fixture = await apiFixture(options);
    await fixture.app.listen(0, HOST);
    try {
      await work((fixture.app.getHttpServer().address() as AddressInfo).port, fixture);
    } finally {
      for (const socket of sockets.splice(0)) socket.destroy();
    }
  }

  async function statusOn(socket: Socket): Promise<string> {
    socket.write(`GET /health/live HTTP/1.1\r\nhost: x\r\n\r\n`);
    const [bytes] = await once(socket, 'data');
    return String(bytes).slice(0, 12);
  }

  it('closes connections whose request is incomplete when it shuts down', async () => {
    await withServer(async (port, { app }) => {
      const socket = connectClient(port).resume();
      socket.write(`POST /session HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 9\r\n\r\n{`);
      await once(app.getHttpServer(), 'request');
      const closed = new Promise((resolve) => socket.once('close', resolve));
      await app.getHttpAdapter().close();
      await expect(closed).resolves.toBeDefined();
    });
  });

  it('F71: responds to an order that a proxy sends on an idle connection just as the server closes', async () => {
    await withServer(async (port, { app, health }) => {
      // Time stands still, so that a slow machine does not end the grace.
      using _now = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
      const socket = connectClient(port);
      await statusOn(socket);
      health.startDraining();
      vi.useFakeTimers({ toFake: ['setTimeout'] });
      const closing = app.getHttpAdapter().close();
      vi.useRealTimers();
      const response = text(socket);
      await until(() => !app.getHttpServer().listening);
      socket.write(reservation(0));
      expect(await response).toMatch(/^HTTP\/1\.1 503[^]*\nconnection: close[^]*SHUTTING_DOWN/i);
      await closing;
    });
  });

  it('F70: accepts many connections of a burst in one event loop iteration, and serves each of them', async () => {
    await withServer(async (port, fixture) => {
      const turns = await countAcceptingTurns(fixture, CROWD, () => connectClient(port));
      // A single socket accepts one connection per iteration.
      expect(turns).toBeLessThan(CROWD / 2);
      const responses = await Promise.all(sockets.map(statusOn));
      expect(new Set(responses)).toEqual(new Set(['HTTP/1.1 200']));
    });
  });

  it('F71: closes when all requests in flight have been served, and accepts no further connections', async () => {
    await withServer(async (port, fixture) => {
      let proceed = () => {};
      fixture.publisher.hold = new Promise((resolve) => (proceed = resolve));
      const crowd = Array.from({ length: CROWD }, () => connectClient(port));
      const inFlight = crowd.slice(0, 10).map(async (socket, index) => {
        socket.write(reservation(index));
        const [bytes] = await once(socket, 'data');
        return String(bytes).toLowerCase();
      });
      await until(() => fixture.publisher.calls === 10);
      fixture.health.startDraining();
      let isClosed = false;
      const closing = fixture.app
        .getHttpAdapter()
        .close()
        .then(() => (isClosed = true));
      await until(() => !fixture.app.getHttpServer().listening);
      const late = connectClient(port);
      // `once` would reject, because a connection error is expected here.
      await new Promise((resolve) => late.once('close', resolve));
      expect(isClosed).toBe(false);
      proceed();
      for (const response of await Promise.all(inFlight)) {
        expect(response).toMatch(/^http\/1\.1 202[^]*\nconnection: close/);
      }
      for (const socket of crowd) socket.end();
      await closing;
    });
  });

  it('closes connections whose request does not arrive in time, whichever socket accepted them', async () => {
    const work = async (port: number) => {
      const responses: string[] = [];
      for (let index = 0; index < CROWD; index += 1) {
        const socket = connectClient(port);
        socket.on('data', (bytes) => responses.push(String(bytes).slice(0, 12)));
        // Every second request stops within its headers, the others before the end of their body.
        socket.write(reservation(index).slice(0, index % 2 === 0 ? 40 : -1));
      }
      await expect.poll(() => responses.length).toBe(CROWD);
      expect(new Set(responses)).toEqual(new Set(['HTTP/1.1 408']));
    };
    await withServer(work, { requestTimeoutMs: 100 });
  });

  it('rejects a port that is in use, even if the other process shares it', async () => {
    await withServer(async (port) => {
      await using second = await apiFixture();
      await expect(second.app.listen(port, HOST)).rejects.toMatchObject({ code: 'EADDRINUSE' });
    });
  });
});

function reservation(index: number): string {
  const body = JSON.stringify({
    userId: `user-${index}`,
    seats: [`${EVENT}:A-1-${index + 1}`],
    payment: { method: 'card', cardToken: 'tok_ok' },
  });
  const { authorization } = sessionHeader(`user-${index}`);
  const head = `POST /events/${EVENT}/reservations HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\nidempotency-key: k\r\nauthorization: ${authorization}\r\n`;
  return `${head}content-length: ${body.length}\r\n\r\n${body}`;
}

/** Returns the number of event loop iterations in which at least one connection was accepted. */
async function countAcceptingTurns(fixture: ApiFixture, count: number, arrive: () => void): Promise<number> {
  const inside: Socket[] = [];
  let [turns, seen] = [0, 0];
  fixture.app.getHttpServer().on('connection', (socket: Socket) => inside.push(socket));
  for (let index = 0; index < count; index += 1) arrive();
  while (inside.length < count) {
    await nextTurn();
    if (inside.length > seen) turns += 1;
    seen = inside.length;
  }
  return turns;
}
