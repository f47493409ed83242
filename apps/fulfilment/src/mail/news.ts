/**
 * Decides what a mail still has to say when it is sent. The order may have changed since the mail was requested, and
 * another mail may have reported the same. Each change therefore reaches the buyer once, and no mail is outdated.
 */
import { authorizedAmount, type PaymentRefund } from '@seatlog/booking';
import {
  compareSchedules,
  type MailBackground,
  type MailRequest,
  type NewMail,
  type Schedule,
  scheduleOf,
  type StoredMail,
  type StoredTicket,
} from '@seatlog/booking-database';
import type { Order } from './content.ts';

export interface MoveNews extends ReturnType<typeof compareSchedules> {
  readonly type: 'move';
  /** What the buyer knows so far. */
  readonly previous: Schedule;
}

/** Tickets have ended, or their refund has. */
export interface EndingNews {
  readonly type: 'ending';
  readonly tickets: readonly StoredTicket[];
  /** Those of the tickets of whose end the buyer does not know yet. */
  readonly untold: readonly StoredTicket[];
  readonly amount: number;
  /** `revoked`: the refund has failed after a mail had reported it as made. */
  readonly money: 'to-refund' | 'to-release' | 'refunded' | 'released' | 'repaid' | 'failed' | 'revoked';
}

export type News = { readonly type: 'tickets' } | MoveNews | EndingNews;

type EndingRequest = Extract<MailRequest, { kind: 'cancellation' | 'refund' | 'refund-failed' }>;
type Stored<Request> = StoredMail & { readonly request: Request };

export const isDelivered = ({ status }: StoredMail): boolean => status === 'SENT' || status === 'KEPT';

export const isEnding = (request: MailRequest): request is EndingRequest => 'seatIds' in request;

/** The tickets of a cancelled event do not count, although fulfilment may not have reached their order yet. */
export function liveTickets({ event, tickets }: Order): StoredTicket[] {
  return event.cancelledAt ? [] : tickets.filter(({ state }) => state === 'valid' || state === 'admitted');
}

/** Returns null if nothing is left to say. */
export function newsOf({ messageId, request }: NewMail, order: Order, background: MailBackground): News | null {
  if (isEnding(request)) {
    const others = background.mails.filter(
      (mail): mail is Stored<EndingRequest> => mail.messageId !== messageId && isEnding(mail.request),
    );
    return request.kind === 'cancellation'
      ? cancellationNews(request.seatIds, order, others, background)
      : refundNews(request, order, others, background);
  }
  if (liveTickets(order).length === 0) return null;
  return request.kind === 'moved' ? moveNews(messageId, order, background.mails) : { type: 'tickets' };
}

/** Of several moves that the buyer has not heard of, the last one reports them all. */
function moveNews(messageId: string, { event }: Order, mails: readonly StoredMail[]): MoveNews | null {
  const moves = mails.filter(
    (mail): mail is Stored<Extract<MailRequest, { kind: 'moved' }>> => mail.request.kind === 'moved',
  );
  const untold = moves.slice(moves.findLastIndex(isDelivered) + 1);
  const first = untold[0];
  const last = untold.at(-1);
  if (first === undefined || last?.messageId !== messageId) return null;
  const since = (previous: Schedule): MoveNews | null => {
    const changes = compareSchedules(previous, scheduleOf(event));
    return changes.hasNewDate || changes.hasNewVenue ? { type: 'move', previous, ...changes } : null;
  };
  // An event that has moved back is news only to a buyer whose tickets were sent in between.
  const isSentBetween = (mail: StoredMail): boolean =>
    mail.request.kind === 'confirmation' &&
    isDelivered(mail) &&
    mail.settledAt > first.request.movedAt &&
    mail.createdAt < last.request.movedAt;
  return since(first.request.previous) ?? (mails.some(isSentBetween) ? since(last.request.previous) : null);
}

/** `seatIds` are all seats that had ended. A mail about their refund reports their end too, and so replaces this one. */
function cancellationNews(
  seatIds: readonly string[],
  order: Order,
  others: readonly Stored<EndingRequest>[],
  { payment }: MailBackground,
): EndingNews | null {
  if (others.some(({ request }) => request.kind === 'cancellation' && request.seatIds.length > seatIds.length)) {
    return null;
  }
  const reporting = others.filter((mail) => mail.request.kind !== 'cancellation' || isDelivered(mail));
  const tickets = except(ticketsOf(order, seatIds), reporting);
  if (tickets.length === 0) return null;
  const amount = authorizedAmount(order.paymentReference, tickets);
  const money = payment?.status === 'CAPTURED' ? 'to-refund' : 'to-release';
  return { type: 'ending', tickets, untold: tickets, amount, money };
}

function refundNews(
  request: Exclude<EndingRequest, { kind: 'cancellation' }>,
  order: Order,
  others: readonly Stored<EndingRequest>[],
  { payment }: MailBackground,
): EndingNews | null {
  const { seatIds, amount } = request;
  const hasSeats = (each: { readonly seatIds: readonly string[] }): boolean =>
    seatIds.length > 0 && seatIds.every((seatId) => each.seatIds.includes(seatId));
  const delivered = others.filter(isDelivered);
  const lastKind = delivered.findLast((mail) => mail.request.kind !== 'cancellation' && hasSeats(mail.request))?.request
    .kind;
  const refund = payment?.refunds.find(hasSeats);
  // The buyer hears only of a change, so a retry that fails again causes no second mail.
  if (lastKind === request.kind || (refund !== undefined && isOutdated(request, refund))) return null;
  const tickets = ticketsOf(order, seatIds);
  const untold = except(tickets, delivered);
  if (amount === 0 && untold.length === 0) return null;
  const money = request.kind === 'refund' ? request.how : lastKind === 'refund' ? 'revoked' : 'failed';
  return { type: 'ending', tickets, untold, amount, money };
}

/** A refund that is not made and has never failed is only a restored record that is behind its mail. */
function isOutdated(request: EndingRequest, { status, earlierFailures = [] }: PaymentRefund): boolean {
  if (request.kind !== 'refund') return status === 'SUCCEEDED' || status === 'REPAID';
  return request.how === 'refunded' && status !== 'SUCCEEDED' && (status === 'FAILED' || earlierFailures.length > 0);
}

function ticketsOf({ tickets }: Order, seatIds: readonly string[]): StoredTicket[] {
  return tickets.filter(({ seatId }) => seatIds.includes(seatId));
}

function except(tickets: readonly StoredTicket[], mails: readonly Stored<EndingRequest>[]): StoredTicket[] {
  return tickets.filter(({ seatId }) => !mails.some(({ request }) => request.seatIds.includes(seatId)));
}
