/** The history of an order's payments, derived from our record of them. Pure. */
import { authorizedAmount, type PaymentDispute, type PaymentRefund, type RefundAtProvider } from '@seatlog/booking';
import type { StoredPayment, TicketOrder } from '@seatlog/booking-database';
import type { OrderPayment, PaymentStep } from '@seatlog/contracts';

type Step = Omit<PaymentStep, 'at'> & { readonly at: number };
type PaidOrder = Pick<TicketOrder, 'paymentReference' | 'acceptedAt' | 'seats'>;

const REFUND_STEPS = {
  REQUESTED: 'refund-due',
  PENDING: 'refund-pending',
  SUCCEEDED: 'refunded',
  FAILED: 'refund-failed',
  REPAID: 'repaid',
} as const;

export function paymentsOf(order: PaidOrder, stored: readonly StoredPayment[]): OrderPayment[] {
  const { paymentReference, acceptedAt, seats } = order;
  const total = authorizedAmount(paymentReference, seats);
  if (total === 0) return [];
  // The fulfilment service records a payment a moment after its order.
  const references = new Set([paymentReference ?? [], stored.map(({ reference }) => reference)].flat());
  return Array.from(references, (reference) => {
    const payment = stored.find((each) => each.reference === reference);
    const isDuplicate = paymentReference !== null && reference !== paymentReference;
    const authorized: PaymentStep = {
      type: 'authorized',
      at: isDuplicate ? null : acceptedAt.toISOString(),
      amount: payment?.amount ?? total,
      detail: null,
    };
    const later = payment === undefined ? [] : stepsOf(payment);
    return {
      reference,
      isDuplicate,
      hasFailedRefund: payment?.refunds.some(({ status }) => status === 'FAILED') ?? false,
      history: [authorized, ...later.map((step) => ({ ...step, at: new Date(step.at).toISOString() }))],
    };
  });
}

function stepsOf(payment: StoredPayment): Step[] {
  const { status, amount, captureFailure, settledAt, refunds, providerRefunds = [], disputes = [] } = payment;
  if (settledAt === null) return [];
  const at = settledAt.getTime();
  const failed: Step[] =
    captureFailure === null ? [] : [{ type: 'capture-failed', at, amount, detail: captureFailure }];
  const settled: Step = { type: status === 'CAPTURED' ? 'captured' : 'released', at, amount, detail: null };
  const later = [
    ...providerRefunds.flatMap(stepsElsewhere),
    ...disputes.flatMap(stepsOfDispute),
    ...refunds.flatMap(stepsOfRefund),
  ];
  return [...failed, settled, ...later.toSorted((a, b) => a.at - b.at)];
}

/** What other refunds or a dispute have covered is a step of its own, so that no money appears twice. */
function stepsOfRefund(refund: PaymentRefund): Step[] {
  const { status, since, credited = 0, failure, note, earlierFailures = [] } = refund;
  const amount = refund.amount - credited;
  const steps: Step[] = [
    ...earlierFailures.map(
      ({ at, failure: detail }): Step => ({ type: 'refund-failed', at, amount: amount || refund.amount, detail }),
    ),
    { type: 'refund-covered', at: since, amount: credited, detail: null },
    { type: REFUND_STEPS[status], at: since, amount, detail: note ?? failure },
  ];
  return steps.filter((step) => step.amount > 0);
}

function stepsElsewhere({ refundId, createdAt: at, status, amount, failureReason: detail }: RefundAtProvider): Step[] {
  if (refundId !== null || at === undefined) return [];
  return [{ type: status === 'failed' ? 'refund-elsewhere-failed' : 'refunded-elsewhere', at, amount, detail }];
}

function stepsOfDispute({ status, createdAt, since, amount, reason }: PaymentDispute): Step[] {
  const opened: Step = { type: status === 'inquiry' ? 'inquiry' : 'disputed', at: createdAt, amount, detail: reason };
  if (status === 'inquiry' || status === 'open') return [opened];
  return [opened, { type: `dispute-${status}`, at: since, amount, detail: null }];
}
