/** The columns of a payment, and the conditions that several statements have on the table `payments`. */
import { DOUBTFUL_FAILURES } from '@seatlog/booking';
import { type Expression, expressionBuilder, type SqlBool, sql } from 'kysely';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import type { BookingSchema } from '../schema.ts';

const eb = expressionBuilder<BookingSchema, 'payments'>();

/** Selects a `Payment`. */
export const paymentColumns = [
  'payments.order_id as orderId',
  'payments.reference',
  'payments.event_id as eventId',
  'payments.amount',
  'payments.currency',
  'payments.status',
  'payments.capture_failure as captureFailure',
  'payments.refunds',
  'payments.provider_refunds as providerRefunds',
  'payments.disputes',
] as const;

/** Whether one of the items in a column has these fields. They are a literal, because partial indexes depend on them. */
export function hasItem(column: 'refunds' | 'disputes', fields: Readonly<Record<string, string>>): Expression<SqlBool> {
  return sql`${eb.ref(`payments.${column}`)} @> ${sql.lit(JSON.stringify([fields]))}`;
}

export const hasFailedRefund = hasItem('refunds', { status: 'FAILED' });
export const hasOpenDispute = hasItem('disputes', { status: 'open' });

/** The payments that `retryRefusedRefunds` changes. */
export const hasRefusedRefund: Expression<SqlBool> = sql`(${hasFailedRefund} AND EXISTS (
  SELECT FROM jsonb_to_recordset(${eb.ref('payments.refunds')}) AS refund (status text, failure text)
  WHERE refund.status = 'FAILED' AND coalesce(failure, '') <> ALL(${DOUBTFUL_FAILURES}::text[])))`;

/** The code is that of `UnknownPaymentError`. */
export const isNotFound: Expression<SqlBool> = eb.and([
  eb('error_code', 'is not distinct from', 'PAYMENT_UNKNOWN'),
  eb('attempts', '>=', STUCK_AFTER_ATTEMPTS),
]);

/** A payment keeps its age until nothing about it is unsettled. */
export const keepsAge: Expression<SqlBool> = eb.or([eb('payments.due_at', 'is not', null), hasFailedRefund]);
