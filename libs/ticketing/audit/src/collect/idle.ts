import { reservationEvents } from '@seatlog/booking';
import { query, until } from '@seatlog/local-stack';
import type { ServiceEndpoints } from '@seatlog/ticketing-stack';
import type { AuditFacts, LagFact } from '../facts.ts';
import { type AuditedShop, collectFacts, connect } from './collect-facts.ts';
import { collectLags } from './lag-facts.ts';
import { fetchOffsetRanges } from './log-facts.ts';
import type { Scope } from './scopes.ts';

export const IDLE_TIMEOUT_MS = 120_000;
const POLL_INTERVAL_MS = 250;

/** The last two conditions read all orders of the events in $1, so they are only evaluated if the others hold. */
const IS_IDLE = `
  SELECT CASE
    WHEN EXISTS (SELECT FROM outbox) OR EXISTS (SELECT FROM log_losses WHERE repaired_at IS NULL)
      OR EXISTS (SELECT FROM recovery WHERE pending <> '{}')
      OR EXISTS (SELECT FROM orders WHERE status = 'PENDING') OR EXISTS (SELECT FROM payments WHERE due_at IS NOT NULL)
    THEN false
    ELSE NOT EXISTS (
      SELECT id FROM orders WHERE payment_reference IS NOT NULL AND ($1::text[] IS NULL OR event_id = ANY($1))
      EXCEPT SELECT order_id FROM payments WHERE $1 IS NULL OR event_id = ANY($1)
    ) AND NOT EXISTS (
      SELECT FROM reservations WHERE status <> 'CONFIRMED' AND ($1 IS NULL OR event_id = ANY($1))
        AND NOT EXISTS (SELECT FROM refunds WHERE reservation_id = reservations.id)
    )
  END AS "isIdle"`;

const REPLAYED_PAYMENTS = `
  SELECT count(*) FROM payments
  WHERE due_at IS NOT NULL AND due_since <= (SELECT upper(replays[cardinality(replays)]) FROM recovery)`;

/**
 * Waits until the system is idle: no consumer lag, no unpublished message, no pending order, no missing refund, no
 * payment with steps left, no replay and no loss of records to repair. Returns false after the timeout; the audit then reports what is unfinished.
 */
export async function waitUntilIdle(
  endpoints: ServiceEndpoints,
  timeoutMs = IDLE_TIMEOUT_MS,
  scope?: Scope,
): Promise<boolean> {
  await using client = connect(endpoints.brokers);
  const seemsIdle = async (): Promise<boolean> =>
    hasNoLag(await collectLags(client)) &&
    (await query(endpoints.databaseUrl, IS_IDLE, [scope?.eventIds ?? null])).rows[0]?.['isIdle'] === true;
  // Work moves between the topics and the database in both directions, so one look can miss it.
  const isIdle = async (): Promise<boolean> => (await seemsIdle()) && seemsIdle();
  const countReplayed = (): Promise<number> =>
    query(endpoints.databaseUrl, REPLAYED_PAYMENTS).then(
      ({ rows }) => Number(rows[0]?.['count']),
      () => 0,
    );
  // After a restore, each payment is looked up within the provider's rate limit. That may take any time while it advances.
  for (let previous = Infinity; ;) {
    if (await until('the system is idle', isIdle, { timeoutMs, intervalMs: POLL_INTERVAL_MS }).catch(() => false))
      return true;
    const remaining = await countReplayed();
    if (timeoutMs === 0 || remaining === 0 || remaining >= previous) return false;
    previous = remaining;
  }
}

/**
 * Waits until the system is idle, and collects the facts. If these show work in progress, it waits again: a group that
 * has never committed an offset is invisible, and appears with a lag when it commits its first partitions.
 */
export async function collectWhenIdle(
  shop: AuditedShop,
  journal: AuditFacts['journal'],
  timeoutMs = IDLE_TIMEOUT_MS,
  scope?: Scope,
): Promise<{ readonly facts: AuditFacts; readonly isIdle: boolean }> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const wasIdle = await waitUntilIdle(shop, Math.max(0, deadline - performance.now()), scope);
    const facts = await collectFacts(shop, journal, scope);
    const { outbox, orders, payments = [] } = facts.database;
    const hasWork =
      outbox.length > 0 || orders.some(({ status }) => status === 'PENDING') || payments.some(({ isDue }) => isDue);
    const isIdle = wasIdle && hasNoLag(facts.lags) && !hasWork && facts.hasDiverged !== true;
    if (isIdle || !wasIdle || performance.now() >= deadline) return { facts, isIdle };
  }
}

/** Includes deleted records, so it changes only while the shop accepts orders or cancellations. */
export async function countOrderRecords(brokers: string): Promise<number> {
  await using client = connect(brokers);
  return (await fetchOffsetRanges(client.admin(), reservationEvents.name)).reduce((sum, { end }) => sum + end, 0);
}

function hasNoLag(lags: readonly LagFact[]): boolean {
  return lags.every(({ lag }) => lag === 0);
}
