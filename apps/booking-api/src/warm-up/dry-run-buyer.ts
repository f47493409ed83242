/** A buyer of the dry run. Each request has a connection of its own, because accepting connections must be warm too. */
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { PRICE } from './stand-ins.ts';

export const HOST = '127.0.0.1';
/** What the shop's page adds to an order. */
const FORM = { name: 'Warm-up', email: 'warm-up@example.org', expectedTotal: { amount: PRICE, currency: 'EUR' } };

export interface DryRunBuyer {
  readonly port: number;
  readonly eventId: string;
  readonly seatId: string;
  /** A browser gets the waiting page and a place in the queue before it orders. A program only orders. */
  readonly isBrowser: boolean;
}

/** Rejects if a request fails. */
export async function buy({ port, eventId, seatId, isBrowser }: DryRunBuyer): Promise<void> {
  const headers: string[] = [];
  if (isBrowser) {
    const page = await send(port, `GET /hall/${eventId}`, ['accept-encoding: gzip, br']);
    headers.push(`cookie: ${/^set-cookie: ([^;]+)/m.exec(page)?.[1]}`);
    await send(port, `PUT /waiting-room/${eventId}/place`, headers);
    await send(port, `GET /waiting-room/${eventId}`, headers);
  }
  headers.push('content-type: application/json', `idempotency-key: ${randomUUID()}`);
  const order = { userId: 'warm-up', seats: [seatId], payment: { method: 'card', cardToken: 'tok_ok' } };
  await send(
    port,
    `POST /events/${eventId}/reservations`,
    headers,
    JSON.stringify(isBrowser ? { ...order, ...FORM } : order),
  );
}

/** Returns the whole response. */
async function send(port: number, route: string, headers: readonly string[], body = ''): Promise<string> {
  const head = [
    `${route} HTTP/1.1`,
    `host: ${HOST}`,
    'connection: close',
    `content-length: ${body.length}`,
    ...headers,
  ];
  const socket = connect(port, HOST);
  socket.write(`${head.join('\r\n')}\r\n\r\n${body}`);
  const response = (await buffer(socket)).toString('latin1');
  // Pages that are not built still set the session.
  if (/^HTTP\/1\.1 2|^set-cookie:/m.test(response)) return response;
  throw new Error(`The warm-up's request ${route} got ${response.slice(response.lastIndexOf('\n') + 1)}`);
}
