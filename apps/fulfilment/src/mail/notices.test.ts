// @module-tag long
import { randomUUID } from 'node:crypto';
import {
  type PaymentEvent,
  type PaymentRefund,
  type PlacedOrder,
  seatReturnedEvents,
  signStatusToken,
} from '@seatlog/booking';
import {
  CancellationRepository,
  ContactRepository,
  MailRepository,
  PaymentRepository,
  readEvent,
  readHall,
  refundMailsBetween,
} from '@seatlog/booking-database';
import { backUp, cancelled, EVENT, NOW, until } from '@seatlog/booking-database/testing';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { MailCounts } from '@seatlog/seat-lock';
import type { EventDetails } from '@seatlog/seating-plans';
import type { Email } from 'postal-mime';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { paymentEventFields, samplePayment, sampleRefund } from '../testing/samples.ts';
import {
  buy,
  capture,
  changeEvent,
  consume,
  counts,
  hasStatus,
  linkRequests,
  links,
  mails,
  place,
  received,
  secret,
  statusesOf,
  stored,
  TOKEN_SECRET,
  useMailFixture,
} from './testing/mail-fixture.ts';

const [MARCH, APRIL, MAY] = ['03', '04', '05'].map((month) => new Date(`2999-${month}-01T12:00:00Z`)) as [
  Date,
  Date,
  Date,
];

useMailFixture();
beforeEach(async () => {
  await stored.reset();
  for (const table of ['mails', 'event_moves'] as const) await stored.database.deleteFrom(table).execute();
  const venue = JSON.stringify({ name: 'Blue Room' });
  await changeEvent({ name: 'Jazz', starts_at: MARCH, refundable_until: new Date(NOW), cancelled_at: null, venue });
});

async function move(changes: Partial<EventDetails>, database = stored.database) {
  const details = { ...(await readEvent(database, EVENT))!, ...changes };
  return (await applyEventDefinitions(database, [{ details, hall: await readHall(database, EVENT) }]))[0];
}

/** Nothing is sent until `work` has ended. */
async function whileHeld(work: () => Promise<unknown>): Promise<void> {
  const isShared = vi.spyOn(secret, 'isShared').mockResolvedValue(false);
  onTestFinished(() => isShared.mockRestore());
  // A round may have asked before.
  await until(() => isShared.mock.calls.length > 0);
  await work();
  isShared.mockRestore();
}

async function withTickets(email = `${randomUUID()}@example.org`): Promise<PlacedOrder> {
  const { order } = await buy(email);
  await hasStatus(order, 'SENT');
  return order;
}

const seatIdsOf = ({ seats }: PlacedOrder) => seats.map(({ seatId }) => seatId);
const ended = (order: PlacedOrder, seatIds: readonly string[]): PaymentEvent => {
  const seats = seatIds.map((seatId) => ({ seatId, amount: 4500, reason: 'BUYER' }));
  return { ...paymentEventFields(order), type: 'ReturnRequested', seats };
};
const returned = (order: PlacedOrder, seatIds: string[], amount = 4500 * seatIds.length): PaymentEvent => {
  return { ...paymentEventFields(order), type: 'PaymentReturned', seatIds, amount, how: 'refunded' };
};

/** Ends the time for which cancellations wait for their refunds. */
async function skipDelay(): Promise<void> {
  const update = stored.database.updateTable('mails').set({ next_attempt_at: new Date(0) });
  await update.where('attempts', '=', 0).execute();
}

function calendarOf(mail: Email | undefined): Record<string, string> {
  const entry = mail?.attachments.find(({ mimeType }) => mimeType === 'text/calendar');
  const lines = String(Buffer.from((entry?.content ?? []) as ArrayBuffer)).split(/[\r\n]+/);
  return Object.fromEntries(lines.map((line) => line.split(':')));
}

/** Returns a function that stores the next state of the order's refund, as the settlement does. */
function refundOf(order: PlacedOrder) {
  const key = { orderId: order.orderId, reference: `pay-${order.userId}` };
  let payment = samplePayment(key);
  return async (status: PaymentRefund['status'], failures = 0): Promise<void> => {
    const earlierFailures = Array.from({ length: failures }, () => ({ failure: 'closed', at: 0 }));
    const refund = { refundId: order.orderId, seatIds: seatIdsOf(order), amount: 9000, status, earlierFailures };
    const next = { ...payment, refunds: [sampleRefund(refund)] };
    const update = stored.database.updateTable('payments').set({ refunds: JSON.stringify(next.refunds) });
    await update.where('order_id', '=', order.orderId).execute();
    await mails.add(refundMailsBetween(payment, next));
    payment = next;
  };
}

it.each([
  ['CAPTURED', null, 'SENT'],
  ['CANCELLED', 'card_declined', 'SKIPPED'],
] as const)('E10: the tickets wait for their payment, which is then %s', async (status, captureFailure, outcome) => {
  const { order, record } = await place('anna@example.org');
  await consume(record);
  await until(async () => {
    const [mail] = (await mails.readBackgrounds([order.orderId]))[0]!.mails;
    return mail !== undefined && mail.settledAt > mail.createdAt;
  });
  // A later order passes it.
  await withTickets();
  expect([await statusesOf(order), received.length]).toEqual(['DUE', 1]);
  const payments = new PaymentRepository(stored.database);
  await payments.wakePayments([{ ...order, reference: `pay-${order.userId}`, amount: 9000 }]);
  const [claimed] = await payments.claimPayments({ limit: 1, leaseMs: 600_000, ownClaims: [] });
  const payment = { ...claimed!.payment, status, captureFailure };
  await whileHeld(async () => {
    const update = stored.database.updateTable('mails').set({ next_attempt_at: MAY });
    await update.execute();
    await payments.savePayments(
      [{ ...claimed!, payment, dueInMs: null, error: null, messages: [], mails: [] }],
      'seat',
    );
  });
  await hasStatus(order, outcome);
});

it('E19: a move reaches each buyer who has tickets and an address, and replaces the calendar entry', async () => {
  const [order, gone, erased] = [await withTickets(), await withTickets(), await withTickets()];
  await stored.apply(...cancelled(gone), ...seatReturnedEvents(order, seatIdsOf(order).slice(1), NOW));
  await new ContactRepository(stored.database).erase([erased.orderId]);
  expect(await move({ startsAt: APRIL, venue: { name: 'Red Barn' } })).toMatchObject({
    move: { orders: 2, notified: 1 },
  });
  await hasStatus(order, 'SENT,SENT');
  expect([await statusesOf(gone), await statusesOf(erased)]).toEqual(['SENT', '']);
  const [first, notice] = [received[0], received[3]];
  expect(notice?.subject).toContain('New date and venue for Jazz (');
  expect(notice?.text).toMatch(
    /1 April 2999.*Red Barn.*Before: \w+,? 1 March 2999.*Blue Room.*get your money back until/s,
  );
  expect(notice?.text?.match(/row \d+/g)).toHaveLength(1);
  expect(calendarOf(first)).toMatchObject({ SEQUENCE: '0', DTSTART: '29990301T120000Z', DTEND: '29990301T140000Z' });
  expect(calendarOf(notice)).toMatchObject({ UID: calendarOf(first)['UID'], DTSTART: '29990401T120000Z' });

  await move({ startsAt: MAY });
  await hasStatus(order, 'SENT,SENT,SENT');
  expect(received[4]?.text).toMatch(/1 May 2999.*Before: \w+,? 1 April 2999/s);
  const sequences = [first, notice, received[4]].map((mail) => Number(calendarOf(mail)['SEQUENCE']));
  expect(sequences).toEqual([...new Set(sequences)].toSorted((a, b) => a - b));
});

it('E19: moves that were not mailed yet become one notice, or none if the event is back or cancelled', async () => {
  const order = await withTickets();
  await whileHeld(async () => [await move({ startsAt: APRIL }), await move({ startsAt: MAY })]);
  await hasStatus(order, 'SENT,SKIPPED,SENT');
  expect(received[1]?.text).toMatch(/1 May 2999.*Before: \w+,? 1 March 2999/s);
  await whileHeld(async () => {
    for (const startsAt of [APRIL, MAY, APRIL]) await move({ startsAt });
    await new CancellationRepository(stored.database).cancelEvent(EVENT);
  });
  await hasStatus(order, 'SENT,SKIPPED,SENT,SKIPPED,SKIPPED,SKIPPED');
  await whileHeld(async () => {
    await changeEvent({ cancelled_at: null });
    await move({ startsAt: MAY });
  });
  await hasStatus(order, 'SENT,SKIPPED,SENT,SKIPPED,SKIPPED,SKIPPED,SKIPPED');
});

it('E19: an order whose contact is stored during a move gets one notice, and a later order none', async () => {
  const [{ order, record }, later] = [await place('early@example.org'), await place('later@example.org')];
  await Promise.all([capture(order), capture(later.order)]);
  // The schema's type has no catalogue of PostgreSQL, and forbids a change of `recorded_at`.
  const database = stored.database.$omitTables<'reservations'>().$extendTables<{
    reservations: { order_id: string; occurred_at: Date; recorded_at: Date };
    pg_locks: { granted: boolean };
  }>();
  const reservations = database.updateTable('reservations').set({ occurred_at: MAY, recorded_at: MAY });
  await reservations.where('order_id', '=', later.order.orderId).execute();
  const { consuming } = await stored.database.transaction().execute(async (transaction) => {
    await move({ startsAt: APRIL }, transaction);
    const consuming = consume(record, later.record);
    await until(async () => {
      const locks = database.selectFrom('pg_locks').selectAll();
      return (await locks.where('granted', '=', false).execute()).length > 0;
    });
    return { consuming };
  });
  await consuming;
  await consume(record);
  await Promise.all([hasStatus(order, 'SENT,SENT'), hasStatus(later.order, 'SENT')]);
});

it('T15, E19: a move that is applied again after a restore is not mailed again', async () => {
  const order = await withTickets();
  const restore = await backUp(stored.url);
  await move({ startsAt: APRIL });
  await hasStatus(order, 'SENT,SENT');
  await restore();
  await move({ startsAt: APRIL });
  await hasStatus(order, 'SENT,SENT');
  expect(received).toHaveLength(2);
});

it('E19: tickets are claimed before the notices that have waited longer', async () => {
  const orders = [await withTickets(), await withTickets()];
  await whileHeld(async () => {
    await move({ startsAt: APRIL });
    orders.push((await buy('new@example.org')).order);
    const { due } = await new MailRepository(stored.database).claim(1, 0);
    expect(due).toMatchObject([{ orderId: orders[2]?.orderId, request: { kind: 'confirmation' } }]);
  });
  for (const order of orders) await hasStatus(order, 'SENT,SENT');
});

it('E19: a cancelled event is reported once, and then each turn of its refund', async () => {
  const order = await withTickets();
  const refund = refundOf(order);
  await new CancellationRepository(stored.database).cancelOrders([order.orderId], 'EVENT_CANCELLED');
  await refund('PENDING');
  await consume(ended(order, seatIdsOf(order)));
  await skipDelay();
  await hasStatus(order, 'SENT,SENT');
  expect(calendarOf(received[1])).toMatchObject({ UID: calendarOf(received[0])['UID'], STATUS: 'CANCELLED' });
  await refund('FAILED');
  await hasStatus(order, 'SENT,SENT,SENT');
  await refund('REQUESTED', 1);
  await refund('FAILED', 1);
  await hasStatus(order, 'SENT,SENT,SENT,SKIPPED');
  await refund('SUCCEEDED', 2);
  await consume(returned(order, seatIdsOf(order)));
  await hasStatus(order, 'SENT,SENT,SENT,SKIPPED,SENT,SKIPPED');
  await refund('FAILED', 2);
  await hasStatus(order, 'SENT,SENT,SENT,SKIPPED,SENT,SKIPPED,SENT');
  const key = { orderId: order.orderId, reference: `pay-${order.userId}` };
  await new PaymentRepository(stored.database).repayPayment(key, 'by transfer');
  await until(() => received.length === 6);
  expect(received.slice(1).map(({ text }) => text?.split('\n\n').find((line) => line.includes('€')))).toEqual([
    expect.stringMatching(/^We are sorry: the event has been cancelled. You will get €90.00 back/),
    expect.stringMatching(/^We tried to refund €90.00/),
    expect.stringMatching(/^We have refunded €90.00/),
    expect.stringMatching(/^We wrote that we had refunded you, but €90.00/),
    expect.stringMatching(/has paid you €90.00 in another way/),
  ]);
});

it('E19: a refund that fails before its mail is sent is never reported as made', async () => {
  const order = await withTickets();
  const refund = refundOf(order);
  await whileHeld(async () => {
    await stored.apply(...cancelled(order));
    await refund('SUCCEEDED');
    await consume(ended(order, seatIdsOf(order)), returned(order, seatIdsOf(order)));
    await refund('FAILED');
    await skipDelay();
  });
  await hasStatus(order, 'SENT,SKIPPED,SKIPPED,SENT');
  expect(received[1]?.text).toContain('You have cancelled your order. We tried to refund €90.00');
});

it('E19: a quick refund needs one mail, and a later cancellation names only the other seat', async () => {
  const order = await withTickets();
  const [first = '', second = ''] = seatIdsOf(order);
  await stored.apply(...seatReturnedEvents(order, [first], NOW));
  await consume(ended(order, [first]), returned(order, [first]));
  await skipDelay();
  await hasStatus(order, 'SENT,SKIPPED,SENT');
  expect(received[1]?.text).toContain('The other tickets of your order stay valid. We have refunded €45.00');
  expect(received[1]?.attachments).toEqual([]);
  await new CancellationRepository(stored.database).cancelOrders([order.orderId], 'OPERATOR');
  await consume(ended(order, [first, second]));
  await skipDelay();
  await hasStatus(order, 'SENT,SKIPPED,SENT,SENT');
  expect(received[2]?.text).toContain('The organiser has cancelled your order. You will get €45.00 back.');
  expect(received[2]?.text?.match(/row \d+/g)).toHaveLength(1);
});

it('E19: a free order waits for no capture, and its cancellation is one mail without money', async () => {
  const { order, record } = await place('free@example.org');
  const seats = JSON.stringify(order.seats.map((seat) => ({ ...seat, amount: 0 })));
  await stored.database.updateTable('orders').set({ seats }).execute();
  await stored.database.updateTable('reservations').set({ price: 0 }).execute();
  await consume(record);
  await hasStatus(order, 'SENT');
  await stored.apply(...cancelled(order));
  await consume(ended(order, seatIdsOf(order)));
  await skipDelay();
  await hasStatus(order, 'SENT,SENT');
  await consume(returned(order, seatIdsOf(order), 0));
  await hasStatus(order, 'SENT,SENT,SKIPPED');
  expect(received[1]?.text).not.toContain('€');
});

it('E19: promises no refund to the card for an order of the box office', async () => {
  const order = await withTickets();
  await stored.database.updateTable('orders').set({ payment_reference: 'box-office' }).execute();
  await new CancellationRepository(stored.database).cancelOrders([order.orderId], 'EVENT_CANCELLED');
  await consume(ended(order, seatIdsOf(order)));
  await skipDelay();
  await hasStatus(order, 'SENT,SENT');
  expect(received[1]?.text).toMatch(/has been cancelled\. If you .* ask at the box office\.\n/);
});

async function askForLinks(email: string, minute: number, address: string | null = null): Promise<void> {
  await linkRequests.add({ email, address });
  await links.handleWaiting(Date.now() + minute * 60_000);
}

it('E20: sends the links of an address in one mail, three times a day, and nothing to a stranger', async () => {
  const [first, gone, latest] = [
    await withTickets('ida@example.org'),
    await withTickets('ida@example.org'),
    await withTickets('Ida@Example.org'),
  ];
  const other = await withTickets('i.da@example.org');
  await stored.apply(...cancelled(gone));
  await askForLinks('stranger@example.org', 0);
  for (const minute of [0, 10, 20, 30]) await askForLinks('IDA@example.org', minute);
  await hasStatus(latest, 'SENT,SENT,SENT,SENT');
  expect([received.length, await statusesOf(other)]).toEqual([7, 'SENT']);
  expect(received[4]?.text?.match(/(?<=\/tickets\/)\S+/g)).toEqual(
    [latest, first].map((order) => signStatusToken(order, TOKEN_SECRET)),
  );
});

it('T21: a request for links that the database refuses holds up no other', async () => {
  const order = await withTickets('eva@example.org');
  const refused = Array.from({ length: 5 }, (_, index) => ({ email: `${index}\0@example.org`, address: null }));
  for (const request of [...refused, { email: 'eva@example.org', address: null }]) await linkRequests.add(request);
  await links.handleWaiting(Date.now());
  await hasStatus(order, 'SENT,SENT');
  expect(await linkRequests.read(10)).toHaveLength(5);
  for (const request of refused) await linkRequests.delete(request);
});

it('E16, E20: requests for links count against the client whether or not they find orders, and against the recipient', async () => {
  const order = await withTickets('bo@example.org');
  for (const name of ['x', 'y', 'bo']) await askForLinks(`${name}@example.org`, 0, '192.0.2.9');
  expect(await statusesOf(order)).toBe('SENT');
  const limit = { type: 'recipient', id: 'bo@example.org', maxMails: 20 } as const;
  for (let mail = 0; mail < 20; mail++) await counts.count(String(mail), [limit], Date.now());
  await askForLinks('bo@example.org', 0, '192.0.2.10');
  await hasStatus(order, 'SENT,FAILED');
});

it('E21: mails guest tickets beyond the limit of their recipient, and offers no cancellation', async () => {
  const email = `${randomUUID()}@example.org`;
  const count = vi.spyOn(MailCounts.prototype, 'count');
  onTestFinished(() => count.mockRestore());
  const { order, record } = await place(email);
  await capture(order);
  await stored.database.updateTable('orders').set({ payment_reference: 'guest' }).execute();
  await stored.database.updateTable('payments').set({ reference: 'guest' }).execute();
  await consume(record);
  await hasStatus(order, 'SENT');
  expect(count.mock.calls.map(([messageId]) => messageId)).not.toContain(record.messageId);
  expect(received.find(({ to }) => to?.[0]?.address === email)?.text).toContain('To cancel, contact the organiser.');
});
