import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Journal } from '@seatlog/audit';
import { SeededRandom } from '@seatlog/runtime/testing';
import { BookingApi } from './booking-api.ts';
import { Buyer, type Order, type Purchase } from './buyer.ts';
import { SeatMap } from './seat-map.ts';
import { Visit } from './visit.ts';

type Reply = 'hang up' | { readonly status: number; readonly body: object; readonly retryAfter?: number };

interface Seen {
  readonly method: string;
  readonly path: string;
  readonly key: string | undefined;
  readonly session: string | undefined;
  readonly body: string;
}

/** Returns the replies in turn, repeats the last one, and records the requests. */
async function scriptedApi(replies: readonly Reply[]) {
  const seen: Seen[] = [];
  let created = 0;
  const server = createServer((request, response) => void respond(request, response));
  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let body = '';
    for await (const chunk of request) body += String(chunk);
    if (request.url === '/session') {
      created += 1;
      return void response.writeHead(201).end(JSON.stringify({ session: `id-${created}.signature` }));
    }
    const reply = replies[Math.min(seen.length, replies.length - 1)] ?? 'hang up';
    const key = request.headers['idempotency-key'];
    seen.push({
      method: request.method ?? '',
      path: request.url ?? '',
      key: String(key),
      session: request.headers.authorization,
      body,
    });
    if (reply === 'hang up') return void request.socket.destroy();
    if (reply.retryAfter !== undefined) response.setHeader('retry-after', reply.retryAfter);
    response.writeHead(reply.status, { 'content-type': 'application/json' }).end(JSON.stringify(reply.body));
  }
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const api = new BookingApi(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 4);
  const journal = new Journal();
  onTestFinished(async () => {
    await api.close();
    server.close();
  });
  return { buyer: new Buyer(api, journal), journal, seen };
}

const request: Purchase = {
  userId: 'ada',
  eventId: 'gala',
  idempotencyKey: 'key-1',
  seatIds: ['gala:A-1-1'],
  card: 'good',
};
const accepted: Reply = {
  status: 202,
  body: {
    orderId: 'order-1',
    token: 'token-1',
    statusUrl: '/reservations/token-1',
    seats: [{ seatId: 'gala:A-1-1', reservationId: 'reservation-1' }],
  },
};
const problem = (status: number, code: string): Reply => ({ status, body: { code }, retryAfter: 0 });
const order: Order = {
  orderId: 'order-1',
  reservationIds: ['reservation-1'],
  token: 'token-1',
  statusUrl: '/reservations/token-1',
  request,
  acceptedAt: performance.now(),
};

describe('a buyer', () => {
  it('retries with the same key until the response is final, and records all responses', async () => {
    const { buyer, journal, seen } = await scriptedApi([
      problem(503, 'RESERVATION_UNKNOWN'),
      'hang up',
      problem(409, 'IDEMPOTENCY_IN_FLIGHT'),
      problem(503, 'SEAT_LOCK_UNAVAILABLE'),
      accepted,
    ]);
    expect(await buyer.reserve(request)).toMatchObject({ type: 'accepted', order: { orderId: 'order-1' } });
    expect(new Set(seen.map((one) => one.key))).toEqual(new Set(['key-1']));
    expect(new Set(seen.map((one) => one.session))).toEqual(new Set(['Bearer id-1.signature']));
    expect(JSON.parse(seen[0]?.body ?? '')).toEqual({
      userId: 'ada',
      seats: ['gala:A-1-1'],
      payment: { method: 'card', cardToken: 'tok_ok' },
    });
    expect(journal.entries.map((entry) => (entry.request === 'reserve' ? entry.outcome.type : ''))).toEqual([
      'unknown',
      'unknown',
      'unknown',
      'refused',
      'accepted',
    ]);
    expect(journal.entries.at(-1)).toMatchObject({
      userId: 'ada',
      sessionId: 'id-1',
      outcome: { orderId: 'order-1', reservationIds: ['reservation-1'] },
    });
  });

  it.each([
    ['SEAT_TAKEN', 409],
    ['PAYMENT_DECLINED', 402],
    ['IDEMPOTENCY_MISMATCH', 422],
    ['VALIDATION', 400],
  ])('treats %s as final', async (code, status) => {
    const { buyer, journal, seen } = await scriptedApi([problem(status, code)]);
    expect(await buyer.reserve(request)).toEqual({ type: 'refused', status, code });
    expect(seen).toHaveLength(1);
    expect(journal.entries).toMatchObject([{ outcome: { type: 'refused', status, code } }]);
  });

  it('does not treat a 202 without its fields, or an error without a code, as final', async () => {
    const { buyer, journal } = await scriptedApi([{ status: 202, body: { orderId: 'order-1' } }, accepted]);
    await buyer.reserve(request);
    expect(journal.entries[0]).toMatchObject({ outcome: { type: 'unknown' } });
    const bare = await scriptedApi([{ status: 500, body: {} }]);
    await bare.buyer.reserve(request);
    expect(bare.journal.entries).toMatchObject([{ outcome: { type: 'unknown', reason: 'NO_CODE' } }]);
  });

  it('polls an order until it ends, even if some responses fail', async () => {
    const status = (value: string): Reply => ({ status: 200, body: { status: value, nextPollMs: 1 } });
    const { buyer, journal } = await scriptedApi([
      status('PENDING'),
      problem(503, 'STATUS_UNAVAILABLE'),
      'hang up',
      status('CONFIRMED'),
    ]);
    expect(await buyer.follow(order)).toBe('CONFIRMED');
    expect(journal.entries).toMatchObject([{ request: 'status', orderId: 'order-1', status: 'CONFIRMED' }]);
  });

  it('cancels an order, and retries until the response is final', async () => {
    const { buyer, journal, seen } = await scriptedApi([
      problem(503, 'RESERVATION_UNKNOWN'),
      { status: 202, body: { orderId: 'order-1' } },
    ]);
    expect(await buyer.cancel(order)).toBe(true);
    expect(seen).toMatchObject([
      { method: 'DELETE', path: '/reservations/token-1' },
      { method: 'DELETE', path: '/reservations/token-1' },
    ]);
    expect(journal.entries.map((entry) => entry.request === 'cancel' && entry.accepted)).toEqual([false, true]);
    const unknown = await scriptedApi([problem(404, 'NOT_FOUND')]);
    expect(await unknown.buyer.cancel(order)).toBe(false);
  });
});

it.each([
  ['s.', 'bought'],
  ['ss', 'sold-out'],
])('a visitor who is offered no best seats looks at the map %s, and ends as %s', async (states, type) => {
  const place = { status: 200, body: { state: 'not-needed', queue: {} } };
  const map = { status: 200, body: { rows: [{ section: 'Floor', row: '1', from: 1, states }] } };
  const basket = { status: 200, body: { seats: [{ seatId: 'gala:Floor-1-2' }], refused: [] } };
  const { buyer } = await scriptedApi([place, map, map, problem(409, 'NO_SEATS_AVAILABLE'), basket, accepted]);
  const wish = { count: 1, choice: 'best', thinkMs: 0, leaves: false, isDeclined: false } as const;
  const seatMap = new SeatMap(buyer.api, 'gala', new SeededRandom(1));
  expect(await new Visit({ buyer, eventId: 'gala', userId: 'ada', wish, seatMap }).run()).toMatchObject({ type });
});
