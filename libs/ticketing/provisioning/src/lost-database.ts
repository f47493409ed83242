/**
 * Notices a database that has taken the place of a lost one. The services rebuild it from the log, but the log has no
 * names and e-mail addresses. Nothing is stored about this: a restore brings back the earlier database's date of creation,
 * and so ends the report.
 */
import { reservationEvents } from '@seatlog/booking';
import type { BookingDatabase } from '@seatlog/booking-database';
import { type Admin, KafkaClientError } from '@seatlog/kafka-client';
import { sql } from 'kysely';

const REQUEST = { timeoutMs: 5000 };

interface LostDatabase {
  /** False until provisioning has run. */
  readonly hasTables: boolean;
  readonly problem: string;
  readonly remedy: string;
}

/** Returns null unless the log has orders that are older than the database. `connect` is only called if they may exist. */
export async function findLostDatabase(
  database: BookingDatabase,
  connect: () => Admin | Promise<Admin>,
): Promise<LostDatabase | null> {
  const { createdAt, hasOnlyOwnOrders } = await readOrigin(database);
  if (hasOnlyOwnOrders || !(await hasOrdersBefore(await connect(), createdAt))) return null;
  if (createdAt === null) {
    return {
      hasTables: false,
      problem: "the database has no tables, but the log has orders, so the buyers' names and addresses are missing",
      remedy:
        'check DATABASE_URL; if the database is lost, `seatlog restore FILE` brings them back from a backup; without a backup, run provisioning with REBUILD_DATABASE=true, and the services rebuild the orders from the log',
    };
  }
  const time = createdAt.toISOString();
  return {
    hasTables: true,
    problem: `the database was created at ${time}, but the log has older orders; they are rebuilt from the log, but their buyers' names and addresses are missing`,
    remedy: `\`seatlog restore FILE\` brings them back from a backup taken before ${time}; see docs/recovery.md#if-the-database-is-lost`,
  };
}

export async function hasShopTables(database: BookingDatabase): Promise<boolean> {
  const { rows } = await sql`SELECT WHERE to_regclass('schema_migrations') IS NOT NULL`.execute(database);
  return rows.length > 0;
}

/**
 * `hasOnlyOwnOrders`: the database has got past records without ever replaying the log. Older timestamps in the log then
 * come from a wrong clock, a foreign record, or an earlier sale that a demo has skipped.
 */
async function readOrigin(database: BookingDatabase): Promise<{ createdAt: Date | null; hasOnlyOwnOrders: boolean }> {
  const empty = { createdAt: null, hasOnlyOwnOrders: false };
  if (!(await hasShopTables(database))) return empty;
  const { rows } = await sql<{ createdAt: Date; hasOnlyOwnOrders: boolean }>`
    SELECT (SELECT min(applied_at) FROM schema_migrations) AS "createdAt",
      (EXISTS (SELECT FROM orders) OR EXISTS (SELECT FROM log_positions WHERE consumer = 'reservations' AND next_offset > 0))
        AND cardinality(replays) + cardinality(pending) = 0 AS "hasOnlyOwnOrders"
    FROM recovery`.execute(database);
  return rows[0] ?? empty;
}

/** Without a time, any order counts. */
async function hasOrdersBefore(admin: Admin, time: Date | null): Promise<boolean> {
  const topic = reservationEvents.name;
  const [described] = await admin.describeTopics([topic], REQUEST).catch((error: unknown) => {
    if (error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
    throw error;
  });
  if (described === undefined) return false;
  const partitions = described.partitions.map(({ partition }) => ({ topic, partition }));
  // The ends come first, so that an order which arrives meanwhile does not count.
  const ends = await admin.listOffsets(partitions, 'latest', REQUEST);
  const starts = await admin.listOffsets(partitions, 'earliest', REQUEST);
  const firstNewer = time === null ? [] : await admin.listOffsets(partitions, time.getTime(), REQUEST);
  return starts.some(({ offset }, index) => (offset ?? 0) < (firstNewer[index]?.offset ?? ends[index]?.offset ?? 0));
}
