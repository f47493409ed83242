/** A real PostgreSQL database with one event for a test file, and helpers that create events. */
import { randomUUID } from 'node:crypto';
import {
  reservationCancelledEvents,
  reservationCreatedEvents,
  orderIdOf,
  type PlacedOrder,
  type ReservationEvent,
} from '@seatlog/booking';
import { parseEvent } from '@seatlog/event-files';
import { migrate, seedEvent } from '@seatlog/provisioning';
import type { EventDefinition } from '@seatlog/seating-plans/definitions';
import { testServices } from '@seatlog/test-services';
import { sql } from 'kysely';
import pg from 'pg';
import { openDatabase, type BookingDatabase } from '../connection/database.ts';
import { isConflict } from '../connection/database-error.ts';
import { applyReservationEvents, type AppliedEvents } from '../orders/apply-reservation-events.ts';

export const EVENT = 'gala';
/** In the past, so that the clock of the database never passes it. */
export const NOW = 1_700_000_000_000;
/** Price of each seat. */
export const PRICE = 4500;

export interface DatabaseFixture extends AsyncDisposable {
  readonly database: BookingDatabase;
  readonly url: string;
  /** Deletes all orders and reservations, and keeps the event. */
  reset(): Promise<void>;
  apply(...events: readonly ReservationEvent[]): Promise<AppliedEvents>;
  /** Makes every write of a row that meets the SQL condition fail, until the returned function is called. */
  refuse(table: string, condition: string): Promise<() => Promise<unknown>>;
}

export async function databaseFixture(): Promise<DatabaseFixture> {
  const services = await testServices({
    template: {
      name: 'booking-database',
      prepare: async (url) => {
        await migrate(url);
      },
    },
  });
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test', poolSize: 8 });
  // Most tests publish records without a relay, which would otherwise look like a restore.
  await sql`UPDATE recovery SET published_until = NULL`.execute(database);
  await seedEvent(database, {
    eventId: EVENT,
    name: 'Spring Gala',
    startsAt: new Date(NOW),
    currency: 'EUR',
    sections: [{ name: 'A', rows: 10, seatsPerRow: 50, price: PRICE }],
  });
  return {
    database,
    url: services.databaseUrl,
    async reset() {
      await sql`TRUNCATE orders, reservations, outbox, inbox, refunds, payments, parked_records`.execute(database);
    },
    apply: (...events) =>
      applyReservationEvents(
        database,
        events.map((event, offset) => ({ event, source: { partition: 0, offset } })),
        { now: NOW },
      ),
    async refuse(table, condition) {
      const alter = (change: string) => sql.raw(`ALTER TABLE ${table} ${change}`).execute(database);
      await alter(`ADD CONSTRAINT refused CHECK (NOT (${condition})) NOT VALID`);
      return () => alter('DROP CONSTRAINT refused');
    },
    async [Symbol.asyncDispose]() {
      await database.destroy();
      await services.stop();
    },
  };
}

/**
 * Copies all tables, and returns a function that puts their rows back in one transaction. To the services, that is a
 * restored backup. The tables in `except` keep their rows.
 */
export async function backUp(url: string, except: readonly string[] = []): Promise<() => Promise<void>> {
  const copy = `backup_${randomUUID().replaceAll('-', '')}`;
  const run = async (work: (client: pg.Client) => Promise<unknown>): Promise<void> => {
    const client = new pg.Client(url);
    // A round can kill the server during a backup. The statement reports that.
    client.on('error', () => undefined);
    await client.connect();
    try {
      await work(client);
    } finally {
      await client.end();
    }
  };
  let tables: string[] = [];
  await run(async (client) => {
    const found = await client.query<{ name: string }>(
      'SELECT tablename AS name FROM pg_tables WHERE schemaname = current_schema()',
    );
    tables = found.rows.map(({ name }) => name).filter((name) => !except.includes(name));
    const copies = tables.map((table) => `CREATE TABLE ${copy}.${table} AS TABLE ${table};`);
    await client.query(`BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE SCHEMA ${copy}; ${copies.join('')} COMMIT`);
  });
  const inserts = tables.map((table) => `INSERT INTO ${table} OVERRIDING SYSTEM VALUE TABLE ${copy}.${table};`);
  const restore = `BEGIN; SET LOCAL session_replication_role = replica; TRUNCATE ${tables.join()}; ${inserts.join('')} COMMIT`;
  // Locking all tables can deadlock with a service.
  const attempt = (): Promise<void> =>
    run((client) => client.query(restore)).catch((error: Error) =>
      isConflict(error) ? attempt() : Promise.reject(error),
    );
  return attempt;
}

type Tables = Readonly<Record<string, readonly Readonly<Record<string, unknown>>[]>>;

/** Like `backUp`, but in memory and without locks on tables. It is much faster for a small database that is idle. */
export async function snapshotOf(database: BookingDatabase): Promise<{ tables: Tables; restore(): Promise<unknown> }> {
  const found = await sql<{ name: string }>`
    SELECT tablename AS name FROM pg_tables WHERE schemaname = current_schema()`.execute(database);
  const names = found.rows.map(({ name }) => name);
  const columns = names.map((name) => `to_json(ARRAY(SELECT t FROM ${name} AS t)) AS ${name}`);
  const tables = (await sql.raw<Tables>(`SELECT ${columns.join()}`).execute(database)).rows[0] ?? {};
  const statements = names.map((name) => {
    const rows = `json_populate_recordset(NULL::${name}, ${pg.escapeLiteral(JSON.stringify(tables[name]))})`;
    return `DELETE FROM ${name}; INSERT INTO ${name} OVERRIDING SYSTEM VALUE SELECT * FROM ${rows};`;
  });
  const script = sql.raw(`SET LOCAL session_replication_role = replica; ${statements.join('')}`);
  return { tables, restore: () => database.transaction().execute((transaction) => script.execute(transaction)) };
}

/** An event with one row of seats, of which one is blocked. */
export function eventFile({
  eventId = 'jazz',
  seats = 4,
  blocked = 1,
  price = 10,
  startsAt = '2999-05-01 20:00',
}): EventDefinition {
  const sections = [{ name: 'A', rows: 1, seats, price }];
  const settings = { id: eventId, name: eventId, timeZone: 'UTC', startsAt, currency: 'EUR', sections };
  const bytes = Buffer.from(JSON.stringify({ ...settings, blocked: [`A/1/${blocked}`] }));
  return parseEvent({ name: 'event.json', bytes }, (name) => ({ name, bytes }));
}

/** Makes every insert, update and delete of a row of these tables take this long, until the returned function is called. */
export async function slowDown(
  database: BookingDatabase,
  tables: readonly string[],
  msPerRow: number,
): Promise<() => Promise<unknown>> {
  const triggers = tables.map(
    (table) =>
      `CREATE TRIGGER slowly AFTER INSERT OR UPDATE OR DELETE ON ${table} FOR EACH ROW EXECUTE FUNCTION slowly();`,
  );
  const body = `BEGIN PERFORM pg_sleep(${msPerRow / 1000}); RETURN NULL; END`;
  await sql
    .raw(`CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS '${body}'; ${triggers.join('')}`)
    .execute(database);
  return () => sql`DROP FUNCTION slowly CASCADE`.execute(database);
}

export function seat(number: number): string {
  return `${EVENT}:A-${Math.floor((number - 1) / 50) + 1}-${((number - 1) % 50) + 1}`;
}

/** Returns an order of these seats, all with the same epoch. */
export function orderOf(userId: string, epoch: number, ...numbers: readonly number[]): PlacedOrder {
  const seats = numbers.map((number) => ({ seatId: seat(number), epoch, amount: PRICE }));
  const idempotencyKey = `${epoch}-${numbers.join('-')}`;
  const orderId = orderIdOf({ sessionId: userId, eventId: EVENT, idempotencyKey });
  return { orderId, eventId: EVENT, userId, currency: 'EUR', seats };
}

export function created(order: PlacedOrder): ReservationEvent[] {
  const payment = { paymentReference: `pay-${order.userId}`, lockedUntil: NOW + 60_000, occurredAt: NOW };
  return reservationCreatedEvents(order, payment);
}

export function cancelled(order: PlacedOrder): ReservationEvent[] {
  return reservationCancelledEvents(order, NOW + 1000);
}

export { until } from '@seatlog/test-services';
