/**
 * The cards of both simulators. A token is recognised by its start, so `tok_ok_17` is another card that works.
 *
 * | token | behaviour |
 * | --- | --- |
 * | `tok_declined`, `tok_insufficient_funds` | declined for that reason |
 * | `tok_slow_<ms>` | approved after that many milliseconds |
 * | `tok_unavailable` | the provider does not respond |
 * | `tok_3ds` | needs 3-D Secure |
 * | `tok_capture_fails` | approved, but the capture fails for good |
 * | `tok_refund_fails` | the first refund is pending and then fails |
 * | `tok_refund_pending` | refunds are pending and then succeed |
 * | any other `tok_` | approved |
 * | anything else | declined as an invalid card |
 *
 * The in-process simulator keeps no state, so it treats the last four named cards like `tok_ok`.
 */
const KINDS = [
  'declined',
  'insufficient_funds',
  'unavailable',
  '3ds',
  'capture_fails',
  'refund_fails',
  'refund_pending',
] as const;
const SLOW_TOKEN = /^tok_slow_(\d{1,5})/;

export type CardKind = (typeof KINDS)[number] | 'invalid_card' | 'ok';

export interface TestCard {
  readonly kind: CardKind;
  readonly declineReason: string | null;
  readonly delayMs: number;
}

export function testCardOf(token: string): TestCard {
  const kind = token.startsWith('tok_') ? (KINDS.find((each) => token.startsWith(each, 4)) ?? 'ok') : 'invalid_card';
  const isDeclined = kind === 'declined' || kind === 'insufficient_funds' || kind === 'invalid_card';
  return { kind, declineReason: isDeclined ? kind : null, delayMs: Number(SLOW_TOKEN.exec(token)?.[1] ?? 0) };
}
