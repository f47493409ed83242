// @module-tag long
/** The worker with a real database that is slow, or behind the log. The test is the booking API. */
import { ConsoleLogger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type ReservationEvent, reservationEvents, seatReturnedEvents } from '@seatlog/booking';
import { CatalogueRepository, DeadLetterRepository, openDatabase, OrderRepository } from '@seatlog/booking-database';
import {
  backUp,
  cancelled,
  created,
  databaseFixture,
  eventFile,
  NOW,
  orderOf,
  seat,
  slowDown,
  until,
} from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { gapsOf, GroupOffsets, PositionRepository, RestoreWatch, StoredPositions, workersOf } from '@seatlog/recovery';
import { createLogger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { expect, it } from 'vitest';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { ParkedKeysService } from './parked-keys.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { reservationPosition } from './reservation-position.ts';
import { ReservationService } from './reservation.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { SpeedReportService } from './speed-report.service.ts';
import { ShopChangesService } from './shop-changes.service.ts';
import { relayOutbox, startFulfilment } from './testing/other-services.ts';

const GROUP = 'db-writer';
const topic = reservationEvents.name;
const configuration = { PARTITION_KEY: 'seat', CONSUMER_GROUP: GROUP };

async function startSale(statementTimeoutMs = 10_000) {
  const resources = new AsyncDisposableStack();
  const fixture = resources.use(await databaseFixture());
  const cluster = resources.use(
    await createTestCluster({
      topics: [
        { name: topic, partitions: 2 },
        ...[`${topic}.dlq`, 'refund-events', 'payment-events', 'shop-changes'].map((name) => ({ name })),
      ],
    }),
  );
  const client = resources.use(createClient(cluster.clientOptions));
  const producer = client.producer();
  const log: string[] = [];
  const logger = createLogger({
    service: 'test',
    level: 'warn',
    destination: { write: (line) => void log.push(line) },
  });
  const watch = () => new RestoreWatch(new PositionRepository(fixture.database), client, [workersOf(GROUP)]);
  const fulfilment = startFulfilment(new PositionRepository(fixture.database), client, logger);
  fulfilment.positions.onApplicationBootstrap();
  resources.defer(() => fulfilment.positions.onModuleDestroy());
  let timestamp = Date.now();
  const sale = {
    ...fixture,
    client,
    log,
    async startWorker() {
      const database = openDatabase({ url: fixture.url, applicationName: 'worker', statementTimeoutMs });
      const ownWatch = new RestoreWatch(new PositionRepository(database), client, []);
      const app = await Test.createTestingModule({
        imports: [
          KafkaModule.forRoot({
            client: cluster.clientOptions,
            consumer: { groupId: GROUP, heartbeatIntervalMs: 100 },
          }),
        ],
        providers: [
          ReservationService,
          ParkedKeysService,
          { provide: SpeedReportService, useValue: { add: () => {} } },
          ShopChangesService,
          reservationPosition,
          GroupOffsetsService,
          ReservationMetrics,
          Registry,
          ...[CatalogueRepository, DeadLetterRepository, OrderRepository].map((provide) => ({
            provide,
            useValue: new provide(database),
          })),
          { provide: RestoreWatch, useValue: ownWatch },
          {
            provide: StoredPositions,
            useValue: new StoredPositions(new PositionRepository(database), ownWatch, new Registry(), logger),
          },
          { provide: SeatLockSyncService, useValue: { updateSeats: async () => {} } },
          { provide: CONFIGURATION, useValue: configuration },
          { provide: LOGGER, useValue: logger },
        ],
      })
        .setLogger(new ConsoleLogger({ logLevels: [] }))
        .compile();
      await app.init();
      let stopped: Promise<void> | undefined;
      const stop = () => (stopped ??= app.close().then(() => database.destroy()));
      resources.defer(stop);
      return stop;
    },
    /** Odd seats are in partition 1. */
    async write(...events: readonly (ReservationEvent | string)[]) {
      for (const event of events) {
        const isText = typeof event === 'string';
        const partition = isText ? 0 : Number(event.seatId.at(-1)) % 2;
        const value = isText ? event : JSON.stringify(event);
        await producer.send({
          topic,
          partition,
          key: isText ? event : event.seatId,
          value,
          timestamp: (timestamp += 1),
        });
      }
    },
    committed: () =>
      until(async () =>
        (await new GroupOffsets(client, GROUP).readLog()).partitions.every(
          ({ committed, end }) => (committed ?? 0) === end,
        ),
      ),
    async process(...events: readonly (ReservationEvent | string)[]) {
      await sale.write(...events);
      await sale.committed();
    },
    /** Publishes the outcomes and the changes in the outbox. */
    relay: () =>
      relayOutbox(fixture.database, watch(), ({ topic: name, recordKey: key, payload }, time) =>
        producer.send({
          topic: name,
          key,
          value: JSON.stringify(payload),
          timestamp: time,
          headers: { 'message-id': key },
        }),
      ),
    changesKnown: () =>
      until(async () => (await client.admin().fetchOffsets('shop-changes')).some(({ offset }) => offset! > 0)),
    gaps: () =>
      watch()
        .inspect()
        .then(({ stored, evidence }) => gapsOf(stored, evidence).get('reservations')),
    caughtUp: () => until(() => watch().isCurrent()),
    rows: async () => ({
      orders: await fixture.database.selectFrom('orders').select(['id', 'status', 'reason']).orderBy('id').execute(),
      reservations: await fixture.database
        .selectFrom('reservations')
        .select(['id', 'status', 'reason'])
        .orderBy('id')
        .execute(),
      parked: await fixture.database.selectFrom('parked_records').select(['record_offset', 'code']).execute(),
    }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
  await sale.relay();
  return sale;
}

it.each(['stopped', 'running'])(
  'T15: brings a database to the same state that was restored while the worker was %s',
  async (state) => {
    await using sale = await startSale();
    const stop = await sale.startWorker();
    const [refunded, family, incomplete] = [orderOf('ann', 1, 1), orderOf('bob', 1, 2, 3), orderOf('cy', 1, 4, 5)];
    await sale.process(...created(refunded));
    await sale.database.updateTable('seats').set({ status: 'BLOCKED' }).where('id', '=', seat(6)).execute();
    const restore = await backUp(sale.url);

    await sale.database.updateTable('seats').set({ status: 'ON_SALE' }).execute();
    await sale.process(...cancelled(refunded), ...created(family), ...created(orderOf('di', 1, 6)), '{');
    // Partition by partition, this return would come before the other seat of its order.
    await sale.process(...seatReturnedEvents(family, [seat(2)], NOW), ...created(incomplete).slice(0, 1));
    await new OrderRepository(sale.database).rejectIncompleteOrders([incomplete.orderId], {
      readUntil: NOW,
      now: NOW,
    });
    await sale.process(...created(orderOf('ed', 2, 4)).map((event) => ({ ...event, occurredAt: NOW + 130_000 })));
    const before = await sale.rows();
    expect(before.orders.map(({ status }) => status).toSorted()).toEqual([
      'CANCELLED',
      'CONFIRMED',
      'CONFIRMED',
      'CONFIRMED',
      'REJECTED',
    ]);

    await sale.relay();
    if (state === 'stopped') await stop();
    await restore();
    if (state === 'stopped') {
      expect(await sale.gaps()).toHaveLength(2);
      await Promise.all([sale.startWorker(), sale.startWorker()]);
    }
    await sale.caughtUp();
    expect(await sale.rows()).toEqual(before);
  },
);

it('T15: replays the earlier buyer of a seat before it applies a new one', async () => {
  await using sale = await startSale();
  await sale.startWorker();
  await sale.process(...created(orderOf('ann', 1, 3)));
  const restore = await backUp(sale.url);
  const [first, second] = [orderOf('bob', 1, 1), orderOf('cy', 2, 1)];
  await sale.process(...created(first));
  await restore();
  await sale.process(...created(second));
  const { orders } = await sale.rows();
  expect(orders).toContainEqual({ id: first.orderId, status: 'CONFIRMED', reason: null });
  expect(orders).toContainEqual({ id: second.orderId, status: 'REJECTED', reason: 'SEAT_SOLD' });
});

it('T15: applies nothing and says what to do if the log does not reach back to the backup', async () => {
  await using sale = await startSale();
  const stop = await sale.startWorker();
  await sale.process(...created(orderOf('ann', 1, 1)));
  const restore = await backUp(sale.url);
  await sale.process(...created(orderOf('bob', 1, 3)));
  await stop();
  await restore();
  await sale.client.admin().deleteRecords([{ topic, partition: 1, offset: 2 }]);
  await sale.write(...created(orderOf('cy', 2, 3)), ...created(orderOf('di', 1, 2)));
  await sale.startWorker();
  await expect.poll(() => sale.log.join()).toMatch(/lacks 1 records.*newer backup.*seatlog recover/);
  expect(await sale.gaps()).toEqual([{ partition: 1, from: 1, until: 2, deleted: 1 }]);
  expect((await sale.rows()).orders).toHaveLength(1);
});

it.each(['stopped', 'running'])(
  'T19: gets an event back before it decides the first order for it, although no order is missing (worker %s)',
  async (state) => {
    await using sale = await startSale();
    const stop = await sale.startWorker();
    await sale.process(...created(orderOf('ann', 1, 1)));
    const restore = await backUp(sale.url);
    if (state === 'stopped') await stop();
    await applyEventDefinitions(sale.database, [eventFile({})]);
    await sale.relay();
    if (state === 'running') await sale.changesKnown();
    await restore();
    const seats = [{ seatId: 'jazz:A-1-2', epoch: 1, amount: 1000 }];
    await sale.write(...created({ ...orderOf('bob', 1, 2), eventId: 'jazz', seats }));
    if (state === 'stopped') await sale.startWorker();
    await sale.committed();
    expect((await sale.rows()).orders.map(({ status }) => status)).toEqual(['CONFIRMED', 'CONFIRMED']);
  },
);

it('T7: parks a change that cannot be decoded', async () => {
  await using sale = await startSale();
  await sale.client.producer().send({ topic: 'shop-changes', value: '{' });
  await sale.startWorker();
  await sale.changesKnown();
  expect((await sale.rows()).parked).toMatchObject([{ code: 'DECODE_FAILED' }]);
});

it('T14: continues after records that were deleted unread, and after the markers of transactions', async () => {
  await using sale = await startSale();
  const stop = await sale.startWorker();
  await sale.process(...created(orderOf('ann', 1, 1)));
  await stop();
  await sale.write(...created(orderOf('bob', 1, 3)));
  await sale.client.admin().deleteRecords([{ topic, partition: 1, offset: 2 }]);
  await sale.startWorker();
  const value = created(orderOf('cy', 1, 5))[0]!;
  await sale.client
    .producer({ transactionalId: 'other' })
    .transaction((transaction) => transaction.send({ topic: reservationEvents, partition: 1, key: seat(5), value }));
  await sale.process(...created(orderOf('di', 1, 7)));
  await sale.caughtUp();
  expect((await sale.rows()).orders).toHaveLength(3);
});

it.each([
  ['a backlog whose rows together exceed the statement timeout', 40, 30],
  ['a row that exceeds it alone', 1, 600],
])('T16: stores %s', async (_, count, msPerRow) => {
  await using sale = await startSale(500);
  await slowDown(sale.database, ['reservations'], msPerRow);
  await sale.write(...Array.from({ length: count }, (_, at) => created(orderOf('ann', 1, at + 1))).flat());
  await sale.startWorker();
  await sale.committed();
  const { orders, parked } = await sale.rows();
  expect([orders.filter(({ status }) => status === 'CONFIRMED').length, parked]).toEqual([count, []]);
});
