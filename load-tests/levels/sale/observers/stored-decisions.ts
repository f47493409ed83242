/**
 * Reads from the database of a shop when its orders were decided. That is exact, and adds no load during
 * the sale.
 */
import { query } from '@seatlog/local-stack';
import type { Decisions } from '../outcomes/confirmations.ts';
import type { DatabaseClock } from './database-clock.ts';
import type { DecisionSource } from './decision-source.ts';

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
      const ms = (time: string): string => `(extract(epoch FROM ${time}) * 1000)::float8`;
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
