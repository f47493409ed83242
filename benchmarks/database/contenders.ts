/** Three ways to insert the same reservations. Each has its own connection and runs one transaction per call. */
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { openDatabase, writeLedger } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import pg from 'pg';
import { from as copyFrom } from 'pg-copy-streams';
import { toLedgerChanges, type InsertedReservation } from './rows.ts';

export type ContenderName = 'unnest' | 'copy' | 'singles';

export interface Contender extends AsyncDisposable {
  readonly name: ContenderName;
  readonly serverProcessId: number;
  insert(rows: readonly InsertedReservation[]): Promise<void>;
}

const COLUMNS =
  'id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency, occurred_at, ' +
  'source_partition, source_offset, ended_at';

/** Uses the statement of the reservation worker. */
export async function unnest(url: string): Promise<Contender> {
  const applicationName = 'benchmark-unnest';
  const database = openDatabase({ url, applicationName, poolSize: 1 });
  await database.selectFrom('events').select('id').execute();
  return {
    name: 'unnest',
    serverProcessId: await findServerProcess(url, applicationName),
    insert: (rows) =>
      database
        .transaction()
        .setIsolationLevel('read committed')
        .execute((transaction) => writeLedger(transaction, toLedgerChanges({ insertedReservations: rows }), 'seat')),
    [Symbol.asyncDispose]: () => database.destroy(),
  };
}

export async function copy(url: string): Promise<Contender> {
  const client = await openClient(url, 'benchmark-copy');
  return {
    name: 'copy',
    serverProcessId: await findServerProcess(url, 'benchmark-copy'),
    insert: async (rows) => {
      const lines = rows.map(
        (row) =>
          `${toFields(row)
            .map((field) => (field === null ? '\\N' : String(field)))
            .join('\t')}\n`,
      );
      const target = client.query(copyFrom(`COPY reservations (${COLUMNS}) FROM STDIN`));
      await pipeline(Readable.from([Buffer.from(lines.join(''))]), target);
    },
    [Symbol.asyncDispose]: () => client.end(),
  };
}

export async function singles(url: string): Promise<Contender> {
  const client = await openClient(url, 'benchmark-singles');
  const placeholders = Array.from({ length: COLUMNS.split(',').length }, (_, index) => `$${index + 1}`);
  const text = `INSERT INTO reservations (${COLUMNS}) VALUES (${placeholders.join(', ')})`;
  return {
    name: 'singles',
    serverProcessId: await findServerProcess(url, 'benchmark-singles'),
    insert: async (rows) => {
      await client.query('BEGIN');
      for (const row of rows) await client.query({ name: 'insert', text, values: toFields(row) });
      await client.query('COMMIT');
    },
    [Symbol.asyncDispose]: () => client.end(),
  };
}

function toFields(row: InsertedReservation): (string | number | null)[] {
  return [
    row.reservationId,
    row.orderId,
    row.eventId,
    row.seatId,
    row.userId,
    row.epoch,
    row.status,
    row.reason,
    row.price.amount,
    row.price.currency,
    new Date(row.occurredAt).toISOString(),
    row.source?.partition ?? null,
    row.source?.offset ?? null,
    null,
  ];
}

async function openClient(url: string, applicationName: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: url, application_name: applicationName });
  await client.connect();
  return client;
}

async function findServerProcess(url: string, applicationName: string): Promise<number> {
  const { rows } = await query(url, 'SELECT pid FROM pg_stat_activity WHERE application_name = $1', [applicationName]);
  if (rows[0] === undefined) throw new Error(`no PostgreSQL process found for ${applicationName}`);
  return Number(rows[0]['pid']);
}
