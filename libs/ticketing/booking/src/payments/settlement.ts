/**
 * What happens to a payment after the database has decided (P2). The next step follows from our record of the payment
 * and from the seats that its order still has, so neither the number nor the order of messages matters.
 *
 * ```
 * AUTHORIZED ──capture──> CAPTURED, with one refund for each group of seats that ends:
 *     └───────cancel────> CANCELLED          REQUESTED ──> PENDING ──> SUCCEEDED or FAILED ──retry──> REQUESTED
 *                                                                                     └───another way──> REPAID
 * ```
 */
import { paymentMessageIdOf } from '../orders/identifiers.ts';
import type { OrderStatus, ShopCancellationReason } from '../orders/reservation-state.ts';
import type { PaymentEvent } from '../records/payment-events.ts';
import type { OrderSeat } from '../records/reservation-events.ts';

export interface PaymentRefund {
  readonly refundId: string;
  readonly seatIds: readonly string[];
  readonly amount: number;
  /** The part of the amount that the provider had returned at the latest lookup. Only the rest is requested. */
  readonly returned?: number;
  /** The part of `returned` that other refunds or a lost dispute have covered. */
  readonly credited?: number;
  /** `REPAID`: an operator has paid the rest without the provider, for example by bank transfer. */
  readonly status: 'REQUESTED' | 'PENDING' | 'SUCCEEDED' | 'FAILED' | 'REPAID';
  /** How it was repaid. */
  readonly note?: string;
  /** The latest failures that it has left behind. */
  readonly earlierFailures?: readonly { readonly failure: string | null; readonly at: number }[];
  /** Why it failed. */
  readonly failure: string | null;
  /** Retries by an operator. Each needs a new idempotency key. */
  readonly retries: number;
  /** Failed refunds with this id that the provider has shown so far. One more belongs to the latest retry. */
  readonly failuresSeen: number;
  /** When it got its status. */
  readonly since: number;
}

export interface RefundAtProvider {
  /** The provider's id. The in-process simulator has neither this nor the time. */
  readonly id?: string;
  readonly createdAt?: number;
  /** Null if it was made elsewhere, for example in the provider's dashboard. */
  readonly refundId: string | null;
  readonly amount: number;
  readonly status: 'pending' | 'succeeded' | 'failed';
  readonly failureReason: string | null;
}

export interface PaymentDispute {
  readonly id: string;
  readonly createdAt: number;
  /** The bank holds the money of an `open` dispute, but not that of an `inquiry`. */
  readonly status: 'inquiry' | 'open' | 'won' | 'lost';
  readonly amount: number;
  /** Such as `fraudulent`. */
  readonly reason: string;
  /** When a lookup first showed this status. */
  readonly since: number;
}

/** Our record of a payment. It decides what is left to do, also after the provider has forgotten a key (P4). */
export interface Payment {
  readonly orderId: string;
  readonly reference: string;
  readonly eventId: string;
  readonly amount: number;
  readonly currency: string;
  readonly status: 'AUTHORIZED' | 'CAPTURED' | 'CANCELLED';
  /** Why the capture failed for good. */
  readonly captureFailure: string | null;
  readonly refunds: readonly PaymentRefund[];
  /** The provider's refunds at the latest lookup. */
  readonly providerRefunds?: readonly RefundAtProvider[];
  readonly disputes?: readonly PaymentDispute[];
}

/** The order that a payment pays for. A duplicate payment and an orphan have none. */
export interface PaidOrder {
  readonly status: OrderStatus;
  readonly seats: readonly OrderSeat[];
  readonly liveSeatIds: readonly string[];
}

export type SettlementStep =
  { readonly type: 'capture' | 'cancel' } | { readonly type: 'refund'; readonly refund: PaymentRefund };

/** The part of the provider's view that can change our record. */
export interface ProviderState {
  readonly capturedAmount: number;
  readonly refunds: readonly RefundAtProvider[];
  /** If this is missing, the recorded disputes stay. */
  readonly disputes?: readonly Omit<PaymentDispute, 'since'>[];
}

const MAX_EARLIER_FAILURES = 10;
/** Why a refund was not sent, although the provider has not refused it. */
const UNCLEAR = 'unclear_after_restore';
/** Why a refund has failed that the provider may still execute. Only an operator may send it again (P4). */
export const OUTCOME_UNKNOWN = 'outcome_unknown';
/** After these failures, the buyer may have the money. So such a refund is only retried by itself, and never with others. */
export const DOUBTFUL_FAILURES: readonly string[] = [OUTCOME_UNKNOWN, UNCLEAR];

/**
 * Adds what the order demands of the payment, and returns the same object if that is nothing. Store the result before
 * the next call, so that a refund has the same id and amount after a crash.
 */
export function planSettlement(payment: Payment, order: PaidOrder | null, now: number): Payment {
  if (payment.status === 'CANCELLED' && order?.status === 'CONFIRMED' && payment.captureFailure === null) {
    return { ...payment, captureFailure: 'cancelled' };
  }
  if (payment.status !== 'CAPTURED' || order?.status === 'PENDING') return payment;
  const { refunds } = payment;
  const seats = order?.seats ?? [];
  const live = seats.filter(({ seatId }) => order?.liveSeatIds.includes(seatId));
  const covered = new Set([...live.map(({ seatId }) => seatId), ...refunds.flatMap(({ seatIds }) => seatIds)]);
  const seatIds = seats.map(({ seatId }) => seatId).filter((seatId) => !covered.has(seatId));
  const amount = Math.max(0, payment.amount - sumOf(live) - sumOf(refunds));
  if (amount === 0 && seatIds.length === 0) return payment;
  const refundId = refundIdAt(payment, refunds.length);
  const refund = { refundId, seatIds, amount, failure: null, retries: 0, failuresSeen: 0, since: now };
  return { ...payment, refunds: [...refunds, { ...refund, status: 'REQUESTED' }] };
}

export function nextStep(payment: Payment, order: PaidOrder | null): SettlementStep | null {
  if (payment.status === 'AUTHORIZED') {
    if (order?.status === 'PENDING') return null;
    return { type: order?.status === 'CONFIRMED' && payment.captureFailure === null ? 'capture' : 'cancel' };
  }
  // If the dispute is lost, the buyer has the money without a refund.
  if (hasDispute(payment, 'open')) return null;
  const refund = payment.refunds.find(({ status }) => status === 'REQUESTED');
  return refund === undefined ? null : { type: 'refund', refund };
}

/** Why the state of its payment ends an order, or null if it does not (P5, P18). */
export function cancellationReasonOf(payment: Payment, order: PaidOrder | null): ShopCancellationReason | null {
  if (order?.status !== 'CONFIRMED') return null;
  if (payment.captureFailure !== null) return 'PAYMENT_FAILED';
  if (hasDispute(payment, 'lost')) return 'DISPUTE_LOST';
  // The seats of the box office have a price, although their payment has no amount.
  const hasPaidSeats =
    payment.amount > 0 && order.seats.some(({ seatId, amount }) => amount > 0 && order.liveSeatIds.includes(seatId));
  const refunded = sumOf((payment.providerRefunds ?? []).filter(({ status }) => status !== 'failed'));
  return hasPaidSeats && refunded + repaidAmount(payment) >= payment.amount ? 'REFUNDED_AT_PROVIDER' : null;
}

export function hasDispute({ disputes = [] }: Pick<Payment, 'disputes'>, status: PaymentDispute['status']): boolean {
  return disputes.some((dispute) => dispute.status === status);
}

export function withRefund(payment: Payment, refund: PaymentRefund): Payment {
  return { ...payment, refunds: payment.refunds.map((each) => (each.refundId === refund.refundId ? refund : each)) };
}

/**
 * Adopts the result of a lookup. Amounts decide, and not only ids: an operator may have refunded money at the provider, and
 * after a restore of the database the same seats may be grouped into other refunds than before.
 */
export function withProviderState(payment: Payment, found: ProviderState, now: number): Payment {
  if (found.capturedAmount === 0) return payment;
  const disputes = (found.disputes ?? payment.disputes ?? []).map((dispute): PaymentDispute => {
    const known = payment.disputes?.find(({ id, status }) => id === dispute.id && status === dispute.status);
    return { ...dispute, since: known?.since ?? now };
  });
  const alive = found.refunds.filter(({ status }) => status !== 'failed');
  const sentFor = ({ refundId }: PaymentRefund): ProviderState['refunds'] => {
    const ids: (string | null)[] = [refundId, restIdOf(payment, refundId)];
    return found.refunds.filter((each) => ids.includes(each.refundId));
  };
  const ownAmountOf = (refund: PaymentRefund): number =>
    Math.min(refund.amount, sumOf(sentFor(refund).filter(({ status }) => status !== 'failed')));
  let unassigned = payment.refunds.reduce(
    (rest, refund) => rest - ownAmountOf(refund),
    sumOf(alive) + lostAmount({ disputes }),
  );
  const isUnclear = hasUnknownFailure(payment, found);
  const refunds = payment.refunds.map((refund): PaymentRefund => {
    const sent = sentFor(refund);
    const ownAmount = ownAmountOf(refund);
    if (refund.status === 'REPAID') {
      unassigned -= Math.min(unassigned, refund.credited ?? 0);
      return refund;
    }
    const returned = Math.min(refund.amount, ownAmount + unassigned);
    const counted = { ...refund, returned, credited: returned - ownAmount };
    unassigned -= counted.credited;
    const change = (status: PaymentRefund['status'], failure: string | null = null): PaymentRefund =>
      status === refund.status ? counted : withStatus(counted, status, now, failure);
    if (returned === refund.amount) {
      const isPending = (returned > ownAmount ? alive : sent).some(({ status }) => status === 'pending');
      return change(isPending ? 'PENDING' : 'SUCCEEDED');
    }
    const failed = sent.filter(({ status }) => status === 'failed');
    if (failed.length > refund.failuresSeen) {
      return { ...change('FAILED', failed.at(-1)?.failureReason ?? 'unknown'), failuresSeen: failed.length };
    }
    if (isUnclear && refund.status === 'REQUESTED' && refund.retries === 0) return change('FAILED', UNCLEAR);
    // A refund that was made elsewhere, and that this one has relied on, has failed.
    return returned < (refund.returned ?? 0) ? change('FAILED', 'unknown') : change(refund.status);
  });
  const adopted: Payment = {
    ...payment,
    status: 'CAPTURED',
    amount: found.capturedAmount,
    refunds: [...refunds, ...usedIds(payment, found, now)],
    providerRefunds: found.refunds,
    disputes,
  };
  // A failed refund waits for the end of the dispute too, so that nobody repays money that the bank then takes again.
  if (!hasDispute(adopted, 'open')) return adopted;
  return retryRefusedRefunds(adopted, now);
}

/**
 * Whether one of our refunds has failed of which the record knows nothing, as after a restore. An operator may have repaid it
 * another way, so only an operator can decide to send its money again.
 */
function hasUnknownFailure(payment: Payment, found: ProviderState): boolean {
  const explained = new Set([
    null,
    ...payment.refunds.flatMap(({ refundId }) => [refundId, restIdOf(payment, refundId)]),
    ...found.refunds.filter(({ status }) => status !== 'failed').map(({ refundId }) => refundId),
  ]);
  return found.refunds.some(({ refundId }) => !explained.has(refundId));
}

function withStatus(
  refund: PaymentRefund,
  status: PaymentRefund['status'],
  now: number,
  failure: string | null = null,
): PaymentRefund {
  const changed = { ...refund, status, failure, since: now };
  if (refund.status !== 'FAILED') return changed;
  const failures = [...(refund.earlierFailures ?? []), { failure: refund.failure, at: refund.since }];
  return { ...changed, earlierFailures: failures.slice(-MAX_EARLIER_FAILURES) };
}

/**
 * Returns an empty refund for each further id of ours that the provider has. After a restore, one refund can count the
 * money of several. A later refund with one of their ids would take that money for its own, and never be sent.
 */
function usedIds(payment: Payment, found: ProviderState, now: number): PaymentRefund[] {
  const used: PaymentRefund[] = [];
  // The first refund must keep its id, because that also identifies its mail.
  while (payment.refunds.length > 0) {
    const refundId = refundIdAt(payment, payment.refunds.length + used.length);
    if (!found.refunds.some((each) => [refundId, restIdOf(payment, refundId)].includes(each.refundId ?? ''))) break;
    const empty = { seatIds: [], amount: 0, failure: null, retries: 0, failuresSeen: 0 };
    used.push({ ...empty, refundId, status: 'SUCCEEDED', since: now });
  }
  return used;
}

function refundIdAt({ orderId, reference }: Payment, index: number): string {
  return paymentMessageIdOf(orderId, reference, `refund ${index}`);
}

/** What is sent to the provider. The rest of a refund has an id of its own, because the first id may be in use. */
export function refundRequestOf(payment: Payment, refund: PaymentRefund): Pick<PaymentRefund, 'refundId' | 'amount'> {
  const { refundId, amount, returned = 0 } = refund;
  return { refundId: returned === 0 ? refundId : restIdOf(payment, refundId), amount: amount - returned };
}

function restIdOf({ orderId, reference }: Payment, refundId: string): string {
  return paymentMessageIdOf(orderId, reference, `rest of ${refundId}`);
}

export function retryFailedRefunds(
  payment: Payment,
  now: number,
  mayRetry: (refund: PaymentRefund) => boolean = () => true,
): Payment {
  const refunds = payment.refunds.map((refund): PaymentRefund => {
    if (refund.status !== 'FAILED' || !mayRetry(refund)) return refund;
    return { ...withStatus(refund, 'REQUESTED', now), retries: refund.retries + 1 };
  });
  return { ...payment, refunds };
}

/** Retries only the failed refunds whose money has certainly not reached the buyer. */
export function retryRefusedRefunds(payment: Payment, now: number): Payment {
  return retryFailedRefunds(payment, now, ({ failure }) => !DOUBTFUL_FAILURES.includes(failure ?? ''));
}

/** Ends the failed refunds, because an operator has paid the buyer another way. */
export function repayFailedRefunds(payment: Payment, note: string, now: number): Payment {
  const refunds = payment.refunds.map((refund) =>
    refund.status === 'FAILED' ? { ...withStatus(refund, 'REPAID', now), note } : refund,
  );
  return { ...payment, refunds };
}

/** What has returned to the buyer through the provider: by our refunds, by those made elsewhere, and by lost disputes. */
export function refundedAmount(payment: Payment): number {
  const ours = sumOf(payment.refunds.filter(({ status }) => status === 'SUCCEEDED'));
  const seen = sumOf((payment.providerRefunds ?? []).filter(({ status }) => status === 'succeeded'));
  // A refund of ours only adds what the lookup before it has not seen, so the larger figure contains the other.
  return Math.min(payment.amount, Math.max(ours, seen + lostAmount(payment)));
}

export function repaidAmount({ refunds }: Pick<Payment, 'refunds'>): number {
  return refunds.reduce(
    (sum, { status, amount, returned = 0 }) => sum + (status === 'REPAID' ? amount - returned : 0),
    0,
  );
}

function lostAmount({ disputes = [] }: Pick<Payment, 'disputes'>): number {
  return sumOf(disputes.filter(({ status }) => status === 'lost'));
}

/** `released`: the money was never captured. `disputed`: the buyer's bank holds it, or has taken it back. */
export const refundStates = ['on-its-way', 'refunded', 'released', 'failed', 'repaid', 'disputed'] as const;
export type RefundState = (typeof refundStates)[number];

/** The money of a seat that has ended. Only the provider's confirmation makes it `refunded` or `released` (P6). */
export function refundStateOf(
  payment: Pick<Payment, 'status' | 'refunds' | 'disputes'> | null,
  seatId: string,
): RefundState {
  if (payment === null) return 'on-its-way';
  if (payment.status === 'CANCELLED') return 'released';
  const { status = 'REQUESTED', credited = 0 } = payment.refunds.find(({ seatIds }) => seatIds.includes(seatId)) ?? {};
  const isLost = hasDispute(payment, 'lost');
  if (status === 'SUCCEEDED') return isLost && credited > 0 ? 'disputed' : 'refunded';
  if (status === 'FAILED') return 'failed';
  if (status === 'REPAID') return 'repaid';
  return status === 'REQUESTED' && (isLost || hasDispute(payment, 'open')) ? 'disputed' : 'on-its-way';
}

/** Announces the money that has returned to the buyer between two states of a payment. */
export function returnsBetween(before: Payment, after: Payment, order: PaidOrder | null, now: number): PaymentEvent[] {
  if (order === null) return [];
  const { orderId, eventId, reference: paymentReference, amount, currency } = after;
  const total = { amount, currency };
  const fields = { type: 'PaymentReturned', version: 1, orderId, eventId, paymentReference, total } as const;
  if (after.status === 'CANCELLED' && before.status !== 'CANCELLED') {
    const messageId = paymentMessageIdOf(orderId, paymentReference, 'released');
    const seatIds = order.seats.map(({ seatId }) => seatId);
    return [{ ...fields, messageId, occurredAt: now, seatIds, amount, how: 'released' }];
  }
  return after.refunds
    .filter(({ status }, index) => status === 'SUCCEEDED' && before.refunds[index]?.status !== 'SUCCEEDED')
    .filter((refund) => refund.amount > 0 || refund.seatIds.length > 0)
    .map((refund) => ({
      ...fields,
      messageId: refund.refundId,
      occurredAt: now,
      seatIds: [...refund.seatIds],
      amount: refund.amount,
      how: 'refunded',
    }));
}

function sumOf(items: readonly { readonly amount: number }[]): number {
  return items.reduce((sum, { amount }) => sum + amount, 0);
}
