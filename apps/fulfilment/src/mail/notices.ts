/** The texts of the mails that follow the tickets. */
import { formatMoney, issueKindOf, orderNumberOf } from '@seatlog/booking';
import { formatVenueTime, performanceWithZone } from '@seatlog/seating-plans';
import { type Content, describeEvent, greeting, linkTo, type Order, paragraph, type Shop } from './content.ts';
import type { Block } from './layout.ts';
import { type EndingNews, liveTickets, type MoveNews } from './news.ts';

const REASONS: Readonly<Record<string, string>> = {
  BUYER: 'You have cancelled your order.',
  RETURNED: 'You have returned tickets.',
  OPERATOR: 'The organiser has cancelled your order.',
  EVENT_CANCELLED: 'We are sorry: the event has been cancelled.',
  PAYMENT_FAILED: 'Your payment has failed, so your order has been cancelled.',
  REFUNDED_AT_PROVIDER: 'The organiser has decided to refund your payment, so your order has been cancelled.',
  DISPUTE_LOST: 'Your bank has taken the payment back, so your order has been cancelled.',
};
const REJECTED = 'We are sorry: we could not complete your order.';
const AT_THE_BOX_OFFICE = 'If you have not got your money back yet, please ask at the box office.';
const STILL_OWED = 'The organiser can see this, and still owes you the money. We will write again when it is paid.';

const MONEY: Readonly<Record<EndingNews['money'], (money: string) => string>> = {
  'to-refund': (money) => `You will get ${money} back. We will write again when the refund has been made.`,
  // The card may be charged although the database does not show it: during a capture, and after a restore.
  'to-release': (money) =>
    `If your card has been charged, you will get ${money} back. Otherwise the amount will be released. We will write again when that is done.`,
  refunded: (money) => `We have refunded ${money} to your card. Your bank may need some days to show it.`,
  released: (money) => `Your card has not been charged. We have released the ${money} that were reserved on it.`,
  repaid: (money) => `The refund to your card has failed, so the organiser has paid you ${money} in another way.`,
  failed: (money) => `We tried to refund ${money}, but the money did not reach your card. ${STILL_OWED}`,
  revoked: (money) => `We wrote that we had refunded you, but ${money} did not reach your card. ${STILL_OWED}`,
};

export function endingNotice(order: Order, news: EndingNews): Content {
  const { tickets, untold } = news;
  const reasons = [...new Set(untold.flatMap(({ reason }) => REASONS[reason ?? ''] ?? []))];
  const sentences = [
    ...(untold.length > 0 && reasons.length === 0 ? [REJECTED] : reasons),
    ...(untold.length > 0 && liveTickets(order).length > 0 ? ['The other tickets of your order stay valid.'] : []),
    ...(isPaidAtBoxOffice(order) ? [AT_THE_BOX_OFFICE] : []),
    ...(news.amount === 0 ? [] : [describeMoney(order, news)]),
  ];
  const [title, subject] = headlinesOf(order, news);
  const blocks: Block[] = [
    { type: 'title', text: title },
    paragraph(greeting(order)),
    paragraph(sentences.join(' ')),
    ...describeEvent(order),
    { type: 'heading', text: 'No longer valid' },
    ...tickets.map(({ place }) => paragraph(place)),
    { type: 'note', text: `Order ${orderNumberOf(order.orderId)}` },
  ];
  return { subject, blocks };
}

function isPaidAtBoxOffice({ paymentReference, tickets }: Order): boolean {
  return issueKindOf(paymentReference) === 'box-office' && tickets.some(({ amount }) => amount > 0);
}

function describeMoney({ dispute, currency }: Order, { money, amount }: EndingNews): string {
  if (dispute === 'lost') return 'You get the money from your bank, as the result of your dispute.';
  if (dispute === 'open' && money === 'to-refund') return 'The refund waits until your bank has decided your dispute.';
  return MONEY[money](formatMoney({ amount, currency }));
}

/** Returns the title and the subject. That the event is cancelled matters more than the money. */
function headlinesOf({ event, dispute }: Order, { untold, money, amount }: EndingNews): [string, string] {
  const name = performanceWithZone(event);
  if (untold.some(({ reason }) => reason === 'EVENT_CANCELLED'))
    return ['The event is cancelled', `${name} is cancelled`];
  const hasFailed = money === 'failed' || money === 'revoked';
  if (hasFailed && untold.length === 0) return ['Your refund is delayed', `Your refund for ${name} is delayed`];
  const isRefund = (money === 'refunded' || money === 'repaid') && amount > 0 && dispute !== 'lost';
  const title = isRefund ? 'Your refund' : untold.length > 0 ? 'Your cancellation' : 'Your payment';
  return [title, `${title} for ${name}`];
}

export function moveNotice(
  order: Order,
  { previous, hasNewDate, hasNewVenue }: MoveNews,
  shop: Shop,
  now: Date,
): Content {
  const { timeZone, refundableUntil } = order.event;
  const news = [hasNewDate ? 'date' : [], hasNewVenue ? 'venue' : []].flat().join(' and ');
  const before = [
    ...(hasNewDate ? [formatVenueTime(new Date(previous.startsAt), previous.timeZone)] : []),
    ...(hasNewVenue && previous.venue !== null ? [previous.venue] : []),
  ];
  const unused = order.tickets.filter(({ state, disputed }) => state === 'valid' && disputed !== true);
  const where = isPaidAtBoxOffice(order) ? ' at the box office' : '';
  const refund = unused.some(({ amount }) => amount > 0) ? ` and get your money back${where}` : '';
  const how = issueKindOf(order.paymentReference) === null ? 'cancel' : 'ask the organiser to cancel';
  const offer = `If you cannot come, you can ${how}${refund} until ${formatVenueTime(refundableUntil, timeZone)}.`;
  const blocks: Block[] = [
    { type: 'title', text: `New ${news}` },
    paragraph(greeting(order)),
    paragraph(`The organiser has changed the ${news} of this event. It takes place as follows.`),
    ...describeEvent(order),
    ...(before.length > 0 ? [{ type: 'note', text: `Before: ${before.join(', ')}` } as const] : []),
    ...(unused.length > 0 ? [{ type: 'heading', text: 'Still valid, with the same code' } as const] : []),
    ...unused.map(({ place }) => paragraph(place)),
    ...(unused.length > 0 && refundableUntil > now ? [{ type: 'note', text: offer } as const] : []),
    { type: 'link', text: 'View your tickets', url: linkTo(order, shop) },
    { type: 'note', text: `Order ${orderNumberOf(order.orderId)}. Open the attachment to update your calendar.` },
  ];
  return { subject: `New ${news} for ${performanceWithZone(order.event)}`, blocks };
}

/** It greets nobody, because the orders of an address can have different names. */
export function linksNotice(orders: readonly Order[], shop: Shop): Content {
  const blocks: Block[] = [
    { type: 'title', text: 'Your tickets' },
    paragraph('Someone has asked for the links to the tickets that were ordered with this address.'),
    ...orders.flatMap((order): Block[] => [
      ...describeEvent(order),
      ...liveTickets(order).map(({ place }) => paragraph(place)),
      { type: 'link', text: `Open order ${orderNumberOf(order.orderId)}`, url: linkTo(order, shop) },
    ]),
    { type: 'note', text: 'Anyone who has a link can cancel its order. If you did not ask for this mail, ignore it.' },
  ];
  return { subject: 'The links to your tickets', blocks };
}
