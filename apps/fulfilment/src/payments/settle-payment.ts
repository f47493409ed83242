/**
 * One step of one payment at the provider. `nextStep` decides which: the payment of a confirmed order is captured, and that
 * of any other is cancelled or refunded. If a capture fails for good, `savePayments` cancels the order, which frees its seats.
 */
import {
  nextStep,
  OUTCOME_UNKNOWN,
  type Payment,
  type PaymentRefund,
  planSettlement,
  refundRequestOf,
  returnsBetween,
  type SettlementStep,
  withProviderState,
  withRefund,
} from '@seatlog/booking';
import { type ClaimedPayment, refundMailsBetween, type SettledPayment } from '@seatlog/booking-database';
import {
  type PaymentGateway,
  providerOf,
  ProviderUnavailableError,
  RateLimitedError,
  type RefundResult,
  StoredServerError,
  UnknownPaymentError,
} from '@seatlog/payments';
import { backoffMs, errorMessage } from '@seatlog/runtime';
import { toReason } from '@seatlog/service';

const FIRST_PAUSE_MS = 500;
/** For a payment that the provider shows, but fails to change. */
const MAX_PAUSE_MS = 20_000;
/**
 * A provider that fails a lookup has an outage. The payments wait this long after its end (F74). Only the first failures
 * count as attempts, which suffices to report the payment and leaves a refund its attempts.
 */
const OUTAGE = { maxPauseMs: 2000, countedAttempts: 3 };
/** A provider that has not found a payment for minutes is unlikely to find it a minute later. */
export const MAX_NOT_FOUND_PAUSE_MS = 15 * 60_000;
const MIN_POLL_MS = 1000;
export const MAX_POLL_MS = 3_600_000;
/** A refund without an outcome gets at least so many attempts, or about a minute, before it is left to an operator. */
const MIN_REFUND_ATTEMPTS = 8;
/** A stored server error is only replayed. Other errors can pass, so they get this long, which is half the life of a key. */
const REPEAT_REFUND_FOR_MS = 12 * 3_600_000;
/** Why the capture or the refunds of a closed payment have failed. */
const CLOSED = 'closed_by_operator';

export type Provider = Pick<PaymentGateway, 'capture' | 'cancel' | 'refund' | 'find' | 'refundsOf'>;

/** `claimed` has been through `planSettlement`, and its refunds are stored. A failure of the provider is an outcome too. */
export async function settlePayment(
  claimed: ClaimedPayment,
  provider: Provider,
): Promise<SettledPayment & { isRateLimited?: true }> {
  const { order } = claimed;
  let { payment, attempts } = claimed;
  const outcome = (next: Pick<SettledPayment, 'attempts' | 'dueInMs' | 'error' | 'errorCode'>): SettledPayment => {
    const messages = returnsBetween(claimed.payment, payment, order, Date.now());
    return {
      ...claimed,
      ...next,
      payment,
      messages,
      mails: order === null ? [] : refundMailsBetween(claimed.payment, payment),
    };
  };
  if (claimed.isClosed) {
    payment = withoutProvider(claimed, Date.now());
    return outcome({ attempts: 0, dueInMs: timeUntilNextStep(payment, claimed), error: null });
  }
  let isLookedUp = false;
  try {
    if (payment.amount > 0) payment = await lookUp(claimed, provider);
    isLookedUp = true;
    const step = nextStep(payment, order);
    if (step !== null) payment = await execute(step, payment, attempts, provider);
    if (step?.type === 'refund' && statusOf(payment, step.refund.refundId) === 'FAILED') {
      // The cause may be a dispute. Or the provider has the refund as a failed one, which a retry must not take for its own.
      attempts = Math.max(attempts, 1);
      payment = await withFound(payment, provider);
    }
    return outcome({ attempts: 0, dueInMs: timeUntilNextStep(payment, claimed), error: null });
  } catch (error) {
    if (error instanceof RateLimitedError) {
      return { ...outcome({ attempts, dueInMs: error.retryAfterMs, error: null }), isRateLimited: true };
    }
    const errorCode = error instanceof UnknownPaymentError ? error.code : null;
    const failure = { error: toReason(errorMessage(error)), errorCode };
    if (!isLookedUp && errorCode === null) {
      const dueInMs = backoffMs(attempts, FIRST_PAUSE_MS, OUTAGE.maxPauseMs);
      return outcome({ ...failure, attempts: attempts < OUTAGE.countedAttempts ? attempts + 1 : attempts, dueInMs });
    }
    const dueInMs = backoffMs(attempts, FIRST_PAUSE_MS, errorCode === null ? MAX_PAUSE_MS : MAX_NOT_FOUND_PAUSE_MS);
    return outcome({ ...failure, attempts: attempts + 1, dueInMs });
  }
}

/**
 * The end of a payment that an operator has closed (P19). Money that was not captured counts as released, which cancels a
 * confirmed order. Open refunds fail, so that they stay listed until the operator has paid them another way.
 */
function withoutProvider({ payment, order }: ClaimedPayment, now: number): Payment {
  if (payment.status === 'AUTHORIZED') {
    const step = nextStep(payment, order);
    if (step === null) return payment;
    return step.type === 'capture' ? { ...payment, captureFailure: CLOSED } : { ...payment, status: 'CANCELLED' };
  }
  return payment.refunds
    .filter(({ status }) => status === 'REQUESTED' || status === 'PENDING')
    .map((refund): PaymentRefund => {
      const isFree = refundRequestOf(payment, refund).amount === 0 && refund.status === 'REQUESTED';
      return { ...refund, status: isFree ? 'SUCCEEDED' : 'FAILED', failure: isFree ? null : CLOSED, since: now };
    })
    .reduce(withRefund, payment);
}

/**
 * Reads the provider's state wherever our record may be behind it: after an unknown outcome, after a restore, and before
 * each refund, which may have been made elsewhere (P4).
 */
async function lookUp({ payment, order, attempts, mayBeBehind }: ClaimedPayment, provider: Provider): Promise<Payment> {
  const { reference } = payment;
  const step = nextStep(payment, order);
  const isPending = payment.refunds.some(({ status }) => status === 'PENDING');
  // The in-process simulator does not refuse to cancel a captured payment, and forgets old payments with its topic.
  const isUnsafe =
    providerOf(reference) === 'in-process' ? step?.type === 'cancel' : step !== null && mayBeBehind === true;
  if (attempts > 0 || isPending || isUnsafe) return withFound(payment, provider);
  if (step?.type !== 'refund') return payment;
  const refunds = await provider.refundsOf(reference);
  return withProviderState(payment, { capturedAmount: payment.amount, refunds }, Date.now());
}

async function withFound(payment: Payment, provider: Provider): Promise<Payment> {
  const found = await provider.find({ reference: payment.reference });
  if (found === null) throw new UnknownPaymentError();
  return withProviderState(payment, found, Date.now());
}

/**
 * Nothing about an amount of 0 goes to the provider (P10). A provider replays a stored server error, so each attempt of a
 * capture or a cancellation has a new idempotency key. Neither can happen twice. A refund can, because the provider may
 * execute a failed request hours later, so only an operator's retry changes its key (P4).
 */
async function execute(step: SettlementStep, payment: Payment, attempts: number, provider: Provider): Promise<Payment> {
  const { reference, amount, currency } = payment;
  if (step.type === 'refund') {
    const { refundId, amount } = refundRequestOf(payment, step.refund);
    const request = {
      reference,
      refundId,
      amount,
      currency,
      // Stored refunds may have been sent with a key of this form.
      idempotencyKey: `refund-${refundId}-${step.refund.retries}-0`,
    };
    const result =
      amount === 0
        ? ({ type: 'refunded' } as const)
        : await provider.refund(request).catch((error: unknown) => giveUpRefund(error, step.refund, attempts + 1));
    const status = ({ refunded: 'SUCCEEDED', pending: 'PENDING', failed: 'FAILED' } as const)[result.type];
    const failure = result.type === 'failed' ? result.reason : null;
    return withRefund(payment, { ...step.refund, status, failure, since: Date.now() });
  }
  const idempotencyKey = `${step.type}-${reference}-${attempts}`;
  if (step.type === 'capture') {
    const result = amount === 0 ? null : await provider.capture({ reference, amount, currency, idempotencyKey });
    return result?.type === 'failed'
      ? { ...payment, captureFailure: result.reason }
      : { ...payment, status: 'CAPTURED' };
  }
  const result = amount === 0 ? null : await provider.cancel({ reference, idempotencyKey });
  if (result?.type !== 'failed') return { ...payment, status: 'CANCELLED' };
  // Usually it was captured, by a call with an unknown outcome or before the database was restored.
  const found = await withFound(payment, provider);
  if (found.status === 'CAPTURED') return found;
  throw new Error(`The provider refuses to cancel the payment: ${result.reason}`);
}

/** Throws the error again if the refund is to be repeated. */
function giveUpRefund(error: unknown, { since }: PaymentRefund, attempts: number): RefundResult {
  const hadNoEffect = [RateLimitedError, ProviderUnavailableError, UnknownPaymentError].some(
    (kind) => error instanceof kind,
  );
  const mayPass = !(error instanceof StoredServerError) && Date.now() - since < REPEAT_REFUND_FOR_MS;
  if (hadNoEffect || mayPass || attempts < MIN_REFUND_ATTEMPTS) throw error;
  return { type: 'failed', reason: OUTCOME_UNKNOWN };
}

function statusOf({ refunds }: Payment, refundId: string): string | undefined {
  return refunds.find((refund) => refund.refundId === refundId)?.status;
}

/** A pending refund is looked up less often the longer it takes. Its start is in the future if a clock was ahead. */
function timeUntilNextStep(payment: Payment, { order }: ClaimedPayment): number | null {
  const now = Date.now();
  if (nextStep(planSettlement(payment, order, now), order) !== null) return 0;
  const pending = payment.refunds.findLast(({ status }) => status === 'PENDING');
  return pending === undefined ? null : Math.min(Math.max(Math.abs(now - pending.since) / 2, MIN_POLL_MS), MAX_POLL_MS);
}
