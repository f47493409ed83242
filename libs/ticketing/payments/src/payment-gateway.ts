/**
 * An authorization belongs to an attempt. Authorizing the same attempt again returns the same result and charges
 * nothing. An authorization expires if no order uses it.
 */
export interface PaymentRequest {
  readonly attemptId: string;
  readonly orderId: string;
  readonly userId: string;
  readonly amount: number;
  readonly currency: string;
  readonly method: 'card';
  readonly cardToken: string;
}

export type PaymentResult =
  | { readonly type: 'approved'; readonly reference: string }
  /** `reason` comes from the provider and is shown to the buyer. */
  | { readonly type: 'declined'; readonly reason: string };

export abstract class PaymentGateway {
  /** Rejects if the provider is unreachable or does not respond before `signal` fires. The outcome is unknown then. */
  abstract authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult>;

  /** Voids the authorization of an attempt, even one that is granted after this call. Idempotent. */
  abstract void(attemptId: string): Promise<void>;
}
