/** Runs all parts in one process. Any of them that fails ends it, and a restart continues where it stopped. */
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { createClient } from '@seatlog/kafka-client';
import { Redis } from 'ioredis';
import { Pool } from 'pg';
import { placeOrder, type Reply } from './checkout.ts';
import { runPayments, runRelay } from './outbox.ts';
import { Provider } from './provider.ts';
import { SeatLocks } from './seat-locks.ts';
import { orders, paymentCommands } from './topics.ts';
import { runWorker } from './worker.ts';

const { BROKERS, DATABASE_URL, REDIS_URL, PORT = '3100' } = process.env;
if (!BROKERS || !DATABASE_URL || !REDIS_URL) throw new Error('Set BROKERS, DATABASE_URL and REDIS_URL');

const kafka = createClient({ brokers: BROKERS });
const database = new Pool({ connectionString: DATABASE_URL });
const redis = new Redis(REDIS_URL);
const ports = { locks: new SeatLocks(redis), provider: new Provider(), producer: kafka.producer() };

await database.query(readFileSync(new URL('schema.sql', import.meta.url), 'utf8'));
// The log has the only copy of an unread order, so its records never expire.
await kafka.admin().createTopics(
  [orders, paymentCommands].map(({ name }) => ({ name, partitions: 3, configs: { 'retention.ms': '-1' } })),
  { ifNotExists: true },
);

async function route(request: IncomingMessage): Promise<Reply> {
  const { method, url = '', headers } = request;
  if (method === 'POST' && url === '/orders') {
    if (!(Number(headers['content-length']) <= 1024)) return [413, { error: 'Send a body of at most 1024 bytes' }];
    const body = await json(request).catch(() => null);
    if (typeof body !== 'object' || body === null) return [400, { error: 'Send a JSON object' }];
    return placeOrder(ports, { ...body, idempotencyKey: headers['idempotency-key'] });
  }
  if (method === 'GET' && url.startsWith('/orders/')) {
    const { rows } = await database.query('SELECT status FROM minimal_sale.orders WHERE id = $1', [url.split('/')[2]]);
    return [200, rows[0] ?? { status: 'PENDING' }];
  }
  if (method === 'GET' && url === '/payments') return [200, Object.fromEntries(ports.provider.payments)];
  return [404, { error: 'This route does not exist' }];
}

const server = createServer((request, response) => {
  void route(request)
    .catch((error: unknown): Reply => [503, { error: `Send the same request again: ${String(error)}` }])
    .then(([status, body]) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`),
    );
});
server.listen(Number(PORT), '127.0.0.1', () => {
  process.stdout.write(`Selling seats at http://127.0.0.1:${(server.address() as AddressInfo).port}\n`);
});

const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());
await Promise.all([
  runWorker(kafka, database, ports.locks, stop.signal),
  runRelay(ports.producer, database, stop.signal),
  runPayments(kafka, ports.provider, stop.signal),
]);
server.close();
await Promise.all([kafka.close(), database.end(), redis.quit()]);
