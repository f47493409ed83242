/** The subset of Stripe's API that a sale needs, and the routes with which a test plays the bank. */
import { isPaymentMethod } from '../test-cards.ts';
import type { Account, Page } from './account.ts';
import { StripeApiError, toDisputeObject, toIntentObject, toRefundObject } from './objects.ts';
import { choice, integer, invalid, metadataOf, namesOf, refuseOthers, text } from './parameters.ts';

export interface Call {
  /** The form or the query. */
  readonly parameters: URLSearchParams;
  /** The id in the path. */
  readonly id: string;
  readonly publicUrl: string;
}

export type Endpoint = (account: Account, call: Call) => object;

const MAX_AMOUNT = 999_999_999_999;
const METADATA_QUERY = /^metadata\[(["'])([\w-]+)\1\]:(["'])([^\\]*)\3$/;
const PAYMENT_PARAMETERS = [
  ...['amount', 'currency', 'capture_method', 'confirm', 'confirmation_token', 'payment_method', 'return_url'],
  ...['allowed_payment_method_types', 'payment_method_types', 'automatic_payment_methods', 'use_stripe_sdk'],
  ...['description', 'receipt_email', 'statement_descriptor_suffix', 'off_session', 'error_on_requires_action'],
];

export const endpoints: Readonly<Record<`${'GET' | 'POST'} /v1/${string}`, Endpoint>> = {
  'POST /v1/payment_intents': (account, { parameters, publicUrl }) => {
    refuseOthers(parameters, PAYMENT_PARAMETERS);
    text(parameters, 'capture_method', /^manual$/);
    text(parameters, 'confirm', /^[Tt]rue$/);
    const returnUrl = parameters.get('return_url');
    if (returnUrl !== null && !/^https?:$/.test(URL.parse(returnUrl)?.protocol ?? '')) throw invalid('return_url');
    const payment = account.authorize({
      attemptId: parameters.get('metadata[seatlog_attempt]'),
      cardToken: cardOf(parameters),
      amount: integer(parameters, 'amount', 1, MAX_AMOUNT) ?? 0,
      currency: text(parameters, 'currency', /^[a-z]{3}$/i).toLowerCase(),
      returnUrl,
      description: parameters.get('description'),
      metadata: metadataOf(parameters),
    });
    return toIntentObject(payment, publicUrl);
  },
  'POST /v1/payment_intents/:id/capture': (account, { parameters, id, publicUrl }) => {
    refuseOthers(parameters, ['amount_to_capture', 'statement_descriptor_suffix']);
    return toIntentObject(account.capture(id, integer(parameters, 'amount_to_capture', 1, MAX_AMOUNT)), publicUrl);
  },
  'POST /v1/payment_intents/:id/cancel': (account, { parameters, id, publicUrl }) => {
    refuseOthers(parameters, ['cancellation_reason']);
    if (parameters.has('cancellation_reason'))
      choice(parameters, 'cancellation_reason', ['abandoned', 'duplicate', 'fraudulent', 'requested_by_customer']);
    return toIntentObject(account.cancel(id), publicUrl);
  },
  'POST /v1/refunds': (account, { parameters }) => {
    refuseOthers(parameters, ['payment_intent', 'amount', 'reason']);
    const amount = integer(parameters, 'amount', 1, MAX_AMOUNT);
    return toRefundObject(account.refund(text(parameters, 'payment_intent', /./), amount, metadataOf(parameters)));
  },
  'GET /v1/payment_intents/:id': (account, { id, publicUrl }) => toIntentObject(account.payment(id), publicUrl),
  'GET /v1/payment_intents/search': (account, { parameters, publicUrl }) => {
    const [, , key = '', , value = ''] = METADATA_QUERY.exec(text(parameters, 'query', METADATA_QUERY)) ?? [];
    const data = account.search(key, value).map((payment) => toIntentObject(payment, publicUrl));
    return { object: 'search_result', url: '/v1/payment_intents/search', data, has_more: false };
  },
  'GET /v1/payment_intents': (account, { parameters, publicUrl }) =>
    list('payment_intents', parameters, (page) =>
      account.page('payments', page, null).map((payment) => toIntentObject(payment, publicUrl)),
    ),
  'GET /v1/refunds': (account, { parameters }) =>
    list('refunds', parameters, (page) =>
      account.page('refunds', page, parameters.get('payment_intent')).map(toRefundObject),
    ),
  'GET /v1/disputes': (account, { parameters }) =>
    list('disputes', parameters, (page) =>
      account.page('disputes', page, parameters.get('payment_intent')).map(toDisputeObject),
    ),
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

function list(name: string, parameters: URLSearchParams, read: (page: Page) => readonly object[]): object {
  const limit = integer(parameters, 'limit', 1, 100) ?? 10;
  const created = (bound: string): number | null => integer(parameters, `created[${bound}]`, 0, MAX_AMOUNT);
  const data = read({
    fromMs: (created('gte') ?? (created('gt') ?? -1) + 1) * 1000,
    toMs: (created('lte') ?? (created('lt') ?? MAX_AMOUNT) - 1) * 1000 + 999,
    afterId: parameters.get('starting_after'),
    limit: limit + 1,
  });
  return { object: 'list', url: `/v1/${name}`, data: data.slice(0, limit), has_more: data.length > limit };
}

/** Returns the id of a confirmation token or of a payment method. */
function cardOf(parameters: URLSearchParams): string {
  const param = parameters.has('payment_method') ? 'payment_method' : 'confirmation_token';
  const card = text(parameters, param, /./);
  if (isPaymentMethod(card) !== (param === 'payment_method'))
    throw new StripeApiError(400, `No such ${param}.`, { code: 'resource_missing', param });
  if (param === 'confirmation_token') return card;
  if (parameters.has('confirmation_token')) throw invalid('confirmation_token');
  const excludesRedirects =
    parameters.get('automatic_payment_methods[allow_redirects]') === 'never' ||
    namesOf(parameters).some((name) => name.endsWith('payment_method_types'));
  if (excludesRedirects || parameters.has('return_url')) return card;
  const message =
    'A payment method may redirect. Send return_url, or automatic_payment_methods[allow_redirects]=never.';
  throw new StripeApiError(400, message, { param: 'return_url' });
}
