/** The brokers lose their data, and PostgreSQL and Redis keep theirs. The test is the booking API and the group. */
import { type PlacedOrder, reservationEvents, encodeAcceptance, signStatusToken } from '@seatlog/booking';
import {
  CatalogueRepository,
  ContactRepository,
  LogLossRepository,
  MailRepository,
  OrderRepository,
  PaymentRepository,
} from '@seatlog/booking-database';
import { cancelled, created, databaseFixture, EVENT, orderOf, seat } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { PositionRepository, RestoreWatch, StoredPosition, workersOf } from '@seatlog/recovery';
import { SeatLock } from '@seatlog/seat-lock';
import { salesOf } from '@seatlog/seat-lock/testing';
import { createLogger } from '@seatlog/service';
import { testRedis } from '@seatlog/test-services';
import { expect, it, vi } from 'vitest';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { IN_FLIGHT_MS, LostLogService, SEARCH_INTERVAL_MS } from './lost-log.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

/** Only a full read notices that the topic is a new one. */
const FULL_READ_INTERVAL_MS = 1000;
const topic = reservationEvents.name;
const configuration = { CONSUMER_GROUP: 'db-writer', PARTITION_KEY: 'seat' } as const;
const logger = createLogger({ service: 'test', level: 'silent' });

async function startWorker(resources: AsyncDisposableStack) {
  const stored = resources.use(await databaseFixture());
  const { database } = stored;
  const { redisUrl: url } = resources.adopt(await testRedis(), (services) => services.stop());
  const seatLock = await SeatLock.connect({ url, clientName: 'test', lockTtlMs: 600_000, commandTimeoutMs: 60_000 });
  resources.defer(() => seatLock.close());
  const cluster = resources.use(await createTestCluster({ topics: [{ name: topic, partitions: 3 }] }));
  const client = resources.use(createClient(cluster.clientOptions));
  const [positions, orders] = [new PositionRepository(database), new OrderRepository(database)];
  const options = { ...workersOf('db-writer'), topic: reservationEvents, onDeleted: 'stop' } as const;
  const watch = new RestoreWatch(positions, client, [], FULL_READ_INTERVAL_MS);
  const position = new StoredPosition(positions, watch, client, logger, { ...options, replay: async () => {} });
  const progress = new GroupOffsetsService(client, configuration);
  const sync = new SeatLockSyncService(seatLock, new CatalogueRepository(database), logger);
  const payments = new PaymentRepository(database);
  const service = new LostLogService(
    positions,
    new CatalogueRepository(database),
    new LogLossRepository(database),
    payments,
    seatLock,
    sync,
    progress,
    watch,
    configuration,
    logger,
  );
  const repair = () => service.repair(new AbortController().signal);

  await seatLock.reconcile(EVENT, [seat(1)], salesOf([]));
  async function accept(userId: string, ...numbers: number[]): Promise<PlacedOrder> {
    const { orderId } = orderOf(userId, 1, ...numbers);
    const request = { eventId: EVENT, sessionId: userId, idempotencyKey: 'key', fingerprint: 'same', orderId };
    const result = await seatLock.acquire({ ...request, seatIds: numbers.map(seat) });
    if (result.type !== 'acquired') throw new Error(result.type);
    const order = orderOf(userId, 1, ...numbers);
    const placed = { ...order, seats: order.seats.map((each, at) => ({ ...each, ...result.attempt.seats[at] })) };
    await seatLock.complete(
      result.attempt,
      encodeAcceptance({ token: signStatusToken(placed, 'any'), lockedUntil: 0 }),
      `pay-${userId}`,
    );
    await seatLock.contacts.put(orderId, { name: userId, email: `${userId}@example.org` });
    return placed;
  }
  return {
    stored,
    database,
    seatLock,
    cluster,
    client,
    positions,
    orders,
    watch,
    position,
    progress,
    payments,
    service,
    repair,
    accept,
  };
}

it('T17: rejects an accepted order that the log has lost unnoticed, but none that waits or is in flight', async () => {
  await using resources = new AsyncDisposableStack();
  const { stored, database, seatLock, cluster, client, orders, service, accept } = await startWorker(resources);
  const advance = (now: number) => service.advance(now, new AbortController().signal);
  const statusOf = async ({ orderId }: PlacedOrder) => (await orders.readOrder(orderId))?.status;
  const publish = (order: PlacedOrder) =>
    client.producer().send({ topic, partition: 0, key: 'any', value: JSON.stringify(created(order)[0]) });
  await advance(0);
  const [lost, waiting, late] = [await accept('lost', 1), await accept('waiting', 2), await accept('late', 3)];
  const parked = await accept('parked', 4);
  const record_value = Buffer.from(JSON.stringify(created(parked)[0]));
  const deadLetter = { topic, partition: 1, record_offset: 0, code: 'DECODE_FAILED', message: '', attempts: 1 };
  await database
    .insertInto('parked_records')
    .values({ ...deadLetter, record_value })
    .execute();
  await publish(waiting);
  expect(await advance(1000)).toBe('idle');

  await cluster.restart();
  await expect.poll(() => advance(2000).catch(() => 'idle'), { timeout: 60_000 }).toBeUndefined();
  await advance(3000);
  await publish(late);
  await advance(3000 + IN_FLIGHT_MS);
  await stored.apply(...created(waiting));
  await client.admin().commitOffsets('db-writer', [{ topic, partition: 0, offset: 1 }]);
  await advance(4000 + IN_FLIGHT_MS);
  expect([await statusOf(lost), await statusOf(late)]).toEqual([undefined, undefined]);

  await stored.apply(...created(late));
  await client.admin().commitOffsets('db-writer', [{ topic, partition: 0, offset: 2 }]);
  await advance(5000 + IN_FLIGHT_MS);
  const statuses = await Promise.all([lost, waiting, late, parked].map(statusOf));
  expect(statuses).toEqual(['REJECTED', 'CONFIRMED', 'CONFIRMED', undefined]);
  expect(await seatLock.readSeats([seat(1)])).toMatchObject([{ state: 'FREE' }]);
  expect(await database.selectFrom('outbox').select('payload').execute()).toContainEqual({
    payload: expect.objectContaining({ type: 'ReturnRequested', orderId: lost.orderId }),
  });

  const unacknowledged = await accept('unacknowledged', 5);
  for (const time of [2000, 3000, 3000 + IN_FLIGHT_MS]) await advance(SEARCH_INTERVAL_MS + time);
  expect(await statusOf(unacknowledged)).toBe('REJECTED');
});

it('T17, T19, T21: rejects the orders that were only in the lost log, and requests what its records were to cause', async () => {
  await using resources = new AsyncDisposableStack();
  const worker = await startWorker(resources);
  const { stored, database, seatLock, client, positions, orders, watch, position } = worker;
  const { progress, payments, service, repair, accept } = worker;
  const [lost, half, givenUp] = [await accept('lost', 1), await accept('half', 2, 3), await accept('given-up', 4)];
  const [unmailed, mailed, refunded] = [
    await accept('unmailed', 5),
    await accept('mailed', 6),
    await accept('refunded', 7),
  ];
  const restoredAway = await accept('restored-away', 9, 10);
  await seatLock.updateSeats([{ ...created(restoredAway)[0]!, type: 'sold' }]);
  await stored.apply(created(half)[0]!, ...[unmailed, mailed, refunded].flatMap(created), ...cancelled(refunded));
  await new ContactRepository(database).add(await seatLock.contacts.read([mailed.orderId, refunded.orderId]));
  await new MailRepository(database).add([{ ...mailed, messageId: mailed.orderId, request: { kind: 'confirmation' } }]);
  for (const [{ orderId, userId }, status] of [
    [mailed, 'CAPTURED'],
    [refunded, 'CANCELLED'],
  ] as const) {
    const payment = { order_id: orderId, reference: `pay-${userId}`, event_id: EVENT, amount: 4500, currency: 'EUR' };
    await database
      .insertInto('payments')
      .values({ ...payment, status, due_at: null })
      .execute();
  }
  await database.deleteFrom('outbox').execute();
  await position.catchUp();
  await repair();
  expect([await positions.readLosses(), await orders.readOrder(lost.orderId)]).toEqual([[], null]);

  await client.admin().deleteTopics([topic]);
  await client.admin().createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }]);
  await stored.apply(...cancelled(givenUp));
  const waiting = await accept('waiting', 8);
  const record = { partition: 0, offset: 0, timestamp: Date.now() };
  const valueBytes = Buffer.from(JSON.stringify(created(waiting)[0]));
  await client.producer().send({ topic, partition: 0, timestamp: record.timestamp, key: seat(8), value: valueBytes });
  await expect.poll(() => watch.countLosses()).toBe(1);
  await position.catchUp();
  await position.catchUp();
  expect(await watch.countLosses()).toBe(1);
  const hasReached = vi.spyOn(progress, 'hasReached');
  const allow = await stored.refuse('orders', `id = '${lost.orderId}'`);
  const repairing = repair();
  await expect.poll(() => hasReached.mock.calls.length).toBeGreaterThan(1);
  const events = created(waiting).map((event) => ({ event, source: null }));
  await position.consume(
    [{ ...record, valueBytes }] as never,
    {},
    {
      apply: async (_, transaction) =>
        void (await transaction((each) => each.orders.applyReservationEvents(events, { now: 1 }))),
    },
  );
  await client.admin().commitOffsets('db-writer', [{ topic, partition: 0, offset: 1 }]);
  await expect(repairing).rejects.toThrow(`the rejection of order ${lost.orderId} fails`);
  expect(await positions.readLosses()).toMatchObject([{ repairedAt: null }]);
  expect(await orders.readOrder(half.orderId)).toMatchObject({ status: 'REJECTED' });
  expect(await payments.readPayment(unmailed.orderId)).not.toBeNull();
  await expect(service.repair(AbortSignal.abort())).rejects.toThrow('aborted');
  await allow();
  using warn = vi.spyOn(logger, 'warn');
  await repair();

  expect(await positions.readLosses()).toMatchObject([{ topic, repairedAt: expect.any(Date), rejectedOrders: 2 }]);
  expect(warn).toHaveBeenCalledWith({ orderIds: [lost.orderId] }, expect.any(String));
  const rows = await database.selectFrom('orders').select(['id', 'user_id', 'status']).execute();
  expect(Object.fromEntries(rows.map(({ user_id, status }) => [user_id, status]))).toEqual({
    lost: 'REJECTED',
    half: 'REJECTED',
    'given-up': 'CANCELLED',
    unmailed: 'CONFIRMED',
    mailed: 'CONFIRMED',
    refunded: 'CANCELLED',
    waiting: 'CONFIRMED',
  });
  expect((await seatLock.readSeats([1, 2, 3, 8, 9].map(seat))).map(({ state }) => state).join()).toBe(
    'FREE,FREE,FREE,HELD,SOLD',
  );
  const due = await database.selectFrom('payments').select('reference').where('due_at', 'is not', null).execute();
  expect(
    due
      .map(({ reference }) => reference.slice(4))
      .toSorted()
      .join(),
  ).toBe('given-up,half,lost,unmailed,waiting');
  const outbox = await database.selectFrom('outbox').select('payload').execute();
  const messages = outbox.map(({ payload }) => {
    const { type, orderId } = payload as { type: string; orderId: string };
    return `${rows.find(({ id }) => id === orderId)?.user_id} ${type}`;
  });
  expect(messages.toSorted()).toEqual([
    'given-up RefundRequested',
    'given-up ReturnRequested',
    'half RefundRequested',
    'half RefundRequested',
    'half ReturnRequested',
    'lost RefundRequested',
    'lost ReturnRequested',
    'refunded PaymentReturned',
    'refunded RefundRequested',
    'unmailed CaptureRequested',
    'waiting CaptureRequested',
  ]);

  const repaired = await positions.readLosses();
  await positions.addLoss(topic);
  const isCurrent = vi.spyOn(watch, 'isCurrent').mockResolvedValueOnce(false);
  await repair();
  expect(isCurrent).toHaveBeenCalledTimes(2);
  expect(await positions.readLosses()).toMatchObject([
    ...repaired,
    { repairedAt: expect.any(Date), rejectedOrders: 0 },
  ]);
});
