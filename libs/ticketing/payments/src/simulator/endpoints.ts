/** The subset of Stripe's API that the adapter uses, and the routes with which a test plays the bank. */
import type { Account, Page } from './account.ts';
import { StripeApiError, toDisputeObject, toIntentObject, toRefundObject } from './objects.ts';

export interface Call {
  /** The form or the query. */
  readonly parameters: URLSearchParams;
  /** The id in the path. */
  readonly id: string;
  readonly publicUrl: string;
}

export type Endpoint = (account: Account, call: Call) => object;

const MAX_AMOUNT = 999_999_999_999;
const ATTEMPT_QUERY = /^metadata\["seatlog_attempt"\]:"([^"\\]*)"$/;

export const endpoints: Readonly<Record<`${'GET' | 'POST'} /v1/${string}`, Endpoint>> = {
  'POST /v1/payment_intents': (account, { parameters, publicUrl }) => {
    text(parameters, 'capture_method', /^manual$/);
    text(parameters, 'confirm', /^true$/);
    const returnUrl = parameters.get('return_url');
    if (returnUrl !== null && !/^https?:$/.test(URL.parse(returnUrl)?.protocol ?? '')) throw invalid('return_url');
    const payment = account.authorize({
      attemptId: parameters.get('metadata[seatlog_attempt]'),
      cardToken: text(parameters, 'confirmation_token', /./),
      amount: integer(parameters, 'amount', 1, MAX_AMOUNT) ?? 0,
      currency: text(parameters, 'currency', /^[a-z]{3}$/),
      returnUrl,
      description: parameters.get('description'),
      metadata: metadataOf(parameters),
    });
    return toIntentObject(payment, publicUrl);
  },
  'POST /v1/payment_intents/:id/capture': (account, { parameters, id, publicUrl }) =>
    toIntentObject(account.capture(id, integer(parameters, 'amount_to_capture', 1, MAX_AMOUNT)), publicUrl),
  'POST /v1/payment_intents/:id/cancel': (account, { id, publicUrl }) => toIntentObject(account.cancel(id), publicUrl),
  'POST /v1/refunds': (account, { parameters }) => {
    const amount = integer(parameters, 'amount', 1, MAX_AMOUNT);
    return toRefundObject(account.refund(text(parameters, 'payment_intent', /./), amount, metadataOf(parameters)));
  },
  'GET /v1/payment_intents/:id': (account, { id, publicUrl }) => toIntentObject(account.payment(id), publicUrl),
  'GET /v1/payment_intents/search': (account, { parameters, publicUrl }) => {
    const attemptId = text(parameters, 'query', ATTEMPT_QUERY).replace(ATTEMPT_QUERY, '$1');
    const data = account.paymentsOfAttempt(attemptId).map((payment) => toIntentObject(payment, publicUrl));
    return { object: 'search_result', data, has_more: false };
  },
  'GET /v1/payment_intents': (account, { parameters, publicUrl }) =>
    list(parameters, (page) =>
      account.page('payments', page, null).map((payment) => toIntentObject(payment, publicUrl)),
    ),
  'GET /v1/refunds': (account, { parameters }) =>
    list(parameters, (page) => account.page('refunds', page, parameters.get('payment_intent')).map(toRefundObject)),
  'GET /v1/disputes': (account, { parameters }) =>
    list(parameters, (page) => account.page('disputes', page, parameters.get('payment_intent')).map(toDisputeObject)),
};

/**
 * Posted to with a form. No limit, latency or fault applies to them. They need the API key, and cause the same webhooks
 * as a bank would. For example, post `status=needs_response` to open a dispute, and later `status=won` or
 * `status=lost`.
 */
export const bankEndpoints: Readonly<Record<`/simulator/${string}`, Endpoint>> = {
  '/simulator/payments/:id/dispute': (account, { parameters, id }) =>
    toDisputeObject(account.dispute(id, choice(parameters, 'status', ['needs_response', 'won', 'lost']))),
  '/simulator/refunds/:id': (account, { parameters, id }) =>
    toRefundObject(account.endRefund(id, choice(parameters, 'status', ['succeeded', 'failed']))),
};

function list(parameters: URLSearchParams, read: (page: Page) => readonly object[]): object {
  const limit = integer(parameters, 'limit', 1, 100) ?? 10;
  const data = read({
    fromMs: (integer(parameters, 'created[gte]', 0, MAX_AMOUNT) ?? 0) * 1000,
    toMs: (integer(parameters, 'created[lte]', 0, MAX_AMOUNT) ?? MAX_AMOUNT) * 1000 + 999,
    afterId: parameters.get('starting_after'),
    limit: limit + 1,
  });
  return { object: 'list', data: data.slice(0, limit), has_more: data.length > limit };
}

function text(parameters: URLSearchParams, name: string, pattern: RegExp): string {
  const value = parameters.get(name);
  if (value === null || !pattern.test(value)) throw invalid(name);
  return value;
}

function choice<Value extends string>(parameters: URLSearchParams, name: string, values: readonly Value[]): Value {
  const value = values.find((each) => each === parameters.get(name));
  if (value !== undefined) return value;
  throw new StripeApiError(400, `The parameter ${name} must be one of ${values.join(', ')}.`, { param: name });
}

function integer(parameters: URLSearchParams, name: string, min: number, max: number): number | null {
  if (!parameters.has(name)) return null;
  const value = Number(text(parameters, name, /^\d+$/));
  if (value < min || value > max) throw invalid(name);
  return value;
}

/** An empty value is no value. */
function metadataOf(parameters: URLSearchParams): string {
  const entries = [...parameters].filter(([name, value]) => name.startsWith('metadata[') && value !== '');
  return JSON.stringify(Object.fromEntries(entries.map(([name, value]) => [name.slice(9, -1), value])));
}

function invalid(param: string): StripeApiError {
  return new StripeApiError(400, `The parameter ${param} is missing or not supported with this value.`, { param });
}
