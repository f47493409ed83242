/**
 * The cards of both simulators, of which docs/payments.md explains the main ones. A token is recognised by its start, so `tok_ok_17`
 * is another card that works. `tok_slow_5000_declined` is `tok_declined` after 5 s.
 *
 * A token that begins with `tok_` is reusable. With `ctoken_` instead, it pays only once, like a confirmation token of
 * Stripe. With `pm_`, it is a saved payment method, which is reusable. The in-process simulator keeps no state, so it only
 * knows delays, declines and `unavailable`.
 */
const KINDS = [
  'declined',
  'insufficient_funds',
  // The provider refuses the request, without asking the bank.
  'unavailable',
  '3ds',
  'capture_fails',
  // The first refund is pending, and then fails.
  'refund_fails',
  // Refunds are pending, and then succeed.
  'refund_pending',
  // Refunds are pending until `POST /simulator/refunds/:id` ends them.
  'refund_stays_pending',
  'disputed',
  // Its authorization is spared the random faults of the simulator, so that a load test can prepare its sale.
  'reliable',
] as const;
const TOKEN = /^(?:tok|ctoken|pm)_(?:slow_(\d{1,5})_?)?(.*)$/s;

export type CardKind = (typeof KINDS)[number] | 'invalid_card' | 'ok';

export interface TestCard {
  readonly kind: CardKind;
  readonly declineReason: string | null;
  readonly delayMs: number;
}

export function testCardOf(token: string): TestCard {
  const [, delayMs = 0, name] = TOKEN.exec(token) ?? [];
  const kind = name === undefined ? 'invalid_card' : (KINDS.find((each) => name.startsWith(each)) ?? 'ok');
  const isDeclined = kind === 'declined' || kind === 'insufficient_funds' || kind === 'invalid_card';
  return { kind, declineReason: isDeclined ? kind : null, delayMs: Number(delayMs) };
}

/** Whether the token can pay again after its payment was cancelled. No confirmation token of Stripe can. */
export function isReusableCard(token: string): boolean {
  return token.startsWith('tok_') || isPaymentMethod(token);
}

export function isPaymentMethod(token: string): boolean {
  return token.startsWith('pm_');
}
