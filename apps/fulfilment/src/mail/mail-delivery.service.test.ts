/** The loops of the mail in virtual time, with stores and a mail server that are slow or fail. */
import type { DueMail, MailRepository, MailRequest, NewMail, TicketRepository } from '@seatlog/booking-database';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import type { SentMails } from '@seatlog/seat-lock';
import { BackgroundLoop, createLogger, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { SmtpClient } from '@seatlog/service/smtp';
import { expect, it, onTestFinished, vi } from 'vitest';
import { sampleOrder } from '../testing/samples.ts';
import { type MailConfiguration, mailSchema } from './configuration.ts';
import { LinkRequestsService } from './link-requests.service.ts';
import { MailDeliveryService } from './mail-delivery.service.ts';
import { MailServer, outcomeOfFailure } from './mail-server.ts';

const { pass, after } = useVirtualTime();
const logger = createLogger({ service: 'test', level: 'silent' });
const OUTAGE = Object.assign(new Error('down'), { code: 'ECONNREFUSED' });
const SENT = { status: 'SENT' } as const;
const DEFAULTS = mailSchema.parse({});
const order = sampleOrder();
const { event } = order;
const LINKS: MailRequest = { kind: 'links', orderIds: ['o'] };
const MOVED: MailRequest = { kind: 'moved', previous: { startsAt: '2998', timeZone: 'UTC', venue: null }, movedAt: 0 };
const stalls = (name: string) =>
  BackgroundLoop.sources.flatMap((each) => (each.name === name && each.stall()?.reason) || []);

function deliveryOf(requests: MailRequest[], settings: Partial<MailConfiguration> = { SMTP_URL: 'smtp://unused' }) {
  const due = requests.map(
    (request, mailId): DueMail => ({
      mailId,
      messageId: `m${mailId}`,
      orderId: 'o',
      attempts: 7,
      request,
    }),
  );
  const first = due.slice(0, 1).map((mail) => ({ ...mail, status: 'DUE' as const, createdAt: 0, settledAt: 0 }));
  const mails = {
    claim: vi.fn<MailRepository['claim']>(async (limit) => ({
      due: due.splice(0, limit),
      postponed: 0,
    })),
    readBackgrounds: async (orderIds: readonly string[]) =>
      orderIds.map(() => ({ mails: first, payment: null, logo: null })),
    renew: vi.fn<MailRepository['renew']>().mockResolvedValue(undefined),
    saveOutcomes: vi.fn<MailRepository['saveOutcomes']>(),
  };
  const sent = {
    has: vi.fn<SentMails['has']>(),
    add: vi.fn<SentMails['add']>(),
    readSchedule: vi.fn<SentMails['readSchedule']>(),
    saveSchedule: vi.fn<SentMails['saveSchedule']>(),
  };
  const readOrders = vi.fn<TicketRepository['readOrders']>().mockResolvedValue([order]);
  const isCurrent = vi.fn(async () => true);
  const send = vi.spyOn(MailServer.prototype, 'send').mockResolvedValue(SENT);
  const close = vi.spyOn(MailServer.prototype, 'close');
  const redis = {
    sentMails: async () => sent,
    mailCounts: async () => ({ count: async () => null, readAddress: async () => null }),
  };
  const registry = new Registry();
  const giveWay = { isOn: false };
  const service = new MailDeliveryService(
    mails,
    { readOrders },
    { isCurrent },
    { isShared: async () => true },
    redis,
    new Shutdown(logger),
    registry,
    { ...DEFAULTS, TOKEN_SECRET: 's', ...settings },
    logger,
    { isActive: () => giveWay.isOn },
  );
  const stop = async () => {
    process.exitCode = 0;
    service.onModuleDestroy();
    await Promise.all([service.beforeApplicationShutdown(), pass(9000)]);
    expect(process.exitCode).toBe(0);
  };
  const run = (ms: number) => {
    service.onApplicationBootstrap();
    onTestFinished(stop);
    return pass(ms);
  };
  const outcomes = () =>
    mails.saveOutcomes.mock.calls.flat(2).map((each) => ({ ...each, messageId: undefined, mailId: undefined }));
  return { due, mails, sent, readOrders, isCurrent, send, close, registry, run, stop, outcomes, giveWay };
}
type Delivery = ReturnType<typeof deliveryOf>;

const ENDED: MailRequest = { kind: 'cancellation', seatIds: ['x'] };
const SCHEDULE = JSON.stringify({ startsAt: event.startsAt, timeZone: 'UTC', venue: null });

it('F72: sends no mail while it gives way to a crowd, does not call that a stall, and catches up', async () => {
  const { run, giveWay, send } = deliveryOf([LINKS]);
  giveWay.isOn = true;
  await run(110_000);
  expect([send.mock.calls, stalls('mails')]).toEqual([[], []]);
  giveWay.isOn = false;
  await pass(2000);
  expect(send).toHaveBeenCalledOnce();
});

it.each<[string, MailRequest, (delivery: Delivery) => unknown, string]>([
  ['a new mail', LINKS, () => {}, 'SENT: send, add'],
  [
    'a mail to a buyer who knows of no move',
    LINKS,
    (d) => d.sent.readSchedule.mockResolvedValue(null),
    'SENT: send, add',
  ],
  ['a move', MOVED, () => {}, 'SENT: send, add, saveSchedule'],
  ['a mail that Redis knows', MOVED, (d) => d.sent.has.mockResolvedValue(true), 'SENT: '],
  ['a schedule that the buyer knows', MOVED, (d) => d.sent.readSchedule.mockResolvedValue(SCHEDULE), 'SENT: '],
  [
    'a Redis that fails after the mail',
    MOVED,
    (d) => d.sent.add.mockRejectedValue(OUTAGE),
    'SENT: send, add, saveSchedule',
  ],
  ['a refused mail', MOVED, (d) => d.send.mockResolvedValue({ status: 'FAILED', error: '' }), 'FAILED: send'],
  ['an ending that is no news', ENDED, () => {}, 'SKIPPED: add'],
  ['a move that is no news', MOVED, (d) => d.readOrders.mockResolvedValue([{ ...order, tickets: [] }]), 'SKIPPED: '],
  ['an erased address', MOVED, (d) => d.readOrders.mockResolvedValue([{ ...order, email: null }]), 'SKIPPED: '],
  ['a deleted event', MOVED, (d) => d.readOrders.mockResolvedValue([{ ...order, event: null }]), 'SKIPPED: '],
  ['only another order', MOVED, (d) => d.readOrders.mockResolvedValue([{ ...order, orderId: 'x' }]), 'SKIPPED: '],
])('T15, E10: notes in Redis only what needs no further mail: %s', async (_, request, prepare, expected) => {
  const delivery = deliveryOf([request]);
  prepare(delivery);
  await delivery.run(10);
  const {
    send,
    sent: { add, saveSchedule },
  } = delivery;
  const calls = Object.entries({ send, add, saveSchedule }).flatMap(([name, { mock }]) => mock.calls.map(() => name));
  expect(`${delivery.outcomes()[0]?.status}: ${calls.join(', ')}`).toBe(expected);
});

it('E10: keeps the mails without a mail server, and counts them', async () => {
  const { run, outcomes, registry, sent } = deliveryOf([MOVED, ENDED], {});
  await run(10);
  expect(outcomes()).toMatchObject([
    { status: 'KEPT', message: { subject: expect.stringContaining('New date for Jazz (') } },
    { status: 'SKIPPED' },
  ]);
  expect(await registry.metrics()).toContain('seatlog_mail_attempts_total{outcome="kept"} 1');
  expect(sent.add).not.toHaveBeenCalled();
});

it('F72: catches up on a backlog in batches', async () => {
  const { run, outcomes, mails, readOrders } = deliveryOf(
    Array.from({ length: 1000 }, () => LINKS),
    {},
  );
  readOrders.mockImplementation(after(10, [order]));
  mails.saveOutcomes.mockImplementation(after(10, undefined));
  await run(2000);
  expect(outcomes().map(({ status }) => status)).toEqual(Array(1000).fill('KEPT'));
  for (const statement of [readOrders, mails.saveOutcomes]) expect(statement.mock.calls.length).toBeLessThan(100);
});

it('T15, T20: sends nothing during a replay, and reports that', async () => {
  const { run, isCurrent, send } = deliveryOf([MOVED]);
  isCurrent.mockResolvedValue(false);
  await run(61_000);
  expect([send.mock.calls, stalls('mails')]).toEqual([[], ['it waits for the replay of the log']]);
  isCurrent.mockResolvedValue(true);
  await pass(1000);
  expect(send).toHaveBeenCalledOnce();
});

it('E10: has ten slow mails in flight, renews their leases, and stores no outcome during a renewal', async () => {
  const { run, send, mails, outcomes } = deliveryOf(Array.from({ length: 11 }, () => LINKS));
  send.mockImplementation(after(25_000, SENT));
  mails.renew.mockImplementation(after(6000, undefined)).mockRejectedValueOnce(OUTAGE);
  await run(25_999);
  expect([mails.claim.mock.calls.length, send.mock.calls.length, outcomes()]).toEqual([3, 10, []]);
  await pass(5000);
  expect([mails.renew.mock.calls.length, send.mock.calls.length, outcomes().length]).toEqual([20, 11, 10]);
  expect(mails.claim).toHaveBeenLastCalledWith(9, 30_000, [10]);
  await pass(30_000);
  expect(outcomes()).toHaveLength(11);
});

it('sends the next mail as soon as one has ended', async () => {
  const { run, send, outcomes } = deliveryOf(Array.from({ length: 11 }, () => LINKS));
  send.mockImplementation(after(100, SENT));
  await run(300);
  expect(outcomes()).toHaveLength(11);
});

for (const seconds of [5, 240, 1200]) {
  const tags = seconds > 240 ? ['long'] : [];
  it(`F74: makes five attempts a second in an outage of ${seconds} s, and then sends all`, { tags }, async () => {
    const { run, send, mails, due, outcomes } = deliveryOf(Array.from({ length: 100 }, () => LINKS));
    const all = new Map(due.map((mail) => [mail.messageId, mail]));
    mails.saveOutcomes.mockImplementation(async (saved) => {
      for (const each of saved)
        if (each.status === 'DUE') setTimeout(() => due.push(all.get(each.messageId)!), each.delayMs);
    });
    send.mockRestore();
    using smtp = vi.spyOn(SmtpClient.prototype, 'send').mockRejectedValue(OUTAGE);
    await run(1000 * seconds);
    expect(smtp.mock.calls.length).toBeLessThanOrEqual(5 * (seconds + 1));
    smtp.mockResolvedValue();
    await pass(12_000);
    expect(outcomes().filter(({ status }) => status === 'SENT')).toHaveLength(100);
  });
}

it('E10: each sender pauses for a minute after a refused login', async () => {
  const { run, send } = deliveryOf(Array.from({ length: 100 }, () => LINKS));
  send.mockRestore();
  const refusal = Object.assign(new Error('Invalid login'), { code: 'EAUTH', responseCode: 454 });
  using smtp = vi.spyOn(SmtpClient.prototype, 'send').mockRejectedValue(refusal);
  await run(59_000);
  expect(smtp).toHaveBeenCalledTimes(5);
  await pass(2000);
  expect(smtp).toHaveBeenCalledTimes(10);
});

it.each([
  ['rateLimit=2', 21],
  ['rateLimit=7&maxConnections=3', 71],
  ['rateLimit=30&rateDelta=60000', 6],
])('E10: all senders together keep to %s', async (query, count) => {
  const { run, send } = deliveryOf(
    Array.from({ length: 100 }, () => LINKS),
    { SMTP_URL: `smtp://unused?${query}` },
  );
  send.mockRestore();
  using smtp = vi.spyOn(SmtpClient.prototype, 'send').mockResolvedValue();
  await run(10_100);
  expect(smtp).toHaveBeenCalledTimes(count);
});

it.each([{ PUBLIC_SHOP: true }, { STRIPE_SECRET_KEY: 'sk_live_1' }])(
  'E14: without a mail server, %j leaves the mails of real events due, and says why',
  async (settings) => {
    const { run, send, due, readOrders, outcomes } = deliveryOf([LINKS], settings);
    const [mail] = due;
    send.mockRestore();
    await run(10);
    readOrders.mockResolvedValue([{ ...order, event: { ...event, test: true } }]);
    due.push(mail!);
    await pass(2000);
    expect(outcomes()).toMatchObject([
      { status: 'DUE', error: 'SMTP_URL is not set', isOutage: true },
      { status: 'KEPT' },
    ]);
  },
);

it('E10: new mails that seem to meet an outage do not make the next new one wait', async () => {
  const { run, send, due, outcomes } = deliveryOf(Array.from({ length: 30 }, () => LINKS));
  for (const [at, mail] of due.entries()) due[at] = { ...mail, attempts: 1 };
  send.mockImplementation(async (_, { messageId }) =>
    messageId !== 'm29' ? outcomeOfFailure(OUTAGE, 1, false) : SENT,
  );
  await run(1000);
  expect(outcomes().at(-1)).toEqual(SENT);
});

it('F74: keeps the mails of a test event while the server fails', async () => {
  const { run, send, due, readOrders, outcomes } = deliveryOf([LINKS]);
  const [mail] = due;
  send.mockResolvedValue(outcomeOfFailure(OUTAGE, 1, false));
  await run(10);
  readOrders.mockResolvedValue([{ ...order, event: { ...event, test: true } }]);
  due.push(...Array.from({ length: 20 }, (_, index) => ({ ...mail!, mailId: index + 1 })));
  await pass(2000);
  expect(outcomes().filter(({ status }) => status === 'KEPT')).toHaveLength(20);
});

it('polls ten times quickly after a mail has had to wait for its capture', async () => {
  const { run, mails } = deliveryOf([]);
  mails.claim.mockResolvedValueOnce({ due: [], postponed: 1 });
  await run(1999);
  expect(mails.claim).toHaveBeenCalledTimes(12);
});

it.each([
  [OUTAGE, { delayMs: 2000, isOutage: true }],
  [new TypeError('down'), { delayMs: 128_000 }],
])('T21: postpones a mail that cannot be written: %s', async (error, retry) => {
  const { run, readOrders, outcomes } = deliveryOf([MOVED]);
  readOrders.mockRejectedValue(error);
  await run(61_000);
  expect(outcomes()).toEqual([{ status: 'DUE', error: 'down', ...retry }]);
  expect(stalls('mail delivery')).toEqual(error === OUTAGE ? [] : ['down']);
});

it.each([
  ['waits for a database that is down', [OUTAGE, OUTAGE], ['SENT', 'SENT', 'SENT']],
  ['postpones the mail if the database refuses it', [new Error('no')], ['SENT', 'DUE']],
  ['leaves the mail to its lease if that fails too', [new Error('no'), new Error('no')], ['SENT', 'DUE']],
])('T21: an outcome %s', async (_, errors, expected) => {
  const { run, mails, outcomes } = deliveryOf([MOVED]);
  for (const error of errors) mails.saveOutcomes.mockRejectedValueOnce(error);
  await run(200_000);
  expect([outcomes().map(({ status }) => status), stalls('mail delivery')]).toEqual([expected, []]);
});

it('stores the outcome of a mail in flight at the shutdown, with one try', async () => {
  const { run, send, close, mails, stop, outcomes } = deliveryOf([MOVED]);
  send.mockImplementation(after(6000, SENT));
  mails.saveOutcomes.mockRejectedValue(OUTAGE);
  await run(10);
  await stop();
  await pass(60_000);
  expect([outcomes(), close.mock.calls.length, mails.claim.mock.calls.length]).toEqual([[SENT], 1, 2]);
});

it('E20: answers all waiting requests for links, with one mail per address, minute and kind of event', async () => {
  const waiting = Array.from({ length: 150 }, (_, at) => ({ email: at % 2 === 0 ? 'a@x' : 'A@X', address: null }));
  const queue = { read: async (limit: number) => waiting.slice(0, limit), delete: async () => void waiting.shift() };
  const redis = { linkRequests: async () => queue, mailCounts: async () => ({ count: async () => null }) };
  const contacts = {
    findCurrentOrders: async () => [true, false, true].map((isTest, at) => ({ orderId: `${at}`, isTest })),
  };
  const added = new Map<string, NewMail>();
  const mails = { add: async ([mail]: readonly NewMail[]) => (added.set(mail!.messageId, mail!), 1) };
  const delivery = { wake: vi.fn() };
  const service = new LinkRequestsService(contacts, mails, redis, delivery, DEFAULTS, logger);
  service.onApplicationBootstrap();
  await pass(500);
  const requests = [['0', '2'], ['1']].map((orderIds) => ({
    orderId: orderIds[0],
    request: { kind: 'links', orderIds },
  }));
  expect([waiting, [...added.values()], delivery.wake.mock.calls.length]).toMatchObject([[], requests, 300]);
  for (const [ms, count] of [
    [59_000, 2],
    [1000, 4],
  ] as const) {
    waiting.push({ email: 'a@x', address: null });
    await pass(ms);
    expect(added.size).toBe(count);
  }
  const warn = vi.spyOn(logger, 'warn');
  vi.spyOn(queue, 'read').mockRejectedValueOnce(OUTAGE);
  await pass(1000);
  expect(warn).toHaveBeenCalledWith({ cause: 'down' }, expect.any(String));
  service.onModuleDestroy();
  waiting.push({ email: 'b@x', address: null });
  await pass(5000);
  expect([await service.handleWaiting(0, AbortSignal.abort()), added.size, waiting.length]).toEqual([0, 4, 1]);
});
