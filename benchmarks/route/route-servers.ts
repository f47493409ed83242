/**
 * Starts PostgreSQL, Redis, a broker, the booking API and the raw server on free ports, with one venue on sale for
 * each of the two servers.
 */
import { createVenue } from '@seatlog/load-tests';
import { buildApps, localUrl, startApp, startBroker, startPostgres, startRedis } from '@seatlog/local-stack';
import { createTicketingTopics, migrate, putOnSale } from '@seatlog/provisioning';
import { startChild } from '../runner/child.ts';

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

export async function startRouteServers(dataDirectory: string, seatsPerVenue: number): Promise<RouteServers> {
  await buildApps(AbortSignal.timeout(600_000), () => {});
  await using resources = new AsyncDisposableStack();
  const postgres = resources.use(await startPostgres({ dataDirectory, durable: false }));
  const redis = resources.use(await startRedis({ dataDirectory }));
  const broker = resources.use(await startBroker({ dataDirectory }));
  await migrate(postgres.url);
  await createTicketingTopics(broker.address, 1);
  const openSale = async (eventId: string) => {
    const { event, seatIds } = createVenue(eventId, seatsPerVenue);
    await putOnSale(postgres.url, event);
    return { eventId, seatIds: [...seatIds] };
  };
  const apiSale = await openSale('api');
  const rawSale = await openSale('raw');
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
    api: { name: 'booking-api', url: api.url, processId: api.process.pid, ...apiSale },
    raw: { name: 'raw', url: localUrl(raw.port), processId: raw.processId, ...rawSale },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
