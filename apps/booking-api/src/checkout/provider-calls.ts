import { Inject, Injectable } from '@nestjs/common';
import type { PlacedOrder } from '@seatlog/booking';
import {
  PaymentGateway,
  type PaymentRequest,
  type PaymentResult,
  providerFor,
  type ProviderPayment,
  RateLimitedError,
} from '@seatlog/payments';
import { errorMessage, peerTimers } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { traceCall } from '@seatlog/service/tracing';
import { ProviderAdmission } from '../admission/provider-admission.ts';
import type { Configuration } from '../configuration.ts';
import { type AdmittedRequest, totalOf } from './order.ts';

export type Authorization =
  | PaymentResult
  /** The payment has ended without an order: declined after a challenge, expired or cancelled. */
  | { readonly type: 'ended'; readonly reason: string }
  /** Nothing was executed. */
  | { readonly type: 'rate-limited'; readonly retryAfterMs: number }
  /** The provider may have reserved the money. */
  | { readonly type: 'no-response' };

type Attempted = Pick<PaymentRequest, 'attemptId' | 'orderId'> & { readonly isTestEvent: boolean };

/** The checkout's calls to the payment provider, with a deadline, a trace and a log line. None of them rejects. */
@Injectable()
export class ProviderCalls {
  constructor(
    private readonly gateway: PaymentGateway,
    private readonly admission: ProviderAdmission,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  authorize(request: PaymentRequest): Promise<Authorization> {
    const { orderId } = request;
    return this.admission
      .paced(() => this.#call('authorize', orderId, (signal) => this.gateway.authorize(request, signal)))
      .catch((error: unknown) => this.#toFailure(error, orderId));
  }

  /** Returns null if the provider knows no payment of the attempt. A lookup by `reference` also finds the newest ones. */
  async find({ attemptId, orderId, isTestEvent }: Attempted, reference?: string): Promise<Authorization | null> {
    // The in-process simulator decides by the card alone and loses no response. A lookup would read its whole ledger.
    if (providerFor(this.configuration, isTestEvent) === 'in-process') return null;
    const lookup = reference === undefined ? { attemptId, isTestEvent } : { reference };
    try {
      const payment = await this.admission.unpaced(() => this.#call('find', orderId, () => this.gateway.find(lookup)));
      return payment === null ? null : toAuthorization(payment);
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot look up payment');
      return { type: 'no-response' };
    }
  }

  /** If this fails, the reconciliation cancels the payment later, because it belongs to no order. */
  async cancel({ attemptId, orderId, isTestEvent }: Attempted, reference?: string): Promise<void> {
    const lookup = reference === undefined ? { attemptId, isTestEvent } : { reference };
    const request = { ...lookup, idempotencyKey: `cancel-${attemptId}` };
    try {
      const result = await this.admission.unpaced(() =>
        this.#call('cancel', orderId, () => this.gateway.cancel(request)),
      );
      if (result.type === 'failed') this.logger.error({ reason: result.reason, orderId }, 'cannot cancel payment');
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot cancel payment');
    }
  }

  #call<Result>(verb: string, orderId: string, call: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const deadline = new AbortController();
    const cancelTimer = peerTimers.schedule(this.configuration.PAYMENT_TIMEOUT_MS, () => {
      deadline.abort();
      reject(new Error('no response within PAYMENT_TIMEOUT_MS'));
    });
    const span = () => ({ name: `${verb} payment`, attributes: { 'seatlog.order.id': orderId } });
    traceCall(span, () => call(deadline.signal)).then(resolve, reject);
    return promise.finally(cancelTimer);
  }

  #toFailure(error: unknown, orderId: string): Authorization {
    if (error instanceof RateLimitedError) return { type: 'rate-limited', retryAfterMs: error.retryAfterMs };
    this.logger.warn({ cause: errorMessage(error), orderId }, 'payment provider unavailable');
    return { type: 'no-response' };
  }
}

export function paymentRequestOf(
  { command, entry: { event } }: AdmittedRequest,
  order: Pick<PlacedOrder, 'orderId'> & Parameters<typeof totalOf>[0] & { readonly attemptId: string },
): PaymentRequest & Attempted {
  const { attemptId, orderId } = order;
  const { eventId, currency } = event;
  const cardToken = command.payment?.cardToken ?? '';
  const returnUrl = `${command.origin}/hall/${eventId}/payment/${orderId}`;
  return {
    attemptId,
    orderId,
    eventId,
    isTestEvent: event.test,
    amount: totalOf(order),
    currency,
    cardToken,
    returnUrl,
  };
}

function toAuthorization({ status, reference, reason, challengeUrl, cardFingerprint }: ProviderPayment): Authorization {
  if (status === 'authorized' || status === 'captured') return { type: 'approved', reference, cardFingerprint };
  if (status === 'declined' || status === 'cancelled') return { type: 'ended', reason: reason ?? status };
  if (status === 'processing' || challengeUrl === null) return { type: 'no-response' };
  return { type: 'action-required', reference, challengeUrl, cardFingerprint };
}
