import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

export interface Flaws {
  /** Returns the code with which the n-th order is refused. Without it, the shop sells every seat to everyone. */
  readonly refuses?: (order: number) => string | null;
  readonly losesFirstOrder?: true;
  readonly forgetsSeatMap?: true;
  /** Its one worker needs this long for each order. */
  readonly msPerOrder?: number;
  readonly seats?: number;
  readonly missingRoute?: string;
}

/** Starts a shop below `/shop` with the events `gala`, which is a test event, and `real`. */
export async function fakeShop({
  refuses,
  losesFirstOrder,
  forgetsSeatMap,
  msPerOrder = 0,
  seats: hall = 500,
  missingRoute = '',
}: Flaws = {}) {
  const confirmedAt: number[] = [];
  const orders: (readonly string[])[] = [];
  const requests: string[] = [];
  const secrets = new Set<unknown>();
  let attempts = 0;
  const priced = (seatIds: readonly string[], status?: string) =>
    seatIds.map((seatId) => ({ seatId, reservationId: seatId, status }));
  const order = (seats: readonly string[]): [number, object] => {
    const code = refuses?.((attempts += 1));
    if (code) return [503, { code }];
    if (hall < 500 && orders.length >= hall) return [409, { code: 'SEAT_TAKEN' }];
    confirmedAt.push(Math.max(Date.now(), confirmedAt.at(-1) ?? 0) + msPerOrder);
    const id = String(orders.push(seats) - 1);
    return [202, { orderId: id, token: id, statusUrl: `/reservations/${id}`, seats: priced(seats) }];
  };
  const routes: Record<string, (seats: readonly string[], id: number) => [number, object]> = {
    'GET /events': () => [200, ['gala', 'real'].map((eventId) => ({ eventId, test: eventId === 'gala' }))],
    'GET /events/gala/seats?form=rows': () => {
      const sold = new Set(forgetsSeatMap ? [] : orders.flat());
      const states = Array.from({ length: hall }, (_, index) => (sold.has(`gala:A-1-${index + 1}`) ? 's' : '.'));
      return [200, { rows: [{ section: 'A', row: '1', from: 1, states: states.join('') }] }];
    },
    'POST /session': () => [201, { session: `${requests.length}.signature` }],
    'PUT /waiting-room/gala/place': () => [200, { state: 'not-needed', queue: { phase: 'off' } }],
    'PUT /events/gala/basket': (seats) => [200, { token: 'basket', seats: priced(seats), refused: [] }],
    'POST /events/gala/basket/best': () => [200, { seats: priced([`gala:A-1-${hall}`]), refused: [] }],
    'POST /events/gala/reservations': order,
    'GET /reservations/': (_, id) => {
      const status = (losesFirstOrder && id === 0) || Date.now() < (confirmedAt[id] ?? 0) ? 'PENDING' : 'CONFIRMED';
      return [200, { status, seats: priced(orders[id] ?? [], status) }];
    },
  };
  delete routes[missingRoute];
  const server = createServer(({ method, url = '', headers }, response) => {
    void text(response.req).then((body) => {
      const [, path, id] = /^\/shop(.*?)(\d*)$/.exec(url) ?? [];
      const { seats = [] } = JSON.parse(body || '{}') as { seats?: string[] };
      requests.push(`${method} ${path}`);
      if (body !== '') secrets.add(headers['x-operator-secret']);
      const [status, result] = routes[`${method} ${path}`]?.(seats, Number(id)) ?? [404, {}];
      response.writeHead(status, { 'retry-after': '0' }).end(JSON.stringify(result));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/shop`, orders, requests, secrets };
}
