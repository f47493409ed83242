/**
 * The port for payment providers (P1). A call ends in one of three ways:
 *
 * - It resolves: the provider has decided. `declined` and `failed` are final.
 * - It rejects with a `RateLimitedError`: nothing was executed. Repeat it after the delay.
 * - It rejects with any other error: the outcome is unknown. Repeat an authorization with the same request (P17). Call
 *   `find` before you repeat another call (P4).
 *
 * The capture is a call of its own, so that a buyer who loses a seat is never charged. It can also wait until the peak
 * of a sale is over.
 *
 * Amounts are in the minor unit of ISO 4217.
 */
import type { PaymentDispute, RefundAtProvider } from '@seatlog/booking';

/** Who holds a payment. */
export type ProviderName = 'in-process' | 'simulator' | 'stripe';

export interface PaymentRequest {
  /** The idempotency key. Authorizing an attempt again returns the first result and reserves no more money. */
  readonly attemptId: string;
  readonly orderId: string;
  readonly eventId: string;
  /** A test event never reaches a real provider. */
  readonly isTestEvent: boolean;
  readonly amount: number;
  readonly currency: string;
  /** A confirmation token of Stripe's Payment Element, which pays once, or a reusable test card such as `tok_ok`. */
  readonly cardToken: string;
  /** Absolute URL to which the challenge page of 3-D Secure sends the browser. It must be the same in a retry. */
  readonly returnUrl?: string;
}

/** `cardFingerprint` is the same for all tokens of a card. */
export type PaymentResult =
  | { readonly type: 'approved'; readonly reference: string; readonly cardFingerprint: string | null }
  /** `reason` is shown to the buyer: `declined`, `insufficient_funds`, `invalid_card`, `amount_too_small`, ... */
  | { readonly type: 'declined'; readonly reason: string }
  /** The buyer must authenticate at `challengeUrl`. After that, `find` returns `authorized` or `declined`. */
  | {
      readonly type: 'action-required';
      readonly reference: string;
      readonly challengeUrl: string;
      readonly cardFingerprint: string | null;
    };

/**
 * A lookup by attempt is a search, which can miss a recent payment. Null proves nothing then. With `since`, it reads the
 * list of all payments from that time instead, which is current. It then waits for the next read of that list, which all
 * such lookups share.
 */
export type PaymentLookup =
  | { readonly reference: string }
  | { readonly attemptId: string; readonly isTestEvent: boolean; readonly since?: number };

/** A provider also replays a stored server error, so a capture or a cancellation needs a new key once `find` shows no effect. */
interface Idempotent {
  readonly idempotencyKey: string;
}

export interface CaptureRequest extends Idempotent {
  readonly reference: string;
  /** At most the authorized amount. The provider releases the rest. */
  readonly amount: number;
  readonly currency: string;
}

export type CancelRequest = PaymentLookup & Idempotent;

export interface RefundRequest extends Idempotent {
  readonly reference: string;
  /** Our id, by which `find` identifies the refund. The retry of a failed refund has the same id and a new key. */
  readonly refundId: string;
  readonly amount: number;
  readonly currency: string;
}

/** Repeating the call cannot succeed. */
export interface Failure {
  readonly type: 'failed';
  /** For example `expired`, `cancelled`, `card_closed`, `already_captured` or `amount_too_large`. */
  readonly reason: string;
}

/** `captured` is also the result if the payment was captured before. */
export type CaptureResult = { readonly type: 'captured' } | Failure;

/** `cancelled` means that the payment reserves no money: it may also have expired or been declined, or its attempt has none. */
export type CancelResult = { readonly type: 'cancelled' } | Failure;

/** A `pending` refund succeeds or fails later. In rare cases, so does one that was `refunded`. */
export type RefundResult = { readonly type: 'refunded' | 'pending' } | Failure;

/** The buyer has asked the bank to take the money back. */
export type ProviderDispute = Omit<PaymentDispute, 'since'>;

/** A refund or a dispute that no response to a call of ours has shown in this state. */
export interface ProviderChange {
  readonly reference: string;
  readonly id: string;
  readonly status: RefundAtProvider['status'] | ProviderDispute['status'];
}

export type PaymentStatus = 'action-required' | 'processing' | 'declined' | 'authorized' | 'captured' | 'cancelled';

/** A payment as the provider sees it. */
export interface ProviderPayment {
  readonly reference: string;
  readonly attemptId: string;
  /** Null if the in-process simulator has lost the entry of the authorization in a crash. */
  readonly orderId: string | null;
  /** Null in that case too, and for payments of releases that did not capture. */
  readonly eventId: string | null;
  /** Names the shop among those that share an account. Missing for payments of release 0.13.0 and earlier. */
  readonly shopId?: string;
  readonly status: PaymentStatus;
  /** Why it was declined or cancelled. `expired` for an authorization that was not captured in time. */
  readonly reason: string | null;
  readonly amount: number;
  readonly currency: string;
  readonly capturedAmount: number;
  /** Oldest first, including failed ones. */
  readonly refunds: readonly RefundAtProvider[];
  /** Oldest first. Missing if there is none. */
  readonly disputes?: readonly ProviderDispute[];
  readonly challengeUrl: string | null;
  readonly cardFingerprint: string | null;
  readonly createdAt: number;
}

export interface PaymentFilter {
  readonly eventId?: string;
  /** Bounds of `createdAt`. `from` saves requests, because a provider lists by time. */
  readonly from?: number;
  readonly to?: number;
  /** Only payments that reserve money or still can: `action-required`, `processing` and `authorized`. */
  readonly onlyOpen?: boolean;
}

/** A verified webhook. It can arrive twice, late or out of order, so it only names the payment to `find` (P8). */
export interface PaymentNotification {
  readonly id: string;
  readonly subject: 'payment' | 'refund' | 'dispute';
  readonly reference: string;
  readonly attemptId: string | null;
  readonly orderId: string | null;
  readonly eventId: string | null;
}

export class RateLimitedError extends Error {
  readonly code = 'PAYMENT_RATE_LIMITED';
  readonly retryAfterMs: number;

  constructor(retryAfterMs: number) {
    super('The rate limit of the payment provider is reached');
    this.retryAfterMs = retryAfterMs;
  }
}

/** This request has had no effect. An earlier one with the same key may have, unless `isFinal`. */
export class ProviderUnavailableError extends Error {
  readonly code = 'PAYMENT_UNAVAILABLE';
  /** Every repetition would fail in the same way, for example because the provider refuses the request as invalid. */
  readonly isFinal: boolean;

  constructor(message: string, { isFinal }: { readonly isFinal: boolean }) {
    super(message);
    this.isFinal = isFinal;
  }
}

/**
 * The provider has stored a server error for this key, so a repetition cannot return the outcome. The request may take
 * effect, now or later, which only a lookup shows. Another key could authorize or refund a second time.
 */
export class StoredServerError extends Error {
  readonly code = 'PAYMENT_SERVER_ERROR';
}

/** The provider is still working on an authorization with this key. */
export class StillProcessingError extends Error {
  readonly code = 'PAYMENT_PROCESSING';
  /** Set if the payment exists already. Only `find` shows its outcome then. */
  readonly reference: string | undefined;

  constructor(message: string, reference?: string) {
    super(message);
    this.reference = reference;
  }
}

/** The provider does not know a reference that it has issued. That says nothing about the money, so nothing may follow from it. */
export class UnknownPaymentError extends Error {
  readonly code = 'PAYMENT_UNKNOWN';

  constructor() {
    super(
      'No such payment at the provider. Check that the secret key belongs to the account and the mode of the shop.',
    );
  }
}

export class InvalidWebhookError extends Error {
  readonly code = 'INVALID_WEBHOOK';
}

export abstract class PaymentGateway {
  /** A repetition returns the result of the first call, even if the payment has changed since. Rejects when `signal` fires. */
  abstract authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult>;

  abstract capture(request: CaptureRequest): Promise<CaptureResult>;

  abstract cancel(request: CancelRequest): Promise<CancelResult>;

  abstract refund(request: RefundRequest): Promise<RefundResult>;

  /** Returns the current state, or null if the provider has no such payment. */
  abstract find(lookup: PaymentLookup): Promise<ProviderPayment | null>;

  /** The refunds of a captured payment. A provider may need fewer requests for them than for `find`. */
  async refundsOf(reference: string): Promise<readonly RefundAtProvider[]> {
    return (await this.find({ reference }))?.refunds ?? [];
  }

  /** Lists payments in any order, and waits out rate limits. A shared account also has those of other deployments. */
  abstract list(filter?: PaymentFilter): AsyncIterable<ProviderPayment>;

  /**
   * Lists the disputes, the failed refunds and the refunds made elsewhere that were created since `from`. Yields null for
   * each other refund, so that the caller knows how long the list was.
   */
  async *listChanges(_from: number): AsyncIterable<ProviderChange | null> {}

  /** Returns null for an event that concerns no payment of Seatlog. Throws an `InvalidWebhookError`. */
  abstract verifyWebhook(rawBody: Uint8Array, signature: string | undefined): PaymentNotification | null;
}

export function matchesFilter(payment: ProviderPayment, { eventId, from, to, onlyOpen }: PaymentFilter): boolean {
  const { status, createdAt } = payment;
  const isOpen = status === 'authorized' || status === 'action-required' || status === 'processing';
  return (
    (eventId === undefined || payment.eventId === eventId) &&
    createdAt >= (from ?? 0) &&
    createdAt <= (to ?? Infinity) &&
    (isOpen || onlyOpen !== true)
  );
}
