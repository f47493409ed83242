/** What has happened to an order, and when. It needs only the tables, so it works for as long as they have the order. */
import {
  authorizedAmount,
  lockedAt,
  type PaymentRefund,
  type PlacedOrder,
  type RefundAtProvider,
} from '@seatlog/booking';
import type { TimelineStep } from '@seatlog/contracts';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import type { StoredTicket, TicketOrder } from './ticket-order.ts';

/** A lock that seems older than this at the acceptance has an epoch that is a counter, and not a time. */
const MAX_CHECKOUT_MS = 24 * 3_600_000;

type Step = Omit<TimelineStep, 'at'> & { readonly at: Date | string | number };

/** What the tables of payments, mails and the door have about an order. Times in JSON are text. */
interface LaterFacts {
  readonly payment: {
    status: string;
    settledAt: string | null;
    refunds: readonly PaymentRefund[];
    providerRefunds: readonly RefundAtProvider[];
  } | null;
  readonly mails: readonly { readonly mail: TimelineStep['mail']; readonly at: string }[];
  readonly undone: readonly Record<'reservationId' | 'admittedAt' | 'undoneAt', string>[];
}

/** An order is placed when the API locks its seats. Returns null if their epochs do not tell that time. */
export function placedAtOf(order: PlacedOrder, acceptedAt: Date): Date | null {
  const at = Math.floor(lockedAt(order));
  const checkoutMs = acceptedAt.getTime() - at;
  return checkoutMs >= 0 && checkoutMs < MAX_CHECKOUT_MS ? new Date(at) : null;
}

export async function readTimeline(database: BookingDatabase, order: TicketOrder): Promise<TimelineStep[]> {
  const { orderId, paymentReference } = order;
  const { rows } = await sql<LaterFacts>`
    SELECT (
      SELECT json_build_object('status', status, 'settledAt', settled_at, 'refunds', refunds, 'providerRefunds', provider_refunds)
      FROM payments WHERE order_id = ${orderId} AND reference = ${paymentReference}
    ) AS payment, to_json(ARRAY(
      SELECT json_build_object('mail', request->>'kind', 'at', next_attempt_at) FROM mails
      WHERE order_id = ${orderId} AND status IN ('SENT', 'KEPT') ORDER BY id
    )) AS mails, to_json(ARRAY(
      SELECT json_build_object('reservationId', id, 'admittedAt', u.admitted_at, 'undoneAt', undone_at)
      FROM undone_admissions AS u JOIN reservations ON id = reservation_id WHERE order_id = ${orderId}
    )) AS undone`.execute(database);
  const { payment = null, mails = [], undone = [] } = rows[0] ?? {};
  const isPaid = paymentReference !== null && authorizedAmount(paymentReference, order.seats) > 0;
  const steps: Step[] = [
    ...checkoutSteps(order, isPaid),
    ...decisionSteps(order),
    ...(isPaid ? paymentSteps(payment) : []),
    ...mails.map((mail): Step => ({ type: 'mailed', ...mail })),
    ...doorSteps(order, undone),
  ];
  return steps
    .map((step) => ({ ...step, at: new Date(step.at).toISOString() }))
    .sort((one, other) => Date.parse(one.at) - Date.parse(other.at));
}

/** The API stamps the records as soon as the provider has authorized the payment, so both steps have that time. */
function checkoutSteps(order: TicketOrder, isPaid: boolean): Step[] {
  const { acceptedAt: at, tickets } = order;
  const placedAt = placedAtOf(order, at);
  const seats = tickets.map(({ place, partition, offset }) =>
    partition === null || offset === null ? { place } : { place, partition, offset },
  );
  const steps: Step[] = placedAt === null ? [] : [{ type: 'placed', at: placedAt }];
  if (isPaid) steps.push({ type: 'authorized', at });
  return [...steps, { type: 'accepted', at, seats }];
}

/** `settledAt` is the first decision about an order. That was a confirmation if all seats have outlasted it. */
function decisionSteps({ status, settledAt, tickets }: TicketOrder): Step[] {
  if (settledAt === null) return [];
  if (status === 'REJECTED') return [{ type: 'rejected', at: settledAt }];
  const wasConfirmed =
    status === 'CONFIRMED' || tickets.every(({ endedAt }) => endedAt === null || endedAt > settledAt);
  const returned = tickets.filter(({ reason }) => reason === 'RETURNED');
  const cancelled = tickets.filter(({ reason }) => reason !== 'RETURNED');
  return [
    ...(wasConfirmed ? [{ type: 'confirmed', at: settledAt } as const] : []),
    ...seatSteps('returned', returned, ({ endedAt }) => endedAt),
    ...seatSteps('cancelled', cancelled, ({ endedAt }) => endedAt),
  ];
}

function paymentSteps(payment: LaterFacts['payment']): Step[] {
  if (payment === null || payment.settledAt === null) return [];
  const elsewhere = payment.providerRefunds.flatMap(({ refundId, status, createdAt }) =>
    refundId === null && status === 'succeeded' && createdAt !== undefined ? createdAt : [],
  );
  // A refund that others have covered has moved no money itself.
  const own = payment.refunds
    .filter(({ status }) => status === 'SUCCEEDED' || status === 'REPAID')
    .filter(({ amount, credited = 0 }) => amount > (elsewhere.length > 0 ? credited : 0))
    .map(({ since }) => since);
  return [
    { type: payment.status === 'CAPTURED' ? 'captured' : 'released', at: payment.settledAt },
    ...[...elsewhere, ...own].map((at): Step => ({ type: 'refunded', at })),
  ];
}

function doorSteps({ tickets }: TicketOrder, undone: LaterFacts['undone']): Step[] {
  const undoneSteps = undone.flatMap(({ reservationId, admittedAt, undoneAt }): Step[] => {
    const seats = tickets.filter((ticket) => ticket.reservationId === reservationId).map(({ place }) => ({ place }));
    return [
      { type: 'admitted', at: admittedAt, seats },
      { type: 'admission-undone', at: undoneAt, seats },
    ];
  });
  return [...undoneSteps, ...seatSteps('admitted', tickets, ({ admittedAt }) => admittedAt)];
}

/** Seats with the same time share a step. */
function seatSteps(
  type: Step['type'],
  tickets: readonly StoredTicket[],
  timeOf: (ticket: StoredTicket) => Date | null,
): Step[] {
  return [...Map.groupBy(tickets, (ticket) => timeOf(ticket)?.getTime())].flatMap(([at, ofTime]) =>
    at === undefined ? [] : [{ type, at, seats: ofTime.map(({ place }) => ({ place })) }],
  );
}
