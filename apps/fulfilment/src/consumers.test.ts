/** What the three consumers store with their positions, for new records and in a replay. */
import { paymentEvents, refundEvents, type RefundRequested } from '@seatlog/booking';
import type { AnyTopic, ConsumedRecord } from '@seatlog/kafka-client';
import type { ConsumerPositions, Transaction } from '@seatlog/recovery';
import { positionWith, type TestTransaction } from '@seatlog/recovery/testing';
import { SeatLockError } from '@seatlog/seat-lock';
import { createLogger, Registry } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import { MailService } from './mail/mail.service.ts';
import { DuePaymentsService } from './payments/due-payments.service.ts';
import { PaymentTraces } from './payments/payment-traces.ts';
import { SeatEndingMetrics } from './seat-endings/seat-ending-metrics.ts';
import { SeatEndingService } from './seat-endings/seat-ending.service.ts';
import { paymentEventFields, recordsOf, unusedClient } from './testing/samples.ts';

const kafka = unusedClient();
const context = { signal: new AbortController().signal };
const fields = paymentEventFields({ orderId: 'o', eventId: 'gala' });
const returned = { seatIds: ['a'], amount: 5, how: 'released' as const };
const payments = recordsOf(paymentEvents, [
  { ...fields, type: 'CaptureRequested' as const, messageId: 'm' },
  { ...fields, type: 'ReturnRequested' as const, seats: [{ seatId: 'a', amount: 5, reason: 'BUYER' }] },
  { ...fields, type: 'ReturnRequested' as const },
  { ...fields, type: 'PaymentReturned' as const, ...returned },
]);

/** `calls` has what the consumer has called, in order, with `commit` at the end of each transaction. */
function storesOf() {
  const calls: unknown[][] = [];
  const spy =
    <Result>(name: string, result: Result) =>
    async (...values: unknown[]) => (calls.push([name, ...values]), result);
  const mails = { add: spy('add', 1), addMissedNotices: spy('addMissedNotices', undefined) };
  const store: TestTransaction = async (work, records = 'replayed') => {
    const result = await work({
      mails,
      contacts: { add: spy('add', undefined) },
      orders: { recordOutcomes: spy('recordOutcomes', undefined) },
      payments: { wakePaymentsOfOrders: spy('wakePaymentsOfOrders', undefined) },
      cancellations: {
        recordRefunds: spy('recordRefunds', { recorded: ['a', 'b'], duplicates: 0 }),
        cancelEventOfRefund: spy('cancelEventOfRefund', true),
      },
    });
    calls.push(['commit', records]);
    return result;
  };
  const positions: ConsumerPositions = { create: () => positionWith(store) };
  const create = vi.spyOn(positions, 'create');
  const replay = (records: readonly ConsumedRecord<AnyTopic>[]) =>
    create.mock.lastCall?.[1].replay(records, store as Transaction);
  return {
    calls,
    spy,
    mails,
    wake: () => void calls.push(['wake']),
    create,
    replay,
    positions,
    names: () =>
      calls
        .splice(0)
        .map(([name]) => name)
        .join(),
  };
}

it('P2, T15: makes a payment due for each request, and wakes the settlement after the commit', async () => {
  const { calls, wake, create, replay, positions, names } = storesOf();
  const service = new DuePaymentsService(positions, kafka, { traces: new PaymentTraces(), wake });
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'payments', group: 'payments', onDeleted: 'skip' });
  await service.record(payments, context);
  const due = { orderId: 'o', eventId: 'gala', reference: 'pi', amount: 5, currency: 'EUR', since: 7 };
  expect(calls.splice(0)).toEqual([['wakePaymentsOfOrders', [due, due, due]], ['commit', payments], ['wake']]);
  await replay(payments.slice(3));
  expect(names()).toBe('recordOutcomes,wakePaymentsOfOrders,commit');
});

it('E10, T15: stores contacts and mails, and gives up the contacts in Redis only after the commit', async () => {
  const contacts = new Map([['o', { name: 'Ann', email: null }]]);
  const { calls, spy, mails, wake, create, replay, positions, names } = storesOf();
  const pending = { read: spy('read', contacts), expireSoon: spy('expireSoon', undefined) };
  const service = new MailService(positions, kafka, { pendingContacts: async () => pending }, { wake });
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'mail', group: 'mail', onDeleted: 'skip' });
  await service.requestMails(payments, context);
  const requests = [
    { kind: 'confirmation' },
    { kind: 'cancellation', seatIds: ['a'] },
    { kind: 'refund', ...returned },
  ];
  expect(calls.splice(0)).toMatchObject([
    ['read', ['o']],
    ['add', contacts],
    ['add', requests.map((request) => ({ orderId: 'o', request }))],
    ['addMissedNotices', [{ messageId: 'm' }]],
    ['commit', payments],
    ['wake'],
    ['expireSoon', ['o']],
  ]);
  mails.add = spy('add', 0);
  await replay(payments);
  expect(names()).toMatch(/^read,add,add,addMissedNotices,commit,\w+$/);
});

it('T15: a replay of refunds cancels their event again, if that was their reason', async () => {
  const { calls, create, replay, positions } = storesOf();
  const logger = createLogger({ service: 'test', level: 'silent' });
  const metrics = new SeatEndingMetrics(new Registry());
  void new SeatEndingService(positions, kafka, { recover() {} }, metrics, { CONSUMER_GROUP: 'g' }, logger);
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'refunds', group: 'g', onDeleted: 'skip' });
  const refunds: Partial<RefundRequested>[] = [
    { refundId: 'a', eventId: 'jazz', reason: 'BUYER' },
    { refundId: 'b', eventId: 'gala', reason: 'EVENT_CANCELLED', occurredAt: 1 },
    { refundId: 'b', eventId: 'gala', reason: 'EVENT_CANCELLED', occurredAt: 2 },
    { refundId: 'known', eventId: 'folk', reason: 'EVENT_CANCELLED' },
  ];
  await replay(recordsOf(refundEvents, refunds));
  expect(calls).toEqual([
    ['recordRefunds', 'refund-notifier', refunds],
    ['cancelEventOfRefund', refunds[1]],
    ['commit', 'replayed'],
  ]);
});

it('E10: the mail waits for Redis and the database, and parks only a record that is invalid', () => {
  const [{ options }] = Reflect.getOwnMetadata('kafka:handler', MailService.prototype, 'requestMails');
  const ofDatabase = ['ECONNREFUSED', '22003'].map((code) => Object.assign(new Error(''), { code }));
  const errors = [new SeatLockError('REDIS_REFUSED', '', ''), ...ofDatabase];
  expect([errors.map(options.retry.isTransient), options.retry.retries]).toEqual([[true, true, false], Infinity]);
});
