/**
 * Random histories of a shop, with backups, restores and lost stores. The consumers are the real ones, on a real PostgreSQL,
 * Redis and broker. The test hands them their records and commits for them, so a seed decides which partition is behind.
 *
 * A fault must change nothing: the rows and the seat locks after the recovery equal those before the fault, nobody is told
 * anything new, and each buyer has paid for their seats. Every history therefore ends as it would without its faults. The
 * losses that docs/recovery.md lists are left out: the outbox is empty at a fault, and the backup has the records that the
 * brokers lose. Only the last step may restore an older backup, and the seats of its lost orders must stay sold.
 *
 * RESTORE_SEEDS is a number of seeds, or a range such as 7-7.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  eventIdOf,
  paymentEvents,
  type PlacedOrder,
  planSettlement,
  type ReservationEvent,
  refundEvents,
  reservationCancelledEvents,
  reservationCreatedEvents,
  reservationEvents,
  reservationIdOf,
  seatReturnedEvents,
  shopChanges,
} from '@seatlog/booking';
import {
  applyEventDefinitions,
  CatalogueRepository,
  ContactRepository,
  DeadLetterRepository,
  OrderRepository,
  PaymentRepository,
  PositionRepository,
  StoredPositions,
  TicketRepository,
} from '@seatlog/booking-database';
import { type DatabaseFixture, databaseFixture, eventFile, snapshotOf } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { InProcessGateway, MemoryLedger } from '@seatlog/payments';
import { SeededRandom } from '@seatlog/runtime/testing';
import { connectRedis, type RedisClient, SeatLock } from '@seatlog/seat-lock';
import { createLogger, Registry } from '@seatlog/service';
import { testServices } from '@seatlog/test-services';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { DuePaymentsService } from '../../fulfilment/src/payments/due-payments.service.ts';
import { settlePayment } from '../../fulfilment/src/payments/settle-payment.ts';
import { SeatEndingMetrics } from '../../fulfilment/src/seat-endings/seat-ending-metrics.ts';
import { SeatEndingService } from '../../fulfilment/src/seat-endings/seat-ending.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { reservationPosition, type ReservationPosition } from './reservation-position.ts';
import { ReservationService } from './reservation.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { ShopChangesService } from './shop-changes.service.ts';

const STEPS = 60;
const [from, to] = (process.env['RESTORE_SEEDS'] ?? '8').split('-').map(Number) as [number, number?];
const SEEDS = Array.from({ length: to === undefined ? from : to - from + 1 }, (_, at) => (to ? from : 1) + at);

const TOPICS = {
  'db-writer': reservationEvents,
  'refund-notifier': refundEvents,
  'shop-changes': shopChanges,
  payments: paymentEvents,
};
type Group = keyof typeof TOPICS;
const LANES = (Object.keys(TOPICS) as Group[]).flatMap((group) =>
  (group === 'db-writer' ? [0, 1, 2] : [0]).map((partition) => ({ group, partition, topic: TOPICS[group].name })),
);
/** The records of each lane, and how many of them its group has committed. */
type Log = { records: { key: string; value: string; timestamp: number }[]; committed: number }[];
const emptyLog = (): Log => LANES.map(() => ({ records: [], committed: 0 }));

const configuration = { PARTITION_KEY: 'seat', CONSUMER_GROUP: 'db-writer', BATCH_INTERVAL_MS: 0 } as never;

const resources = new AsyncDisposableStack();
let fixture: DatabaseFixture;
let redis: RedisClient;
let seatLock: SeatLock;
let reset: () => Promise<unknown>;
beforeAll(async () => {
  fixture = resources.use(await databaseFixture());
  const { redisUrl: url } = resources.adopt(await testServices(), (services) => services.stop());
  const options = { url, clientName: 'test', lockTtlMs: 1, commandTimeoutMs: 60_000 };
  redis = resources.adopt(await connectRedis(options), (each) => each.disconnect());
  seatLock = resources.adopt(await SeatLock.connect(options), (each) => each.close());
  await fixture.database.deleteFrom('seats').execute();
  reset = (await snapshotOf(fixture.database)).restore;
});
afterAll(() => resources.disposeAsync());

/** Clusters with the same seed give their topics the same ids, so one can be an older copy of another. */
async function startBrokers(seed: number, log: Log) {
  const topics = Object.values(TOPICS).map(({ name }) => ({ name, partitions: name === 'reservation-events' ? 3 : 1 }));
  const cluster = await createTestCluster({ seed, topics, brokerConfig: { 'offsets.topic.num.partitions': '1' } });
  const client = createClient(cluster.clientOptions);
  const [producer, admin] = [client.producer(), client.admin()];
  const send = (lane: number, record: Log[number]['records'][number]) =>
    producer.send({ topic: LANES[lane]!.topic, partition: LANES[lane]!.partition, ...record });
  const commit = (lane: number) => {
    const { group, topic, partition } = LANES[lane]!;
    return admin.commitOffsets(group, [{ topic, partition, offset: log[lane]!.committed }]);
  };
  for (const [lane, { records, committed }] of log.entries()) {
    await Promise.all(records.map((record) => send(lane, record)));
    if (committed > 0) await commit(lane);
  }
  return { seed, log, client, send, commit, close: () => client.close().then(() => cluster.close()) };
}

/** The consumers of a worker, and those of fulfilment for refunds and payments. */
function startServices(client: ReturnType<typeof createClient>, errors: string[]) {
  const { database } = fixture;
  const destination = { write: (line: string) => void (/cannot|closed/.test(line) && errors.push(line)) };
  const logger = createLogger({ service: 'test', level: 'warn', destination });
  const positions = new StoredPositions(new PositionRepository(database), new Registry(), logger);
  const create = vi.spyOn(positions, 'create');
  const changes = new ShopChangesService(positions, client);
  const seatLocks = new SeatLockSyncService(seatLock, new CatalogueRepository(database), logger);
  const position = reservationPosition.useFactory(positions, client, changes, seatLocks, configuration);
  const worker = new ReservationService(
    new DeadLetterRepository(database),
    new OrderRepository(database),
    position as ReservationPosition,
    seatLocks,
    {} as never,
    new ReservationMetrics(new Registry(), {} as never),
    configuration,
    logger,
  );
  const metrics = new SeatEndingMetrics(new Registry());
  const settings = { CONSUMER_GROUP: 'refund-notifier' };
  const endings = new SeatEndingService(positions, client, {} as never, metrics, settings, logger);
  const payments = new DuePaymentsService(positions, client, { wake() {} } as never);
  const context = () => ({ signal: AbortSignal.timeout(60_000) }) as never;
  const handlers: Record<Group, (records: never) => Promise<unknown>> = {
    'db-writer': (records) => worker.apply(records, context()),
    'shop-changes': (records) => changes.apply(records, context()),
    'refund-notifier': (records) => endings.recordNotices(records, context()),
    payments: (records) => payments.record(records, context()),
  };
  return { handlers, positions: create.mock.results.map(({ value }) => value as ReservationPosition) };
}

async function runHistory(seed: number, steps: string[]): Promise<void> {
  await Promise.all([reset(), redis.flushdb()]);
  const { database } = fixture;
  const [orders, tickets] = [new OrderRepository(database), new TicketRepository(database)];
  const [catalogue, payments] = [new CatalogueRepository(database), new PaymentRepository(database)];
  const provider = new InProcessGateway(new MemoryLedger());
  const random = new SeededRandom(seed);
  const pick = <T>(items: readonly T[]): T | undefined => items[random.below(items.length || 1)];
  const errors: string[] = [];
  let brokers = await startBrokers(1, emptyLog());
  await using _ = { [Symbol.asyncDispose]: () => brokers.close() };
  let services = startServices(brokers.client, errors);
  const backups = [await snapshotOf(database)];
  /** The index of the first backup that the log reaches back to. */
  let firstUsable = 0;
  let copy = emptyLog();
  let epoch = 0;
  const files = new Map<string, ReturnType<typeof eventFile>>();
  const placed: PlacedOrder[] = [];
  /** The payments at the provider, by order id. */
  const references = new Map<string, string>();
  /** What the outbox has said about money. */
  const told = new Set<string>();

  async function publish(topic: string, key: string, payload: object): Promise<void> {
    const partition = topic === reservationEvents.name ? Number(key.at(-1)) % 3 : 0;
    const lane = LANES.findIndex((each) => each.topic === topic && each.partition === partition);
    if (lane < 0) return;
    const record = { key, value: JSON.stringify(payload), timestamp: Date.now() };
    brokers.log[lane]!.records.push(record);
    await brokers.send(lane, record);
  }
  async function request(events: readonly ReservationEvent[]): Promise<void> {
    for (const event of events) await publish(reservationEvents.name, event.seatId, event);
  }
  async function relay(): Promise<void> {
    const rows = await database.deleteFrom('outbox').returningAll().execute();
    for (const { topic, record_key, payload } of rows.toSorted((a, b) => a.id - b.id)) {
      const { type, orderId, seatId, reason, price } = payload as Record<string, unknown>;
      if (type === 'CaptureRequested' || type === 'RefundRequested')
        told.add(JSON.stringify([type, orderId, seatId, reason, price]));
      await publish(topic, record_key, payload);
    }
  }
  async function consume(...lanes: readonly number[]): Promise<void> {
    for (const lane of lanes) {
      const [{ group, topic, partition }, log] = [LANES[lane]!, brokers.log[lane]!];
      const records = log.records.map(({ key, value, timestamp }, offset) => {
        const bytes = { keyBytes: Buffer.from(key), valueBytes: Buffer.from(value) };
        return { topic, partition, offset, timestamp, headers: [], value: JSON.parse(value), ...bytes };
      });
      if (log.committed === records.length) continue;
      await services.handlers[group](records.slice(log.committed) as never);
      log.committed = records.length;
      await brokers.commit(lane);
    }
  }
  const shuffled = <T>(items: readonly T[]): T[] =>
    items
      .map((item) => ({ item, rank: random.below(1000) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  const decideAll = () => consume(...shuffled([0, 1, 2]));
  const liveTickets = () =>
    database.selectFrom('reservations').selectAll().where('status', '=', 'CONFIRMED').orderBy('id').execute();
  const liveOrder = async () => {
    const ticket = pick(await liveTickets());
    return placed.find(({ orderId }) => orderId === ticket?.order_id) ?? pick(placed);
  };

  /** Captures, cancels and refunds. */
  async function settle(): Promise<void> {
    for (;;) {
      const claimed = await payments.claimPayments({ limit: 100, leaseMs: 60_000, ownClaims: [] });
      if (claimed.length === 0) return;
      const planned = claimed.map((each) => ({
        ...each,
        payment: planSettlement(each.payment, each.order, Date.now()),
      }));
      await payments.savePayments(await Promise.all(planned.map((each) => settlePayment(each, provider))), 'seat');
    }
  }
  /** Reconciles Redis with the database, as the booking API does. Returns the reservation ids of the sold seats. */
  async function readSold(): Promise<string[]> {
    const sold: string[] = [];
    const all = new Set(placed.flatMap(({ seats }) => seats.map(({ seatId }) => seatId)));
    for (const [eventId, seatIds] of Map.groupBy(all, eventIdOf)) {
      await seatLock.reconcile(eventId, seatIds, catalogue);
      for (const seat of await seatLock.readSeats(seatIds)) if (seat.state === 'SOLD') sold.push(seat.reservationId);
    }
    return sold;
  }
  async function expectRightMoney(): Promise<void> {
    const live = await liveTickets();
    for (const { id, status } of await database.selectFrom('orders').select(['id', 'status']).execute()) {
      const reference = references.get(id);
      if (reference === undefined) continue;
      const { status: atProvider, capturedAmount, refunds } = (await provider.find({ reference }))!;
      const paid = refunds.reduce((rest, { amount }) => rest - amount, capturedAmount);
      const owed = live.reduce((sum, { order_id, price }) => sum + (order_id === id ? price : 0), 0);
      expect([id, paid, atProvider === 'authorized']).toEqual([
        id,
        status === 'CONFIRMED' ? owed : 0,
        status === 'PENDING',
      ]);
    }
  }
  async function readState() {
    const { tables } = await snapshotOf(database);
    const rows = (table: string, ...columns: readonly string[]) =>
      tables[table]!.map((row) => columns.map((column) => String(row[column])).join(' ')).sort();
    return {
      orders: rows('orders', 'id', 'status', 'reason', 'payment_reference'),
      reservations: rows('reservations', 'order_id', 'seat_id', 'status', 'reason', 'price', 'admitted_at'),
      admissions: rows('admissions', 'reservation_id', 'scan_id', 'gate'),
      undone: rows('undone_admissions', 'reservation_id', 'admitted_at', 'undone_at'),
      events: rows('events', 'id', 'starts_at', 'sale_ends_at', 'refundable_until', 'cancelled_at', 'edition'),
      seats: rows('seats', 'id', 'status', 'price'),
      erased: rows('contacts', 'order_id'),
      sold: await readSold(),
      told: [...told].sort(),
    };
  }
  async function catchUp(): Promise<void> {
    for (const position of shuffled(services.positions)) await position.catchUp();
    for (const { progress } of services.positions) expect(await progress.gaps(), errors.join()).toEqual([]);
  }
  async function survive(fault: () => Promise<unknown>): Promise<void> {
    await relay();
    const before = await readState();
    await fault();
    await catchUp();
    await relay();
    await consume(3, 4, 5);
    await settle();
    await relay();
    expect(await readState()).toEqual(before);
    await expectRightMoney();
  }

  const actions = {
    async applyEvent() {
      const eventId = pick([...files.keys(), `event-${files.size}`])!;
      const seats = 4 + random.below(3);
      const [blocked, price, day] = [1 + random.below(seats), 10 + random.below(2), 1 + random.below(2)];
      const file = eventFile({ eventId, seats, blocked, price, startsAt: `2999-05-0${day} 20:00` });
      const [result] = await applyEventDefinitions(database, [file]);
      if (result?.outcome === 'created' || result?.outcome === 'changed') files.set(eventId, file);
    },
    async cancelEvent() {
      const eventId = pick([...files.keys()])!;
      await orders.cancelEvent(eventId);
      await orders.cancelOrders(await orders.findLiveOrders(eventId), 'EVENT_CANCELLED');
    },
    /** No seat lock filters these orders, so they meet sold, blocked and removed seats. Some lack a record. */
    async order() {
      const eventId = pick([...files.keys(), [...files.keys()].at(-1)])!;
      const hall = await catalogue.readHall(eventId);
      const chosen = shuffled(hall.seats).slice(0, 1 + random.below(3));
      const seats = chosen.map(({ seatId, price }) => ({ seatId, epoch: (epoch += 1), amount: price }));
      const orderId = `00000000-0000-4000-8000-${String(epoch).padStart(12, '0')}`;
      const order = { orderId, eventId, userId: 'ann', currency: 'EUR', seats };
      placed.push(order);
      if (random.below(3) > 0) {
        const amount = seats.reduce((sum, seat) => sum + seat.amount, 0);
        const payment = { ...order, amount, attemptId: orderId, isTestEvent: true, cardToken: 'tok_ok' };
        const authorized = await provider.authorize(payment, new AbortController().signal);
        references.set(orderId, (authorized as { reference: string }).reference);
      }
      const paymentReference = references.get(orderId) ?? 'guest';
      const events = reservationCreatedEvents(order, { paymentReference, lockedUntil: 0, occurredAt: Date.now() });
      await request(events.length > 1 && random.below(8) === 0 ? events.slice(1) : events);
      if (random.below(3) > 0) await decideAll();
    },
    async giveBack() {
      const order = await liveOrder();
      if (order === undefined) return;
      const seatIds = [pick(order.seats)!.seatId];
      const isWhole = random.below(2) === 0;
      await request(
        isWhole ? reservationCancelledEvents(order, Date.now()) : seatReturnedEvents(order, seatIds, Date.now()),
      );
      if (random.below(3) > 0) await decideAll();
    },
    async cancelAsOperator() {
      const order = await liveOrder();
      if (order !== undefined) await orders.cancelOrders([order.orderId], 'OPERATOR');
    },
    async rejectIncomplete() {
      await decideAll();
      const pending = await orders.findPendingOrders({ olderThanMs: -1, limit: 100 });
      await orders.rejectIncompleteOrders(pending, { readUntil: Date.now(), now: Date.now() });
    },
    async admit() {
      const order = await liveOrder();
      if (order === undefined) return;
      const reservationId = reservationIdOf(order.orderId, pick(order.seats)!.seatId);
      await tickets.admit({ eventId: order.eventId, reservationId, scanId: `scan-${steps.length}`, gate: 'North' });
    },
    async undoAdmission() {
      const ticket = pick((await liveTickets()).filter(({ admitted_at }) => admitted_at !== null));
      if (ticket === undefined) return;
      const { event_id: eventId, id: reservationId, admitted_at } = ticket;
      await tickets.undoAdmission({ eventId, reservationId, admittedAt: admitted_at!, gate: null });
    },
    erase: () => new ContactRepository(database).eraseForGood(placed.slice(-1).map(({ orderId }) => orderId)),
    async settle() {
      await relay();
      await consume(5);
      await settle();
    },
    relay,
    consume: () => consume(random.below(LANES.length)),
    backUp: async () => void backups.push(await snapshotOf(database)),
    copyBrokers: async () => void (copy = structuredClone(brokers.log)),
    restore: () =>
      survive(async () => {
        await pick(backups.slice(firstUsable))!.restore();
        if (random.below(2) === 0) services = startServices(brokers.client, errors);
        // An impatient operator, or provisioning.
        if (random.below(3) === 0) await applyEventDefinitions(database, [pick([...files.values()])!]);
      }),
    async restoreAnyBackup() {
      const sold = await readSold();
      await pick(backups)!.restore();
      await catchUp();
      const known = await catalogue.readReservationStatuses(sold);
      expect(await readSold()).toEqual(expect.arrayContaining(sold.filter((id) => !known.has(id))));
    },
    loseRedis: () => survive(() => redis.flushdb()),
    async loseLog() {
      await relay();
      await decideAll();
      await relay();
      await consume(...LANES.keys());
      firstUsable = backups.push(await snapshotOf(database)) - 1;
      const isCopy = random.below(4) > 0;
      if (!isCopy) copy = emptyLog();
      const hasLost = brokers.log.some(({ records }, lane) => !isDeepStrictEqual(records, copy[lane]!.records));
      const countLosses = async () => (await new PositionRepository(database).readLosses()).length;
      const before = await countLosses();
      await survive(async () => {
        await brokers.close();
        brokers = await startBrokers(brokers.seed + Number(!isCopy), structuredClone(copy));
        services = startServices(brokers.client, errors);
      });
      if (hasLost) expect(await countLosses()).toBeGreaterThan(before);
    },
  };
  const weights: Record<keyof typeof actions, number> = {
    applyEvent: 4,
    cancelEvent: 1,
    order: 14,
    giveBack: 7,
    cancelAsOperator: 1,
    rejectIncomplete: 1,
    admit: 7,
    undoAdmission: 4,
    erase: 1,
    settle: 3,
    relay: 2,
    consume: 5,
    backUp: 3,
    copyBrokers: 2,
    restore: 2,
    restoreAnyBackup: 0,
    loseRedis: 1,
    loseLog: 1,
  };
  const lottery = Object.entries(weights).flatMap(([name, weight]) => Array<string>(weight).fill(name));
  const drawn = Array.from({ length: STEPS }, () => pick(lottery)!);
  for (const name of ['applyEvent', ...drawn, 'restore', 'restoreAnyBackup']) {
    steps.push(name);
    await actions[name as keyof typeof actions]();
  }
}

it.each(SEEDS)('T15, T17, T19: a history with restores and lost stores ends as without them, seed %i', async (seed) => {
  const steps: string[] = [];
  await runHistory(seed, steps).catch((error: Error) => {
    error.message += `\nafter ${steps.join(' ')}`;
    throw error;
  });
});
