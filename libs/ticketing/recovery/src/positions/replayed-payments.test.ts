/** A restore removes an order while its payment is being settled. The settlement cancels a payment that has no order. */
import { reservationCreatedEvents } from '@seatlog/booking';
import { PaymentRepository } from '@seatlog/booking-database';
import {
  type DatabaseFixture,
  databaseFixture,
  EVENT,
  orderOf,
  PRICE,
  snapshotOf,
} from '@seatlog/booking-database/testing';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { PositionRepository } from './position-repository.ts';

const options = { limit: 10, leaseMs: 60_000, ownClaims: [] };
const order = orderOf('ann', 1, 1);
const due = { orderId: order.orderId, reference: 'pi_1', eventId: EVENT, amount: PRICE, currency: order.currency };
let fixture: DatabaseFixture;
let payments: PaymentRepository;
let backup: Awaited<ReturnType<typeof snapshotOf>>;

async function confirmOrder() {
  const details = { paymentReference: due.reference, lockedUntil: 1, occurredAt: 1 };
  await fixture.apply(...reservationCreatedEvents(order, details));
  await payments.wakePayments([due]);
}

beforeAll(async () => {
  fixture = await databaseFixture();
  payments = new PaymentRepository(fixture.database);
  backup = await snapshotOf(fixture.database);
});
beforeEach(confirmOrder);
afterEach(() => backup.restore());
afterAll(() => fixture[Symbol.asyncDispose]());

it('T15: does not take a payment for an orphan if the database is restored right after the claim', async () => {
  const restoring = fixture.database.withPlugin({
    transformQuery: ({ node }) => node,
    transformResult: ({ result }) => backup.restore().then(() => result),
  });
  expect(await new PaymentRepository(restoring).claimPayments(options)).toEqual([]);
  await confirmOrder();
  expect(await payments.claimPayments(options)).toMatchObject([{ order: { status: 'CONFIRMED' } }]);
});

it('T15: claims nothing during a replay, and afterwards says that the provider may be ahead', async () => {
  const positions = new PositionRepository(fixture.database);
  await positions.transition((stored) => ({ ...stored, pending: ['mail'] }));
  expect(await payments.claimPayments(options)).toEqual([]);
  await expect(payments.retryPayment(due)).rejects.toThrow('catching up');
  await positions.transition((stored) => ({ ...stored, pending: [] }));
  expect(await payments.claimPayments(options)).toMatchObject([{ mayBeBehind: true }]);
});

it('T15: claims new work before the payments that a replay has brought back', async () => {
  const { database } = fixture;
  const positions = new PositionRepository(database);
  for (const pending of [['mail'], []]) await positions.transition((stored) => ({ ...stored, pending }));
  const replayed = ['replayed', 'cancelled'].map((reference) => ({ ...due, reference, since: 1 }));
  await payments.wakePayments(replayed);
  for (const reference of ['new', 'cancelled']) await payments.wakePayments([{ ...due, reference }]);
  await payments.wakePayments(replayed);
  const claim = async (limit: number) =>
    (await payments.claimPayments({ ...options, limit })).map(({ payment }) => payment.reference).sort();
  expect([await claim(1), await claim(2), await claim(2)]).toEqual([['new'], ['cancelled', 'pi_1'], ['replayed']]);
});

it('T15: does not bring a payment back without its order if the database is restored during a step', async () => {
  const [claimed] = await payments.claimPayments(options);
  await backup.restore();
  await payments.savePayments([{ ...claimed!, dueInMs: 0, error: 'timeout', messages: [], mails: [] }], 'seat');
  expect(await payments.claimPayments(options)).toEqual([]);
});

it('P4: claims authorizations that no order uses as orphans', async () => {
  const unknownOrder = { ...due, orderId: orderOf('bob', 1, 2).orderId, reference: 'pi_3' };
  await payments.wakePayments([{ ...due, reference: 'pi_2' }, unknownOrder]);
  const claimed = await payments.claimPayments(options);
  expect(Object.fromEntries(claimed.map((each) => [each.payment.reference, each.order]))).toMatchObject({
    pi_1: { status: 'CONFIRMED' },
    pi_2: null,
    pi_3: null,
  });
});
