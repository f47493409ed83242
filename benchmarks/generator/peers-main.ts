/** Runs either a shop that accepts every order immediately, or autocannon. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { serveObject } from '@seatlog/load-tests/instruments';

export interface SeenRequest {
  readonly path: string;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

interface Cannon {
  readonly url: string;
  readonly connections: number;
  readonly overallRate: number;
  readonly amount: number;
}

const id = randomUUID();
const token = 't'.repeat(220);
const price = { amount: 4500, currency: 'EUR' };
/** As long as the response of the booking API. */
const accepted = JSON.stringify({
  reservationId: id,
  token,
  statusUrl: `/reservations/${token}`,
  seats: [{ seatId: 'gala:S2-1-1', reservationId: id, price }],
  total: price,
  lockedUntil: new Date().toISOString(),
  records: [{ seatId: 'gala:S2-1-1', partition: 0, offset: 1 }],
});
const session = JSON.stringify({ session: `${'i'.repeat(22)}.${'s'.repeat(43)}` });
let firstOrder: SeenRequest | undefined;

const methods = {
  async listen(): Promise<string> {
    const server = createServer(({ url = '', headers }, response) => {
      let body = '';
      response.req.on('data', (chunk) => (body += String(chunk)));
      response.req.on('end', () => {
        const [status, text] = url === '/session' ? [201, session] : [202, accepted];
        if (status === 202) firstOrder ??= { path: url, headers, body };
        response.writeHead(status, { 'content-type': 'application/json', 'content-length': text.length }).end(text);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  },
  firstOrder: (): SeenRequest | undefined => firstOrder,
  /** Returns the number of accepted requests. */
  async autocannon(options: Cannon, { path, headers, body }: SeenRequest): Promise<number> {
    const autocannon = createRequire(import.meta.url)('autocannon') as (options: object) => Promise<{ '2xx': number }>;
    const { host: _host, connection: _connection, 'content-length': _length, ...own } = headers;
    const request = { url: options.url + path, method: 'POST', headers: own, body };
    return (await autocannon({ ...options, ...request, ignoreCoordinatedOmission: true }))['2xx'];
  },
};

export type Peer = typeof methods;

serveObject(() => methods);
