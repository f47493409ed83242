type PaymentStatus = 'authorized' | 'captured' | 'cancelled';

/** Stands in for a payment provider, in memory. Like a real one, it executes a repeated call only once. */
export class Provider {
  readonly payments = new Map<string, PaymentStatus>();

  /** Reserves the money. Returns the payment's reference, or null if the card is declined. */
  async authorize(idempotencyKey: string, card: string): Promise<string | null> {
    if (card !== 'tok_ok') return null;
    const payment = `pay_${idempotencyKey}`;
    this.payments.getOrInsert(payment, 'authorized');
    return payment;
  }

  /** Takes the reserved money. */
  async capture(payment: string): Promise<void> {
    if (this.payments.get(payment) === 'authorized') this.payments.set(payment, 'captured');
  }

  /** Releases the reserved money. */
  async cancel(payment: string): Promise<void> {
    if (this.payments.get(payment) === 'authorized') this.payments.set(payment, 'cancelled');
  }
}
