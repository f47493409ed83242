/** No check compares two events, so the audit can take a few events at a time, and needs memory only for those. */
import { query } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import type { ScopeRecords } from './scope-records.ts';

/** Seats and reservations together. One event can exceed it, and is then alone in its scope. */
const MAX_ROWS_PER_SCOPE = 200_000;
/** The clocks of the database, the services and the provider may differ by this much. */
const CLOCK_MARGIN_MS = 3_600_000;

export interface Scope {
  readonly eventIds: readonly string[];
  /** No record or payment of these events is older. */
  readonly since: number;
  /** Shared by all scopes of an audit that has several. */
  readonly records?: ScopeRecords | undefined;
}

interface EventSize {
  readonly id: string;
  readonly rows: number;
  readonly since: number;
}

/** Also finds the ids in rows whose event is missing. A restored event can be younger than its orders. */
const SIZES = `
  SELECT id, sum(count)::float8 AS rows, coalesce(extract(epoch FROM min(since)) * 1000, 0)::float8 AS since FROM (
    SELECT id, 0 AS count, created_at AS since FROM events
    UNION ALL SELECT event_id, count(*), NULL FROM seats GROUP BY 1
    UNION ALL SELECT event_id, 0, min(created_at) FROM orders GROUP BY 1
    UNION ALL SELECT event_id, count(*), min(occurred_at) FROM reservations GROUP BY 1
  ) AS parts WHERE id = coalesce($1, id) GROUP BY id ORDER BY 3, id`;

export interface ScopeOptions {
  /** Default: all events. */
  readonly eventId?: string | undefined;
  /** Events that are audited even if the database has no row of them. */
  readonly expectedIds?: readonly string[];
  readonly maxRows?: number | undefined;
}

/** Returns null if everything fits into one scope. */
export async function planScopes(databaseUrl: string, options: ScopeOptions): Promise<readonly Scope[] | null> {
  const { eventId, expectedIds = [], maxRows = MAX_ROWS_PER_SCOPE } = options;
  const sizes = (await query(databaseUrl, SIZES, [eventId ?? null])).rows as unknown as EventSize[];
  if (eventId !== undefined && sizes.length === 0)
    throw new CommandError(`The event ${eventId} does not exist. \`seatlog events list --all\` shows the ids.`);
  const unknown = eventId === undefined ? new Set(expectedIds).difference(new Set(sizes.map(({ id }) => id))) : [];
  const scopes: { eventIds: string[]; since: number; rows: number }[] = [];
  for (const { id, rows, since } of [...Array.from(unknown, (id) => ({ id, rows: 0, since: 0 })), ...sizes]) {
    const last = scopes.at(-1);
    if (last === undefined || last.rows + rows > maxRows) {
      scopes.push({ eventIds: [id], since: Math.max(0, Math.floor(since) - CLOCK_MARGIN_MS), rows });
    } else {
      last.eventIds.push(id);
      last.rows += rows;
    }
  }
  return eventId === undefined && scopes.length <= 1 ? null : scopes;
}
