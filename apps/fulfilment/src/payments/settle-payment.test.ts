/** Single steps at a scripted provider. The order has two seats of 500 each. */
import { type PaidOrder, type Payment, type PaymentRefund, planSettlement } from '@seatlog/booking';
import type { ClaimedPayment } from '@seatlog/booking-database';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { type ProviderPayment, ProviderUnavailableError, RateLimitedError, StoredServerError } from '@seatlog/payments';
import { expect, it } from 'vitest';
import { samplePayment, sampleProviderPayment, sampleRefund } from '../testing/samples.ts';
import { type Provider, settlePayment } from './settle-payment.ts';

type Found = Partial<ProviderPayment>;
/** What the provider returns or throws, instead of a success. */
type Responses = {
  readonly [Call in 'cancel' | 'capture' | 'refund']?: Awaited<ReturnType<Provider[Call]>> | Error;
} & {
  readonly find?: Found | Error | null;
};
interface State {
  readonly live: string;
  readonly order?: Partial<PaidOrder>;
  readonly payment?: Partial<Payment>;
}

useVirtualTime();
const PAID: Found = { capturedAmount: 1000 };
const [LOST, REFUSED] = [new Error('lost'), { type: 'failed', reason: 'no' } as const];
const STORED = new StoredServerError('500');
const refundedAs = (refundId: string | null, status: 'failed' | 'succeeded'): Found => ({
  ...PAID,
  refunds: [{ refundId, amount: 500, status, failureReason: null }],
});
const EXECUTED = refundedAs('r', 'succeeded');
const DISPUTED: Found = { ...PAID, disputes: [{ id: 'dp', status: 'open', amount: 1000, reason: '', createdAt: 0 }] };
const refundOf = (status: PaymentRefund['status'], fields: Partial<PaymentRefund> = {}) =>
  sampleRefund({ status, retries: 2, ...fields });
const states = {
  sold: { live: 'ab' },
  pending: { live: '', order: { status: 'PENDING' } },
  ended: { live: '' },
  simulated: { live: '', payment: { reference: 'sim_1' } },
  'simulated and sold': { live: 'ab', payment: { reference: 'sim_1' } },
  free: { live: '', payment: { amount: 0 } },
  gift: { live: 'ab', payment: { amount: 0 } },
  half: { live: 'a', payment: { status: 'CAPTURED', refunds: [refundOf('REQUESTED')] } },
  regrouped: { live: 'a', payment: { status: 'CAPTURED', refunds: [refundOf('REQUESTED', { retries: 0 })] } },
  whole: {
    live: '',
    payment: { status: 'CAPTURED', refunds: [refundOf('REQUESTED', { amount: 1000, seatIds: ['a', 'b'] })] },
  },
  last: {
    live: '',
    payment: {
      status: 'CAPTURED',
      refunds: [refundOf('SUCCEEDED', { refundId: 'q', seatIds: ['a'] }), refundOf('REQUESTED')],
    },
  },
  unknown: {
    live: 'a',
    payment: { status: 'CAPTURED', refunds: [refundOf('FAILED', { failure: 'outcome_unknown' })] },
  },
  waiting: { live: 'a', payment: { status: 'CAPTURED', refunds: [refundOf('PENDING')] } },
  nothing: { live: 'a', payment: { status: 'CAPTURED', amount: 0, refunds: [refundOf('REQUESTED', { amount: 0 })] } },
} satisfies Record<string, State>;

/** Returns the calls, and then the status, the failure and the refunds of the payment. */
async function step(name: keyof typeof states, claim: Partial<ClaimedPayment>, responses: Responses) {
  const state: State = states[name];
  const seats = ['a', 'b'].map((seatId) => ({ seatId, epoch: 1, amount: 500 }));
  const order: PaidOrder = {
    status: state.live === '' ? 'CANCELLED' : 'CONFIRMED',
    seats,
    liveSeatIds: state.live.split(''),
    ...state.order,
  };
  const payment = planSettlement(samplePayment(state.payment), order, 0);
  const calls: string[] = [];
  async function respond<Result>(call: string, response: Result | Error): Promise<Result> {
    calls.push(call);
    if (response instanceof Error) throw response;
    return response;
  }
  const { capture, cancel, refund, find = {} } = responses;
  const provider: Provider = {
    capture: ({ idempotencyKey, amount }) => respond(`${idempotencyKey} ${amount}`, capture ?? { type: 'captured' }),
    cancel: ({ idempotencyKey }) => respond(idempotencyKey, cancel ?? { type: 'cancelled' }),
    refund: ({ idempotencyKey, amount }) => respond(`${idempotencyKey} ${amount}`, refund ?? { type: 'refunded' }),
    refundsOf: () => respond('refundsOf', []),
    find: async () => {
      const found = await respond('find', find);
      return found && sampleProviderPayment(found);
    },
  };
  const settled = await settlePayment({ payment, order, claim: 'c', attempts: 0, ...claim }, provider);
  const { status, captureFailure, refunds } = settled.payment;
  const words = [status, captureFailure, ...refunds.flatMap((refund) => [refund.status, refund.failure])];
  return { ...settled, summary: `${calls.join(', ')}: ${words.filter(Boolean).join(' ')}` };
}

it.each<[keyof typeof states, number, Responses, string]>([
  ['sold', 0, {}, 'capture-pi_1-0 1000: CAPTURED'],
  ['sold', 0, { capture: REFUSED }, 'capture-pi_1-0 1000: AUTHORIZED no'],
  ['sold', 1, {}, 'find, capture-pi_1-1 1000: CAPTURED'],
  ['sold', 1, { find: PAID }, 'find: CAPTURED'],
  ['pending', 0, {}, ': AUTHORIZED'],
  ['ended', 0, {}, 'cancel-pi_1-0: CANCELLED'],
  ['ended', 0, { cancel: REFUSED, find: PAID }, 'cancel-pi_1-0, find: CAPTURED'],
  ['ended', 0, { cancel: REFUSED }, 'cancel-pi_1-0, find: AUTHORIZED'],
  ['simulated', 0, {}, 'find, cancel-sim_1-0: CANCELLED'],
  ['simulated and sold', 0, {}, 'capture-sim_1-0 1000: CAPTURED'],
  ['gift', 0, {}, ': CAPTURED'],
  ['free', 1, {}, ': CANCELLED'],
  ['nothing', 0, {}, ': CAPTURED SUCCEEDED'],
  ['half', 0, {}, 'refundsOf, refund-r-2-0 500: CAPTURED SUCCEEDED'],
  ['half', 0, { refund: { type: 'pending' } }, 'refundsOf, refund-r-2-0 500: CAPTURED PENDING'],
  ['last', 0, { refund: REFUSED }, 'refundsOf, refund-r-2-0 500, find: CAPTURED SUCCEEDED FAILED no'],
  ['waiting', 0, {}, 'find: CAPTURED PENDING'],
  // No refund gets a new key by itself. One without an outcome is left to an operator.
  ['half', 8, {}, 'find, refund-r-2-0 500: CAPTURED SUCCEEDED'],
  ['whole', 7, {}, 'find, refund-r-2-0 1000: CAPTURED SUCCEEDED'],
  ['last', 1000, {}, 'find, refund-r-2-0 500: CAPTURED SUCCEEDED SUCCEEDED'],
  ['half', 6, { refund: STORED }, 'find, refund-r-2-0 500: CAPTURED REQUESTED'],
  ['half', 7, { refund: STORED }, 'find, refund-r-2-0 500, find: CAPTURED FAILED outcome_unknown'],
  ['whole', 7, { refund: STORED }, 'find, refund-r-2-0 1000, find: CAPTURED FAILED outcome_unknown'],
  ['half', 1000, { find: LOST }, 'find: CAPTURED REQUESTED'],
  ['half', 1000, { refund: new RateLimitedError(70) }, 'find, refund-r-2-0 500: CAPTURED REQUESTED'],
  [
    'half',
    1000,
    { refund: new ProviderUnavailableError('no permission', { isFinal: false }) },
    'find, refund-r-2-0 500: CAPTURED REQUESTED',
  ],
  ['unknown', 1, { find: PAID }, 'find: CAPTURED FAILED outcome_unknown'],
  ['unknown', 1, { find: DISPUTED }, 'find: CAPTURED FAILED outcome_unknown'],
  ['unknown', 1, { find: EXECUTED }, 'find: CAPTURED SUCCEEDED'],
])('P4: moves the money at most once: %s, after %i attempts, %j', async (state, attempts, responses, expected) => {
  expect((await step(state, { attempts }, responses)).summary).toBe(expected);
});

it.each([
  [1, 180, 'REQUESTED'],
  [11, 2000, 'REQUESTED'],
  [13, 2300, 'FAILED'],
  [500, 0, 'REQUESTED'],
])('P4: a refund without a response after %i hours and %i attempts is %s', async (hours, attempts, status) => {
  const refunds = [refundOf('REQUESTED', { since: Date.now() - hours * 3_600_000 })];
  const payment = samplePayment({ ...states.half.payment, refunds });
  const settled = await step('half', { payment, attempts }, { refund: LOST });
  expect(settled.payment.refunds).toMatchObject([{ status, retries: 2 }]);
});

const failedAs = (refundId: string | null) => refundedAs(refundId, 'failed');

it.each<[keyof typeof states, Responses, string]>([
  ['sold', { find: PAID }, 'find: CAPTURED'],
  ['sold', {}, 'find, capture-pi_1-0 1000: CAPTURED'],
  ['simulated and sold', {}, 'capture-sim_1-0 1000: CAPTURED'],
  ['regrouped', { find: failedAs('forgotten') }, 'find: CAPTURED FAILED unclear_after_restore'],
  ['regrouped', { find: failedAs(null) }, 'find, refund-r-0-0 500: CAPTURED SUCCEEDED'],
  // An operator has retried this one.
  ['half', { find: failedAs('forgotten') }, 'find, refund-r-2-0 500: CAPTURED SUCCEEDED'],
])(
  'T19: asks the provider first after a restore, and leaves an unclear refund: %s, %j',
  async (state, responses, expected) => {
    expect((await step(state, { mayBeBehind: true }, responses)).summary).toBe(expected);
  },
);

it.each<[keyof typeof states, string]>([
  ['sold', ': AUTHORIZED closed_by_operator'],
  ['pending', ': AUTHORIZED'],
  ['ended', ': CANCELLED'],
  ['last', ': CAPTURED SUCCEEDED FAILED closed_by_operator'],
  ['waiting', ': CAPTURED FAILED closed_by_operator'],
  ['nothing', ': CAPTURED SUCCEEDED'],
])('P19: ends a closed payment without the provider: %s', async (state, summary) => {
  const dueInMs = state === 'sold' ? 0 : null;
  expect(await step(state, { isClosed: true, attempts: 9 }, {})).toMatchObject({
    summary,
    dueInMs,
    attempts: 0,
    error: null,
  });
});

it.each<[keyof typeof states, number, Responses, object]>([
  ['sold', 3, {}, { attempts: 0, dueInMs: null, error: null, mails: [] }],
  ['sold', 3, { capture: LOST }, { attempts: 4, dueInMs: 4000, error: 'lost', errorCode: null }],
  ['sold', 7, { capture: LOST }, { attempts: 8, dueInMs: 20_000 }],
  ['sold', 1, { find: LOST }, { attempts: 2, dueInMs: 1000, error: 'lost' }],
  ['sold', 3, { find: LOST }, { attempts: 3, dueInMs: 2000, error: 'lost' }],
  ['sold', 10_000, { find: LOST }, { attempts: 10_000, dueInMs: 2000 }],
  ['half', 7, { refund: STORED }, { attempts: 0, dueInMs: null, mails: [{ request: { kind: 'refund-failed' } }] }],
  ['whole', 6, { refund: LOST }, { attempts: 7, dueInMs: 20_000 }],
  ['sold', 20, { find: null }, { dueInMs: 900_000, errorCode: 'PAYMENT_UNKNOWN' }],
  ['sold', 3, { find: new RateLimitedError(70) }, { attempts: 3, dueInMs: 70, error: null, isRateLimited: true }],
  ['ended', 0, { cancel: REFUSED }, { attempts: 1, error: 'The provider refuses to cancel the payment: no' }],
  ['ended', 1, { find: PAID }, { dueInMs: 0 }],
  ['half', 0, { refund: REFUSED, find: new RateLimitedError(70) }, { attempts: 1, mails: [{ orderId: 'o' }] }],
])(
  'P3, F74: is due again when that can help: %s, after %i attempts, %o',
  async (state, attempts, responses, outcome) => {
    expect(await step(state, { attempts }, responses)).toMatchObject(outcome);
  },
);

it.each([
  [0, 1000],
  [60_000, 30_000],
  [86_400_000, 3_600_000],
])('P6: looks up a refund that has been pending for %i ms after %i ms', async (ageMs, dueInMs) => {
  const refunds = [refundOf('PENDING', { since: Date.now() - ageMs })];
  const payment = samplePayment({ ...states.waiting.payment, refunds });
  expect(await step('waiting', { payment }, {})).toMatchObject({ dueInMs });
});
