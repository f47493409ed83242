import { z } from 'zod';
import { currencySchema } from '../payments/money.ts';
import { eventIdSchema } from '../seats/seat-id.ts';
import type { ReservationEvent } from './reservation-events.ts';

const MINUTE_MS = 60_000;

/** The orders and cancellations of one minute, before the database has decided. */
export const minuteTotalsSchema = z.object({
  eventId: eventIdSchema,
  /** Start of the minute in milliseconds since the epoch. */
  minute: z.int(),
  orders: z.int(),
  cancellations: z.int(),
  /** Ordered minus cancelled seats, in minor units. */
  revenue: z.int(),
  currency: currencySchema,
});

export type MinuteTotals = z.infer<typeof minuteTotalsSchema>;

/**
 * A record of `event-statistics`: totals, or the ids of reservations that have been counted. A record with ids has totals
 * of zero, so that readers can add up all records. Version 1 has no ids.
 *
 * The key of totals is `<event>/<minute>/<input partition>/v2`, without the last part in version 1. The key of ids is
 * `<event>/ids/<UUID>`. Ids are kept forever, so that input can be read again. Each takes about 40 bytes in the topic.
 */
export const statisticsRecordSchema = minuteTotalsSchema.extend({
  version: z.int().optional(),
  ordered: z.array(z.uuid()).optional(),
  cancelled: z.array(z.uuid()).optional(),
});

export type StatisticsRecord = z.infer<typeof statisticsRecordSchema>;

export const STATISTICS_VERSION = 2;

/** Returns what the order or the cancellation of the record's seat adds to the minute of the record. */
export function totalsOf(
  event: Pick<ReservationEvent, 'type' | 'eventId' | 'seatId' | 'orderSeats' | 'occurredAt' | 'price'>,
  fact: 'ordered' | 'cancelled',
): MinuteTotals {
  const { eventId, seatId, orderSeats, occurredAt, price } = event;
  // An order has one record per seat. The return of a seat does not cancel it.
  const isReturn = fact === 'cancelled' && event.type === 'SeatReturned';
  const count = orderSeats[0]?.seatId === seatId && !isReturn ? 1 : 0;
  const counts =
    fact === 'ordered'
      ? { orders: count, cancellations: 0, revenue: price.amount }
      : { orders: 0, cancellations: count, revenue: -price.amount };
  return { eventId, minute: occurredAt - (occurredAt % MINUTE_MS), ...counts, currency: price.currency };
}

export function addTotals(totals: MinuteTotals, other: MinuteTotals): MinuteTotals {
  return {
    ...totals,
    orders: totals.orders + other.orders,
    cancellations: totals.cancellations + other.cancellations,
    revenue: totals.revenue + other.revenue,
  };
}
