import { planSettlement, repayFailedRefunds, withProviderState } from '@seatlog/booking';
import { expect, it } from 'vitest';
import { paymentsOf } from './payment-history.ts';

const seats = [{ seatId: 'a', epoch: 1, amount: 5000 }];
const order = { paymentReference: 'pi_1', acceptedAt: new Date(1), seats };
const fields = { orderId: '00000000-0000-4000-8000-000000000000', eventId: 'gala', amount: 5000, currency: 'EUR' };
const captured = { ...fields, reference: 'pi_1', status: 'CAPTURED', captureFailure: null, refunds: [] } as const;

it('shows each step of a payment, and no money twice', () => {
  const planned = planSettlement(captured, { status: 'CANCELLED', seats, liveSeatIds: [] }, 4);
  const refunds = [
    { refundId: null, createdAt: 3, amount: 1000, status: 'succeeded', failureReason: null },
    { refundId: planned.refunds[0]!.refundId, amount: 4000, status: 'failed', failureReason: 'card_closed' },
  ] as const;
  const repaid = repayFailedRefunds(withProviderState(planned, { capturedAmount: 5000, refunds }, 5), 'cash', 6);
  const [payment, duplicate] = paymentsOf(order, [
    { ...captured, reference: 'pi_2', status: 'CANCELLED', settledAt: new Date(2) },
    { ...repaid, settledAt: new Date(2) },
  ]);
  expect(payment?.history.map(({ type, amount, detail }) => [type, amount, detail])).toEqual([
    ['authorized', 5000, null],
    ['captured', 5000, null],
    ['refunded-elsewhere', 1000, null],
    ['refund-failed', 4000, 'card_closed'],
    ['refund-covered', 1000, null],
    ['repaid', 4000, 'cash'],
  ]);
  expect(payment?.history[0]?.at).toBe(order.acceptedAt.toISOString());
  expect(duplicate).toMatchObject({
    isDuplicate: true,
    history: [{ type: 'authorized', at: null }, { type: 'released' }],
  });
});

it('shows the reference before fulfilment has recorded the payment', () => {
  expect(paymentsOf(order, [])).toMatchObject([{ reference: 'pi_1', history: [{ type: 'authorized', amount: 5000 }] }]);
});
