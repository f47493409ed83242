/**
 * Gets the provider's decision on an attempt (P17). While the outcome is unknown, the same request is sent again. Its
 * idempotency key makes the provider return the first result, so the card token pays only once. If that result is a server
 * error, the payment may exist nevertheless, and is looked for in the provider's list of recent payments instead.
 */
import {
  type PaymentGateway,
  type PaymentRequest,
  type PaymentResult,
  type ProviderPayment,
  ProviderUnavailableError,
  RateLimitedError,
  StillProcessingError,
  StoredServerError,
} from '@seatlog/payments';
import { backoffMs, systemSleep } from '@seatlog/runtime';

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 4000;
/** The order's timer starts the repetitions again if it still needs a decision. */
const MAX_DURATION_MS = 10 * 60_000;
/** How long a payment may take to appear in the provider's list after a server error. */
const SEARCH_MS = 90_000;
/** The list begins this long before the first request, because the provider's clock can differ. */
const CLOCK_MARGIN_MS = 60_000;

export type Authorization =
  | PaymentResult
  /** The payment has ended without an order: declined after a challenge, expired, cancelled, or lost in a server error. */
  | { readonly type: 'ended'; readonly reason: string }
  /** The provider is at its limit, or has failed. It has authorized nothing. */
  | { readonly type: 'rate-limited'; readonly retryAfterMs: number }
  /** `isCardUnused` if it is certain that the provider has not taken the card token. */
  | { readonly type: 'unavailable'; readonly isCardUnused?: boolean }
  /** The bank is still working, or the outcome is unknown. */
  | { readonly type: 'processing' };

/** What earlier requests of the attempt have done. */
export interface EarlierRequests {
  /** Of the payment, if one of them has got it. */
  readonly reference?: string | undefined;
  /** They may have sent another card token, so only a search can find their payment. */
  readonly hadOtherCard: boolean;
}

export interface AuthorizationContext {
  readonly gateway: Pick<PaymentGateway, 'authorize' | 'find'>;
  readonly signal: AbortSignal;
  /** The buyer was told that the bank is working, so a refused call is repeated instead of ending the order. */
  isPromised(): boolean;
  isCancelled(): boolean;
  onError(error: unknown): void;
}

/** `earlier` is null for the first request of an attempt. Never rejects. */
export async function authorizeUntilDecided(
  request: PaymentRequest,
  earlier: EarlierRequests | null,
  context: AuthorizationContext,
): Promise<Authorization> {
  const { gateway, signal } = context;
  const endsAt = performance.now() + MAX_DURATION_MS;
  const since = Date.now() - CLOCK_MARGIN_MS - (earlier === null ? 0 : MAX_DURATION_MS);
  let reference = earlier?.reference;
  let searchEndsAt: number | undefined;
  const ask = async (): Promise<Authorization> => {
    const isLastLook = performance.now() >= (searchEndsAt ?? Infinity);
    if (reference === undefined && (earlier?.hadOtherCard === true || searchEndsAt !== undefined)) {
      const found = await gateway.find(searchEndsAt === undefined ? request : { ...request, since });
      reference = found?.reference;
      if (found !== null) return toAuthorization(found);
      if (searchEndsAt !== undefined) {
        return isLastLook ? { type: 'ended', reason: 'provider_error' } : { type: 'processing' };
      }
    }
    if (reference === undefined) {
      const result = await gateway.authorize(request, signal);
      // The result of an earlier request is replayed even if the payment has been cancelled or authenticated since.
      if (earlier === null || result.type === 'declined') return result;
      ({ reference } = result);
    }
    return toAuthorization(await gateway.find({ reference }));
  };
  for (let tries = 0; !signal.aborted && !context.isCancelled() && performance.now() < endsAt; tries += 1) {
    try {
      const result = await ask();
      if (result.type !== 'processing') return result;
    } catch (error) {
      const isFirstCall = earlier === null && tries === 0 && !context.isPromised();
      context.onError(error);
      if (error instanceof StillProcessingError) reference ??= error.reference;
      if (error instanceof StoredServerError) searchEndsAt = performance.now() + SEARCH_MS;
      if (error instanceof RateLimitedError && isFirstCall) {
        return { type: 'rate-limited', retryAfterMs: error.retryAfterMs };
      }
      if (error instanceof ProviderUnavailableError && (error.isFinal || isFirstCall)) {
        return { type: 'unavailable', isCardUnused: !error.isFinal };
      }
    }
    const pauseMs = backoffMs(tries, FIRST_PAUSE_MS, MAX_PAUSE_MS) * (1 + Math.random() / 4);
    await systemSleep(pauseMs, signal).catch(() => {});
  }
  return { type: 'processing' };
}

function toAuthorization(payment: ProviderPayment | null): Authorization {
  if (payment === null) throw new Error('The provider does not know its own payment');
  const { status, reference, reason, challengeUrl, cardFingerprint } = payment;
  if (status === 'authorized' || status === 'captured') return { type: 'approved', reference, cardFingerprint };
  if (status === 'declined' || status === 'cancelled') return { type: 'ended', reason: reason ?? status };
  if (status === 'processing' || challengeUrl === null) return { type: 'processing' };
  return { type: 'action-required', reference, challengeUrl, cardFingerprint };
}
