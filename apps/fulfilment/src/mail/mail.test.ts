import { randomUUID } from 'node:crypto';
import { type PlacedOrder, reservationIdOf, signStatusToken, verifyTicketCode } from '@seatlog/booking';
import { ContactRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { cancelled, until } from '@seatlog/booking-database/testing';
import { SentMails } from '@seatlog/seat-lock';
import { Registry } from '@seatlog/service';
import jsqr from 'jsqr';
import { sql } from 'kysely';
import { PNG } from 'pngjs';
import type { Email } from 'postal-mime';
import { expect, it, onTestFinished, vi } from 'vitest';
import { paymentEventFields } from '../testing/samples.ts';
import { MailMetrics } from './mail-metrics.ts';
import {
  bookFree,
  buy,
  capture,
  changeEvent,
  consume,
  counts,
  delays,
  hasError,
  hasStatus,
  log,
  mails,
  place,
  received,
  redis,
  refusals,
  secret,
  statusesOf,
  stored,
  TOKEN_SECRET,
  useMailFixture,
} from './testing/mail-fixture.ts';

useMailFixture();

it('T18: sends no mail while the shop would refuse its link', async () => {
  const isShared = vi.spyOn(secret, 'isShared').mockResolvedValue(false);
  // A round may have asked before.
  await until(() => isShared.mock.calls.length > 0);
  const { order } = await buy('anna@example.org');
  const rounds = isShared.mock.calls.length;
  await until(() => isShared.mock.calls.length > rounds + 1);
  expect([await statusesOf(order), received]).toEqual(['DUE', []]);
  isShared.mockRestore();
  await hasStatus(order, 'SENT');
});

it('E9, E10: sends the codes, the link and a calendar entry once, and markup stays text', async () => {
  const name = '<img src=x> "Müller", ben@example.org';
  const { order, record } = await buy('anna@example.org', name);
  await hasStatus(order, 'SENT');
  await consume(record);
  expect(await statusesOf(order)).toBe('SENT');
  const [{ to, bcc, html, text, attachments }] = received as [Email];
  expect(received[0]?.messageId).toBe(`<${record.messageId}@example.org>`);
  expect([to, bcc]).toEqual([[{ name, address: 'anna@example.org' }], undefined]);
  expect(html).not.toMatch(/<script|<img src=x/);
  expect(text).toContain(`Hello ${name},`);
  expect(text).toMatch(/14 November 2023.*23:13 CET/);
  expect(text).toContain(`https://shop.example/tickets/${signStatusToken(order, TOKEN_SECRET)}`);
  const files = attachments.map(({ mimeType, content }) => ({ mimeType, bytes: Buffer.from(content as ArrayBuffer) }));
  const codes = files
    .filter(({ mimeType }) => mimeType === 'image/png')
    .map(({ bytes }) => {
      const { data, width, height } = PNG.sync.read(bytes);
      // Scanners need a white border of four modules.
      expect(data.indexOf(0) / 4).toBe(32 * width + 32);
      return verifyTicketCode(jsqr.default(new Uint8ClampedArray(data), width, height)?.data ?? '', TOKEN_SECRET);
    });
  expect(codes).toEqual(order.seats.map(({ seatId }) => reservationIdOf(order.orderId, seatId)));
  const calendar = String(files.find(({ mimeType }) => mimeType === 'text/calendar')?.bytes)
    .replace(/\r?\n /g, '')
    .split(/[\r\n]+/);
  expect(calendar).toContain('DTSTART:20231114T221320Z');
  expect(calendar).toContain(
    String.raw`SUMMARY:<script>Jazz</script>\; "Soul"\, & more\nBcc: x@example.org\nEND:VEVENT`,
  );
});

it('E17: names the organiser and a restricted view, and their markup stays text', async () => {
  const [bytes, logo] = [Buffer.from([1, 2, 3]), { format: 'png', width: 2000, height: 100, digest: 'abc' }];
  const organiser = { name: '"><b>Club', email: 'a?b@example.org', terms: "https://example.org/?a='1'&b", logo };
  await changeEvent({ description: '<i>One</i>\nTwo', organiser: JSON.stringify(organiser), logo: bytes });
  await stored.database
    .updateTable('seats')
    .set({ flags: ['restricted-view'] })
    .execute();
  onTestFinished(async () => {
    await changeEvent({ description: null, organiser: null, logo: null });
    await stored.database.updateTable('seats').set({ flags: [] }).execute();
  });
  await hasStatus((await buy('anna@example.org')).order, 'SENT');
  const [{ html, text, attachments }] = received as [Email];
  expect(text).toMatch(
    /seat \d+\nRestricted view\n[^]*<i>One<\/i>\nTwo\n\nOrganised by "><b>Club\n\na\?b@example\.org/,
  );
  expect(text).toContain(`Terms: ${organiser.terms}`);
  expect(html).not.toMatch(/<[bi]>/);
  expect(html).toContain('href="mailto:a%3Fb@example.org"');
  expect(html).toContain('<img src="cid:logo@seatlog" width="220" height="11"');
  const attached = attachments.find(({ contentId }) => contentId === '<logo@seatlog>');
  expect(Buffer.from(attached?.content as ArrayBuffer)).toEqual(bytes);
});

it('T15: does not send a mail again that is due in a restored database', async () => {
  const { order, record } = await buy('anna@example.org');
  await hasStatus(order, 'SENT');
  await mails.saveOutcomes([
    { messageId: record.messageId, mailId: 1, status: 'DUE', error: 'before the backup', delayMs: 0 },
  ]);
  await hasStatus(order, 'SENT');
  expect(received).toHaveLength(1);
});

it('T15: sends a mail to which a restored database has given the id of one in flight', async () => {
  const response = Promise.withResolvers<void>();
  delays.set('first@example.org', response.promise);
  const first = await buy('first@example.org');
  await until(() => received.length === 1);
  const { mailId } = (await mails.ofOrder(first.order.orderId))[0]!;
  await sql`DELETE FROM mails WHERE id = ${mailId}`.execute(stored.database);
  await sql`SELECT setval('mails_id_seq', ${mailId}, false)`.execute(stored.database);
  const second = await buy('second@example.org');
  response.resolve();
  await hasStatus(second.order, 'SENT');
  expect(received.map(({ to }) => to?.[0]?.address)).toEqual(['first@example.org', 'second@example.org']);
});

it.each([
  ['refunded', 'We have refunded €90.00'],
  ['released', 'Your card has not been charged'],
] as const)('E10: sends a notice when a payment is %s', async (how, sentence) => {
  const { order } = await buy('anna@example.org');
  await hasStatus(order, 'SENT');
  await stored.apply(...cancelled(order));
  const seatIds = order.seats.map(({ seatId }) => seatId);
  await consume({ ...paymentEventFields(order), type: 'PaymentReturned', seatIds, amount: 9000, how });
  await hasStatus(order, 'SENT,SENT');
  expect(received[1]?.text).toContain(`You have cancelled your order. ${sentence}`);
});

it('E10: a bad address blocks no other, and a postponed mail is sent later', async () => {
  refusals.set('unknown@example.org', 550).set('full@example.org', 452);
  const [unknown, full, none, good] = [
    await buy('unknown@example.org'),
    await buy('full@example.org'),
    await buy(null),
    await buy('good@example.org'),
  ];
  await Promise.all([hasStatus(good.order, 'SENT'), hasStatus(unknown.order, 'FAILED'), hasError(full.order)]);
  expect([await statusesOf(full.order), await statusesOf(none.order)]).toEqual(['DUE', '']);
  refusals.clear();
  await mails.retryNow(full.order.orderId);
  await hasStatus(full.order, 'SENT');
  expect(log.join()).toContain('mail not sent');
  expect(log.join()).not.toContain('@example.org');
});

it('T21: a mail that cannot be written is kept with its reason, and delays no other', async () => {
  const [bad, good] = [await place('bad@example.org'), await place('good@example.org')];
  const read = mails.readBackgrounds.bind(mails);
  const spy = vi
    .spyOn(mails, 'readBackgrounds')
    .mockImplementation((orderIds) =>
      orderIds.includes(bad.order.orderId) ? Promise.reject(new TypeError('no \0 logo')) : read(orderIds),
    );
  onTestFinished(() => spy.mockRestore());
  for (const { order } of [bad, good]) await capture(order);
  await consume(bad.record, good.record);
  await hasStatus(good.order, 'SENT');
  const stuckWork = new StuckWorkRepository(stored.database);
  await until(async () => {
    await mails.retryNow(bad.order.orderId);
    return (await stuckWork.readFailing(['mail'])).length > 0;
  });
  expect(await stuckWork.readFailing(['mail'])).toMatchObject([
    { id: bad.order.orderId, code: 'OTHER', error: 'no   logo' },
  ]);
  spy.mockRestore();
  await until(async () => {
    await mails.retryNow(bad.order.orderId);
    return (await stuckWork.readFailing(['mail']))[0]?.code === 'SMTP_452';
  });
  await new ContactRepository(stored.database).erase([bad.order.orderId]);
});

it('E10: a slow response delays no other mail, and its mail is sent once although its lease runs out', async () => {
  const { promise, resolve: respond } = Promise.withResolvers<void>();
  delays.set('slow@example.org', promise);
  const slow = await buy('slow@example.org');
  await until(() => received.length === 1);
  await mails.renew({ ...(await mails.ofOrder(slow.order.orderId))[0]!, attempts: 1 }, -1000);
  await hasStatus((await buy('other@example.org')).order, 'SENT');
  respond();
  await hasStatus(slow.order, 'SENT');
  expect(received.map(({ to }) => to?.[0]?.address)).toEqual(['slow@example.org', 'other@example.org']);
});

it('E10: gives nothing up while the server refuses the shop itself', async () => {
  refusals.set('tickets@example.org', 550);
  const { order } = await buy('anna@example.org');
  await hasError(order);
  refusals.clear();
  await mails.retryNow(order.orderId);
  await hasStatus(order, 'SENT');
});

it('F74: an outage uses up no attempts of a mail', async () => {
  refusals.set('tickets@example.org', 421);
  const { order } = await buy('anna@example.org');
  await hasError(order);
  const ofOrder = sql`order_id = ${order.orderId}`;
  await sql`
    INSERT INTO mails (message_id, order_id, request, attempts, next_attempt_at)
    SELECT gen_random_uuid(), order_id, '{"kind": "confirmation", "byOperator": true}', 99, '2000-01-01'
    FROM mails WHERE ${ofOrder}`.execute(stored.database);
  onTestFinished(async () => void (await sql`DELETE FROM mails WHERE ${ofOrder}`.execute(stored.database)));
  const tried = sql`SELECT FROM mails WHERE ${ofOrder} AND request ? 'byOperator' AND attempts = 3`;
  await until(async () => (await tried.execute(stored.database)).rows.length > 0);
});

it('E10: keeps the mails of a test event in the mailbox', async () => {
  await changeEvent({ test: true });
  const { order, record } = await buy('anna@example.org');
  await hasStatus(order, 'KEPT');
  expect(await new SentMails(redis).has(record.messageId)).toBe(true);
  expect(await mails.readMailbox()).toMatchObject([{ to: { address: 'anna@example.org' } }]);
  expect(received).toEqual([]);
});

it('E10: the mailbox keeps the latest hundred mails of a backlog, and waits for none that is locked', {
  tags: 'long',
}, async () => {
  await changeEvent({ test: true });
  const { order } = await buy('anna@example.org');
  await hasStatus(order, 'KEPT');
  const request = { kind: 'links', orderIds: [order.orderId] } as const;
  const backlog = Array.from({ length: 250 }, () => ({ messageId: randomUUID(), orderId: order.orderId, request }));
  await mails.add(backlog);
  await hasStatus(order, Array(251).fill('KEPT').join());
  const latest = (await mails.ofOrder(order.orderId))
    .slice(-100)
    .map(({ mailId }) => mailId)
    .reverse();
  await expect.poll(async () => (await mails.readMailbox()).map(({ mailId }) => mailId)).toEqual(latest);

  const message = (await mails.readMessage(latest[0]!))!;
  const keep = (index: number) =>
    ({ messageId: backlog[index]!.messageId, mailId: index, status: 'KEPT', message }) as const;
  await stored.database.transaction().execute(async (other) => {
    await sql`UPDATE mails SET message = '{}' WHERE message_id = ${backlog[0]!.messageId}`.execute(stored.database);
    await sql`SELECT FROM mails WHERE message_id = ${backlog[0]!.messageId} FOR UPDATE`.execute(other);
    await mails.saveOutcomes([keep(1), keep(2)]);
  });
  expect(await mails.readMailbox()).toHaveLength(101);
});

async function cancel(order: PlacedOrder) {
  await stored.apply(...cancelled(order));
  const seatIds = order.seats.map(({ seatId }) => seatId);
  await consume({ ...paymentEventFields(order), type: 'PaymentReturned', seatIds, amount: 9000, how: 'refunded' });
}

it('E16: limits the mails of a recipient in any spelling, except for paid tickets and what an operator sends', async () => {
  const limit = { type: 'recipient', id: 'stranger@example.org', maxMails: 20 } as const;
  await counts.count('yesterday', [limit], Date.now() - 86_400_000);
  for (let mail = 0; mail < 19; mail++) await counts.count(String(mail), [limit], Date.now() - 1000);
  // The retry of a postponed mail is not counted again.
  refusals.set('stranger@example.org', 452);
  const last = await bookFree('stranger@example.org');
  await hasError(last.order);
  refusals.clear();
  await mails.retryNow(last.order.orderId);
  await hasStatus(last.order, 'SENT');
  const { order } = await bookFree('Stran.ger+21@example.org');
  await hasStatus(order, 'FAILED');
  expect((await mails.ofOrder(order.orderId))[0]?.error).toContain('MAX_MAILS_PER_RECIPIENT');
  await mails.add([
    { messageId: randomUUID(), orderId: order.orderId, request: { kind: 'confirmation', byOperator: true } },
  ]);
  await hasStatus(order, 'FAILED,SENT');
  await hasStatus((await buy('stranger@example.org')).order, 'SENT');
  expect((await mails.readFailed()).latest.map(({ orderId }) => orderId)).not.toContain(order.orderId);
});

it('E16: limits the mails of a client address that buys and cancels, but not of one that only buys', async () => {
  const orders = [];
  for (const name of ['a', 'b', 'c']) orders.push((await buy(`${name}@example.org`, name, '192.0.2.1')).order);
  for (const order of orders) await hasStatus(order, 'SENT');
  for (const [index, order] of orders.entries()) {
    await cancel(order);
    await hasStatus(order, index < 2 ? 'SENT,SENT' : 'SENT,FAILED');
  }
  await hasStatus((await buy('d@example.org', 'd', '192.0.2.1')).order, 'SENT');
  await hasStatus((await bookFree('d@example.org', '192.0.2.1')).order, 'FAILED');
  await hasStatus((await bookFree('e@example.org', '192.0.2.2')).order, 'SENT');
});

it('E10: reports failed mails in a gauge, and sends them again together', async () => {
  await stored.database.deleteFrom('mails').execute();
  const registry = new Registry();
  void new MailMetrics(registry, mails);
  refusals.set('one@example.org', 550).set('two@example.org', 550);
  const orders = [(await buy('one@example.org')).order, (await buy('two@example.org')).order];
  for (const order of orders) await hasStatus(order, 'FAILED');
  expect(await registry.metrics()).toContain('\nseatlog_mails_failed 2\n');
  expect((await mails.readFailed()).count).toBe(2);
  refusals.clear();
  expect(await mails.retryFailed()).toBe(2);
  for (const order of orders) await hasStatus(order, 'SENT');
  expect(await registry.metrics()).toContain('\nseatlog_mails_failed 0\n');
  using oldest = vi.spyOn(mails, 'oldestDueSeconds').mockResolvedValue(7);
  expect(await registry.metrics()).toContain('\nseatlog_mails_due_oldest_seconds 7\n');
  oldest.mockRejectedValue(new Error('down'));
  expect(await registry.metrics()).toContain('\nseatlog_mails_failed 0\n');
});

it('E14: a confirmation says if its payment was simulated', async () => {
  const { order } = await buy('simulated@example.org');
  await hasStatus(order, 'SENT');
  await stored.database
    .updateTable('orders')
    .set({ payment_reference: 'pi_1' })
    .where('id', '=', order.orderId)
    .execute();
  await stored.database
    .updateTable('payments')
    .set({ reference: 'pi_1' })
    .where('order_id', '=', order.orderId)
    .execute();
  await mails.add([{ messageId: randomUUID(), orderId: order.orderId, request: { kind: 'confirmation' } }]);
  await hasStatus(order, 'SENT,SENT');
  expect(received.map(({ text }) => text?.includes('Test ticket'))).toEqual([true, false]);
});

it('T15: keeps a contact in Redis for an hour, so that a standby that lacks its commit still sends the mail', async () => {
  refusals.set('late@example.org', 451);
  const { order, record } = await buy('late@example.org');
  await hasError(order);
  expect(await redis.ttl(`seatlog:contact:${order.orderId}`)).toSatisfy((seconds) => seconds > 0 && seconds <= 3600);
  for (const table of ['mails', 'contacts'])
    await stored.database
      .deleteFrom(table as 'payments')
      .where('order_id', '=', order.orderId)
      .execute();
  refusals.delete('late@example.org');
  await consume(record);
  await hasStatus(order, 'SENT');
});
