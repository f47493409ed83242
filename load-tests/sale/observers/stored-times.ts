/** Reads from the database of a shop what happened to its orders, and when. That is exact, and adds no load during the sale. */
import { query } from '@seatlog/local-stack';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { timeFigures } from '../buyers/fans.ts';
import type { LoadResult } from '../buyers/generator.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import type { DatabaseClock } from './database-clock.ts';
import { type DecisionSource, settle } from './decision-source.ts';

/** `quietMs` is longer than mails stay paused after a crowd has gone. */
const MAIL_WAIT = { quietMs: 20_000, intervalMs: 1000 };

const ms = (time: string): string => `(extract(epoch FROM ${time}) * 1000)::float8`;

const CAPTURES = `
  SELECT orders.id, ${ms('payments.settled_at - orders.settled_at')} AS ms FROM orders JOIN payments ON order_id = orders.id
  WHERE orders.id = ANY($1::uuid[]) AND orders.status = 'CONFIRMED' AND payments.status = 'CAPTURED'`;
/** Once a mail is sent, `next_attempt_at` is the time of that. The mails of a test event are kept in the mailbox. */
const MAILS = `
  SELECT ${ms('min(mails.next_attempt_at) - orders.settled_at')} AS ms
  FROM orders LEFT JOIN mails
    ON order_id = orders.id AND request->>'kind' = 'confirmation' AND mails.status IN ('SENT', 'KEPT')
  WHERE orders.id = ANY($1::uuid[]) AND orders.status = 'CONFIRMED'
  GROUP BY orders.id, orders.settled_at`;
const DECIDED = "FROM orders WHERE event_id = ANY($1) AND status <> 'PENDING'";
/**
 * `settled_at` is the start of the transaction, which is much too early if the database is slow. The time of the commit
 * is only known with `track_commit_timestamp`, and only for a row that has not changed since.
 */
const DECIDED_AT = `
  CASE WHEN status = 'CONFIRMED' AND current_setting('track_commit_timestamp')::boolean
    THEN coalesce(pg_xact_commit_timestamp(xmin), settled_at) ELSE settled_at END`;

export function storedDecisions(
  databaseUrl: string,
  eventIds: readonly string[],
  clock: DatabaseClock,
): DecisionSource {
  return {
    // Without the opening order.
    async count(): Promise<number> {
      const { rows } = await query(databaseUrl, `SELECT count(*)::int AS orders ${DECIDED}`, [eventIds]);
      return Number(rows[0]?.['orders']) - 1;
    },

    async read(orders): Promise<Decisions> {
      const text = `SELECT id, status, ${ms(DECIDED_AT)} AS at, ${ms('settled_at')} AS row ${DECIDED} AND id = ANY($2)`;
      const orderedAt = new Map(orders.map((order) => [order.orderId, order.orderedAt]));
      const { rows } = await query(databaseUrl, text, [eventIds, [...orderedAt.keys()]]);
      const convert = (time: unknown, id: unknown): number =>
        clock.convert(Number(time), orderedAt.get(String(id)) ?? 0);
      return new Map(
        rows.map(({ id, status, at, row }) => [
          String(id),
          {
            at: convert(at, id),
            isRejected: status === 'REJECTED',
            rowAt: status === 'CONFIRMED' ? convert(row, id) : undefined,
          },
        ]),
      );
    },
  };
}

/**
 * Returns the times from the confirmation to the capture by order id, and for fans the figures of their mails. Waits as long
 * as mails are sent. Leaves out what a database that is unknown or does not respond would have said.
 */
export async function timesAfterTicket(
  databaseUrl: string | undefined,
  { orders, fans }: LoadResult,
  signal: AbortSignal,
) {
  const ids = orders.map(({ orderId }) => orderId);
  const read = async (text: string) => (databaseUrl === undefined ? [] : (await query(databaseUrl, text, [ids])).rows);
  let mails: Record<string, number> = {};
  const count = async (): Promise<number> => {
    const rows = await read(MAILS);
    const times = rows.flatMap((row) => (row['ms'] === null ? [] : Number(row['ms'])));
    mails = { ...timeFigures('mail', LatencyHistogram.of(times)), unsentMails: rows.length - times.length };
    return ids.length - rows.length + times.length;
  };
  if (fans && databaseUrl !== undefined)
    await settle({ count }, ids.length, MAIL_WAIT.quietMs, signal, MAIL_WAIT.intervalMs).catch(() => (mails = {}));
  const captures = await read(CAPTURES).catch(() => []);
  return { mails, captureMs: new Map(captures.map((row) => [String(row['id']), Math.max(0, Number(row['ms']))])) };
}
