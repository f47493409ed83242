import type { MailSummary, OperatorOrder } from '@seatlog/contracts';
import { formatDateTime, formatMoney } from '../../page/formats.ts';
import { MAIL_KINDS } from '../../page/timeline.tsx';

type Tickets = OperatorOrder['tickets'];

const STATUSES = { PENDING: 'Pending', CONFIRMED: 'Confirmed', REJECTED: 'Rejected', CANCELLED: 'Cancelled' } as const;
const CHANNELS = { online: 'Online', guest: 'Guest', 'box-office': 'Box office' } as const;
const UNNAMED = { guest: 'A guest', 'box-office': 'A buyer at the box office' } as const;
const MAIL_STATUSES = {
  DUE: 'waiting to be sent',
  SENT: 'accepted by the mail server',
  KEPT: 'put into the mailbox',
  SKIPPED: 'not needed any more',
  FAILED: 'refused by the mail server',
} as const;

export const buyerOf = ({ name, userId, issuedAs }: OperatorOrder): string =>
  name ?? (issuedAs ? UNNAMED[issuedAs] : userId);
export const statusOf = ({ status }: OperatorOrder): string => STATUSES[status];

export const channelOf = ({ issuedAs }: OperatorOrder): string => CHANNELS[issuedAs ?? 'online'];

/** The seats that an order still has. One that has ended shows those that it had. */
export function seatsOf({ status, tickets }: OperatorOrder): Tickets {
  return status === 'CONFIRMED' ? tickets.filter(({ state }) => state !== 'cancelled') : tickets;
}

/** Such as `2`, or `2 (1 returned)`. */
export function countSeats(order: OperatorOrder): string {
  const { length } = seatsOf(order);
  return length === order.tickets.length ? String(length) : `${length} (${order.tickets.length - length} returned)`;
}

export function totalOf(order: OperatorOrder, tickets: Tickets = seatsOf(order)): string {
  return formatMoney({ amount: tickets.reduce((sum, { amount }) => sum + amount, 0), currency: order.currency });
}

export function describeTicket(
  { state, reason, admittedAt, gate, disputed }: Tickets[number],
  timeZone: string,
): string {
  if (disputed === true) return 'refused at the door during the dispute';
  const admission =
    admittedAt === null
      ? null
      : `admitted on ${formatDateTime(admittedAt, timeZone)}${gate === '' ? '' : ` at ${gate}`}`;
  if (state !== 'cancelled') return admission ?? state;
  return [`cancelled (${reason?.toLowerCase().replaceAll('_', ' ')})`, admission ?? []].flat().join(', ');
}

export function describeMail({ kind, status, createdAt, error }: MailSummary, timeZone: string): string {
  return `${MAIL_KINDS[kind]}, ${formatDateTime(createdAt, timeZone)}: ${MAIL_STATUSES[status]}. ${error ?? ''}`;
}
