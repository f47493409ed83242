/**
 * Measures the time from the 202 response to the confirmed row for all orders. The rows are read after the run, so
 * that there is no polling load during it.
 *
 * The times come from two clocks, that of the generator and that of PostgreSQL; on one machine they are the same. The
 * time of a row is the start of its transaction, so the result does not include the commit. An order that was
 * confirmed before its buyer received the response counts as 0.
 */
import type { JournalEntry } from '@seatlog/audit';
import { query } from '@seatlog/local-stack';
import { LatencyHistogram } from '../../engine/generator/latency-histogram.ts';

/** Time of the confirmation in milliseconds since the epoch, by order id. */
export type SettledTimes = ReadonlyMap<string, number>;

export interface ConfirmationTimes {
  readonly histogram: LatencyHistogram;
  /** Time of the last confirmation in milliseconds since the epoch; null if there is none. */
  readonly lastAt: number | null;
  /** Number of orders that were confirmed before their buyers received the response. */
  readonly early: number;
}

const SETTLED = `
  SELECT id, (extract(epoch FROM settled_at) * 1000)::float8 AS settled_at FROM orders
  WHERE event_id = $1 AND status = 'CONFIRMED'`;

export async function readSettledTimes(databaseUrl: string, eventId: string): Promise<SettledTimes> {
  const { rows } = await query(databaseUrl, SETTLED, [eventId]);
  return new Map(rows.map((row) => [String(row['id']), Number(row['settled_at'])] as const));
}

export function confirmationTimes(journal: readonly JournalEntry[], settled: SettledTimes): ConfirmationTimes {
  const histogram = LatencyHistogram.empty();
  let lastAt: number | null = null;
  let early = 0;
  for (const entry of journal) {
    if (entry.request !== 'reserve' || entry.outcome.type !== 'accepted') continue;
    const settledAt = settled.get(entry.outcome.orderId);
    if (settledAt === undefined) continue;
    histogram.record(settledAt - entry.at);
    if (settledAt < entry.at) early += 1;
    lastAt = Math.max(lastAt ?? settledAt, settledAt);
  }
  return { histogram, lastAt, early };
}
