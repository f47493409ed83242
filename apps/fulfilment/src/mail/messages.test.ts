/** What each mail says. The texts are in messages.txt, which `vitest run messages.test -u` writes again. */
import type { PaymentRefund } from '@seatlog/booking';
import type { CatalogueEvent, MailBackground, MailRequest, StoredLogo, StoredMail } from '@seatlog/booking-database';
import { expect, it } from 'vitest';
import { sampleEvent, sampleOrder, sampleRefund, sampleTicket } from '../testing/samples.ts';
import type { Order } from './content.ts';
import { toHtml } from './layout.ts';
import { writeMessage } from './messages.ts';

const [MARCH, APRIL, NOW] = [new Date('2999-03-01T12:00Z'), new Date('2999-04-01T12:00Z'), new Date('2020-01-02')];
const ORDER_ID = '0a5fd7de-6f5c-4b0e-9c57-3f1d2c4b5a69';
const event = sampleEvent({ startsAt: APRIL, refundableUntil: MARCH, venue: { name: 'Barn' } });
const [A, B, BOTH] = [['a'], ['b'], ['a', 'b']];

type Refund = Extract<MailRequest, { kind: 'refund' }>;
type PaymentState = NonNullable<MailBackground['payment']>;

const confirmation: MailRequest = { kind: 'confirmation' };
const links: MailRequest = { kind: 'links', orderIds: [ORDER_ID] };
const cancellation = (seatIds = BOTH): MailRequest => ({ kind: 'cancellation', seatIds });
const refund = (seatIds = BOTH, how: Refund['how'] = 'refunded', amount = 2000): Refund => ({
  kind: 'refund',
  seatIds,
  amount,
  how,
});
const failure = (seatIds = BOTH): MailRequest => ({ kind: 'refund-failed', seatIds, amount: 2000 });
const moved = (startsAt: Date, venue: string | null = 'Barn', movedAt = 0): MailRequest => ({
  kind: 'moved',
  movedAt,
  previous: { startsAt: startsAt.toISOString(), timeZone: 'UTC', venue },
});
const sent = (request: MailRequest, fields: Partial<StoredMail> = {}): StoredMail => {
  return { messageId: 'other', orderId: ORDER_ID, request, status: 'SENT', createdAt: 0, settledAt: 0, ...fields };
};
const due = (request: MailRequest) => sent(request, { status: 'DUE' });
const captured = (status: PaymentRefund['status'], fields: Partial<PaymentRefund> = {}): PaymentState => ({
  status: 'CAPTURED',
  refunds: [sampleRefund({ seatIds: BOTH, status, ...fields })],
});
const FAILED_BEFORE = { earlierFailures: [{ failure: null, at: 0 }] };

interface Facts {
  /** Of the seats a and b: `valid`, `admitted`, or why it has ended. */
  readonly states?: readonly (string | null)[];
  readonly amount?: number;
  readonly order?: Partial<Order>;
  readonly others?: readonly Partial<Order>[];
  readonly event?: Partial<CatalogueEvent>;
  readonly before?: readonly StoredMail[];
  readonly after?: readonly StoredMail[];
  readonly payment?: PaymentState;
  readonly logo?: StoredLogo;
}

function write(request: MailRequest, facts: Facts) {
  const {
    states = 'seatIds' in request ? ['BUYER', 'BUYER'] : ['valid', 'valid'],
    amount = 1000,
    before = [],
    after = [],
  } = facts;
  const tickets = states.map((reason, at) => {
    const state = reason === 'valid' || reason === 'admitted' ? reason : 'cancelled';
    return sampleTicket({
      seatId: BOTH[at]!,
      reservationId: ORDER_ID,
      place: `Seat ${BOTH[at]}`,
      amount: at * amount + amount,
      state,
      reason,
    });
  });
  const contact = { name: 'Ann', email: 'ann@example.org', userId: 'ann', venue: 'Barn', paymentReference: 'pi_1' };
  const order = sampleOrder({
    orderId: ORDER_ID,
    tickets,
    ...contact,
    event: { ...event, ...facts.event },
    ...facts.order,
  });
  const mail = { ...due(request), messageId: 'this' };
  const background = { mails: [...before, mail, ...after], payment: facts.payment ?? null, logo: facts.logo ?? null };
  const orders = [order, ...(facts.others ?? []).map((other) => ({ ...order, ...other }))];
  const shop = { url: 'https://shop', tokenSecret: 'secret' };
  return writeMessage(mail, { order, orders, background, shop, now: NOW });
}

const movedBack = (times: Partial<StoredMail>, request: MailRequest = confirmation) => ({
  before: [due(moved(APRIL, 'Barn', 10)), sent(request, times)],
});
const BETWEEN = { createdAt: 19, settledAt: 11 };

it.each<[string, MailRequest, Facts]>([
  ['tickets that have ended', confirmation, { states: ['BUYER'] }],
  ['tickets of a cancelled event', confirmation, { event: { cancelledAt: NOW } }],
  ['links without tickets', links, { states: ['BUYER'] }],
  ['a move that a later one reports', moved(MARCH), { after: [due(moved(MARCH))] }],
  ['a move that a later one has reported', moved(MARCH), { after: [sent(moved(MARCH))] }],
  ['a move back, with tickets from before', moved(MARCH, 'Barn', 20), movedBack({ ...BETWEEN, settledAt: 10 })],
  ['a move back, with tickets from after', moved(MARCH, 'Barn', 20), movedBack({ ...BETWEEN, createdAt: 20 })],
  ['a move back, with tickets that are due', moved(MARCH, 'Barn', 20), movedBack({ ...BETWEEN, status: 'DUE' })],
  ['a move back, with only links in between', moved(MARCH, 'Barn', 20), movedBack(BETWEEN, links)],
  ['a cancellation that a larger one reports', cancellation(A), { after: [due(cancellation())] }],
  ['a cancellation that its refund reports', cancellation(), { after: [due(refund())] }],
  ['a cancellation that was reported', cancellation(), { before: [sent(cancellation(), { status: 'KEPT' })] }],
  ['a refund that was reported', refund(A), { before: [sent(failure()), sent(refund()), sent(cancellation())] }],
  ['a refund that has failed since', refund(), { payment: captured('FAILED') }],
  ['a refund that is tried again', refund(), { payment: captured('REQUESTED', FAILED_BEFORE) }],
  ['a failure that has been mended', failure(), { payment: captured('SUCCEEDED') }],
  ['a failure that has been repaid', failure(), { payment: captured('REPAID') }],
  ['a refund of nothing, after its cancellation', refund(BOTH, 'refunded', 0), { before: [sent(cancellation())] }],
])('E19: writes no mail about %s', (_, request, facts) => {
  expect(write(request, facts)).toBeNull();
});

const organiser = {
  name: 'Club',
  email: 'a@club',
  phone: '123',
  website: 'https://w',
  terms: 'https://t',
  privacy: 'https://p',
};
const logo: StoredLogo = { format: 'png', digest: '', width: 10, height: 112, bytes: Buffer.from('logo') };
const told = { before: [sent(confirmation), sent(cancellation())] };
const mails: [string, MailRequest, Facts][] = [
  ['tickets', confirmation, { states: ['valid', 'admitted'], event: { description: 'One\n\nTwo', organiser }, logo }],
  [
    'a guest ticket',
    confirmation,
    { states: ['BUYER', 'valid'], order: { name: null, venue: null, paymentReference: 'guest' } },
  ],
  [
    'links',
    links,
    {
      event: { organiser: { name: 'Club' } },
      others: [{ email: 'ANN@example.org' }, { email: 'b@x' }, { tickets: [] }],
    },
  ],
  ['a new date', moved(MARCH), { states: ['valid', 'admitted'], before: [sent(confirmation), sent(moved(NOW))] }],
  ['a new venue, for free tickets', moved(APRIL, 'Hall'), { amount: 0, event: { endsAt: new Date('2999-04-02') } }],
  ['a first venue, too late to cancel', moved(APRIL, null), { event: { refundableUntil: NOW } }],
  ['a move of used tickets', moved(MARCH), { states: ['admitted'] }],
  [
    'a move of disputed tickets',
    moved(MARCH),
    { order: { tickets: [sampleTicket({ place: 'Seat a', amount: 1000, disputed: true })] } },
  ],
  [
    'a move back, for the box office',
    moved(MARCH, 'Barn', 20),
    { ...movedBack(BETWEEN), order: { paymentReference: 'box-office' } },
  ],
  [
    'a rejected order',
    cancellation(),
    { states: ['SEAT_TAKEN', null], before: [due(confirmation), due(cancellation())] },
  ],
  [
    'a returned seat',
    cancellation(A),
    { states: ['RETURNED', 'valid'], before: [sent(confirmation)], payment: captured('REQUESTED') },
  ],
  [
    'the other seat',
    cancellation(),
    { before: [sent(confirmation), sent(cancellation(A))], payment: { status: 'AUTHORIZED', refunds: [] } },
  ],
  ['a cancellation during a dispute', cancellation(), { order: { dispute: 'open' }, payment: captured('REQUESTED') }],
  ['a free ticket of the box office', cancellation(), { amount: 0, order: { paymentReference: 'box-office' } }],
  ['a cancelled event', refund(), { states: ['RETURNED', 'EVENT_CANCELLED'], payment: captured('REQUESTED') }],
  [
    'a refund at the second try',
    refund(),
    { ...told, order: { dispute: 'open' }, payment: captured('SUCCEEDED', FAILED_BEFORE) },
  ],
  ['a second refund', refund(B), { before: [sent(refund(A))], payment: captured('FAILED', { seatIds: A }) }],
  ['a refund without seats', refund([]), { before: [sent(refund([]))] }],
  ['a refund of nothing', refund(BOTH, 'refunded', 0), {}],
  ['a lost dispute', refund(), { states: ['DISPUTE_LOST', 'DISPUTE_LOST'], order: { dispute: 'lost' } }],
  ['a released payment', refund(BOTH, 'released'), told],
  ['a repayment', refund(BOTH, 'repaid'), { ...told, payment: captured('REPAID', FAILED_BEFORE) }],
  ['a failure', failure(), { ...told, payment: captured('FAILED') }],
  ['a failure before any news', failure(), { before: [due(refund())] }],
  ['a failure after a success', failure(), { before: [sent(refund())] }],
];

function describeFile({
  filename,
  contentType,
  content,
  cid,
}: {
  filename: string;
  contentType: string;
  content: string;
  cid?: string | undefined;
}) {
  const entry = atob(content).match(/^(PRODID|UID|SEQUENCE|STATUS|DTSTAMP|DTEND|LOCATION|DESCRIPTION):.*/gm);
  return [filename, contentType, cid, ...(entry ?? [])].filter(Boolean).join(' ');
}

it('E10, E19: tells the buyer what is new, and what becomes of the money', async () => {
  const texts = mails.map(([title, request, facts]) => {
    const { to, subject, text = '', attachments = [] } = write(request, facts) ?? {};
    const body = text
      .replace(/tickets\/\S+/g, 'tickets/TOKEN')
      .trim()
      .replaceAll('\n\n', ' | ');
    return [`# ${title}`, `${to?.name} <${to?.address}>: ${subject}`, body, ...attachments.map(describeFile)].join(
      '\n',
    );
  });
  const html = write(confirmation, mails[0]?.[2] ?? {})?.html.replace(/ style="[^"]*"|(?<=tickets\/)[^"]+/g, '');
  await expect(`${texts.join('\n\n')}\n\n${html}\n`).toMatchFileSnapshot('messages.txt');
});

it('E17: keeps every text a text, and does not enlarge a logo', () => {
  const text = `<'"&>\n`;
  const html = toHtml([
    { type: 'ticket', text, cid: 'c', notes: [text, text] },
    { type: 'logo', text, cid: 'c', width: 20, height: 10 },
    { type: 'logo', text, cid: 'c', width: 9000, height: 1 },
    ...(['link', 'reference'] as const).map((type) => ({ type, text, url: text })),
  ]);
  expect(html.match(/&#60;&#39;&#34;&#38;&#62;/g)).toHaveLength(9);
  expect(html).toMatch(/&#62;<br>.*width="20" height="10".*width="220" height="1"/s);
});
