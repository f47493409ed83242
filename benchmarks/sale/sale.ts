/** A shop with three brokers and acks=all, and the lab's generator in front of it. */
import path from 'node:path';
import { Journal } from '@seatlog/audit';
import {
  createVenue,
  defaultSettings,
  type GeneratorResult,
  placeOpeningOrder,
  type Settings,
  startGenerator,
  type TallySecond,
} from '@seatlog/load-tests';
import { RemoteObject } from '@seatlog/load-tests/instruments';
import { query, repositoryRoot } from '@seatlog/local-stack';
import type { StackEndpoints, TicketingOptions } from '@seatlog/ticketing-stack';
import { temporaryFolder } from '../runner/temporary-folder.ts';
import type { ShopMethods } from './shop-main.ts';

const EVENT_ID = 'benchmark';
/** The buyers share these sessions. With a session each, their lists of orders would take more memory in Redis. */
const SESSIONS = 2000;
/** Further seats belong to further events, which are sold one after another. */
const MAX_SEATS_PER_EVENT = 100_000;

export interface SaleOptions
  extends Pick<
    TicketingOptions,
    'appEnvironment' | 'paymentSimulator' | 'seatMap' | 'console' | 'ports' | 'expectsCrowd' | 'external'
  > {
  /** Default: this one. It must be installed and built. */
  readonly checkout?: string | undefined;
  readonly seats: number;
  readonly maxSeatsPerEvent?: number;
  readonly settings?: Partial<Settings>;
  /** The buyers of a crowd leave after their first response. */
  readonly withoutRetries?: boolean;
}

export interface Sale extends AsyncDisposable {
  readonly endpoints: StackEndpoints;
  readonly eventId: string;
  /** The first event and the further ones. */
  readonly eventIds: readonly string[];
  readonly pids: ReadonlyMap<string, number>;
  /** `rows` is a table of the database, with or without a WHERE clause. */
  readonly count: (rows: string) => Promise<number>;
  /** The file of the command `seatlog` in the shop's checkout, which knows that shop's schema. */
  commandFile(): Promise<string>;
  restart(processes: readonly string[]): Promise<void>;
  offer(rate: number, seconds: number): Promise<GeneratorResult & { readonly series: readonly TallySecond[] }>;
}

/** Starts the shop alone, without a generator. It stops when `resources` is disposed. */
export async function startShop(
  checkout: string,
  options: TicketingOptions,
  resources: AsyncDisposableStack,
): Promise<{ shop: RemoteObject<ShopMethods>; endpoints: StackEndpoints; pids: Map<string, number> }> {
  const dataDirectory = resources.use(temporaryFolder('sale')).path;
  const shop = resources.use(new RemoteObject<ShopMethods>(path.join(import.meta.dirname, 'shop-main.ts')));
  resources.defer(() => shop.call('stop'));
  return { shop, ...(await shop.call('start', checkout, { ...options, dataDirectory })) };
}

export async function startSale(options: SaleOptions): Promise<Sale> {
  const {
    checkout = repositoryRoot,
    seats,
    maxSeatsPerEvent,
    settings: changes,
    withoutRetries,
    ...shopOptions
  } = options;
  await using resources = new AsyncDisposableStack();
  const seatsPerEvent = Math.min(seats, maxSeatsPerEvent ?? MAX_SEATS_PER_EVENT);
  const venues = Array.from({ length: Math.ceil(seats / seatsPerEvent) }, (_, index) =>
    createVenue(index === 0 ? EVENT_ID : `${EVENT_ID}-${index + 1}`, seatsPerEvent),
  );
  const events = venues.map(({ event }) => event);
  const { shop, endpoints, pids } = await startShop(checkout, { events, brokers: 3, ...shopOptions }, resources);
  const { bookingApiUrl } = endpoints;

  const settings = { ...defaultSettings, mix: 'pairs=0', connections: 4096, ...changes };
  const generator = resources.use(startGenerator(settings.crowd === 'on'));
  let seatsLeft = 0;
  const openNextEvent = async (): Promise<void> => {
    const venue = venues.shift();
    if (venue === undefined) return;
    await placeOpeningOrder(bookingApiUrl, venue, new Journal());
    const job = { settings, bookingApiUrl, venues: { 'warm-up': venue, measurement: venue }, seed: 1 };
    await generator.call('prepare', { ...job, withoutRetries, sessions: settings.crowd === 'off' ? SESSIONS : 0 });
    seatsLeft = venue.seatIds.length;
  };
  await openNextEvent();
  const owned = resources.move();
  return {
    endpoints,
    eventId: EVENT_ID,
    eventIds: events.map(({ eventId }) => eventId),
    pids,
    async count(rows) {
      return Number((await query(endpoints.databaseUrl, `SELECT count(*) FROM ${rows}`)).rows[0]?.['count']);
    },
    commandFile: () => shop.call('commandFile', checkout),
    async restart(processes) {
      for (const [name, pid] of await shop.call('restart', processes)) pids.set(name, pid);
    },
    async offer(rate, seconds) {
      if (rate * seconds > seatsLeft) await openNextEvent();
      seatsLeft -= rate * seconds;
      const series: TallySecond[] = [];
      generator.onEvent = (event) => event.type === 'second' && series.push(event.point);
      return { ...(await generator.call('offer', 'measurement', rate, seconds)), series };
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
