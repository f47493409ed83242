/**
 * The API with a real Redis and fakes for everything else: a log that writes, rejects or leaves the outcome unknown, a
 * payment provider that can be delayed, and a database in memory.
 */
import { hash } from 'node:crypto';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { type ReservationEvent, signSession } from '@seatlog/booking';
import {
  CatalogueRepository,
  DeadLetterRepository,
  OrderRepository,
  PaymentRepository,
  type CatalogueEvent,
  type CatalogueSeat,
  type EventWithHall,
  type LiveReservation,
  openDatabase,
  type OrderState,
  type StoredLogo,
} from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { type Hall, plainSeat } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { testRedis } from '@seatlog/test-services';
import { SeatLock } from '@seatlog/seat-lock';
import { createLogger, HealthRegistry } from '@seatlog/service';
import { OperationsModule, Shutdown } from '@seatlog/service/nest';
import { Redis } from 'ioredis';
import { Gates } from '../overload/gates.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { AppModule } from '../app.module.ts';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { addDocumentation } from '../documentation.ts';
import { HttpAdapter } from '../http/http-adapter.ts';
import {
  type CancelRequest,
  type CancelResult,
  InProcessGateway,
  MemoryLedger,
  PaymentGateway,
  type PaymentRequest,
  type PaymentResult,
} from '@seatlog/payments';
import { type PublishOutcome, ReservationPublisher } from '../checkout/reservation-publisher.ts';

export const TOKEN_SECRET = 'a secret of thirty-two characters';
export const EVENT = 'gala';
export const PRICE = 4500;
const FUTURE = new Date('2100-01-01T00:00:00Z');
export const seats: readonly CatalogueSeat[] = Array.from({ length: 10 }, (_, index) =>
  plainSeat(EVENT, { section: 'A', row: '1', number: index + 1, price: PRICE }),
);
export const seat = (number: number): string => `${EVENT}:A-1-${number}`;

class FakePublisher {
  readonly written: ReservationEvent[] = [];
  /** Outcomes of the next calls. When they are used up, everything is written. */
  readonly outcomes: ('not-written' | 'unknown' | 'unknown-but-written')[] = [];
  calls = 0;
  /** Awaited before each response. */
  hold: Promise<void> = Promise.resolve();

  reset(): void {
    this.written.length = 0;
    this.outcomes.length = 0;
    this.calls = 0;
    this.hold = Promise.resolve();
  }

  async publish(events: readonly ReservationEvent[]): Promise<PublishOutcome> {
    this.calls += 1;
    await this.hold;
    const outcome = this.outcomes.shift();
    if (outcome === 'not-written') return { type: 'not-written', code: 'METADATA_TIMEOUT' };
    if (outcome === 'unknown') return { type: 'unknown', code: 'REQUEST_TIMEOUT' };
    this.written.push(...events);
    if (outcome === 'unknown-but-written') return { type: 'unknown', code: 'DELIVERY_TIMEOUT' };
    return { type: 'written', records: events.map((_, offset) => ({ partition: 0, offset })) };
  }
}

class FakePayments extends InProcessGateway {
  readonly authorized: PaymentRequest[] = [];
  readonly voided: string[] = [];

  reset(): void {
    this.authorized.length = 0;
    this.voided.length = 0;
  }

  override async authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult> {
    this.authorized.push(request);
    return super.authorize(request, signal);
  }

  override async cancel(request: CancelRequest): Promise<CancelResult> {
    if ('attemptId' in request) this.voided.push(request.attemptId);
    return super.cancel(request);
  }
}

class FakeRepository {
  events: CatalogueEvent[] = [
    {
      eventId: EVENT,
      name: 'Spring Gala',
      startsAt: FUTURE,
      saleStartsAt: null,
      saleEndsAt: FUTURE,
      refundableUntil: FUTURE,
      currency: 'EUR',
      venue: null,
      timeZone: 'UTC',
      endsAt: null,
      maxSeatsPerOrder: 6,
      test: true,
      sections: [],
      revision: 1,
    },
  ];
  seats = seats;
  logo: StoredLogo | null = null;
  sold: LiveReservation[] = [];
  /** Parked record keys, in the format of `parkedKeyOf`. */
  readonly parked = new Set<string>();
  readonly orders = new Map<string, OrderState | Error>();
  failure: Error | null = null;
  seatReads = 0;
  soldReads = 0;

  reset(): void {
    this.sold = [];
    this.parked.clear();
    this.failure = null;
  }

  async readEvents(): Promise<readonly CatalogueEvent[]> {
    this.#throwFailure();
    return this.events;
  }

  async readCatalogueDigest(): Promise<string> {
    this.#throwFailure();
    return JSON.stringify(this.events);
  }

  readPackedHalls(events: readonly CatalogueEvent[]): Promise<EventWithHall[]> {
    return Array.fromAsync(events, async (event) => ({
      event,
      hall: PackedHall.of(event.eventId, await this.readHall(event.eventId)),
    }));
  }

  async readReservedSeats(eventId: string): Promise<string[]> {
    this.#throwFailure();
    return this.sold.map(({ seatId }) => seatId).filter((seatId) => seatId.startsWith(`${eventId}:`));
  }

  async readLogo(): Promise<StoredLogo | null> {
    return this.logo;
  }

  async readEvent(eventId: string): Promise<CatalogueEvent | null> {
    this.#throwFailure();
    return this.events.find((event) => event.eventId === eventId) ?? null;
  }

  async findSeats(seatIds: readonly string[]): Promise<Map<string, CatalogueSeat>> {
    this.#throwFailure();
    return new Map(this.seats.filter(({ seatId }) => seatIds.includes(seatId)).map((each) => [each.seatId, each]));
  }

  async readHall(_eventId?: string): Promise<Hall> {
    this.#throwFailure();
    this.seatReads += 1;
    const sections = [...new Set(this.seats.map(({ section }) => section))].map((name) => ({ name }));
    return { categories: [], areas: [], stage: null, sections, seats: this.seats };
  }

  async parkedKeys(): Promise<ReadonlySet<string>> {
    return new Set(this.parked);
  }

  async readLiveReservations(seatIds: readonly string[]): Promise<readonly LiveReservation[]> {
    this.#throwFailure();
    this.soldReads += 1;
    return this.sold.filter(({ seatId }) => seatIds.includes(seatId));
  }

  async readReservationStatuses(ids: readonly string[]): Promise<Map<string, 'CANCELLED'>> {
    return new Map(ids.map((id) => [id, 'CANCELLED']));
  }

  async readOrder(orderId: string): Promise<OrderState | null> {
    const order = this.orders.get(orderId) ?? null;
    if (order instanceof Error) throw order;
    return order;
  }

  async readOrderStates(orderIds: readonly string[]): Promise<OrderState[]> {
    return (await Promise.all(orderIds.map((id) => this.readOrder(id)))).filter((order) => order !== null);
  }

  async recheckPayment(): Promise<void> {}

  async readPayment(): Promise<null> {
    return null;
  }

  #throwFailure(): void {
    if (this.failure !== null) throw this.failure;
  }
}

export interface ApiFixture extends AsyncDisposable {
  readonly app: NestFastifyApplication;
  readonly seatLock: SeatLock;
  readonly redis: Redis;
  readonly redisUrl: string;
  readonly publisher: FakePublisher;
  readonly payments: FakePayments;
  readonly repository: FakeRepository;
  readonly catalogue: CatalogueService;
  readonly health: HealthRegistry;
  readonly gates: Gates;
  /** Parsed log lines. */
  readonly log: Record<string, unknown>[];
  /** Restores the initial state, without locked or sold seats. */
  reset(): Promise<void>;
}

export interface ApiFixtureOptions {
  readonly lockTtlMs?: number;
  readonly leaseMs?: number;
  readonly paymentTimeoutMs?: number;
  readonly seatListCacheMs?: number;
  readonly maxReservations?: number;
  readonly stuckAfterMs?: number;
  readonly requestTimeoutMs?: number;
  readonly pagesFolder?: string;
  readonly configuration?: Partial<Configuration>;
  readonly estimatedDrainMs?: () => number | null;
  /** A provider with state, instead of `payments`. */
  readonly gateway?: PaymentGateway;
  /** Redis of another fixture, for a second instance of the API. */
  readonly redisUrl?: string;
}

export async function apiFixture(options: ApiFixtureOptions = {}): Promise<ApiFixture> {
  const services = await testRedis();
  const { lockTtlMs = 60_000, leaseMs = 20_000, stuckAfterMs = Infinity, redisUrl = services.redisUrl } = options;
  const seatLock = await SeatLock.connect({
    url: redisUrl,
    clientName: 'test',
    lockTtlMs,
    leaseMs,
    // The machine may be busy with other tests.
    commandTimeoutMs: 60_000,
  });
  const redis = new Redis(redisUrl);
  const log: Record<string, unknown>[] = [];
  const destination = { write: (line: string) => void log.push(JSON.parse(line)) };
  const logger = createLogger({ service: 'booking-api', level: 'debug', destination });
  const publisher = new FakePublisher();
  const payments = new FakePayments(new MemoryLedger());
  const repository = new FakeRepository();
  const shutdown = new Shutdown(logger);
  const configuration = {
    BROKERS: 'unused:9092',
    DATABASE_URL: 'postgres://unused/seatlog',
    TOKEN_SECRET,
    PARTITION_KEY: 'seat',
    PRODUCER_ACKS: 'all',
    BOOKING_MODE: 'async',
    SEATLOG_LAB: false,
    METADATA_MAX_AGE_MS: 300_000,
    PUBLISH_TIMEOUT_MS: 5000,
    PAYMENT_TIMEOUT_MS: options.paymentTimeoutMs ?? 10_000,
    SEAT_LOCK_TTL_MS: 60_000,
    BASKET_HOLD_MS: 240_000,
    MAX_HELD_SEATS_PER_SESSION: 0,
    MAX_HELD_SEATS_PER_CARD: 0,
    MAX_HELD_SEATS_PER_ADDRESS: 0,
    MAX_SEATS_PER_SESSION: 0,
    MAX_SEATS_PER_CARD: 0,
    CLIENT_ADDRESS_HEADER: 'x-forwarded-for',
    REQUEST_LEASE_MS: stuckAfterMs / 2,
    MAX_CONCURRENT_RESERVATIONS: options.maxReservations ?? 256,
    MAX_CONCURRENT_READS: 256,
    MAX_CONNECTIONS: 500,
    WARM_UP_ORDERS: 0,
    CATALOGUE_REFRESH_MS: 60_000,
    RECONCILE_INTERVAL_MS: 60_000,
    PAGES_FOLDER: options.pagesFolder ?? '/pages/are/not/built',
    MAP_URL: 'http://localhost:8082',
    CONSOLE_URL: 'http://localhost:8081',
    SEAT_LIST_CACHE_MS: options.seatListCacheMs ?? 0,
    WAITING_ROOM: 'off',
    PAYMENT_SIMULATOR_URL: options.gateway && 'http://unused',
    ...options.configuration,
  };
  const operations = OperationsModule.forRoot({ name: 'booking-api', configuration, logger, shutdown });
  const builder = Test.createTestingModule({ imports: [operations, AppModule] });
  for (const token of [CatalogueRepository, DeadLetterRepository, OrderRepository, PaymentRepository]) {
    builder.overrideProvider(token).useValue(repository);
  }
  const compiled = await builder
    // The service's own pool would keep it unready, because it waits for a schema.
    .overrideProvider(DATABASE)
    .useValue(openDatabase({ url: configuration.DATABASE_URL, applicationName: 'booking-api' }))
    .overrideProvider(SeatLock)
    .useValue(seatLock)
    .overrideProvider(ReservationPublisher)
    .useValue(publisher)
    .overrideProvider(PaymentGateway)
    .useValue(options.gateway ?? payments)
    .overrideProvider(BacklogService)
    .useValue({ lag: null, estimatedDrainMs: options.estimatedDrainMs ?? (() => null) })
    .overrideProvider(RecoveryService)
    .useValue({ closure: null, check: () => Promise.resolve('current') })
    .compile();
  const adapter = new HttpAdapter(shutdown, options.requestTimeoutMs);
  const app = compiled.createNestApplication<NestFastifyApplication>(adapter, { logger: false });
  addDocumentation(app);
  await app.init();
  await app.getHttpAdapter().getInstance().ready();
  const catalogue = app.get(CatalogueService);
  const reset = async () => {
    // Wait for a refresh that is in progress, because it could reconcile after the reset.
    await catalogue.refresh();
    await redis.flushdb();
    for (const fake of [publisher, payments, repository]) fake.reset();
    await catalogue.refresh();
    log.length = 0;
  };
  await reset();
  return {
    app,
    seatLock,
    redis,
    redisUrl,
    publisher,
    payments,
    repository,
    catalogue,
    health: app.get(HealthRegistry),
    gates: app.get(Gates),
    log,
    reset,
    async [Symbol.asyncDispose]() {
      await app.close();
      redis.disconnect();
      await services.stop();
    },
  };
}

/** Returns a request header with the session of a buyer. The same name has the same session. */
export function sessionHeader(buyer: string): { readonly authorization: string } {
  const sessionId = hash('sha256', buyer, 'base64url').slice(0, 22);
  return { authorization: `Bearer ${signSession(sessionId, TOKEN_SECRET)}` };
}

export interface Reserve {
  readonly userId?: string;
  /** Owner of the session. Default: `userId`. With null, the order has no session. */
  readonly buyer?: string | null;
  readonly seats?: readonly string[];
  readonly key?: string | null;
  readonly cardToken?: string;
  readonly basketToken?: string;
  readonly expectedTotal?: number;
  readonly body?: unknown;
  readonly address?: string;
  readonly eventId?: string;
}

export interface TestResponse {
  readonly status: number;
  readonly body: Record<string, unknown>;
  readonly headers: Readonly<Record<string, unknown>>;
}

export async function reserve(app: NestFastifyApplication, request: Reserve = {}): Promise<TestResponse> {
  const { userId = 'ann', seats: chosen = [seat(1)], key = 'key-1', cardToken = 'tok_ok', eventId = EVENT } = request;
  const response = await app.inject({
    method: 'POST',
    url: `/events/${eventId}/reservations`,
    headers: {
      'content-type': 'application/json',
      ...(request.buyer === null ? {} : sessionHeader(request.buyer ?? userId)),
      ...(request.address === undefined ? {} : { 'x-forwarded-for': `198.51.100.7, ${request.address}` }),
      ...(key === null ? {} : { 'idempotency-key': key }),
    },
    payload: JSON.stringify(
      request.body ?? {
        userId,
        seats: chosen,
        basketToken: request.basketToken,
        expectedTotal: request.expectedTotal === undefined ? null : { amount: request.expectedTotal, currency: 'EUR' },
        payment: { method: 'card', cardToken },
      },
    ),
  });
  return { status: response.statusCode, body: response.json(), headers: response.headers };
}

export async function get(
  app: NestFastifyApplication,
  url: string,
  method: 'GET' | 'DELETE' = 'GET',
): Promise<TestResponse> {
  const response = await app.inject({ method, url });
  return { status: response.statusCode, body: response.json(), headers: response.headers };
}

export { until } from '@seatlog/test-services';
