/** What the three consumers store with their positions, for new records and in a replay. */
import { positionWith } from '@seatlog/recovery/testing';
import { SeatLockError } from '@seatlog/seat-lock';
import { createLogger } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import { MailService } from './mail/mail.service.ts';
import { DuePaymentsService } from './payments/due-payments.service.ts';
import { SeatEndingService } from './seat-endings/seat-ending.service.ts';

const context = { signal: new AbortController().signal } as never;
const recordsOf = (...values: object[]) => values.map((value, offset) => ({ value, offset })) as never[];
const fields = {
  orderId: 'o',
  eventId: 'gala',
  paymentReference: 'pi',
  total: { amount: 5, currency: 'EUR' },
  occurredAt: 7,
};
const returned = { seatIds: ['a'], amount: 5, how: 'released' };
const payments = recordsOf(
  { ...fields, type: 'CaptureRequested', messageId: 'm' },
  { ...fields, type: 'ReturnRequested', seats: [{ seatId: 'a' }] },
  { ...fields, type: 'ReturnRequested' },
  { ...fields, type: 'PaymentReturned', ...returned },
);

/** `calls` has what the consumer has called, in order, with `commit` at the end of each transaction. */
function storesOf(results: Record<string, unknown> = {}) {
  const calls: unknown[][] = [];
  const spy: never = new Proxy({} as never, {
    get: (_, name: string) =>
      name === 'then' ? undefined : async (...values: unknown[]) => (calls.push([name, ...values]), results[name]),
  });
  const store = async (work: (repositories: object) => unknown, records: unknown = 'replayed') => {
    const result = await work(new Proxy({}, { get: () => spy }));
    calls.push(['commit', records]);
    return result;
  };
  const create = vi.fn().mockReturnValue(positionWith(store));
  const replay = (records: unknown) => create.mock.lastCall?.[1].replay(records, store);
  return {
    calls,
    spy,
    create,
    replay,
    positions: { create } as never,
    names: () =>
      calls
        .splice(0)
        .map(([name]) => name)
        .join(),
  };
}

it('P2, T15: makes a payment due for each request, and wakes the settlement after the commit', async () => {
  const { calls, spy, create, replay, positions, names } = storesOf();
  const service = new DuePaymentsService(positions, spy, spy);
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'payments', group: 'payments', onDeleted: 'skip' });
  await service.record(payments, context);
  const due = { orderId: 'o', eventId: 'gala', reference: 'pi', amount: 5, currency: 'EUR', since: 7 };
  expect(calls.splice(0)).toEqual([['wakePaymentsOfOrders', [due, due, due]], ['commit', payments], ['wake']]);
  await replay(payments.slice(3));
  expect(names()).toBe('recordOutcomes,wakePaymentsOfOrders,commit');
});

it('E10, T15: stores contacts and mails, and gives up the contacts in Redis only after the commit', async () => {
  const results = { read: new Map([['o', 'Ann']]), add: 1 };
  const { calls, spy, create, replay, positions, names } = storesOf(results);
  const service = new MailService(positions, spy, { pendingContacts: async () => spy } as never, spy);
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'mail', group: 'mail', onDeleted: 'skip' });
  await service.requestMails(payments, context);
  const requests = [
    { kind: 'confirmation' },
    { kind: 'cancellation', seatIds: ['a'] },
    { kind: 'refund', ...returned },
  ];
  expect(calls.splice(0)).toMatchObject([
    ['read', ['o']],
    ['add', results.read],
    ['add', requests.map((request) => ({ orderId: 'o', request }))],
    ['addMissedNotices', [{ messageId: 'm' }]],
    ['commit', payments],
    ['wake'],
    [expect.any(String), ['o']],
  ]);
  results.add = 0;
  await replay(payments);
  expect(names()).toMatch(/^read,add,add,addMissedNotices,commit,\w+$/);
});

it('T15: a replay of refunds cancels their event again, if that was their reason', async () => {
  const { calls, spy, create, replay, positions } = storesOf({ recordRefunds: { recorded: ['a', 'b'] } });
  const logger = createLogger({ service: 'test', level: 'silent' });
  void new SeatEndingService(positions, spy, spy, spy, { CONSUMER_GROUP: 'g' }, logger);
  expect(create.mock.lastCall?.[1]).toMatchObject({ name: 'refunds', group: 'g', onDeleted: 'skip' });
  const refunds = [
    { refundId: 'a', eventId: 'jazz', reason: 'BUYER' },
    { refundId: 'b', eventId: 'gala', reason: 'EVENT_CANCELLED', occurredAt: 1 },
    { refundId: 'b', eventId: 'gala', reason: 'EVENT_CANCELLED', occurredAt: 2 },
    { refundId: 'known', eventId: 'folk', reason: 'EVENT_CANCELLED' },
  ];
  await replay(recordsOf(...refunds));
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
