/** The payments that an operator must act on, or should know about. */
import { DOUBTFUL_FAILURES } from '@seatlog/booking';
import type { StuckPayment } from '@seatlog/contracts';
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import { hasFailedRefund, isNotFound } from './payment-rows.ts';

const PAGE_SIZE = 100;
/** A payment about which nothing is left to do is listed for this long. */
const LISTED_DAYS = 7;
/** In the order of the list. */
const PROBLEMS: readonly StuckPayment['problem'][] = [
  'refund-failed',
  'no-response',
  'disputed',
  'inquiry',
  'dispute-lost',
  'refunded-elsewhere',
  'capture-failed',
];

/** What is still to be paid of the refunds with these statuses. */
export function owedBy(...statuses: readonly string[]): RawBuilder<unknown> {
  return sql`(
    SELECT coalesce(sum((item ->> 'amount')::bigint - CASE WHEN item ->> 'status' = 'PENDING' THEN 0
                                                         ELSE coalesce((item ->> 'returned')::bigint, 0) END), 0)
    FROM jsonb_array_elements(refunds) AS item WHERE item ->> 'status' = ANY(${statuses}::text[]))::bigint`;
}

const isMadeElsewhere = sql`item ->> 'refundId' IS NULL AND item ->> 'status' <> 'failed'`;
const isWithoutResponse = sql`error IS NOT NULL AND attempts >= ${STUCK_AFTER_ATTEMPTS}`;
/** A doubtful failure comes first, because a retry of the payment sends all its failed refunds. */
const failureOfRefund = sql`(
  SELECT item ->> 'failure' FROM jsonb_array_elements(refunds) WITH ORDINALITY AS listed (item, place)
  WHERE item ->> 'status' = 'FAILED'
  ORDER BY item ->> 'failure' = ANY(${DOUBTFUL_FAILURES}::text[]) DESC NULLS LAST, place LIMIT 1)`;

/** Each problem of each payment of an event. */
export function problemsOf(eventId: string): RawBuilder<unknown> {
  const listedSince = sql`now() - ${LISTED_DAYS} * interval '1 day'`;
  return sql`
    SELECT order_id AS "orderId", reference, found.* FROM payments CROSS JOIN LATERAL (
      SELECT CASE WHEN ${hasFailedRefund} THEN 'refund-failed' ELSE 'no-response' END AS problem,
             coalesce(${failureOfRefund}, error) AS reason,
             CASE WHEN status = 'CAPTURED' THEN ${owedBy('REQUESTED', 'PENDING', 'FAILED')} ELSE amount END AS amount,
             due_since AS at, ${isNotFound} AS "isNotFound"
      WHERE ${hasFailedRefund} OR (${isWithoutResponse})
      UNION ALL
      SELECT 'capture-failed', capture_failure, amount, coalesce(settled_at, now()), false
      WHERE capture_failure IS NOT NULL AND coalesce(settled_at, now()) > ${listedSince}
      UNION ALL
      SELECT CASE dispute.status WHEN 'open' THEN 'disputed' WHEN 'lost' THEN 'dispute-lost' ELSE 'inquiry' END,
             dispute.reason, dispute.amount, to_timestamp(since / 1000), false
      FROM jsonb_to_recordset(disputes) AS dispute (status text, reason text, amount bigint, since float8)
      WHERE dispute.status IN ('inquiry', 'open') OR (dispute.status = 'lost' AND to_timestamp(since / 1000) > ${listedSince})
      UNION ALL
      SELECT 'refunded-elsewhere', '', sum((item ->> 'amount')::bigint)::bigint,
             to_timestamp(max((item ->> 'createdAt')::float8) / 1000), false
      FROM jsonb_array_elements(provider_refunds) AS item WHERE ${isMadeElsewhere}
      HAVING to_timestamp(max((item ->> 'createdAt')::float8) / 1000) > ${listedSince}
    ) AS found
    WHERE event_id = ${eventId} AND (
      ${hasFailedRefund} OR error IS NOT NULL OR capture_failure IS NOT NULL OR disputes <> '[]'
      OR provider_refunds @> '[{"refundId": null}]')`;
}

/** A page of `problems` as a JSON array. Pages count from 1. Those that an operator can retry come first. */
export function pageOf(problems: RawBuilder<unknown>, page: number | 'all'): RawBuilder<unknown> {
  const [limit, offset] = page === 'all' ? [null, 0] : [PAGE_SIZE, (page - 1) * PAGE_SIZE];
  return sql`(SELECT coalesce(json_agg(listed), '[]') FROM (
    SELECT "orderId", reference, problem, reason, amount, "isNotFound", round(extract(epoch FROM at) * 1000) AS since
    FROM ${problems} AS problems
    ORDER BY array_position(${PROBLEMS}::text[], problem), at DESC, reference LIMIT ${limit} OFFSET ${offset}
  ) AS listed)`;
}

export async function readStuckPayments(
  database: BookingDatabase,
  eventId: string,
  page: number | 'all',
): Promise<readonly StuckPayment[]> {
  const { rows } = await sql<{ list: StuckPayment[] }>`
    SELECT ${pageOf(sql`(${problemsOf(eventId)})`, page)} AS list`.execute(database);
  return rows[0]?.list ?? [];
}
