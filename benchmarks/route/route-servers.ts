/**
 * Starts PostgreSQL, Redis, a broker, the booking API and the raw server on free ports, with one venue on sale for
 * each of the two servers.
 */
import { formatSeatId } from '@seatlog/booking';
import { buildApps, startApp, startBroker, startPostgres, startRedis } from '@seatlog/local-stack';
import { createTicketingTopics, migrate, putOnSale } from '@seatlog/provisioning';
import { startChild } from '../broker/child.ts';

export interface ServerUnderTest {
  readonly name: 'booking-api' | 'raw';
  readonly url: string;
  readonly processId: number;
  readonly eventId: string;
  /** The seats that have not been requested yet. */
  readonly seatIds: string[];
}

export interface RouteServers extends AsyncDisposable {
  readonly api: ServerUnderTest;
  readonly raw: ServerUnderTest;
}

export const TOKEN_SECRET = 'a secret for the benchmark, longer than 32';

const SEATS_PER_ROW = 50;
const PRICE = 4500;

export async function startRouteServers(dataDirectory: string, seatsPerVenue: number): Promise<RouteServers> {
  await buildApps(AbortSignal.timeout(600_000), () => {});
  await using resources = new AsyncDisposableStack();
  const postgres = resources.use(await startPostgres({ dataDirectory, durable: false }));
  const redis = resources.use(await startRedis({ dataDirectory }));
  const broker = resources.use(await startBroker({ dataDirectory }));
  await migrate(postgres.url);
  await createTicketingTopics(broker.address, 1);
  for (const eventId of ['api', 'raw']) await putOnSale(postgres.url, createVenue(eventId, seatsPerVenue));
  const api = resources.use(
    await startApp({
      app: 'booking-api',
      dataDirectory,
      environment: {
        BROKERS: broker.address,
        DATABASE_URL: postgres.url,
        REDIS_URL: redis.url,
        // Prevents backpressure in the API, because no worker processes the orders.
        SEAT_LOCK_TTL_MS: '3600000',
        WAITING_ROOM: 'off',
        TOKEN_SECRET,
      },
    }),
  );
  const raw = resources.use(await startChild([`${import.meta.dirname}/raw-server.ts`, redis.url, broker.address]));
  const owned = resources.move();
  return {
    api: {
      name: 'booking-api',
      url: api.url,
      processId: api.process.pid ?? -1,
      eventId: 'api',
      seatIds: seatsOf('api', seatsPerVenue),
    },
    raw: {
      name: 'raw',
      url: `http://127.0.0.1:${raw.port}`,
      processId: raw.processId,
      eventId: 'raw',
      seatIds: seatsOf('raw', seatsPerVenue),
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function createVenue(eventId: string, seats: number) {
  const rows = Math.ceil(seats / SEATS_PER_ROW);
  return {
    eventId,
    name: 'Benchmark',
    startsAt: new Date('2999-05-18T19:30:00Z'),
    currency: 'EUR',
    sections: [{ name: 'A', rows, seatsPerRow: SEATS_PER_ROW, price: PRICE }],
  };
}

function seatsOf(eventId: string, seats: number): string[] {
  return Array.from({ length: seats }, (_, index) =>
    formatSeatId({
      eventId,
      section: 'A',
      row: String(1 + Math.floor(index / SEATS_PER_ROW)),
      number: 1 + (index % SEATS_PER_ROW),
    }),
  );
}
