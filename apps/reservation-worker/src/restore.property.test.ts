// @module-tag long
/**
 * Random histories of a shop, with backups, restores and lost stores. The consumers are the real ones, on a real PostgreSQL,
 * Redis and broker. A seed decides which of them is behind or down, which topic or order the brokers refuse, and at which
 * transaction of a replay the database is backed up or restored once more.
 *
 * - The shop is open as long as nothing was restored, and after a restore only when the database has all published facts.
 * - If the outbox was empty, a fault changes nothing: the rows and the seat locks are as before, and nobody is told anything new.
 * - Each buyer has paid for their seats, nobody gets money twice, and the audit knows the cause of each rejection.
 *
 * The backup has the records that the brokers lose. Only the last step may restore an older one, and the seats of its lost
 * orders must stay sold.
 *
 * RESTORE_SEEDS is a number of seeds, or a range such as 7-7.
 */
import { isDeepStrictEqual } from 'node:util';
import { checkRejections, collectDatabase } from '@seatlog/audit/testing';
import {
  eventIdOf,
  type Payment,
  type PlacedOrder,
  planSettlement,
  type ReservationEvent,
  reservationCancelledEvents,
  reservationCreatedEvents,
  reservationEvents,
  reservationIdOf,
  seatReturnedEvents,
} from '@seatlog/booking';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  DeadLetterRepository,
  OrderRepository,
  PaymentRepository,
  TicketRepository,
} from '@seatlog/booking-database';
import { type DatabaseFixture, databaseFixture, eventFile, snapshotOf } from '@seatlog/booking-database/testing';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { PositionRepository } from '@seatlog/recovery';
import { SeededRandom } from '@seatlog/runtime/testing';
import { connectRedis, type RedisClient, SeatLock } from '@seatlog/seat-lock';
import { testRedis } from '@seatlog/test-services';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { settlePayment } from '../../fulfilment/src/payments/settle-payment.ts';
import { relayOutbox } from './testing/other-services.ts';
import { emptyLog, failingProvider, LANES, startBrokers, startServices } from './testing/stepped-shop.ts';

const STEPS = 50;
const [from, to] = (process.env['RESTORE_SEEDS'] ?? '8').split('-').map(Number) as [number, number?];
const SEEDS = Array.from({ length: to === undefined ? from : to - from + 1 }, (_, at) => (to ? from : 1) + at);

const idOf = (index: number) => `00000000-0000-4000-8000-${String(index).padStart(12, '0')}`;

const resources = new AsyncDisposableStack();
let fixture: DatabaseFixture;
let redis: RedisClient;
let seatLock: SeatLock;
let reset: () => Promise<unknown>;
beforeAll(async () => {
  fixture = resources.use(await databaseFixture());
  const { redisUrl: url } = resources.adopt(await testRedis(), (services) => services.stop());
  const options = { url, clientName: 'test', lockTtlMs: 1, commandTimeoutMs: 60_000 };
  redis = resources.adopt(await connectRedis(options), (each) => each.disconnect());
  seatLock = resources.adopt(await SeatLock.connect(options), (each) => each.close());
  await fixture.database.deleteFrom('seats').execute();
  reset = (await snapshotOf(fixture.database)).restore;
});
afterAll(() => resources.disposeAsync());

async function runHistory(seed: number, steps: string[]): Promise<void> {
  await Promise.all([reset(), redis.flushdb()]);
  const { database } = fixture;
  const [orders, tickets] = [new OrderRepository(database), new TicketRepository(database)];
  const cancellations = new CancellationRepository(database);
  const [catalogue, payments] = [new CatalogueRepository(database), new PaymentRepository(database)];
  const random = new SeededRandom(seed);
  const provider = failingProvider(() => random.below(2) === 0);
  const pick = <T>(items: readonly T[]): T | undefined => items[random.below(items.length || 1)];
  const errors: string[] = [];
  let brokers = await startBrokers(1, emptyLog());
  await using _ = { [Symbol.asyncDispose]: () => brokers.close() };
  /** Runs before each transaction of a consumer. */
  let interrupt = async (): Promise<void> => {};
  const positions = new PositionRepository(database);
  const move = positions.move.bind(positions);
  positions.move = (...parameters) => interrupt().then(() => move(...parameters));
  const start = () => startServices({ database, seatLock }, positions, brokers.client, errors);
  let services = start();
  await relayOutbox(database, services.relay, async () => {});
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
  /** What the operator has paid by bank transfer, by order id. */
  const transfers = new Map<string, number>();
  /** Topics and order ids whose messages stay in the outbox. */
  const refused = new Set<string>();
  /** Groups that get no records. */
  const down = new Set<string>();

  async function publish(topic: string, key: string, payload: object, timestamp = Date.now()): Promise<void> {
    const partition = topic === reservationEvents.name ? Number(key.at(-1)) % 3 : 0;
    const lane = LANES.findIndex((each) => each.topic === topic && each.partition === partition);
    if (lane < 0) return;
    const record = { key, value: JSON.stringify(payload), timestamp };
    brokers.log[lane]!.records.push(record);
    await brokers.send(lane, record);
  }
  async function request(events: readonly ReservationEvent[]): Promise<void> {
    for (const event of events) await publish(reservationEvents.name, event.seatId, event);
  }
  const relay = (): Promise<void> =>
    relayOutbox(
      database,
      services.relay,
      ({ topic, recordKey, payload }, timestamp) => {
        const { type, orderId, seatId, reason, price } = payload as Record<string, unknown>;
        if (type === 'CaptureRequested' || type === 'RefundRequested')
          told.add(JSON.stringify([type, orderId, seatId, reason, price]));
        return publish(topic, recordKey, payload, timestamp);
      },
      ({ topic, payload }) => refused.has(topic) || refused.has((payload as { orderId: string }).orderId),
    );
  /** The values in the log of these types. */
  const published = (...types: readonly string[]) =>
    brokers.log
      .flatMap(({ records }) => records.map(({ value }) => JSON.parse(value)))
      .filter(({ type }) => types.includes(type));
  async function consume(...lanes: readonly number[]): Promise<void> {
    for (const lane of lanes) {
      const [{ group, topic, partition }, log] = [LANES[lane]!, brokers.log[lane]!];
      const records = log.records.map(({ key, value, timestamp }, offset) => {
        const bytes = { keyBytes: Buffer.from(key), valueBytes: Buffer.from(value) };
        return { topic, partition, offset, timestamp, headers: [], value: JSON.parse(value), ...bytes };
      });
      if (log.committed === records.length || down.has(group)) continue;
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
  const decideAll = () => (down.delete('db-writer'), consume(...shuffled([0, 1, 2])));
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
  const readPayments = () => database.selectFrom('payments').selectAll().orderBy('order_id').execute();
  const sumOf = ({ refunds }: Pick<Payment, 'refunds'>, wanted: string) =>
    refunds.reduce((sum, { status, amount, returned = 0 }) => sum + (status === wanted ? amount - returned : 0), 0);
  const readRepaid = async () =>
    new Map(
      (await readPayments())
        .map((each) => [each.order_id, sumOf(each, 'REPAID')] as const)
        .filter(([, sum]) => sum > 0),
    );
  /** The operator leaves those alone whose mark as repaid a restore has lost. */
  const pickFailed = async () =>
    pick(
      (await readPayments()).filter(
        (each) => sumOf(each, 'FAILED') > 0 && sumOf(each, 'REPAID') === (transfers.get(each.order_id) ?? 0),
      ),
    );

  async function expectRightMoney(): Promise<void> {
    const [live, stored] = [await liveTickets(), await readPayments()];
    for (const { id, status } of await database.selectFrom('orders').select(['id', 'status']).execute()) {
      const reference = references.get(id);
      if (reference === undefined) continue;
      const { status: atProvider, capturedAmount, refunds } = (await provider.find({ reference }))!;
      const paid = refunds.reduce((rest, each) => rest - (each.status === 'failed' ? 0 : each.amount), capturedAmount);
      const payment = stored.find(({ order_id }) => order_id === id) ?? { refunds: [] };
      const price = live.reduce((sum, each) => sum + (each.order_id === id ? each.price : 0), 0);
      const owed = sumOf(payment, 'FAILED') + sumOf(payment, 'REPAID') + (status === 'CONFIRMED' ? price : 0);
      expect([id, paid, atProvider === 'authorized']).toEqual([id, owed, status === 'PENDING']);
      expect(paid, `${id} has got money twice`).toBeGreaterThanOrEqual(transfers.get(id) ?? 0);
    }
  }
  async function expectKnownCauses(): Promise<void> {
    const reservationEvents = brokers.log
      .slice(0, 3)
      .flatMap(({ records }, partition) =>
        records.map(({ value }, offset) => ({ partition, offset, value: JSON.parse(value) })),
      );
    const log = { reservationEvents, deadLetters: [], firstOffsets: new Map(), truncatedTopics: new Set() };
    const violations = checkRejections({ database: await collectDatabase(fixture.url), log } as never);
    // The test rejects incomplete orders at once, and not after their timeout.
    expect(violations.map(({ message }) => message).filter((text) => !text.includes('INCOMPLETE'))).toEqual([]);
  }
  /** Returns a function that expects the database to have what is published now. */
  async function notePublished(): Promise<() => Promise<void>> {
    const [before, repaid] = [(await snapshotOf(database)).tables, await readRepaid()];
    const idsOf = (key: string, ...types: readonly string[]) => new Set(published(...types).map((value) => value[key]));
    const [confirmed, givenBack] = [
      idsOf('orderId', 'CaptureRequested'),
      idsOf('orderId', 'ReservationCancelled', 'SeatReturned'),
    ];
    const cancelled = idsOf('eventId', 'EventCancelled');
    const kept = before['orders']!.filter(
      ({ id, event_id, status }) =>
        status === 'CONFIRMED' && confirmed.has(id) && !givenBack.has(id) && !cancelled.has(event_id),
    );
    const [ended, admitted] = [idsOf('reservationId', 'RefundRequested'), idsOf('reservationId', 'TicketAdmitted')];
    const erased = idsOf('orderId', 'ContactErased');
    const marks = [...repaid.keys()].filter(
      (id) => !before['outbox']!.some((row) => row['topic'] === 'shop-changes' && row['record_key'] === id),
    );
    return async () => {
      const { tables } = await snapshotOf(database);
      const column = (table: string, name: string, where = (_row: Record<string, unknown>) => true) =>
        tables[table]!.filter(where).map((row) => row[name]);
      const expectAll = (what: string, found: unknown[], wanted: Iterable<unknown>) =>
        expect(
          [...wanted].filter((id) => !found.includes(id)),
          `the database lacks ${what}`,
        ).toEqual([]);
      expectAll(
        'admissions',
        [...column('admissions', 'reservation_id'), ...column('undone_admissions', 'reservation_id')],
        admitted,
      );
      expectAll('erasures', column('contacts', 'order_id'), erased);
      expectAll(
        'cancellations',
        column('events', 'id', (row) => row['cancelled_at'] !== null),
        cancelled,
      );
      expectAll(
        'confirmations',
        column('orders', 'id', (row) => row['status'] === 'CONFIRMED'),
        kept.map(({ id }) => id),
      );
      expectAll('marks as repaid', [...(await readRepaid()).keys()], marks);
      expect(column('reservations', 'id', (row) => row['status'] === 'CONFIRMED' && ended.has(row['id']))).toEqual([]);
    };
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
      parked: (await new DeadLetterRepository(database).readDeadLetters()).map(({ offset }) => offset),
      repaid: await readRepaid(),
      sold: await readSold(),
      told: [...told].sort(),
    };
  }
  /** A restore takes so long that the evidence of every process expires. */
  async function restore(backup: (typeof backups)[number]): Promise<void> {
    await backup.restore();
    if (random.below(2) === 0) services = start();
    else for (const watch of services.watches) await watch.refresh(0);
  }
  /** Loses the outbox, so later backups belong to a history that the log does not have. */
  async function restoreForGood(): Promise<void> {
    backups.length = firstUsable + 1 + random.below(backups.length - firstUsable);
    await restore(backups.at(-1)!);
  }
  /** The consumers come up one by one. The shop must have all published facts as soon as it is open. */
  async function catchUp(expectPublished = async () => {}): Promise<void> {
    for (let round = 0; round < 8; round += 1) {
      const results: boolean[] = [];
      for (const index of shuffled([...services.positions.keys()])) {
        if (round === 0 && (await services.api.isCurrent())) await expectPublished();
        results.push(await services.positions[index]!.catchUp());
      }
      if (!results.includes(false) && (await services.api.isCurrent())) return expectPublished();
    }
    throw new Error(`the shop stays closed: ${errors.join()}`);
  }
  async function recover(restoreAgain: () => Promise<void>, expectPublished?: () => Promise<void>): Promise<void> {
    let [backUpIn, restoreIn] = [random.below(24), random.below(24)];
    interrupt = async () => {
      if (backUpIn-- === 0) backups.push(await snapshotOf(database));
      if (restoreIn-- === 0) await restoreAgain();
    };
    await catchUp(expectPublished);
    interrupt = async () => {};
  }
  async function finishAll(): Promise<void> {
    refused.clear();
    down.clear();
    await relay();
    await decideAll();
    await relay();
    await consume(...LANES.keys());
    await settle();
    await relay();
    await consume(...LANES.keys());
    await expectRightMoney();
  }
  /** The consumers other than the worker can still be behind at the fault. */
  async function survive(fault: () => Promise<unknown>): Promise<void> {
    refused.clear();
    await relay();
    await decideAll();
    await relay();
    const before = await readState();
    await fault();
    await finishAll();
    expect(await readState()).toEqual(before);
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
      await cancellations.cancelEvent(eventId);
      await cancellations.cancelOrders(await cancellations.findLiveOrders(eventId), 'EVENT_CANCELLED');
    },
    /** No seat lock filters these orders, so they meet sold, blocked and removed seats. Some lack a record. */
    async order(onlySeatId?: string) {
      const eventId = onlySeatId ? eventIdOf(onlySeatId) : pick([...files.keys(), [...files.keys()].at(-1)])!;
      const { seats: all } = await catalogue.readHall(eventId);
      const chosen = shuffled(all.filter(({ seatId }) => seatId === (onlySeatId ?? seatId))).slice(
        0,
        1 + random.below(3),
      );
      if (chosen.length === 0) return;
      const seats = chosen.map(({ seatId, price }) => ({ seatId, epoch: (epoch += 1), amount: price }));
      const orderId = idOf(placed.length);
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
      if (onlySeatId === undefined && !down.has('db-writer') && random.below(3) > 0) await decideAll();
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
      if (order !== undefined) await cancellations.cancelOrders([order.orderId], 'OPERATOR');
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
    /** The brokers refuse a topic, or only the records of one order. */
    refuse: () =>
      void refused.add(
        pick(['refund-events', 'payment-events', 'shop-changes', idOf(placed.length), placed.at(-1)?.orderId])!,
      ),
    stop: () => void down.add(pick(LANES)!.group),
    mend: () => pick([refused, down])!.clear(),
    async settle() {
      await relay();
      await consume(5);
      await settle();
    },
    async retryRefund() {
      const payment = await pickFailed();
      if (payment !== undefined)
        await payments.retryPayment({ orderId: payment.order_id, reference: payment.reference });
    },
    async repay() {
      await actions.settle();
      const payment = await pickFailed();
      if (payment === undefined) return;
      const { order_id: orderId, reference } = payment;
      transfers.set(orderId, (transfers.get(orderId) ?? 0) + sumOf(payment, 'FAILED'));
      await payments.repayPayment({ orderId, reference }, 'by transfer');
      if (random.below(2) === 0) await relay();
    },
    /** A buyer returns the seats of a paid order one by one. */
    async returnInTurn() {
      await actions.order();
      await decideAll();
      const paid = (await liveTickets()).filter(({ order_id }) => references.has(order_id));
      const order = placed.findLast(({ orderId }) => paid.some(({ order_id }) => order_id === orderId));
      for (const { seatId } of order?.seats ?? []) {
        await actions.settle();
        await request(seatReturnedEvents(order!, [seatId], Date.now()));
        await decideAll();
      }
      await actions.repay();
    },
    /** The provider does not find a payment for a while. The operator closes it, and reopens it later. */
    async closePayment() {
      const payment = await pickFailed();
      if (payment === undefined) return;
      const key = { orderId: payment.order_id, reference: payment.reference };
      const notFound = { error_code: 'PAYMENT_UNKNOWN', attempts: 9 } as never;
      await database.updateTable('payments').set(notFound).where('reference', '=', key.reference).execute();
      await payments.closePayment(key, 'unknown');
      await settle();
      await payments.retryPayment(key);
    },
    async resolveDeadLetter() {
      await decideAll();
      await publish(reservationEvents.name, 'garbage0', {});
      await decideAll();
      if (random.below(3) > 0)
        await new DeadLetterRepository(database).resolveDeadLetters('garbage0', { action: 'discard', now: Date.now() });
    },
    /** The organiser blocks a seat whose order waits in the log, and later another buyer gets it. */
    async blockOrderedSeat() {
      const eventId = [...files.keys()].at(-1)!;
      const seat = 2 + random.below(3);
      for (const blocked of [seat, 1]) {
        await actions.order(`${eventId}:A-1-${seat}`);
        await applyEventDefinitions(database, [eventFile({ eventId, seats: 6, blocked })]);
        await decideAll();
      }
    },
    relay,
    consume: () => consume(random.below(LANES.length)),
    backUp: async () => void backups.push(await snapshotOf(database)),
    copyBrokers: async () => void (copy = structuredClone(brokers.log)),
    restore: () =>
      survive(async () => {
        const restoreAny = () => restore(pick(backups.slice(firstUsable))!);
        // A file that differs from its event would be a new change, for example if an earlier restore has lost it.
        const outcomes = await applyEventDefinitions(database, [...files.values()], { dryRun: true });
        const same = outcomes.filter(({ outcome, notes }) => outcome === 'unchanged' && notes.length === 0);
        await restoreAny();
        // An impatient operator, or provisioning.
        if (random.below(3) === 0)
          await applyEventDefinitions(database, [files.get(pick(same)?.eventId ?? '') ?? []].flat());
        await recover(restoreAny);
      }),
    /** Records wait in the log and in the outbox. */
    async restoreAbruptly() {
      if (random.below(4) > 0) await relay();
      const expectPublished = await notePublished();
      await restoreForGood();
      await recover(restoreForGood, expectPublished);
      // Fulfilment finds the payments that have changed at the provider.
      for (const reference of references.values()) await payments.recheckPayment(reference);
      await finishAll();
      await finishAll();
    },
    async restoreAnyBackup() {
      const sold = await readSold();
      await restore(pick(backups)!);
      await catchUp();
      const known = await catalogue.readReservationStatuses(sold);
      expect(await readSold()).toEqual(expect.arrayContaining(sold.filter((id) => !known.has(id))));
    },
    loseRedis: () => survive(() => redis.flushdb()),
    async loseLog() {
      await finishAll();
      firstUsable = backups.push(await snapshotOf(database)) - 1;
      const isCopy = random.below(4) > 0;
      if (!isCopy) copy = emptyLog();
      const hasLost = brokers.log.some(({ records }, lane) => !isDeepStrictEqual(records, copy[lane]!.records));
      const countLosses = async () => (await new PositionRepository(database).readLosses()).length;
      const before = await countLosses();
      await survive(async () => {
        await brokers.close();
        brokers = await startBrokers(brokers.seed + Number(!isCopy), structuredClone(copy));
        services = start();
        await catchUp();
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
    refuse: 4,
    stop: 2,
    mend: 1,
    retryRefund: 1,
    repay: 1,
    returnInTurn: 3,
    closePayment: 1,
    resolveDeadLetter: 1,
    blockOrderedSeat: 3,
    relay: 2,
    consume: 5,
    backUp: 3,
    copyBrokers: 2,
    restore: 1,
    restoreAbruptly: 2,
    restoreAnyBackup: 0,
    loseRedis: 1,
    loseLog: 1,
  };
  const lottery = Object.entries(weights).flatMap(([name, weight]) => Array<string>(weight).fill(name));
  const drawn = Array.from({ length: STEPS }, () => pick(lottery)!);
  for (const name of ['applyEvent', ...drawn, 'restoreAbruptly', 'restore', 'restoreAnyBackup']) {
    steps.push(name);
    if (name.startsWith('restore')) await expectKnownCauses();
    await actions[name as keyof typeof actions]();
    expect(await services.api.isCurrent(), 'the shop is open').toBe(true);
  }
}

it.each(SEEDS)(
  'T15, T17, T19: a history with restores and lost stores keeps what was published, seed %i',
  async (seed) => {
    const steps: string[] = [];
    await runHistory(seed, steps).catch((error: Error) => {
      error.message += `\nafter ${steps.join(' ')}`;
      throw error;
    });
  },
);
