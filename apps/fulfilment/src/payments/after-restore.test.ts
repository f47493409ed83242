/** The database has forgotten what was settled, and the provider has forgotten its idempotency keys. */
import { randomUUID } from 'node:crypto';
import { cancellationReasonOf, type PaidOrder, type Payment, planSettlement } from '@seatlog/booking';
import { InProcessGateway, MemoryLedger, type PaymentGateway } from '@seatlog/payments';
import { startSimulator } from '@seatlog/payments/simulator';
import { afterAll, describe, expect, it } from 'vitest';
import { settlePayment } from './settle-payment.ts';

const simulator = await startSimulator({ settings: { keyLifetimeMs: 0 } });
afterAll(() => simulator.close());

const SEATS = ['a', 'b', 'c', 'd'];
const orderWith = (live: string, amount: number): PaidOrder => ({
  status: live === '' ? 'CANCELLED' : 'CONFIRMED',
  seats: SEATS.map((seatId) => ({ seatId, epoch: 1, amount })),
  liveSeatIds: live.split(''),
});

describe.for<[string, PaymentGateway]>([
  ['simulated provider', simulator.gateway],
  ['in-process simulator', new InProcessGateway(new MemoryLedger())],
])('with the %s', ([, gateway]) => {
  async function authorize(amount = 4000, currency = 'EUR'): Promise<Payment> {
    const fields = { orderId: randomUUID(), eventId: 'gala', amount, currency };
    const request = { ...fields, attemptId: randomUUID(), isTestEvent: true, cardToken: 'tok_ok' };
    const { reference } = (await gateway.authorize(request, new AbortController().signal)) as { reference: string };
    return { ...fields, reference, status: 'AUTHORIZED', captureFailure: null, refunds: [] };
  }

  /** Settles each state of the order in turn. A state is the seats that the order still has. */
  async function settle(first: Payment, states: readonly string[]): Promise<Payment> {
    let payment = first;
    for (const order of states.map((live) => orderWith(live, first.amount / SEATS.length))) {
      for (let isDue = true; isDue;) {
        const claimed = { payment: planSettlement(payment, order, 1), order, claim: '', attempts: 0 };
        const settled = await settlePayment(claimed, gateway);
        expect([settled.error, cancellationReasonOf(settled.payment, order)]).toEqual([null, null]);
        [payment, isDue] = [settled.payment, settled.dueInMs !== null];
      }
    }
    return payment;
  }

  const balanceOf = async ({ reference }: Payment) => {
    const { capturedAmount, refunds } = (await gateway.find({ reference }))!;
    return refunds.reduce((rest, { amount }) => rest - amount, capturedAmount);
  };

  it.for([
    ['a capture', ['abcd'], ['abcd']],
    ['a refund', ['abcd', 'abc'], ['abcd', 'abc']],
    ['two refunds that become one', ['abcd', 'abc', 'ab'], ['ab']],
    ['two refunds that become one before a third', ['abcd', 'abc', 'ab'], ['ab', 'a']],
    ['one refund that becomes two', ['abcd', 'ab'], ['abcd', 'abc', 'ab']],
    ['a refund that grows', ['abcd', 'abc'], ['ab', 'a']],
    ['an order that was cancelled after its capture', ['abcd'], ['']],
    ['an order that was refunded', ['abcd', ''], ['']],
  ] as const)('P4: settles %s again, and the buyer pays for the live seats', async ([, before, after]) => {
    const backup = await authorize();
    await settle(backup, before);
    const payment = await settle(backup, after);
    expect(await balanceOf(payment)).toBe(1000 * (after.at(-1)?.length ?? 0));
    expect(payment).toMatchObject({ status: 'CAPTURED', captureFailure: null });
    expect(payment.refunds.filter(({ status }) => status !== 'SUCCEEDED')).toEqual([]);
  });

  it.for([
    ['KWD', 12_345, 10],
    ['MGA', 15_025, 100],
  ] as const)(
    'P14: refunds seats one by one in %s, in which Stripe cannot refund their price',
    async ([currency, price, unit]) => {
      let payment = await settle(await authorize(4 * price, currency), ['abcd']);
      for (const live of ['abc', 'ab', 'a', '']) {
        payment = await settle(payment, [live]);
        const roundedUp = price * live.length - (await balanceOf(payment));
        expect(roundedUp).toBeGreaterThanOrEqual(0);
        expect(roundedUp).toBeLessThan(unit);
      }
      expect(payment.refunds.map(({ status }) => status)).toEqual(SEATS.map(() => 'SUCCEEDED'));
    },
  );

  it('P4: refunds the rest after a part was refunded elsewhere', async () => {
    const payment = await settle(await authorize(), ['abcd']);
    await gateway.refund({ ...payment, refundId: '', amount: 300, idempotencyKey: randomUUID() });
    expect(await balanceOf(await settle(payment, ['abc', '']))).toBe(0);
  });
});
