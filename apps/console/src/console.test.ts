import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { StandardSchemaValidationPipe } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import {
  orderIdOf,
  type PlacedOrder,
  refundEvents,
  reservationCancelledEvents,
  reservationCreatedEvents,
  type ReservationEvent,
  reservationEvents,
} from '@seatlog/booking';
import { applyReservationEvents, openDatabase } from '@seatlog/booking-database';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { query } from '@seatlog/local-stack';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { migrate, putOnSale } from '@seatlog/provisioning';
import { RestoreWatch } from '@seatlog/recovery';
import { testServices } from '@seatlog/test-services';
import { createLogger } from '@seatlog/service';
import { OperationsModule, Shutdown } from '@seatlog/service/nest';
import type { HallSummary, SeatingPlan } from '@seatlog/contracts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { AppModule } from './app.module.ts';
import { ReservationLog } from './reservation-log.service.ts';
import { findStuck } from './sale/find-stuck.ts';
import { LagService } from './sale/lag.service.ts';

const GROUP = 'db-writer';
const OPERATOR_SECRET = 'a secret of thirty-two characters';
const seatIds = ['gala:A-1-1', 'gala:A-1-2'];
const WAIT = { timeout: 60_000, interval: 50 };

const orderOf = (idempotencyKey: string): PlacedOrder => ({
  orderId: orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey }),
  eventId: 'gala',
  userId: 'ann',
  currency: 'EUR',
  seats: seatIds.map((seatId) => ({ seatId, epoch: Number(idempotencyKey), amount: 100 })),
});
const created = (order: PlacedOrder) =>
  reservationCreatedEvents(order, { paymentReference: 'pay', lockedUntil: 1, occurredAt: Date.now() });

/** A seat map with two seats, which the test changes. */
async function startSeatMap() {
  const plan: Partial<SeatingPlan> = {
    eventId: 'gala',
    sections: [{ name: 'A', price: 100, rows: [{ name: '1', from: 1, count: 2 }] }],
  };
  const streams: ServerResponse[] = [];
  const server = createServer((request, response) => {
    if (request.url?.endsWith('/stream')) {
      response.write('event: snapshot\nid: a.1\ndata: {"at":0,"states":".."}\n\n');
      streams.push(response);
    } else {
      const halls: Partial<HallSummary>[] = [{ eventId: 'gala', counts: { free: 1, held: 0, sold: 0 } }];
      response.end(JSON.stringify(request.url === '/halls' ? halls : plan));
    }
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    streams,
    change(state: 's' | '.') {
      const data = JSON.stringify({ at: Date.now(), seats: seatIds.map((_, position) => [position, state]) });
      for (const stream of streams) stream.write(`event: change\nid: a.2\ndata: ${data}\n\n`);
    },
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}

async function openFixture() {
  const services = await testServices({
    template: { name: 'booking-database', prepare: async (databaseUrl) => void (await migrate(databaseUrl)) },
  });
  await putOnSale(services.databaseUrl, {
    eventId: 'gala',
    name: 'Gala',
    startsAt: new Date('2999-01-01T00:00:00Z'),
    currency: 'EUR',
    sections: [{ name: 'A', rows: 1, seatsPerRow: 2, price: 100 }],
  });
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const cluster = await createTestCluster({
    topics: [
      { name: reservationEvents.name },
      { name: refundEvents.name },
      { name: 'payment-events' },
      { name: 'shop-changes' },
    ],
    listen: true,
  });
  const client = createClient(cluster.clientOptions);
  const seatMap = await startSeatMap();
  const logger = createLogger({ service: 'test', level: 'silent' });
  const configuration = {
    BROKERS: cluster.bootstrapServers,
    DATABASE_URL: services.databaseUrl,
    REDIS_URL: services.redisUrl,
    MAP_URL: seatMap.url,
    CONSUMER_GROUP: GROUP,
    OPERATOR_SECRET,
    SEATLOG_LAB: false,
    MAP_GROUP: 'seat-map',
    REFUND_GROUP: 'refund-notifier',
  };
  const operations = OperationsModule.forRoot({
    name: 'console',
    configuration,
    logger,
    shutdown: new Shutdown(logger),
  });
  const module = await Test.createTestingModule({ imports: [operations, AppModule] }).compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  const routes: { method: string; url: string }[] = [];
  app
    .getHttpAdapter()
    .getInstance()
    .addHook('onRoute', ({ method, url }) => void routes.push({ method: String(method), url }));
  await app.useGlobalPipes(new StandardSchemaValidationPipe()).init();
  const get = async (url: string) => (await app.inject({ method: 'GET', url })).json<Record<string, unknown>>();
  const close = async () => {
    await app.close();
    seatMap.close();
    await client.close();
    await cluster.close();
    await database.destroy();
    await services.stop();
  };
  return { services, database, client, seatMap, app, routes, configuration, get, [Symbol.asyncDispose]: close };
}

const fixture = fixtureOfSuite(openFixture);

const publish = async (...events: readonly ReservationEvent[]) => {
  for (const value of events) {
    await fixture.client.producer().send({ topic: reservationEvents, key: value.seatId, value });
  }
};
const record = (...events: readonly ReservationEvent[]) =>
  applyReservationEvents(
    fixture.database,
    events.map((event, offset) => ({ event, source: { partition: 0, offset } })),
    { now: Date.now() },
  );

it('measures the journey of an order and of its cancellation', async () => {
  const { seatMap, get } = fixture;
  await vi.waitFor(() => expect(seatMap.streams).toHaveLength(1), WAIT);
  const order = orderOf('1');
  const timing = encodeURIComponent('lock;dur=2, payment;dur=0.5, publish;dur=4, total;dur=7.5');
  await publish(...created(order));
  await record(...created(order));
  seatMap.change('s');
  const journeyUrl = `/api/journeys/${order.orderId}`;
  await query(
    fixture.services.databaseUrl,
    `INSERT INTO payments (order_id, reference, event_id, amount, currency, status, settled_at, due_at)
     SELECT id, payment_reference, event_id, 1, currency, 'CAPTURED', now(), NULL FROM orders`,
  );
  await vi.waitFor(async () => {
    expect(await get(`${journeyUrl}?timing=${timing}`)).toMatchObject({ complete: true });
  }, WAIT);
  expect(await get(`${journeyUrl}?timing=${timing}`)).toMatchObject({
    seats: seatIds.map((seatId, offset) => ({ seatId, partition: 0, offset })),
    hops: [
      { what: 'lock', to: 2 },
      { what: 'payment', to: 2.5 },
      { what: 'publish', to: 6.5 },
      { what: 'response', to: 7.5 },
      { what: 'row' },
      { what: 'seat-map' },
      { what: 'capture' },
    ],
  });

  const cancelled = reservationCancelledEvents(order, Date.now());
  await publish(...cancelled);
  await record(...cancelled);
  seatMap.change('.');
  await vi.waitFor(async () => {
    const { hops, seats } = await get(`${journeyUrl}/refund`);
    expect(seats).toMatchObject([{ offset: 2 }, { offset: 3 }]);
    expect(hops).toMatchObject([{ what: 'row' }, { what: 'seat-free' }]);
  }, WAIT);
});

it('counts reservations without a row, which are lost once the workers have passed them', async () => {
  const { client, app } = fixture;
  const events = created(orderOf('2'));
  const audit = () => app.get(ReservationLog).findUnrecorded('gala');
  await publish(...events);
  await vi.waitFor(async () => expect(await audit()).toEqual({ inFlight: 2, lost: [] }), WAIT);
  await client.admin().commitOffsets(GROUP, [{ topic: reservationEvents.name, partition: 0, offset: 5 }]);
  expect(await audit()).toEqual({ inFlight: 1, lost: [seatIds[0]] });
  await record(...events);
  expect(await audit()).toEqual({ inFlight: 0, lost: [] });
});

it('finds refunds that are neither recorded, nor in the outbox, nor unread in the log', async () => {
  const { services, client, get } = fixture;
  await query(services.databaseUrl, "UPDATE reservations SET ended_at = ended_at - interval '2 minutes'");
  expect(await get('/api/audit')).toMatchObject({ missingRefunds: 0 });
  await query(services.databaseUrl, `DELETE FROM outbox WHERE record_key = '${seatIds[0]}'`);
  const { topic, partition, offset } = await client.producer().send({ topic: refundEvents.name, value: 'unread' });
  expect(await get('/api/audit')).toMatchObject({ missingRefunds: 0 });
  await client.admin().commitOffsets('refund-notifier', [{ topic, partition, offset: offset + 1 }]);
  expect(await get('/api/audit')).toMatchObject({ missingRefunds: 1, seats: { missingRefunds: [seatIds[0]] } });
});

it('reports a group that does not advance, an old outbox and a pending order, each with a remedy', async () => {
  const { services, client, get } = fixture;
  const order = { ...orderOf('3'), seats: [{ seatId: 'gala:A-1-1', epoch: 3, amount: 100 }] };
  for (const value of created(order))
    await client
      .producer()
      .send({ topic: reservationEvents, key: value.seatId, value, timestamp: Date.now() - 60_000 });
  await client.admin().commitOffsets(GROUP, [{ topic: reservationEvents.name, partition: 0, offset: 6 }]);
  await query(services.databaseUrl, "UPDATE outbox SET created_at = now() - interval '1 minute'");
  await query(services.databaseUrl, "UPDATE orders SET status = 'PENDING', created_at = now() - interval '1 minute'");
  const items = [
    ['group-stalled', GROUP],
    ['outbox-old', 'outbox'],
    ['order-pending', orderOf('2').orderId],
  ];
  await expect
    .poll(async () => (await get('/api/sale/gala'))['attention'])
    .toEqual(
      expect.arrayContaining(
        items.map(([type, id]) => expect.objectContaining({ type, id, remedy: expect.any(String) })),
      ),
    );
});

it('P19: lets only the operator close a payment, with a note, and only while the provider keeps not finding it', async () => {
  const { app, database } = fixture;
  // Other tests commit offsets of the workers without a stored position, which is the sign of a restore.
  using _isCurrent = vi.spyOn(app.get(RestoreWatch), 'isCurrent').mockResolvedValue(true);
  const url = `/api/payments/${orderOf('1').orderId}/closure`;
  const close = async (note: string, reference = 'pay', secret = OPERATOR_SECRET): Promise<number> => {
    const headers = { authorization: `Bearer ${secret}` };
    return (await app.inject({ method: 'POST', url, headers, payload: { reference, note } })).statusCode;
  };
  expect(await close('too early')).toBe(409);
  await query(
    fixture.services.databaseUrl,
    "UPDATE payments SET error = 'no', error_code = 'PAYMENT_UNKNOWN', attempts = 3",
  );
  expect(await close('a stranger', 'pay', 'wrong')).toBe(401);
  expect([await close(' '), await close('a\0'), await close('another payment', 'other')]).toEqual([400, 400, 409]);
  expect([await close(' made in test mode '), await close('again')]).toEqual([202, 409]);
  expect(await database.selectFrom('payments').selectAll().execute()).toMatchObject([
    { closed_note: 'made in test mode' },
  ]);
});

it.each([
  'lab/runs',
  'parked/a/replay',
  'parked/a/discard',
  'foreign-records/discard',
  'seat-map/rebuild',
  'stage/processes/redis',
])('W25: has no POST /api/%s outside lab mode', async (path) => {
  const response = await fixture.app.inject({ method: 'POST', url: `/api/${path}` });
  expect(response.json()).toMatchObject({ code: 'NOT_FOUND', detail: expect.stringContaining('SEATLOG_LAB=1') });
});

it('W25: changes nothing but the ghost buyers without the operator secret, also in lab mode', async () => {
  const { app, routes, configuration } = fixture;
  configuration.SEATLOG_LAB = true;
  onTestFinished(() => void (configuration.SEATLOG_LAB = false));
  const statusOf = async (method: string, url: string, secret: string) => {
    const headers = { authorization: `Bearer ${secret}` };
    return (await app.inject({ method: method as 'POST', url: url.replaceAll(/:\w+|\*/g, 'a'), headers })).statusCode;
  };
  const open: string[] = [];
  for (const { method, url } of routes.filter((route) => !['GET', 'HEAD'].includes(route.method))) {
    if ((await statusOf(method, url, 'wrong')) !== 401) open.push(`${method} ${url}`);
  }
  expect(open).toEqual(['PUT /api/stage/crowd', 'PUT /api/stage/ghosts']);
  // The request reaches the validation of its body.
  expect(await statusOf('POST', '/api/produce', OPERATOR_SECRET)).toBe(400);
});

it('finds seats that were sold twice', async () => {
  const { services, get } = fixture;
  await query(services.databaseUrl, 'DROP INDEX reservations_one_live_per_seat');
  await query(services.databaseUrl, "UPDATE reservations SET status = 'CONFIRMED', reason = NULL");
  expect(await get('/api/audit/gala')).toMatchObject({ oversold: 2, lost: 0, duplicated: 0, lateRefusals: 0 });
});

it('reports every group of the sale that stalls, and one that has no consumer although nothing waits', async () => {
  const { client, app } = fixture;
  const commit = (group: string, offset: number) =>
    client.admin().commitOffsets(group, [{ topic: reservationEvents.name, partition: 0, offset }]);
  const read = () => app.get(LagService).read(AbortSignal.timeout(WAIT.timeout));
  expect((await read()).map(({ group }) => group)).not.toContain('event-statistics');
  await Promise.all([commit('event-statistics', 6), commit('seat-states', 6), commit('seat-map', 7), commit(GROUP, 7)]);
  // The refund of another test would make this group stall on a slow machine.
  const refunds = { topic: refundEvents.name, partition: 0 };
  const [end] = await client.admin().listOffsets([refunds], 'latest');
  await client.admin().commitOffsets('seat-map', [{ ...refunds, offset: end?.offset ?? 0 }]);
  await using member = client.consumer({ groupId: GROUP, topics: [reservationEvents] });
  member.batches();
  await expect.poll(() => member.health().state, WAIT).toBe('stable');
  await read();
  const later = (await read()).map((lag) => ({ ...lag, emptyMs: lag.emptyMs === null ? null : 60_000 }));
  expect(findStuck(later, undefined, []).map(({ type, id }) => `${type} ${id}`)).toEqual([
    'group-empty refund-notifier',
    'group-stalled event-statistics',
    'group-stalled seat-states',
  ]);
  const beside = later.map((lag) => ({ ...lag, records: [...lag.records, 1] }));
  expect(findStuck(beside, undefined, [])[1]?.cause).toContain('reservation-events are waiting in partition 0.');
  // Those two give way to a crowd.
  expect(findStuck(later, undefined, [], Infinity).map(({ id }) => id)).toEqual(['refund-notifier']);
});

it('audits partitions that are added, and counts a reservation as lost when retention deletes it unread', async () => {
  const { client, app } = fixture;
  const audit = () => app.get(ReservationLog).findUnrecorded('gala');
  const { lost } = await audit();
  await client.admin().createPartitions({ [reservationEvents.name]: 2 });
  const [value] = created(orderOf('4'));
  await client.producer().send({ topic: reservationEvents, partition: 1, key: seatIds[0]!, value: value! });
  await expect.poll(audit, WAIT).toEqual({ inFlight: 1, lost });
  await client.admin().deleteRecords([{ topic: reservationEvents.name, partition: 1, offset: 1 }]);
  expect(await audit()).toEqual({ inFlight: 0, lost: [...lost, seatIds[0]] });
});

it('says that a query is slow, and does not call its database unavailable', { tags: 'long' }, async () => {
  const { services, app, get } = fixture;
  await using database = openDatabase({
    url: services.databaseUrl,
    applicationName: 'test',
    statementTimeoutMs: 120_000,
  });
  const headers = { authorization: `Bearer ${OPERATOR_SECRET}` };
  const [sale, search] = await database.transaction().execute(async (transaction) => {
    // This changes nothing, but it locks the table.
    await transaction.schema
      .alterTable('orders')
      .alterColumn('id', (id) => id.setNotNull())
      .execute();
    return Promise.all([get('/api/sale/gala'), app.inject({ url: '/api/orders', headers })]);
  });
  expect(sale).toMatchObject({ statistics: null, slow: { tookMs: expect.any(Number) } });
  expect(sale).not.toHaveProperty('unavailable.database');
  expect(search.json()).toMatchObject({ detail: 'PostgreSQL responds, but a query took too long.' });
});
