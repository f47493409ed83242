import {
  applyReservationEvents,
  type BookingDatabase,
  CatalogueRepository,
  claimOutbox,
  deleteFromOutbox,
  openDatabase,
  recordRefunds,
} from '@seatlog/booking-database';
import { paymentMessageIdOf, refundRequestedSchema } from '@seatlog/booking';
import { migrate, seedEvent } from '@seatlog/provisioning';
import { type TestServices, testServices } from '@seatlog/test-services';
import { connectRedis, PendingContacts, SeatLock, SentMails } from '@seatlog/seat-lock';
import pg from 'pg';
import { beforeEach, describe, expect, it } from 'vitest';
import { audit } from '../audit.ts';
import type { Rule } from '../violation.ts';
import { appliedEvents, EVENT_ID, factsOf, seatIdOf, type Sale } from '../testing/sale.ts';
import { collectLostAddresses } from './address-facts.ts';
import { collectDatabase } from './database-facts.ts';
import { collectLocks } from './lock-facts.ts';

const order = (buyer: number, seats: readonly number[], ignoresLocks = false) =>
  ({ type: 'buy', buyer, seats, ignoresLocks, repeated: true }) as const;

/** Seat 1 is cancelled and sold again. Seat 5 is sold to one buyer, and the request of another is rejected. */
const sale: Sale = {
  seatCount: 6,
  actions: [
    order(1, [1]),
    order(3, [3, 4]),
    { type: 'cancel', order: 0 },
    order(2, [1]),
    order(4, [5]),
    order(6, [5], true),
  ],
  turns: [0, 1, 2],
};
const sampleFacts = factsOf(sale);

async function writeSale(database: BookingDatabase): Promise<void> {
  const sections = [{ name: 'A', rows: 1, seatsPerRow: sale.seatCount, price: 4_500 }];
  const startsAt = new Date('2999-01-01T00:00:00Z');
  await seedEvent(database, { eventId: EVENT_ID, name: 'Gala', startsAt, currency: 'EUR', sections });
  for (const { value, partition, offset } of appliedEvents(sale)) {
    await applyReservationEvents(database, [{ event: value, source: { partition, offset } }], { now: 5_000 });
  }
  const messages = await claimOutbox(database, { claimant: 'test', limit: 100, leaseMs: 60_000 });
  await recordRefunds(
    database,
    'test',
    messages
      .filter(({ topic }) => topic === 'refund-events')
      .map((message) => refundRequestedSchema.parse(message.payload)),
  );
  await deleteFromOutbox(
    database,
    'test',
    messages.map((message) => message.id),
  );
}

/** The command timeout is long enough for a busy machine. */
function seatLock(url: string): Promise<SeatLock> {
  return SeatLock.connect({ url, clientName: 'test', lockTtlMs: 1_000, commandTimeoutMs: 60_000 });
}

describe('facts from the servers', () => {
  let services: TestServices;
  let client: pg.Client;

  beforeEach(async () => {
    services = await testServices({
      template: { name: 'ticketing', prepare: async (url) => void (await migrate(url)) },
    });
    const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
    await writeSale(database);
    const locks = await seatLock(services.redisUrl);
    const seatIds = sampleFacts.database.seatIds;
    await locks.reconcile(EVENT_ID, seatIds, new CatalogueRepository(database));
    await locks.close();
    await database.destroy();
    client = new pg.Client({ connectionString: services.databaseUrl });
    await client.connect();
    return async () => {
      await client.end();
      await services.stop();
    };
  });

  async function found(): Promise<readonly Rule[]> {
    const database = await collectDatabase(services.databaseUrl);
    const locks = await collectLocks(services.redisUrl, database.seatIds);
    const { violations } = audit({ ...sampleFacts, database, locks });
    return [...new Set(violations.map((one) => one.rule))].toSorted();
  }

  it('match the prediction of the domain rules for a correct sale', async () => {
    const database = await collectDatabase(services.databaseUrl);
    const byId = (rows: readonly { readonly reservationId: string }[]): readonly unknown[] =>
      rows.toSorted((a, b) => a.reservationId.localeCompare(b.reservationId));
    const without = sampleFacts.database.reservations.map(
      ({ reservationId, orderId, seatId, userId, epoch, status, reason, price, source, occurredAt }) => ({
        reservationId,
        orderId,
        seatId,
        userId,
        epoch,
        status,
        reason,
        price,
        source,
        occurredAt,
      }),
    );
    expect(byId(database.reservations)).toEqual(byId(without));
    expect(byId(database.refunds)).toEqual(byId(sampleFacts.database.refunds));
    expect(database.seatIds.toSorted()).toEqual(sampleFacts.database.seatIds.toSorted());
    expect(await found()).toEqual([]);
  });

  it('E22: accept a cancellation that was ignored because of an admission, also after that is undone', async () => {
    const order = "(SELECT id FROM orders WHERE user_id = 'buyer-4')";
    const { reservationEvents } = sampleFacts.log;
    const { value, partition } = reservationEvents.find((record) => record.value.userId === 'buyer-4')!;
    const ignored = { partition, offset: 1000, value: { ...value, type: 'ReservationCancelled' } as const };
    const log = { ...sampleFacts.log, reservationEvents: [...reservationEvents, ignored] };
    const isOk = async () => audit({ ...sampleFacts, log, database: await collectDatabase(services.databaseUrl) }).ok;
    expect(await isOk()).toBe(false);
    await client.query(
      `INSERT INTO undone_admissions SELECT id, now(), '' FROM reservations WHERE order_id = ${order}`,
    );
    expect(await isOk()).toBe(true);
  });

  it('T15: show a confirmed order whose address was lost before its mail', async () => {
    const database = await collectDatabase(services.databaseUrl);
    const [stored, pending, mailed] = database.orders.filter(({ status }) => status === 'CONFIRMED');
    const reservationEvents = sampleFacts.log.reservationEvents.map((record) => ({
      ...record,
      value: { ...record.value, hasEmail: true as const },
    }));
    const findLost = (log = { ...sampleFacts.log, reservationEvents }) =>
      collectLostAddresses({ ...services, brokers: '' }, { database, log });
    expect(await findLost()).toEqual([]);
    await client.query("INSERT INTO log_positions (consumer, partition, next_offset) VALUES ('mail', 0, 0)");
    expect(await findLost(sampleFacts.log as never)).toEqual([]);
    const { violations } = audit({ ...sampleFacts, lostAddresses: await findLost() });
    expect(violations).toMatchObject(
      [stored, pending, mailed].map((each) => ({ rule: 'address-lost', ids: [each!.orderId] })),
    );

    const redis = await connectRedis({ url: services.redisUrl, clientName: 'test', commandTimeoutMs: 60_000 });
    await client.query("INSERT INTO contacts (order_id, search_text) VALUES ($1, '')", [stored!.orderId]);
    await new PendingContacts(redis).put(pending!.orderId, { name: null, email: 'ann@example.org' });
    await new SentMails(redis).add(paymentMessageIdOf(mailed!.orderId, mailed!.paymentReference!, 'capture'));
    redis.disconnect();
    expect(await findLost()).toEqual([]);
  });

  it('show a deleted row', async () => {
    await client.query('DELETE FROM reservations WHERE seat_id = $1 AND user_id = $2', [seatIdOf(1), 'buyer-2']);
    expect(await found()).toEqual([
      'accepted-lost',
      'event-without-row',
      'order-inconsistent',
      'payment-unaccounted',
      'redis-differs',
    ]);
  });

  it('show a seat that was sold twice, which requires that the unique index is dropped', async () => {
    const doubled = `INSERT INTO reservations
      SELECT gen_random_uuid(), order_id, event_id, seat_id, user_id, epoch + 1, status, reason, price, currency, occurred_at,
             source_partition, source_offset FROM reservations WHERE seat_id = $1 AND status = 'CONFIRMED'`;
    await expect(client.query(doubled, [seatIdOf(5)])).rejects.toThrow('reservations_one_live_per_seat');
    await client.query('DROP INDEX reservations_one_live_per_seat');
    await client.query(doubled, [seatIdOf(5)]);
    expect(await found()).toContain('double-sold');
  });

  it('show events that were not applied in log order', async () => {
    await client.query(
      `UPDATE reservations AS one SET source_offset = other.source_offset FROM reservations AS other
       WHERE one.seat_id = $1 AND other.seat_id = $1 AND one.id <> other.id`,
      [seatIdOf(5)],
    );
    expect(await found()).toEqual(['order-swapped', 'row-without-event']);
  });

  it('show an unpublished message and a missing refund', async () => {
    await client.query(
      `INSERT INTO outbox (message_id, topic, record_key, payload) VALUES (gen_random_uuid(), 't', 'k', '{}')`,
    );
    await client.query(`DELETE FROM refunds WHERE seat_id = $1`, [seatIdOf(5)]);
    expect(await found()).toEqual(['outbox-not-empty', 'payment-unaccounted', 'refund-missing']);
  });

  it('show a seat that is free in Redis, but sold in PostgreSQL', async () => {
    const locks = await seatLock(services.redisUrl);
    await locks.updateSeats(sampleFacts.database.reservations.map((row) => ({ type: 'freed', ...row })));
    await locks.close();
    expect(await found()).toEqual(['redis-differs']);
  });
});
