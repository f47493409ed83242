// @module-tag long
import type { AddressInfo } from 'node:net';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import {
  orderIdOf,
  type ReservationCreated,
  type ReservationEvent,
  refundEvents,
  refundIdOf,
  reservationCreatedEvents,
  reservationDeadLetters,
  reservationEvents,
  seatStates,
  SoldSeats,
} from '@seatlog/booking';
import { applyReservationEvents, CatalogueRepository, openDatabase } from '@seatlog/booking-database';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { readCompacted } from '@seatlog/kafka-nest';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { type EventToSeed, migrate, putOnSale } from '@seatlog/provisioning';
import { RestoreWatch } from '@seatlog/recovery';
import { type TestServices, testServices } from '@seatlog/test-services';
import { SeatLock } from '@seatlog/seat-lock';
import { salesOf } from '@seatlog/seat-lock/testing';
import { createLogger } from '@seatlog/service';
import { OperationsModule, Shutdown } from '@seatlog/service/nest';
import { hallChangeSchema, hallSnapshotSchema, seatingPlanSchema } from '@seatlog/contracts';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { Redis } from 'ioredis';
import { AppModule } from './app.module.ts';
import { TopicReader } from './topics/topic-reader.service.ts';

const KEY = 'a key of the console';
/** Unique, because other tests use the same Redis server. */
const CLIENT_NAME = `seat-projector-${process.pid}`;
const ORIGIN = 'http://localhost:8080';
const topics = [reservationEvents, refundEvents, reservationDeadLetters, seatStates].map(({ name }) => ({
  name,
  partitions: 2,
}));
const eventOf = (eventId: string): EventToSeed => ({
  eventId,
  name: eventId,
  startsAt: new Date(),
  currency: 'EUR',
  sections: [{ name: 'A', rows: 1, seatsPerRow: 4, price: 100 }],
});

function created(number: number, idempotencyKey = ''): ReservationCreated {
  const seatId = `gala:A-1-${number}`;
  const orderId = orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey: `${number}${idempotencyKey}` });
  const order = { orderId, eventId: 'gala', userId: 'ann', currency: 'EUR' };
  const payment = { paymentReference: 'pay', lockedUntil: 1, occurredAt: 1 };
  const [event] = reservationCreatedEvents({ ...order, seats: [{ seatId, epoch: 1, amount: 100 }] }, payment);
  if (event === undefined) throw new Error('an order has at least one event');
  return event;
}

let cluster: TestCluster;
let client: KafkaClient;
let services: TestServices;
let app: NestFastifyApplication;
let url: string;
let losses = 0;

async function sell(...events: readonly ReservationCreated[]): Promise<void> {
  for (const value of events) await client.producer().send({ topic: reservationEvents, key: value.seatId, value });
}

async function refund({ reservationId, orderId, eventId, seatId, userId, epoch, price }: ReservationCreated) {
  const ended = { reservationId, orderId, eventId, seatId, userId, epoch, price, paymentReference: 'pay' };
  const refundId = refundIdOf(reservationId);
  const value = { type: 'RefundRequested', version: 1, refundId, reason: 'BUYER', occurredAt: 1, ...ended } as const;
  await client.producer().send({ topic: refundEvents, key: seatId, value });
}

async function commitAsWorkers() {
  const partitions = [0, 1].map((partition) => ({ topic: reservationEvents.name, partition }));
  const ends = await client.admin().listOffsets(partitions, 'latest');
  const offsets = ends.map(({ topic, partition, offset }) => ({ topic, partition, offset: offset ?? 0 }));
  await client.admin().commitOffsets('db-writer', offsets);
  return offsets;
}

interface ReceivedEvent {
  readonly type: string;
  readonly id: string;
  readonly data: unknown;
  /** States of the seats after this event. Unknown without a snapshot. */
  readonly states: string;
}

/** Returns events until one of them matches. */
async function receive(query: string, isLast: (event: ReceivedEvent) => boolean): Promise<readonly ReceivedEvent[]> {
  const response = await fetch(`${url}/halls/gala/stream${query}`, { headers: { origin: ORIGIN } });
  expect(response.headers.get('access-control-allow-origin')).toBe(ORIGIN);
  const events: ReceivedEvent[] = [];
  let [text, states] = ['', '????'];
  for await (const piece of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece;
    const blocks = text.split('\n\n');
    text = blocks.pop() ?? '';
    for (const block of blocks) {
      const [, type, id, data] = /^event: (.*)\nid: (.*)\ndata: (.*)$/.exec(block) ?? [];
      if (type === undefined || id === undefined || data === undefined) continue;
      const value: unknown = JSON.parse(data);
      if (type === 'snapshot') ({ states } = hallSnapshotSchema.parse(value));
      if (type === 'change') {
        const changed = new Map(hallChangeSchema.parse(value).seats);
        states = states
          .split('')
          .map((state, seat) => changed.get(seat) ?? state)
          .join('');
      }
      events.push({ type, id, data: value, states });
      if (events.some(isLast)) return events;
    }
  }
  throw new Error('the stream has ended');
}

const hasStates = (states: string) => (event: ReceivedEvent) => event.states === states;

beforeAll(async () => {
  services = await testServices({
    template: { name: 'booking-database', prepare: async (databaseUrl) => void (await migrate(databaseUrl)) },
  });
  await putOnSale(services.databaseUrl, eventOf('gala'));
  cluster = await createTestCluster({ topics, listen: true });
  client = createClient(cluster.clientOptions);
  await sell(created(1), created(2));
  await refund(created(2));
  await startApp();
});

async function startApp(): Promise<void> {
  const logger = createLogger({ service: 'seat-projector', level: 'silent' });
  const configuration = {
    BROKERS: cluster.bootstrapServers,
    DATABASE_URL: services.databaseUrl,
    REDIS_URL: services.redisUrl,
    CONSUMER_GROUP: 'seat-map',
    WORKER_GROUP: 'db-writer',
    CONSOLE_KEY: KEY,
    MAX_VIEWERS: 10,
    CATALOGUE_REFRESH_MS: 50,
  };
  const shutdown = new Shutdown(logger);
  const operations = OperationsModule.forRoot({ name: CLIENT_NAME, configuration, logger, shutdown });
  const compiled = await Test.createTestingModule({ imports: [operations, AppModule] })
    .overrideProvider(RestoreWatch)
    .useValue({ isCurrent: async () => true, countLosses: async () => losses })
    .compile();
  const adapter = new FastifyAdapter({ forceCloseConnections: true });
  app = compiled.createNestApplication<NestFastifyApplication>(adapter, { logger: false });
  app.enableCors({ origin: [ORIGIN], methods: ['GET'] });
  await app.listen(0, '127.0.0.1');
  url = `http://127.0.0.1:${(app.getHttpServer().address() as AddressInfo).port}`;
  await vi.waitFor(async () => expect((await fetch(`${url}/health/ready`)).status).toBe(200), 60_000);
}

afterAll(async () => {
  await app?.close();
  await client?.close();
  await cluster?.close();
  await services?.stop();
});

it('T5: sends the sold seats, then their changes, and only the missed changes to a client that reconnects', async () => {
  const before = await receive('', hasStates('s...'));
  const { id } = before.at(-1) ?? {};
  await sell(created(3));
  const isChange = ({ type }: ReceivedEvent) => type === 'change';
  const [change] = await receive(`?after=${id}`, isChange);
  expect(change).toMatchObject({ type: 'change', data: { seats: [[2, 's']], counts: { free: 2, sold: 2 } } });
  expect(await receive(`?after=${id}`, isChange)).toEqual([change]);
  const [run, number] = id?.split('.') ?? [];
  expect(change?.id).toBe(`${run}.${Number(number) + 1}`);
  expect(await receive('?after=other.1', () => true)).toMatchObject([{ type: 'snapshot', id: change?.id }]);
  await refund(created(3));
  await receive('', hasStates('s...'));
});

it('shows held seats until their hold ends, and as free while Redis is unavailable', async () => {
  const options = { url: services.redisUrl, clientName: 'test', lockTtlMs: 60_000, basketHoldMs: 2000 };
  const seatLock = await SeatLock.connect(options);
  await seatLock.reconcile('gala', ['gala:A-1-2', 'gala:A-1-3'], salesOf([]));
  // On a busy machine, a hold can end before the seat map has read it.
  const basket = { eventId: 'gala', sessionId: 'ann', seatIds: ['gala:A-1-3'] };
  const timer = setInterval(() => void seatLock.putBasket(basket).catch(() => {}), 500);
  const held = await receive('', hasStates('s.h.')).finally(() => clearInterval(timer));
  await receive(`?after=${held.at(-1)?.id}`, ({ data }) => hallChangeSchema.parse(data).seats.join() === '2,.');
  await seatLock.close();

  const redis = new Redis(services.redisUrl);
  const isWithoutHolds = ({ type, data }: ReceivedEvent) =>
    type === 'snapshot' && !hallSnapshotSchema.parse(data).holds;
  const connected = Promise.withResolvers<void>();
  const receiveOutage = receive('', (event) => {
    connected.resolve();
    return isWithoutHolds(event);
  });
  await connected.promise;
  const clients = String(await redis.client('LIST')).split('\n');
  const id = /^id=(\d+)/.exec(clients.find((client) => client.includes(` name=${CLIENT_NAME} `)) ?? '')?.[1];
  await redis.client('KILL', 'ID', Number(id));
  redis.disconnect();
  await receiveOutage;
  await receive('', (event) => event.type === 'snapshot' && !isWithoutHolds(event));
});

it('serves the seating plan of each revision, which can be stored forever', async () => {
  const response = await fetch(`${url}/halls/gala?revision=1`);
  expect(response.headers.get('content-encoding')).toBe('gzip');
  expect(response.headers.get('cache-control')).toContain('immutable');
  expect(seatingPlanSchema.parse(await response.json())).toMatchObject({ eventId: 'gala', seats: 4 });
  for (const path of ['/halls/other', '/halls/gala?revision=2', '/halls/other/stream', '/halls/other/snapshot']) {
    const missing = await fetch(`${url}${path}`);
    expect([missing.status, await missing.json()]).toMatchObject([404, { code: 'NOT_FOUND' }]);
  }
});

it('T30: serves snapshots that a shared cache can store, and that follow the sale', async () => {
  const load = () => fetch(`${url}/halls/gala/snapshot`, { headers: { origin: ORIGIN } });
  const states = async () => hallSnapshotSchema.parse(await (await load()).json()).states;
  await expect.poll(states).toBe('s...');
  expect(Object.fromEntries((await load()).headers)).toMatchObject({
    'cache-control': 'public, max-age=0, s-maxage=2',
    'access-control-allow-origin': '*',
    'content-encoding': 'gzip',
    vary: 'accept-encoding',
  });
  await sell(created(4, 'spectators'));
  await expect.poll(states).toBe('s..s');
  await refund(created(4, 'spectators'));
  await expect.poll(states).toBe('s...');
});

it('T21: adds events that are put on sale while it runs, also after one that cannot be loaded', async () => {
  const catalogue = app.get(CatalogueRepository);
  const [readEvents, readPackedHalls] = [
    catalogue.readEvents.bind(catalogue),
    catalogue.readPackedHalls.bind(catalogue),
  ];
  using _events = vi.spyOn(catalogue, 'readEvents').mockImplementation(async (options) => {
    const events = await readEvents(options);
    return [{ ...events[0]!, eventId: 'bad' }, ...events];
  });
  using _halls = vi
    .spyOn(catalogue, 'readPackedHalls')
    .mockImplementation((events) =>
      events.some(({ eventId }) => eventId === 'bad') ? Promise.reject(new Error('no')) : readPackedHalls(events),
    );
  await putOnSale(services.databaseUrl, eventOf('recital'));
  const halls = () => fetch(`${url}/halls`).then((response) => response.json());
  await expect.poll(halls).toMatchObject([{ eventId: 'gala' }, { eventId: 'recital', counts: { free: 4 } }]);
});

it('T21: shows the sales behind records that cannot be decoded', async () => {
  const event = created(4, 'behind invalid records');
  for (const { name: topic } of [reservationEvents, refundEvents, reservationDeadLetters])
    await client.producer().send({ topic, key: event.seatId, value: 'invalid' });
  await sell(event);
  await receive('', hasStates('s..s'));
  await refund(event);
  await receive('', hasStates('s...'));
});

it('E13: drops an event that is over, still serves its plan and its states, and shows its sales again if it gets a new date', async () => {
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const moveTo = (date: Date, revision: number) =>
    database
      .updateTable('events')
      .set({ starts_at: date, sale_ends_at: date, refundable_until: date, revision })
      .where('id', '=', 'gala')
      .execute();
  const load = (path: string) => fetch(`${url}/halls${path}`).then((response) => response.json());
  const dropEvents = vi.spyOn(SoldSeats.prototype, 'dropEvents');
  await moveTo(new Date(0), 2);
  await expect.poll(() => dropEvents.mock.calls).toEqual([[new Set(['gala'])]]);
  expect((dropEvents.mock.contexts[0] as SoldSeats).has('gala:A-1-1')).toBe(false);
  expect(await load('')).toMatchObject([{ eventId: 'recital' }]);
  expect(await load('/gala')).toMatchObject({ revision: 2, seats: 4 });
  await applyReservationEvents(database, [{ event: created(2, 'last'), source: null }], { now: Date.now() });
  const states = { revision: 2, states: '.s..', counts: { free: 3, held: 0, sold: 1 }, isOver: true };
  expect(await load('/gala/snapshot')).toMatchObject(states);
  expect(await (await fetch(`${url}/halls/gala/stream`)).text()).toMatch(/^event: snapshot\n.*"states":"\.s\.\."/s);
  for (const table of ['reservations', 'orders', 'outbox'] as const) await database.deleteFrom(table).execute();
  await moveTo(new Date(), 3);
  await expect.poll(() => load('')).toContainEqual(expect.objectContaining({ eventId: 'gala' }));
  await expect.poll(() => load('/gala/snapshot')).toMatchObject({ revision: 3, states: 's...' });
  await database.destroy();
});

it('T11: publishes the decisions of the database to seat-states, and starts from them', async () => {
  // Only the database knows this reservation, so a seat map that shows it has started from the states.
  const event = created(3, 'only in the database');
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const apply = (applied: ReservationEvent) =>
    applyReservationEvents(database, [{ event: applied, source: null }], { now: Date.now() });
  await apply(event);
  const offsets = await commitAsWorkers();
  const states = async () =>
    Object.fromEntries(await readCompacted(client, seatStates, { signal: AbortSignal.timeout(60_000) }));
  const offsetsOf = async (group: string) =>
    (await client.admin().fetchOffsets(group, { partitions: offsets })).map(({ offset }) => offset ?? 0);
  const ends = offsets.map(({ offset }) => offset);
  await expect.poll(() => offsetsOf('seat-states')).toEqual(ends);
  expect(await states()).toEqual({
    [event.seatId]: { status: 'SOLD', reservationId: event.reservationId, epoch: 1, version: 1 },
  });
  await app.close();
  // As if the process had died before its commit. The next one skips these records, but must not show them as lag.
  await client.admin().commitOffsets(
    'seat-map',
    offsets.map((end) => ({ ...end, offset: 0 })),
  );
  await startApp();
  await receive('', hasStates('..s.'));
  await expect.poll(() => offsetsOf('seat-map')).toEqual(ends);

  await apply({ ...event, type: 'ReservationCancelled' });
  await database.destroy();
  await refund(event);
  await expect.poll(states).toEqual({ [event.seatId]: { status: 'FREE', epoch: 1, version: 2 } });
  app.get(TopicReader).rebuild();
  await receive('', hasStates('s...'));
});

it('rebuilds the seat map for the console, from the database if the first records are deleted', async () => {
  const rebuild = (key: string) =>
    fetch(`${url}/halls/rebuild`, { method: 'POST', headers: { authorization: `Bearer ${key}` } });
  expect((await rebuild('wrong')).status).toBe(404);
  const { id = '' } = (await receive('', hasStates('s...'))).at(-1) ?? {};
  expect((await rebuild(KEY)).status).toBe(202);
  const events = await receive(`?after=${id}`, (event) => event.id !== id && hasStates('s...')(event));
  expect(events.at(-1)?.id).not.toBe(id);

  await sell(created(4));
  await client.admin().deleteRecords(await commitAsWorkers());
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const event = created(2, 'later');
  await applyReservationEvents(database, [{ event, source: { partition: 0, offset: 0 } }], { now: Date.now() });
  await database.destroy();
  await rebuild(KEY);
  await receive('', hasStates('.s..'));
  await refund(event);
  await receive('', hasStates('....'));
});

it('follows partitions that are added, without a rebuild', async () => {
  const { id } = (await receive('', hasStates('....'))).at(-1) ?? {};
  await client.admin().createPartitions({ [reservationEvents.name]: 3 });
  const value = created(1, 'new partition');
  await client.producer().send({ topic: reservationEvents, partition: 2, key: value.seatId, value });
  expect(await receive(`?after=${id}`, () => true)).toMatchObject([{ type: 'change', data: { seats: [[0, 's']] } }]);
});

it('frees a seat whose record retention deletes before the workers have read it', async () => {
  await client.admin().deleteRecords([{ topic: reservationEvents.name, partition: 2, offset: 1 }]);
  await receive('', hasStates('....'));
});

it('does not sell a seat again whose refund is deleted, after the offsets of the workers have expired', async () => {
  const [ended, live] = [created(1, 'refund deleted'), created(4, 'live')];
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const events = [
    ended,
    { ...ended, type: 'ReservationCancelled' } as const,
    { ...created(2, 'later'), type: 'ReservationCancelled' } as const,
  ];
  await applyReservationEvents(
    database,
    events.map((event) => ({ event, source: null })),
    { now: Date.now() },
  );
  await database.destroy();
  await app.close();
  await sell(ended, live);
  await client.admin().deleteGroups(['db-writer']);
  await startApp();
  await receive('', hasStates('...s'));
});

it('T17: shows and publishes the seats that the database has sold, after the brokers have lost their data', async () => {
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const event = { ...created(3, 'before the loss'), epoch: 9 };
  await applyReservationEvents(database, [{ event, source: null }], { now: Date.now() });
  await database.destroy();
  await app.close();
  await Promise.all([client.close(), cluster.close()]);
  cluster = await createTestCluster({ topics, listen: true });
  client = createClient(cluster.clientOptions);
  await startApp();
  await receive('', hasStates('....'));
  losses = 1;
  await receive('', hasStates('..s.'));
  await expect
    .poll(
      async () => (await readCompacted(client, seatStates, { signal: AbortSignal.timeout(60_000) })).get(event.seatId),
      { timeout: 60_000 },
    )
    .toMatchObject({ status: 'SOLD', reservationId: event.reservationId });
});
