/** What the plan of a restore must know about the tables of a shop. The same queries read a backup and the database. */
import { query } from '../backup/query.ts';
import type { Position } from '../positions/gaps.ts';

interface Reservation {
  readonly id: string;
  readonly orderId: string;
  readonly seatId: string;
  readonly isLive: boolean;
}

export interface ShopContents {
  /** `createdAt` tells apart the events of two shops that use the same event file. */
  readonly events: readonly { readonly id: string; readonly createdAt: number }[];
  readonly reservations: readonly Reservation[];
  /** By reservation. */
  readonly admissions: readonly { readonly id: string }[];
  /** By order. */
  readonly contacts: readonly { readonly id: string }[];
  readonly positions: readonly (Position & { readonly consumer: string })[];
  /** Fingerprints of the secrets of the booking APIs, the latest first. */
  readonly secrets: readonly {
    readonly signs: string;
    readonly accepts: readonly string[];
    readonly isRunning: boolean;
  }[];
  /** The role that owns the table of reservations, unless that is missing. */
  readonly owners: readonly { readonly name: string }[];
  /** Those of the shop and those of the operator. */
  readonly triggers: readonly { readonly name: string; readonly table: string }[];
}

const QUERIES: Readonly<Record<keyof ShopContents, string>> = {
  events: 'SELECT id, extract(epoch FROM created_at)::float8 AS "createdAt" FROM events ORDER BY id',
  reservations: `SELECT id, order_id AS "orderId", seat_id AS "seatId", status = 'CONFIRMED' AS "isLive" FROM reservations`,
  admissions: 'SELECT reservation_id AS id FROM admissions',
  contacts: 'SELECT order_id AS id FROM contacts WHERE name IS NOT NULL OR email IS NOT NULL',
  positions: `SELECT consumer, partition, topic_id AS "topicId", next_offset::float8 AS "offset", record_id AS "recordId"
    FROM log_positions`,
  secrets: `SELECT signs, accepts, used_until > now() AS "isRunning" FROM token_secrets WHERE accepts <> '{}'
    ORDER BY used_until DESC`,
  owners: `SELECT tableowner AS name FROM pg_tables WHERE schemaname = current_schema() AND tablename = 'reservations'`,
  triggers: `SELECT tgname AS name, relname AS "table" FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid
    WHERE NOT tgisinternal AND relnamespace = quote_ident(current_schema())::regnamespace`,
};

/** SQLSTATE of a missing table, a missing column, and damaged pages. */
const UNREADABLE = /^(42P01|42703|XX00[12])$/;

/** For psql, which prints each row as a line of JSON. */
export const CONTENTS_SCRIPT: string = Object.entries(QUERIES)
  .map(([part, text]) => `SELECT json_build_array('${part}', found) FROM (${text}) AS found;`)
  .join('\n');

/** Reads the output of `CONTENTS_SCRIPT`. */
export function parseContents(lines: readonly string[]): ShopContents {
  const contents = Object.fromEntries(Object.keys(QUERIES).map((part): [string, unknown[]] => [part, []]));
  for (const line of lines) {
    if (!line.startsWith('[')) continue;
    const [part, row] = JSON.parse(line) as [string, unknown];
    contents[part]?.push(row);
  }
  return contents as unknown as ShopContents;
}

/** A table that is missing or damaged counts as empty, because that can be the reason for the restore. */
export async function readContents(databaseUrl: string): Promise<ShopContents> {
  const contents: Record<string, unknown[]> = {};
  for (const [part, text] of Object.entries(QUERIES)) {
    contents[part] = await query(databaseUrl, text).then(
      ({ rows }) => rows,
      (error: NodeJS.ErrnoException) => (UNREADABLE.test(error.code ?? '') ? [] : Promise.reject(error)),
    );
  }
  return contents as unknown as ShopContents;
}
