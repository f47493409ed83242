import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  InvalidWebhookError,
  type PaymentNotification,
  RateLimitedError,
  StillProcessingError,
  StoredServerError,
} from '../payment-gateway.ts';
import { configureSimulator } from '../simulator/control.ts';
import { answerChallenge, signatureOf, startSimulator } from '../simulator/index.ts';
import { drawLatencyMs, TokenBucket } from '../simulator/traffic.ts';
import { toStripeAmount } from './amounts.ts';
import { StripeGateway } from './stripe-gateway.ts';

const never = new AbortController().signal;
const POLL = { timeout: 60_000, interval: 20 };
const key = () => ({ idempotencyKey: randomUUID() });
const euros = (amount: number) => ({ amount, currency: 'EUR' });

function payment(cardToken = 'tok_ok', fields = {}) {
  return {
    attemptId: randomUUID(),
    orderId: randomUUID(),
    eventId: 'gala',
    isTestEvent: true,
    ...euros(9000),
    cardToken,
    ...fields,
  };
}

async function start(options: Parameters<typeof startSimulator>[0] = {}) {
  const provider = await startSimulator(options);
  onTestFinished(() => provider.close());
  const { gateway } = provider;
  const authorize = async (...args: Parameters<typeof payment>) => {
    const result = await gateway.authorize(payment(...args), never);
    if (result.type === 'declined') throw new Error(result.reason);
    return { reference: result.reference, challengeUrl: 'challengeUrl' in result ? result.challengeUrl : '' };
  };
  const capture = async (cardToken?: string) => {
    const { reference } = await authorize(cardToken);
    await gateway.capture({ reference, ...euros(9000), ...key() });
    return reference;
  };
  return { ...provider, authorize, capture, all: (filter = {}) => Array.fromAsync(gateway.list(filter)) };
}

describe('the Stripe adapter with the simulated provider', () => {
  it('P4: stores the id of the shop with a payment, and finds one that was begun without it', async () => {
    const { url, gateway, all } = await start({ secret: 'key', settings: { searchLagMs: 0 } });
    const named = new StripeGateway({ url, apiKey: 'key', webhookSecret: undefined, shopId: 'blue-room' });
    const begun = payment();
    const first = await gateway.authorize(begun, never);
    expect(await named.authorize(begun, never)).toEqual(first);
    await named.authorize(payment(), never);
    expect(new Set((await all()).map(({ shopId }) => shopId))).toEqual(new Set(['blue-room', undefined]));
  });

  it('P1: authorizes, captures and refunds once per key, and never refunds more than it captured', async () => {
    const { gateway, all } = await start({ settings: { searchLagMs: 0 } });
    const request = payment();
    const approved = await gateway.authorize(request, never);
    expect(approved).toMatchObject({ type: 'approved', reference: expect.stringMatching(/^pi_sim_/) });
    expect(await gateway.authorize(request, never)).toEqual(approved);
    expect(await gateway.authorize({ ...request, cardToken: 'tok_other' }, never)).toEqual(approved);
    const { reference } = approved as { reference: string };
    const refund = { reference, refundId: 'a', ...euros(4000), ...key() };
    expect(await gateway.refund({ ...refund, ...key() })).toMatchObject({ type: 'failed' });
    for (const _ of [1, 2]) {
      expect(await gateway.capture({ reference, ...euros(8000), ...key() })).toEqual({ type: 'captured' });
      expect(await gateway.refund(refund)).toEqual({ type: 'refunded' });
    }
    const tooMuch = { ...refund, ...euros(4001), ...key() };
    expect(await gateway.refund(tooMuch)).toEqual({ type: 'failed', reason: 'amount_too_large' });
    expect(await gateway.cancel({ reference, ...key() })).toEqual({ type: 'failed', reason: 'already_captured' });
    const found = await gateway.find({ reference });
    expect(found).toMatchObject({ orderId: request.orderId, eventId: 'gala', capturedAmount: 8000, ...euros(9000) });
    expect(found?.refunds).toMatchObject([{ refundId: 'a', amount: 4000, status: 'succeeded', failureReason: null }]);
    expect(await all()).toEqual([found]);
    expect(await gateway.find({ reference: 'pi_sim_none' })).toBeNull();
  });

  it('declines cards and totals with a reason, and identifies a card', async () => {
    const { gateway } = await start();
    const authorize = (...args: Parameters<typeof payment>) => gateway.authorize(payment(...args), never);
    const declines = [
      authorize('tok_declined'),
      authorize('tok_insufficient_funds'),
      authorize('4242'),
      authorize('tok_ok', euros(49)),
      authorize('tok_ok', { amount: 150, currency: 'MGA' }),
    ];
    expect(await Promise.all(declines)).toEqual(
      ['declined', 'insufficient_funds', 'invalid_card', 'amount_too_small', 'invalid_amount'].map((reason) => ({
        type: 'declined',
        reason,
      })),
    );
    await expect(authorize('tok_unavailable')).rejects.toMatchObject({ code: 'PAYMENT_UNAVAILABLE', isFinal: true });
    const cards = await Promise.all(['tok_a', 'tok_a', 'tok_b'].map((token) => authorize(token)));
    expect(new Set(cards.map((result) => 'cardFingerprint' in result && result.cardFingerprint)).size).toBe(2);
  });

  it.for([
    ['JPY', 5000, 5000],
    ['EUR', 5000, 5000],
    ['KWD', 12_340, 12_340],
    ['ISK', 5000, 500_000],
    ['MGA', 500_000, 5000],
  ] as const)('converts amounts in %s', async ([currency, amount, atStripe]) => {
    const { gateway, authorize } = await start();
    expect(toStripeAmount(amount, currency)).toBe(atStripe);
    expect(await gateway.find(await authorize('tok_ok', { amount, currency }))).toMatchObject({ amount, currency });
  });

  it('P17: a repetition resolves an authorization that is slow or whose response was lost, and the search misses it', async () => {
    const { gateway, configure, all } = await start({ settings: { lostResponseShare: 1 }, random: () => 0.3 });
    const [lost, slow] = [payment('ctoken_ok_1'), payment('ctoken_slow_60000_1')];
    await expect(gateway.authorize(lost, never)).rejects.toThrow('connection');
    configure({ lostResponseShare: 0 });
    expect(await gateway.find(lost)).toBeNull();
    expect(await gateway.authorize(lost, never)).toMatchObject({ type: 'approved' });
    const refusal = Promise.race([gateway.authorize(slow, never), gateway.authorize(slow, never)]);
    await expect(refusal).rejects.toThrow(StillProcessingError);
    expect(await all()).toHaveLength(1);
  });

  it('P17: a confirmation token pays once, also after its key has expired, and a test card pays again', async () => {
    const { gateway, configure, authorize } = await start();
    const request = payment('ctoken_ok_1');
    const approved = await gateway.authorize(request, never);
    await expect(authorize('ctoken_ok_1')).rejects.toThrow('token_used');
    configure({ keyLifetimeMs: 0, searchLagMs: 0 });
    expect(await gateway.authorize(request, never)).toEqual(approved);
    expect(await authorize('tok_ok')).not.toEqual(await authorize('tok_ok'));
  });

  it('P2: the state of a payment decides after a refused capture, and an unknown payment is no refusal', async () => {
    const { gateway, authorize, capture } = await start();
    const request = { ...euros(9001), ...key() };
    expect(await gateway.capture({ ...request, reference: await capture() })).toEqual({ type: 'captured' });
    await expect(gateway.capture({ ...request, ...(await authorize()), ...key() })).rejects.toThrow('above');
    await expect(gateway.capture({ ...request, reference: 'pi_sim_none', ...key() })).rejects.toThrow('No such');
    const unknown = { ...request, reference: 'pi_sim_none', refundId: 'a' };
    await expect(gateway.cancel({ ...unknown, ...key() })).rejects.toThrow('secret key');
    await expect(gateway.refund({ ...unknown, ...key() })).rejects.toThrow('secret key');
  });

  it('asks for a card, and describes the payment', async () => {
    const forms: URLSearchParams[] = [];
    const server = createServer((request, response) => {
      void buffer(request).then((body) => {
        forms.push(new URLSearchParams(body.toString()));
        response.writeHead(402, { connection: 'close' }).end('{"error": {"type": "card_error"}}');
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const request = payment();
    await new StripeGateway({ url, apiKey: 'sk_test_1', webhookSecret: undefined }).authorize(request, never);
    expect(Object.fromEntries(forms[0]!)).toMatchObject({
      'allowed_payment_method_types[0]': 'card',
      description: `Tickets for gala, order ${request.orderId.slice(0, 8)}`,
    });
  });

  it('limits each endpoint on its own', async () => {
    const { gateway, authorize, configure } = await start();
    const { reference } = await authorize();
    configure({ endpointRateLimit: 1 });
    await expect(Promise.all(Array.from({ length: 30 }, () => authorize()))).rejects.toThrow(RateLimitedError);
    expect(await gateway.capture({ reference, ...euros(9000), ...key() })).toEqual({ type: 'captured' });
  });

  it('keeps a refund pending until the bank ends it, and refunds no disputed payment', async () => {
    const { url, gateway, capture } = await start({ settings: { refundDelayMs: 0 } });
    const bank = async (path: string, status?: string) => {
      const form = status === undefined ? {} : { method: 'POST', body: new URLSearchParams({ status }) };
      const response = await fetch(url + path, { ...form, headers: { authorization: 'Bearer sk_test_simulator' } });
      return (await response.json()) as { data: { id: string }[] };
    };
    const refund = (reference: string) => gateway.refund({ reference, refundId: 'a', ...euros(100), ...key() });
    const [stuck, delayed] = [await capture('tok_refund_stays_pending'), await capture('tok_refund_pending')];
    for (const reference of [stuck, delayed]) await refund(reference);
    await expect.poll(() => gateway.refundsOf(delayed), POLL).toMatchObject([{ status: 'succeeded' }]);
    expect(await gateway.refundsOf(stuck)).toMatchObject([{ status: 'pending' }]);
    await bank(`/simulator/refunds/${(await bank(`/v1/refunds?payment_intent=${stuck}`)).data[0]?.id}`, 'failed');
    expect(await gateway.refundsOf(stuck)).toMatchObject([{ status: 'failed' }]);

    const disputed = await capture('tok_disputed');
    expect((await bank('/v1/disputes')).data).toMatchObject([{ payment_intent: disputed, status: 'needs_response' }]);
    expect(await refund(disputed)).toEqual({ type: 'failed', reason: 'charge_disputed' });
    await bank(`/simulator/payments/${disputed}/dispute`, 'won');
    expect(await refund(disputed)).toEqual({ type: 'refunded' });
  });

  it.for([
    [0.4, 'authorized'],
    [0.6, undefined],
  ] as const)('P17: only a search shows what a stored server error has done (draw %d: %s)', async ([draw, status]) => {
    const { gateway } = await start({ settings: { serverErrorShare: 1, searchLagMs: 0 }, random: () => draw });
    const request = payment('ctoken_ok_1');
    await expect(gateway.authorize(request, never)).rejects.toThrow('failed');
    await expect(gateway.authorize(request, never)).rejects.toThrow(StoredServerError);
    expect((await gateway.find(request))?.status).toBe(status);
  });

  it('P12, P17: counts each request of a lookup by attempt against the rate limit, and shares the list', async () => {
    const { url, gateway } = await start({ secret: 'key', settings: { searchLagMs: 0 } });
    const takeTurn = vi.fn(async () => {});
    const limited = new StripeGateway({ url, apiKey: 'key', webhookSecret: undefined, takeTurn, copyAfterMs: 600_000 });
    const paid = payment();
    await gateway.authorize(paid, never);
    const lookups = [paid, payment(), payment(), payment()].map((request) => limited.find({ ...request, since: 0 }));
    expect(await Promise.all(lookups)).toMatchObject([{ status: 'authorized' }, null, null, null]);
    // One page of the list, and the payment that it has.
    expect(takeTurn).toHaveBeenCalledTimes(2);
    takeTurn.mockRejectedValueOnce(new RateLimitedError(100));
    await expect(limited.find(paid)).rejects.toThrow(RateLimitedError);
    expect(await limited.find(paid)).toMatchObject({ status: 'authorized' });
  });

  it('spares the authorization of the reliable card all random faults', async () => {
    const { gateway } = await start({
      settings: { serverErrorShare: 1, lostResponseShare: 1, declineShare: 1, challengeShare: 1 },
    });
    expect(await gateway.authorize(payment('tok_reliable'), never)).toMatchObject({ type: 'approved' });
  });

  it('replays a server error for its key, and executes a request again once the key is forgotten', async () => {
    const { gateway, configure, capture } = await start({ random: () => 0.6 });
    const refund = { reference: await capture(), refundId: 'a', ...euros(100), ...key() };
    configure({ serverErrorShare: 1 });
    await expect(gateway.refund(refund)).rejects.toThrow('failed');
    configure({ serverErrorShare: 0 });
    await expect(gateway.refund(refund)).rejects.toThrow(StoredServerError);
    configure({ keyLifetimeMs: 0 });
    await gateway.refund(refund);
    await gateway.refund(refund);
    expect((await gateway.find(refund))?.refunds).toHaveLength(2);
  });

  it('reports captures that fail for good, and refunds that fail later', async () => {
    const { gateway, configure, authorize, capture } = await start({ settings: { refundDelayMs: 0 } });
    const closed = { ...(await authorize('tok_capture_fails')), ...euros(9000) };
    for (const _ of [1, 2]) {
      expect(await gateway.capture({ ...closed, ...key() })).toEqual({ type: 'failed', reason: 'card_closed' });
    }
    const refund = { reference: await capture('tok_refund_fails'), refundId: 'a', ...euros(9000) };
    expect(await gateway.refund({ ...refund, ...key() })).toEqual({ type: 'pending' });
    await expect.poll(() => gateway.find(refund), POLL).toMatchObject({ refunds: [{ status: 'failed' }] });
    expect(await gateway.refund({ ...refund, ...key() })).toEqual({ type: 'refunded' });
    expect(await gateway.find(refund)).toMatchObject({ refunds: [{ status: 'failed' }, { status: 'succeeded' }] });
    const old = { ...(await authorize()), ...euros(9000) };
    configure({ authorizationLifetimeMs: 0 });
    await expect.poll(() => gateway.find(old), POLL).toMatchObject({ status: 'cancelled' });
    expect(await gateway.capture({ ...old, ...key() })).toEqual({ type: 'failed', reason: 'expired' });
  });

  it('lists across pages and through a rate limit, which other calls report', async () => {
    const { url, gateway, authorize, all } = await start();
    await Promise.all(Array.from({ length: 120 }, (_, n) => authorize('tok_ok', { eventId: n < 5 ? 'jazz' : 'gala' })));
    expect(await all({ eventId: 'jazz' })).toHaveLength(5);
    expect(await all({ from: Date.now() + 2000 })).toEqual([]);
    await configureSimulator(url, { rateLimit: 4 });
    const results = await Promise.allSettled(Array.from({ length: 50 }, () => gateway.authorize(payment(), never)));
    const refused = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
    expect(new Set(refused.map((error) => error.constructor))).toEqual(new Set([RateLimitedError]));
    expect(new Set((await all({ onlyOpen: true })).map(({ reference }) => reference)).size).toBe(170 - refused.length);
    await expect(configureSimulator(url, { declineShare: 2 })).rejects.toThrow(/400.*declineShare/);
    await expect(configureSimulator(url, {}, 'wrong')).rejects.toThrow('401');
  });

  it('P8: a challenge ends once, and its signed webhook survives a restart and a refusal', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'seatlog-simulator-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const received: (PaymentNotification | null)[] = [];
    const shop = createServer((request, response) => {
      void buffer(request).then((body) => {
        received.push(first.gateway.verifyWebhook(body, request.headers['stripe-signature'] as string));
        response.writeHead(received.length === 1 ? 503 : 200, { connection: 'close' }).end();
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void shop.close());
    await once(shop, 'listening');
    const webhookUrl = `http://127.0.0.1:${(shop.address() as AddressInfo).port}/`;
    const options = { file: join(folder, 'payments.sqlite'), webhookUrl };
    const first = await start({ ...options, settings: { doubledWebhookShare: 1 } });
    const { reference, challengeUrl } = await first.authorize('tok_3ds', { returnUrl: `${webhookUrl}back?order=1` });
    expect(await (await fetch(challengeUrl)).text()).toContain('Confirm payment');
    first.configure({ outage: true });
    for (const outcome of ['pass', 'fail'] as const) {
      const back = `${webhookUrl}back?order=1&payment_intent=${reference}&redirect_status=succeeded`;
      expect(await answerChallenge(challengeUrl, outcome)).toBe(back);
    }
    await first.close();

    const second = await start(options);
    await expect.poll(() => second.state().undeliveredWebhooks, POLL).toBe(0);
    expect(received).toEqual(Array.from({ length: 3 }, () => expect.objectContaining({ reference, eventId: 'gala' })));
    expect(await second.gateway.find({ reference })).toMatchObject({ status: 'authorized' });
    const failed = await second.authorize('tok_3ds');
    await answerChallenge(failed.challengeUrl, 'fail');
    expect(await second.gateway.find(failed)).toMatchObject({ status: 'declined', reason: 'authentication_failed' });
  });

  it('P8: refuses a webhook whose bytes, secret or time do not match', async () => {
    const { gateway } = await start({ secret: 'right' });
    const body = JSON.stringify({ id: 'evt', data: { object: { object: 'refund', payment_intent: 'pi_sim_1' } } });
    const verify = (text: string, signature?: string) => () => gateway.verifyWebhook(Buffer.from(text), signature);
    const signature = signatureOf(body, 'right', Date.now());
    expect(verify(body, signature)()).toMatchObject({ subject: 'refund', reference: 'pi_sim_1' });
    const dispute = body.replace('refund', 'dispute');
    expect(verify(dispute, signatureOf(dispute, 'right', Date.now()))()).toMatchObject({ subject: 'dispute' });
    for (const refused of [
      verify(`${body}\n`, signature),
      verify(body),
      verify(body, signatureOf(body, 'wrong', Date.now())),
      verify(body, signatureOf(body, 'right', Date.now() - 301_000)),
      verify('{}', signatureOf('{}', 'right', Date.now())),
    ]) {
      expect(refused).toThrow(InvalidWebhookError);
    }
  });
});

it('draws latencies with the median and the p99 of the settings, and grants the rate of the limit', () => {
  let seed = 1;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const draw = () => drawLatencyMs({ latencyMs: 800, latencyP99Ms: 3000 }, random);
  const latencies = Float64Array.from({ length: 20_000 }, draw).sort();
  expect(latencies[10_000]! / 800).toBeCloseTo(1, 1);
  expect(latencies[19_800]! / 3000).toBeCloseTo(1, 1);
  const bucket = new TokenBucket();
  expect(Array.from({ length: 10_020 }, (_, ms) => bucket.take(25, ms)).filter(Boolean)).toHaveLength(275);
});
