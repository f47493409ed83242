/** The payments, refunds and disputes of the simulated provider, and the rules of their states. */
import { decimalsOf, minChargeOf } from '@seatlog/booking';
import { SIMULATOR_PREFIX } from '../references.ts';
import { isReusableCard, testCardOf } from '../test-cards.ts';
import {
  StripeApiError,
  AUTHENTICATION_FAILED,
  cardErrorOf,
  type Dispute,
  EXPIRED,
  newId,
  type Payment,
  type Refund,
  toDisputeObject,
  toIntentObject,
  toRefundObject,
} from './objects.ts';
import type { SimulatorSettings } from './settings.ts';
import type { Store } from './store.ts';

const MAX_ROWS_PER_SWEEP = 500;
const MISSING = { code: 'resource_missing' };

const PAYMENT_EVENTS = {
  requires_payment_method: 'payment_intent.payment_failed',
  requires_action: 'payment_intent.requires_action',
  requires_capture: 'payment_intent.amount_capturable_updated',
  succeeded: 'payment_intent.succeeded',
  canceled: 'payment_intent.canceled',
} as const;

export type NewPayment = Pick<
  Payment,
  'attemptId' | 'cardToken' | 'amount' | 'currency' | 'returnUrl' | 'description' | 'metadata'
>;

interface Rows {
  readonly payments: Payment;
  readonly refunds: Refund;
  readonly disputes: Dispute;
}

export interface Page {
  readonly fromMs: number;
  readonly toMs: number;
  readonly afterId: string | null;
  readonly limit: number;
}

export interface AccountContext {
  readonly store: Store;
  settings(): SimulatorSettings;
  /** Returns true with this probability. */
  chance(share: number): boolean;
  notify(type: string, object: object): void;
}

/** Methods that change something must run in a transaction of the store. */
export class Account {
  readonly #context: AccountContext;
  readonly #store: Store;

  constructor(context: AccountContext) {
    this.#context = context;
    this.#store = context.store;
  }

  authorize(request: NewPayment): Payment {
    if (request.amount < minChargeOf(request.currency.toUpperCase())) {
      throw new StripeApiError(400, 'The amount is below the smallest charge.', { code: 'amount_too_small' });
    }
    const state = this.#decide(request.cardToken);
    if (!isReusableCard(request.cardToken)) this.#useToken(request.cardToken);
    const payment = { id: newId(SIMULATOR_PREFIX), createdAt: Date.now(), captured: 0, ...state, ...request };
    this.#store.insert<Payment>('payments', payment);
    if (this.#context.settings().webhooksForRequests) this.#notify(payment);
    if (payment.reason === null) return payment;
    const fields = { ...cardErrorOf(payment.reason), payment_intent: toIntentObject(payment, '') };
    throw new StripeApiError(402, 'The card was declined.', fields);
  }

  /** Changes nothing if the challenge is over. */
  endChallenge(id: string, isPassed: boolean): Payment {
    const payment = this.payment(id);
    if (payment.status !== 'requires_action') return payment;
    const failed = { status: 'requires_payment_method', reason: AUTHENTICATION_FAILED } as const;
    return this.#update({ ...payment, ...(isPassed ? { status: 'requires_capture' } : failed) }, true);
  }

  capture(id: string, amount: number | null): Payment {
    const payment = this.#inState(id, ['requires_capture']);
    if (testCardOf(payment.cardToken).kind === 'capture_fails') {
      this.#update({ ...payment, status: 'canceled', reason: 'card_closed' });
      throw new StripeApiError(402, 'The card is closed.', cardErrorOf('card_closed'));
    }
    const captured = amount ?? payment.amount;
    if (captured > payment.amount) throw tooLarge('authorized', payment.amount);
    const result = this.#update({ ...payment, status: 'succeeded', captured });
    if (testCardOf(payment.cardToken).kind === 'disputed') this.dispute(id, 'needs_response');
    return result;
  }

  cancel(id: string): Payment {
    const payment = this.#inState(id, ['requires_payment_method', 'requires_action', 'requires_capture']);
    return this.#update({ ...payment, status: 'canceled' });
  }

  refund(paymentId: string, requested: number | null, metadata: string): Refund {
    const { captured, currency, cardToken } = this.#inState(paymentId, ['succeeded']);
    if ((this.#disputeOf(paymentId)?.status ?? 'won') !== 'won') {
      throw new StripeApiError(400, 'The payment is disputed, and cannot be refunded.', { code: 'charge_disputed' });
    }
    const earlier = this.#store.all<Refund>('SELECT * FROM refunds WHERE paymentId = ?', paymentId);
    const left = earlier.reduce((rest, { status, amount }) => (status === 'failed' ? rest : rest - amount), captured);
    if (left === 0)
      throw new StripeApiError(400, 'The payment is already refunded.', { code: 'charge_already_refunded' });
    const amount = requested ?? left;
    if (amount > left) throw tooLarge('refundable', left);
    if (amount < left && amount % 10 !== 0 && decimalsOf(currency.toUpperCase()) === 3) {
      throw new StripeApiError(400, 'The last of three decimals must be 0.', { param: 'amount' });
    }
    const { kind } = testCardOf(cardToken);
    const fails = kind === 'refund_fails' && earlier.length === 0;
    const outcome = fails ? 'failed' : kind === 'refund_stays_pending' ? 'pending' : 'succeeded';
    const isDelayed = kind === 'refund_pending' || this.#context.chance(this.#context.settings().pendingRefundShare);
    const status = outcome !== 'succeeded' || isDelayed ? 'pending' : 'succeeded';
    const id = newId('re_sim_');
    const refund: Refund = { id, createdAt: Date.now(), paymentId, status, outcome, amount, currency, metadata };
    this.#store.insert('refunds', refund);
    if (this.#context.settings().webhooksForRequests) this.#context.notify('refund.created', toRefundObject(refund));
    return refund;
  }

  /** Ends a pending refund. Like Stripe, it can also fail one that has succeeded. */
  endRefund(id: string, status: 'succeeded' | 'failed'): Refund {
    const [refund] = this.#store.all<Refund>(`SELECT * FROM refunds WHERE id = ? AND status <> 'failed'`, id);
    if (refund === undefined) throw new StripeApiError(404, 'No such refund, or it has failed.', MISSING);
    this.#store.run('UPDATE refunds SET status = ? WHERE id = ?', status, id);
    this.#context.notify(
      status === 'failed' ? 'refund.failed' : 'refund.updated',
      toRefundObject({ ...refund, status }),
    );
    return { ...refund, status };
  }

  /** Opens the dispute of a payment if it has none, and then closes it if `status` is `won` or `lost`. */
  dispute(paymentId: string, status: Dispute['status']): Dispute {
    const { captured: amount, currency } = this.#inState(paymentId, ['succeeded']);
    let dispute = this.#disputeOf(paymentId);
    if (dispute === undefined) {
      dispute = { id: newId('dp_sim_'), createdAt: Date.now(), paymentId, status: 'needs_response', amount, currency };
      this.#store.insert('disputes', dispute);
      this.#context.notify('charge.dispute.created', toDisputeObject(dispute));
    }
    if (dispute.status === status) return dispute;
    if (dispute.status !== 'needs_response') throw new StripeApiError(400, `The dispute is already ${dispute.status}.`);
    this.#store.run('UPDATE disputes SET status = ? WHERE id = ?', status, dispute.id);
    this.#context.notify('charge.dispute.closed', toDisputeObject({ ...dispute, status }));
    return { ...dispute, status };
  }

  payment(id: string): Payment {
    const [payment] = this.#store.all<Payment>('SELECT * FROM payments WHERE id = ?', id);
    if (payment === undefined) throw new StripeApiError(404, 'No such payment_intent.', MISSING);
    return payment;
  }

  /** By a key of the metadata. Only the shop's key has an index. */
  search(key: string, value: string): readonly Payment[] {
    const indexedUntil = Date.now() - this.#context.settings().searchLagMs;
    const [field, ...path] = key === 'seatlog_attempt' ? ['attemptId'] : ['metadata ->> ?', `$."${key}"`];
    const sql = `SELECT * FROM payments WHERE ${field} = ? AND createdAt <= ? LIMIT 100`;
    return this.#store.all(sql, ...path, value, indexedUntil);
  }

  /** Newest first. Rows are stored in the order of their creation, so the scan ends at the first one that is too old. */
  page<Table extends keyof Rows>(table: Table, page: Page, paymentId: string | null): readonly Rows[Table][] {
    const after = page.afterId === null ? [] : [page.afterId];
    const conditions = [
      'createdAt <= ?',
      ...after.map(() => `rowid < (SELECT rowid FROM ${table} WHERE id = ?)`),
      ...(paymentId === null ? [] : ['paymentId = ?']),
    ];
    const sql = `SELECT * FROM ${table} WHERE ${conditions.join(' AND ')} ORDER BY rowid DESC LIMIT ?`;
    const rows = this.#store.all<Rows[Table]>(
      sql,
      page.toMs,
      ...after,
      ...(paymentId === null ? [] : [paymentId]),
      page.limit,
    );
    return rows.filter(({ createdAt }) => createdAt >= page.fromMs);
  }

  /** Expires authorizations and settles pending refunds. */
  sweep(): void {
    const { authorizationLifetimeMs, refundDelayMs } = this.#context.settings();
    const due = `AND createdAt <= ? LIMIT ${MAX_ROWS_PER_SWEEP}`;
    const open = `SELECT * FROM payments WHERE status IN ('requires_action', 'requires_capture') ${due}`;
    for (const payment of this.#store.all<Payment>(open, Date.now() - authorizationLifetimeMs)) {
      this.#update({ ...payment, status: 'canceled', reason: EXPIRED }, true);
    }
    const pending = `SELECT * FROM refunds WHERE status = 'pending' AND outcome <> 'pending' ${due}`;
    for (const refund of this.#store.all<Refund>(pending, Date.now() - refundDelayMs)) {
      this.endRefund(refund.id, refund.outcome === 'failed' ? 'failed' : 'succeeded');
    }
  }

  #useToken(token: string): void {
    if (this.#store.all('INSERT OR IGNORE INTO used_tokens VALUES (?) RETURNING 1', token).length > 0) return;
    throw new StripeApiError(400, 'The confirmation token was used for another payment.', {
      param: 'confirmation_token',
    });
  }

  #disputeOf(paymentId: string): Dispute | undefined {
    return this.#store.all<Dispute>('SELECT * FROM disputes WHERE paymentId = ?', paymentId)[0];
  }

  #decide(cardToken: string): Pick<Payment, 'status' | 'reason'> {
    const { kind, declineReason } = testCardOf(cardToken);
    if (kind === 'invalid_card') {
      throw new StripeApiError(400, 'No such confirmation_token.', {
        code: 'resource_missing',
        param: 'confirmation_token',
      });
    }
    if (kind === 'reliable') return { status: 'requires_capture', reason: null };
    const { declineShare, challengeShare } = this.#context.settings();
    if (declineReason !== null || this.#context.chance(declineShare)) {
      return { status: 'requires_payment_method', reason: kind === 'insufficient_funds' ? kind : 'generic_decline' };
    }
    const needsChallenge = kind === '3ds' || this.#context.chance(challengeShare);
    return { status: needsChallenge ? 'requires_action' : 'requires_capture', reason: null };
  }

  #inState(id: string, statuses: readonly Payment['status'][]): Payment {
    const payment = this.payment(id);
    if (statuses.includes(payment.status)) return payment;
    const fields = { code: 'payment_intent_unexpected_state', payment_intent: toIntentObject(payment, '') };
    throw new StripeApiError(400, `The status of the payment is ${payment.status}.`, fields);
  }

  #update(payment: Payment, notifies = this.#context.settings().webhooksForRequests): Payment {
    const { status, captured, reason, id } = payment;
    this.#store.run(
      'UPDATE payments SET status = ?, captured = ?, reason = ? WHERE id = ?',
      status,
      captured,
      reason,
      id,
    );
    if (notifies) this.#notify(payment);
    return payment;
  }

  #notify(payment: Payment): void {
    this.#context.notify(PAYMENT_EVENTS[payment.status], toIntentObject(payment, ''));
  }
}

function tooLarge(what: string, max: number): StripeApiError {
  return new StripeApiError(400, `The amount is above the ${what} ${max}.`, { code: 'amount_too_large' });
}
