/** Combines the times from the shop, the log, the database and the seat map into the journey of an order. Pure. */
import { refundStateOf } from '@seatlog/booking';
import type { ReservationTimes, StoredPayment } from '@seatlog/booking-database';
import type { RecordTimes } from '@seatlog/view-contracts';
import type { Hop, Journey } from '@seatlog/contracts';

/** Maximum time to wait for missing hops. */
const MAX_AGE_MS = 10_000;

export interface JourneyTimes {
  /** The header `Server-Timing` of the response to the buyer. Empty if unknown. */
  readonly timing: string;
  readonly reservations: readonly ReservationTimes[];
  readonly payment: StoredPayment | null;
  /** When the seat map showed the change; null if it has not yet. */
  readonly seatMapAt: number | null;
  readonly now: number;
}

export interface OrderTimes extends JourneyTimes {
  /** When the record of the first seat reached each replica. */
  readonly replicas?: readonly (RecordTimes & { readonly brokerId: number })[];
}

export interface RefundTimes extends JourneyTimes {
  /** The records with which the buyer has cancelled the order. Empty if the database has rejected it. */
  readonly cancellation: readonly CancellationRecord[];
}

interface SeatRecord {
  readonly seatId: string;
  readonly partition: number;
  readonly offset: number;
}

export interface CancellationRecord extends SeatRecord {
  readonly occurredAt: number;
}

export function orderJourney({ timing, reservations, payment, replicas = [], seatMapAt, now }: OrderTimes): Journey {
  const { hops, untilPublish } = hopsOfRequest(timing);
  const [first] = reservations;
  if (first === undefined || first.orderStatus === 'PENDING') return toJourney([], hops, false);
  const start = first.occurredAt.getTime() - untilPublish;
  const recordedAt = latest(reservations.map((reservation) => reservation.recordedAt));
  hops.splice(hops.findIndex(({ what }) => what === 'publish') + 1, 0, ...hopsOfReplicas(replicas, start));
  hops.push({ what: 'row', at: recordedAt - start, by: 'reservation-worker' });
  if (seatMapAt !== null) hops.push({ what: 'seat-map', at: seatMapAt - start, by: 'seat-projector' });
  const capturedAt = payment?.status === 'CAPTURED' ? payment.settledAt : null;
  if (capturedAt !== null && payment?.amount !== 0) {
    hops.push({ what: 'capture', from: recordedAt - start, to: capturedAt.getTime() - start, by: 'fulfilment' });
  }
  return toJourney(
    recordsOf(reservations),
    hops,
    (seatMapAt !== null && capturedAt !== null) || now - recordedAt > MAX_AGE_MS,
  );
}

/** Times are relative to the cancellation. If the database has rejected the order, they are relative to the order. */
export function refundJourney({ timing, reservations, payment, cancellation, seatMapAt, now }: RefundTimes): Journey {
  const { hops, untilPublish } = hopsOfRequest(timing);
  const ended = reservations.flatMap(({ endedAt }) => endedAt ?? []);
  const occurredAt = cancellation[0]?.occurredAt ?? reservations[0]?.occurredAt.getTime();
  if (occurredAt === undefined || ended.length < reservations.length) return toJourney(cancellation, hops, false);
  const endedAt = latest(ended);
  // If the shop cancels, the rows change before there is a record.
  const start = Math.min(occurredAt, endedAt) - untilPublish;
  hops.push({ what: 'row', at: endedAt - start, by: 'reservation-worker' });
  const refunded = reservations.flatMap(({ refundedAt }) => refundedAt ?? []);
  const isRefunded = refunded.length === reservations.length;
  if (isRefunded) {
    hops.push({ what: 'refund-notice', from: endedAt - start, to: latest(refunded) - start, by: 'fulfilment' });
  }
  // The seats of a rejected order are not freed, because another order has them.
  const isRejected = cancellation.length === 0;
  if (seatMapAt !== null && !isRejected) {
    hops.push({ what: 'seat-free', at: seatMapAt - start, by: 'seat-projector' });
  }
  const returned = returnOf(payment, reservations);
  if (returned !== null && payment?.amount !== 0) {
    hops.push({ what: returned.what, from: endedAt - start, to: returned.at - start, by: 'fulfilment' });
  }
  const isComplete = isRefunded && returned !== null && (isRejected || seatMapAt !== null);
  const records = isRejected ? recordsOf(reservations) : cancellation;
  return toJourney(records, hops, isComplete || now - endedAt > MAX_AGE_MS);
}

/** Returns null until the provider has confirmed that the buyer has the money of all these seats (P6). */
function returnOf(
  payment: StoredPayment | null,
  reservations: readonly ReservationTimes[],
): { readonly what: 'refund' | 'release'; readonly at: number } | null {
  if (payment === null || payment.settledAt === null) return null;
  if (payment.status === 'CANCELLED') return { what: 'release', at: payment.settledAt.getTime() };
  if (reservations.some(({ seatId }) => refundStateOf(payment, seatId) !== 'refunded')) return null;
  return { what: 'refund', at: Math.max(...payment.refunds.map(({ since }) => since)) };
}

/** The steps follow each other, and `total` ends with the response. */
function hopsOfRequest(timing: string): { readonly hops: Hop[]; readonly untilPublish: number } {
  const durations = new Map(
    Array.from(timing.matchAll(/(\w+);dur=(\d+(?:\.\d+)?)/g), ([, name, ms]) => [name, Number(ms)] as const),
  );
  const hops: Hop[] = [];
  let end = 0;
  let untilPublish = 0;
  for (const what of ['lock', 'payment', 'publish'] as const) {
    const duration = durations.get(what);
    if (duration === undefined) continue;
    if (what === 'publish') untilPublish = end;
    hops.push({ what, from: end, to: end + duration, by: 'booking-api' });
    end += duration;
  }
  const total = durations.get('total');
  if (total !== undefined) hops.push({ what: 'response', from: end, to: Math.max(end, total), by: 'booking-api' });
  return { hops, untilPublish };
}

function hopsOfReplicas(replicas: NonNullable<OrderTimes['replicas']>, start: number): readonly Hop[] {
  const hop = (what: Hop['what'], brokerId: number, at: number | null): Hop[] =>
    at === null ? [] : [{ what, at: at - start, by: `broker-${brokerId}` }];
  const leaders = replicas.filter(({ wasLeader }) => wasLeader);
  const followers = replicas.filter(({ wasLeader }) => !wasLeader);
  return [
    ...leaders.flatMap(({ brokerId, appendedAt }) => hop('append', brokerId, appendedAt)),
    ...followers.flatMap(({ brokerId, appendedAt }) => hop('replica', brokerId, appendedAt)),
    ...leaders.flatMap(({ brokerId, committedAt }) => hop('committed', brokerId, committedAt)),
  ].sort((a, b) => (a.at ?? 0) - (b.at ?? 0));
}

function toJourney(records: readonly SeatRecord[], hops: readonly Hop[], complete: boolean): Journey {
  const seats = records.map(({ seatId, partition, offset }) => ({ seatId, partition, offset }));
  return { seats, complete, hops: [...hops] };
}

function recordsOf(reservations: readonly ReservationTimes[]): readonly SeatRecord[] {
  return reservations.flatMap(({ seatId, partition, offset }) =>
    partition === null || offset === null ? [] : [{ seatId, partition, offset }],
  );
}

function latest(dates: readonly Date[]): number {
  return Math.max(...dates.map((date) => date.getTime()));
}
