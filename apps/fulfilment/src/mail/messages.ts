/** Writes the mails. The texts of the notices are in `notices.ts`. */
import { describeDetails, formatMoney, issueKindOf, orderNumberOf, signTicketCode } from '@seatlog/booking';
import type { MailBackground, NewMail } from '@seatlog/booking-database';
import { isSimulatedPayment } from '@seatlog/payments';
import { performanceWithZone, type SeatFlag } from '@seatlog/seating-plans';
import type { MailMessage } from '@seatlog/contracts';
import { calendarEntry } from './calendar-entry.ts';
import { type Content, describeEvent, greeting, linkTo, type Order, paragraph, type Shop } from './content.ts';
import { type Block, toHtml, toText } from './layout.ts';
import { isDelivered, liveTickets, newsOf } from './news.ts';
import { endingNotice, linksNotice, moveNotice } from './notices.ts';
import { withOrganiser } from './organiser.ts';
import { qrImage } from './qr-image.ts';

export interface MailFacts {
  readonly order: Order;
  /** All orders that the mail names. Only a mail with links has several. */
  readonly orders: readonly Order[];
  readonly background: MailBackground;
  readonly shop: Shop;
  readonly now: Date;
}

const SIMULATED: Block = { type: 'heading', text: 'Test ticket: the payment was simulated, and no money was paid.' };

const FLAGS: Readonly<Record<SeatFlag, string>> = {
  wheelchair: 'Wheelchair place',
  companion: 'Companion seat',
  'restricted-view': 'Restricted view',
};

/** Returns null if the mail has nothing left to say. */
export function writeMessage(mail: NewMail, facts: MailFacts): MailMessage | null {
  const content = contentOf(mail, facts);
  if (content === null) return null;
  const {
    name,
    email,
    event: { organiser },
  } = facts.order;
  const {
    subject,
    blocks,
    attachments = [],
  } = organiser ? withOrganiser(content, organiser, facts.background.logo) : content;
  return { to: { name: name ?? '', address: email }, subject, text: toText(blocks), html: toHtml(blocks), attachments };
}

function contentOf(mail: NewMail, { order, orders, background, shop, now }: MailFacts): Content | null {
  if (mail.request.kind === 'links') {
    // An operator may have corrected an address since the request.
    const own = orders.filter((each) => each.email.toLowerCase() === order.email.toLowerCase());
    const live = own.filter((each) => liveTickets(each).length > 0);
    return live.length === 0 ? null : linksNotice(live, shop);
  }
  const news = newsOf(mail, order, background);
  if (news === null) return null;
  const withCalendar = (content: Content): Content => ({
    ...content,
    attachments: [...(content.attachments ?? []), calendarEntry(order, background.mails, now)],
  });
  if (news.type === 'tickets') return withCalendar(confirmation(order, shop));
  if (news.type === 'move') return withCalendar(moveNotice(order, news, shop, now));
  const hasEntry = background.mails.some((each) => each.request.kind === 'confirmation' && isDelivered(each));
  const isWithdrawn = hasEntry && news.untold.length > 0 && liveTickets(order).length === 0;
  return isWithdrawn ? withCalendar(endingNotice(order, news)) : endingNotice(order, news);
}

function confirmation(order: Order, shop: Shop): Content {
  const { event, currency } = order;
  const tickets = liveTickets(order);
  const noun = tickets.length === 1 ? 'ticket' : 'tickets';
  const total = formatMoney({ amount: tickets.reduce((sum, { amount }) => sum + amount, 0), currency });
  const isIssued = issueKindOf(order.paymentReference) !== null;
  const cancelling = isIssued ? 'To cancel, contact the organiser.' : 'Anyone who has this link can cancel the order.';
  const cidOf = (index: number): string => `ticket-${index + 1}@seatlog`;
  const images = tickets.map(({ reservationId }, index) => ({
    filename: `ticket-${index + 1}.png`,
    contentType: 'image/png',
    content: qrImage(signTicketCode(reservationId, shop.tokenSecret)).toString('base64'),
    cid: cidOf(index),
  }));
  const blocks: Block[] = [
    { type: 'title', text: `Your ${noun}` },
    { type: 'text', text: greeting(order) },
    { type: 'text', text: `Order ${orderNumberOf(order.orderId)} is confirmed. The total is ${total}.` },
    ...(isSimulatedPayment(order.paymentReference) ? [SIMULATED] : []),
    ...describeEvent(order),
    ...describeDetails(order).map((text): Block => ({ type: 'text', text })),
    ...tickets.map(
      ({ place, flags = [] }, index): Block => ({
        type: 'ticket',
        text: place,
        cid: cidOf(index),
        notes: flags.map((flag) => FLAGS[flag]),
      }),
    ),
    { type: 'text', text: 'Show the code at the door, on your phone or on paper. Each code admits one person, once.' },
    { type: 'link', text: isIssued ? 'View or print' : 'View, print or cancel', url: linkTo(order, shop) },
    { type: 'note', text: `${cancelling} To pass a ticket on, send only its code.` },
    ...(event.description
      ? [{ type: 'heading', text: 'About the event' } as const, ...event.description.split('\n\n').map(paragraph)]
      : []),
  ];
  return { subject: `Your ${noun} for ${performanceWithZone(event)}`, blocks, attachments: images };
}
