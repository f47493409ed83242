/** Keeps a visitor from making the shop send any number of mails, for example to a stranger. */
import { issueKindOf } from '@seatlog/booking';
import type { MailRequest, NewMail, TicketOrder } from '@seatlog/booking-database';
import type { LinkRequest, MailCounts, MailLimit } from '@seatlog/seat-lock';
import type { MailConfiguration } from './configuration.ts';

export type MailLimits = Pick<MailConfiguration, 'MAX_MAILS_PER_RECIPIENT' | 'MAX_MAILS_PER_ADDRESS'>;

/** Far below the limit of a recipient, so that a stranger cannot use that up and block the tickets of a free order. */
const MAX_LINK_REQUESTS = 3;
const ORGANISER_REASONS: readonly unknown[] = ['OPERATOR', 'EVENT_CANCELLED', 'REFUNDED_AT_PROVIDER'];

/** Counts the mail. Returns why it must not be sent, or null. */
export async function countMail(
  counts: Pick<MailCounts, 'count' | 'readAddress'>,
  { MAX_MAILS_PER_RECIPIENT, MAX_MAILS_PER_ADDRESS }: MailLimits,
  { messageId, request }: NewMail,
  order: TicketOrder,
): Promise<string | null> {
  // The tickets of a paid order are always mailed. Its price keeps a visitor from ordering any number of them.
  const isPaid = request.kind === 'confirmation' && order.tickets.some(({ amount }) => amount > 0);
  if (isPaid || !isCausedByBuyer(request, order)) return null;
  // The client that has asked for links was counted with its request.
  const address = request.kind === 'links' ? null : await counts.readAddress(order.orderId);
  const all: MailLimit[] = [{ type: 'recipient', id: mailboxOf(order.email ?? ''), maxMails: MAX_MAILS_PER_RECIPIENT }];
  if (address !== null) all.push({ type: 'address', id: address, maxMails: MAX_MAILS_PER_ADDRESS });
  const limits = all.filter(({ maxMails }) => maxMails > 0);
  const reached = limits.length === 0 ? null : await counts.count(messageId, limits, Date.now());
  if (reached === null) return null;
  return reached.type === 'recipient'
    ? `This recipient has had ${reached.maxMails} mails within 24 hours (MAX_MAILS_PER_RECIPIENT)`
    : `The buyer's network has caused ${reached.maxMails} mails within 24 hours (MAX_MAILS_PER_ADDRESS)`;
}

/** Returns whether the request is within the limits. It counts whether or not the address has orders, which stays secret. */
export async function countLinkRequest(
  counts: Pick<MailCounts, 'count'>,
  { MAX_MAILS_PER_ADDRESS }: MailLimits,
  requestId: string,
  { email, address }: LinkRequest,
  now: number,
): Promise<boolean> {
  const limits: MailLimit[] = [
    { type: 'recipient', id: `links of ${email.toLowerCase()}`, maxMails: MAX_LINK_REQUESTS },
  ];
  // Apart from the mails about orders, because a request costs nothing and many buyers can share an address.
  if (address !== null && MAX_MAILS_PER_ADDRESS > 0)
    limits.push({ type: 'address', id: `links of ${address}`, maxMails: MAX_MAILS_PER_ADDRESS });
  return (await counts.count(requestId, limits, now)) === null;
}

function isCausedByBuyer(request: MailRequest, { tickets, paymentReference }: TicketOrder): boolean {
  if (request.kind === 'confirmation') return request.byOperator !== true && issueKindOf(paymentReference) === null;
  if (request.kind === 'links') return true;
  if (request.kind !== 'refund' && request.kind !== 'cancellation') return false;
  return !tickets.some(({ seatId, reason }) => request.seatIds.includes(seatId) && ORGANISER_REASONS.includes(reason));
}

/** Large providers deliver `An.na+1@` to the mailbox of `anna@`. */
function mailboxOf(email: string): string {
  const [local = '', domain = ''] = email.normalize('NFKC').toLowerCase().split('@');
  return `${local.replace(/\+.*|\./g, '')}@${domain}`;
}
