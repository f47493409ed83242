import type { ProviderPayment } from '@seatlog/payments';
import { expect, it } from 'vitest';
import { audit } from '../audit.ts';
import type { AuditFacts, PaymentFact } from '../facts.ts';
import { EVENT_ID, factsOf } from '../testing/sale.ts';

const buy = (buyer: number, seats: readonly number[]) =>
  ({ type: 'buy', buyer, seats, ignoresLocks: false, repeated: false }) as const;
const sale = factsOf({ seatCount: 3, actions: [buy(1, [1, 2]), buy(2, [3]), { type: 'cancel', order: 1 }], turns: [] });
const price = sale.database.reservations[0]!.price.amount;
const refund = (status: 'succeeded' | 'failed') => ({ refundId: 'r', amount: price, status, failureReason: null });

function paymentOf(reference: string, change: Partial<ProviderPayment> = {}): ProviderPayment {
  const fields = { attemptId: 'a', orderId: null, eventId: EVENT_ID, reason: null, amount: 0, currency: 'EUR' };
  const unused = { challengeUrl: null, cardFingerprint: null };
  return {
    reference,
    ...fields,
    ...unused,
    status: 'authorized',
    capturedAmount: 0,
    refunds: [],
    createdAt: 10,
    ...change,
  };
}

/** The orders get the references `<prefix>0` and `<prefix>1`. Our own rows are always right. */
function withProvider(payments: readonly ProviderPayment[], prefix = 'pi_sim_'): AuditFacts {
  const orders = sale.database.orders
    .toSorted((a, b) => a.userId.localeCompare(b.userId))
    .map((order, index) => ({ ...order, paymentReference: `${prefix}${index}` }));
  const provider = { asked: ['in-process', 'simulator'], notAsked: [], payments, orphansBefore: 100 } as const;
  return { ...sale, database: { ...sale.database, orders }, log: { ...sale.log, payments: [] }, provider };
}

const found = (...payments: readonly ProviderPayment[]) =>
  audit(withProvider(payments)).violations.map(({ rule }) => rule);
const sold = paymentOf('pi_sim_0', { status: 'captured', capturedAmount: 2 * price });
const refunded = paymentOf('pi_sim_1', { status: 'captured', capturedAmount: price, refunds: [refund('succeeded')] });

it('P13: accepts money that adds up at the provider, and states it per event', () => {
  expect(audit(withProvider([sold, refunded]))).toMatchObject({
    ok: true,
    money: [{ eventId: EVENT_ID, currency: 'EUR', captured: 3 * price, refunded: price, sold: 2 * price }],
  });
  expect(found(sold, paymentOf('pi_sim_1', { status: 'cancelled' }))).toEqual([]);
});

it.each([
  ['ours', ['authorization-open']],
  ['theirs', []],
])('P13: tells the payments of shops with the same event apart: %s', (shopId, rules) => {
  const facts = withProvider([sold, refunded, paymentOf('pi_sim_open', { shopId })]);
  const { violations } = audit({ ...facts, database: { ...facts.database, shopIds: ['ours'] } });
  expect(violations.map(({ rule }) => rule)).toEqual(rules);
});

it('P13: finds what is wrong only at the provider', () => {
  expect(found(paymentOf('pi_sim_0'), refunded)).toEqual(['money-differs', 'authorization-open']);
  expect(found(refunded)).toEqual(['money-differs']);
  expect(found(sold, paymentOf('pi_sim_1'))).toEqual(['authorization-open']);
  expect(found(sold, { ...refunded, refunds: [refund('failed')] })).toEqual(['money-differs']);
  expect(found(sold, refunded, { ...sold, reference: 'pi_sim_charged_twice' })).toEqual(['money-differs']);
  // The sum of the event is right, but the wrong buyer has the refund.
  expect(found({ ...sold, refunds: refunded.refunds }, { ...refunded, refunds: [] })).toHaveLength(2);
});

it('P13: reports an old authorization without an order, but no recent one and none of another deployment', () => {
  expect(found(sold, refunded, paymentOf('pi_sim_x'))).toEqual(['authorization-open']);
  expect(found(sold, refunded, paymentOf('pi_sim_x', { createdAt: 100 }))).toEqual([]);
  expect(found(sold, refunded, paymentOf('pi_sim_x', { eventId: 'other' }))).toEqual([]);
});

it('P13: accepts the orders of releases that did not capture, and warns of a provider that it cannot ask', () => {
  const old = ['sim_0', 'sim_1'].map((reference) => paymentOf(reference, { eventId: null }));
  expect(audit(withProvider(old, 'sim_')).ok).toBe(true);
  const atStripe = withProvider([], 'pi_');
  const { warnings } = audit({ ...atStripe, provider: { ...atStripe.provider!, notAsked: ['stripe'] } });
  expect(warnings).toEqual(['The payments at Stripe were not checked. Set STRIPE_SECRET_KEY.']);
});

it('P18: accepts a refund made elsewhere, a dispute and a repayment only if the shop has drawn the consequences', () => {
  const check = (payments: readonly ProviderPayment[], record: Partial<PaymentFact> = {}) => {
    const facts = withProvider(payments);
    const records = payments.map(({ reference }) => ({ orderId: '', reference, isDue: false, ...record }));
    const { violations, warnings } = audit({ ...facts, database: { ...facts.database, payments: records } });
    return [...violations.map(({ rule }) => rule), ...warnings.map((text) => text.replace(/.*\d /, ''))];
  };
  const elsewhere = (amount: number) => [{ ...refund('succeeded'), id: 're_1', refundId: null, amount }];
  const [goodwill, all] = [elsewhere(100), elsewhere(2 * price)];
  expect(check([{ ...sold, refunds: goodwill }, refunded])).toEqual(['money-differs']);
  expect(check([{ ...sold, refunds: goodwill }, refunded], { providerRefunds: goodwill })).toEqual([
    'refunded at the provider, and not by the shop.',
  ]);
  expect(check([{ ...sold, refunds: all }, refunded], { providerRefunds: all })).toContain('money-differs');

  const dispute = (status: 'open' | 'lost') => [
    { id: 'dp_1', status, amount: price, reason: 'fraudulent', createdAt: 1, since: 1 },
  ];
  const [open, lost, owed] = [dispute('open'), dispute('lost'), { ...refunded, refunds: [] }];
  const ours = (status: 'REQUESTED' | 'REPAID') => [
    { refundId: 'r', seatIds: [], amount: price, status, failure: null, retries: 0, failuresSeen: 0, since: 1 },
  ];
  expect(check([{ ...sold, disputes: open }, refunded])).toEqual(['dispute-unnoticed', 'disputed.']);
  expect(check([sold, { ...owed, disputes: open }], { disputes: open, refunds: ours('REQUESTED') })).toEqual([
    'disputed.',
  ]);
  expect(check([sold, { ...owed, disputes: lost }], { disputes: lost })).toEqual(['lost in a dispute.']);
  expect(check([{ ...sold, disputes: lost }, refunded], { disputes: lost })).toContain('money-differs');
  const overpaid = { ...sold, capturedAmount: 3 * price };
  expect(check([overpaid, owed], { refunds: ours('REPAID') })).toEqual(Array(2).fill('repaid without the provider.'));
});

it('E21: expects no money at the provider for the orders of the box office', () => {
  const facts = withProvider([]);
  const orders = facts.database.orders.map((order) => ({ ...order, paymentReference: 'box-office' }));
  const payments = orders.map(({ orderId }) => ({ orderId, reference: 'box-office', isDue: false }));
  expect(audit({ ...facts, database: { ...facts.database, orders, payments } })).toMatchObject({ ok: true, money: [] });
});

it.each([
  ['simulator', 'pi_sim_', 0],
  ['stripe', 'pi_', 1],
] as const)('P13: on a new machine, only simulated payments may be unknown: %s', (name, prefix, violations) => {
  const facts = withProvider([], prefix);
  const reservations = facts.database.reservations.map((row) => ({ ...row, isOlderThanLog: true }));
  const provider = { asked: [name], notAsked: [], payments: [], orphansBefore: 0 };
  expect(audit({ ...facts, provider, database: { ...facts.database, reservations } }).violations).toHaveLength(
    violations,
  );
});
