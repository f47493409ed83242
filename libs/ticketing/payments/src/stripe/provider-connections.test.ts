import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { StoredServerError } from '../payment-gateway.ts';
import { portErrorOf, createStripeClient, send } from './stripe-client.ts';

/** A provider that responds only when the test does. */
async function setUp(takeTurn?: () => Promise<unknown>) {
  const received: ServerResponse[] = [];
  const server = createServer((request, response) => request.resume().on('end', () => received.push(response)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stripe = createStripeClient({ url, apiKey: 'key', copyAfterMs: 20, takeTurn });
  /** Returns the first copy and its original, which is the one that keeps its connection alive. */
  const twins = async () => {
    const find = (connection: string) =>
      received.find(({ req }) => req.url !== '/v1/refunds' && req.headers.connection === connection);
    await expect.poll(() => find('close') && find('keep-alive'), { timeout: 60_000 }).toBeDefined();
    return { original: find('keep-alive')!, copy: find('close')! };
  };
  const authorize = () =>
    send(stripe.paymentIntents.create({ amount: 100, currency: 'eur' }, { idempotencyKey: 'attempt' })).catch(
      portErrorOf,
    );
  return { stripe, received, twins, authorize };
}

function respond(response: ServerResponse, status: number): void {
  response.writeHead(status).end(JSON.stringify(status === 200 ? { id: 'pi_1' } : { error: { message: 'no' } }));
}

it('P17: gets past a silent connection with a copy that has the same key, and closes that connection', async () => {
  const { twins, authorize } = await setUp();
  const result = authorize();
  const { original, copy } = await twins();
  expect(copy.req.headers).toEqual({ ...original.req.headers, 'idempotency-key': 'attempt', connection: 'close' });
  respond(copy, 200);
  await once(original, 'close');
  expect(await result).toMatchObject({ id: 'pi_1' });
});

it('F74: sends further copies while the original and its first copy are silent', async () => {
  const { received, authorize } = await setUp();
  const result = authorize();
  await expect.poll(() => received.length).toBeGreaterThan(2);
  respond(received[2]!, 200);
  expect(await result).toMatchObject({ id: 'pi_1' });
});

it('P12: sends a copy only with a turn of the rate limit', async () => {
  const turn = Promise.withResolvers<void>();
  const takeTurn = vi.fn().mockRejectedValueOnce(new Error('no room')).mockReturnValue(turn.promise);
  const { received, twins, authorize } = await setUp(takeTurn);
  const result = authorize();
  await expect.poll(() => [takeTurn.mock.calls.length, received.length], { timeout: 60_000 }).toEqual([2, 1]);
  turn.resolve();
  respond((await twins()).copy, 200);
  expect(await result).toMatchObject({ id: 'pi_1' });
});

it('P12: a copy that wins earns two more, and not any number', async () => {
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(1);
  const takeTurn = vi.fn(async () => {});
  const { received, twins, authorize } = await setUp(takeTurn);
  const first = authorize();
  respond((await twins()).copy, 200);
  await first;
  const others = Array.from({ length: 10 }, authorize);
  await expect.poll(() => received.length, { timeout: 60_000 }).toBe(2 + 10 + 2);
  for (const response of received.slice(2)) if (response.req.headers.connection !== 'close') respond(response, 200);
  await Promise.all(others);
  expect(takeTurn).toHaveBeenCalledTimes(3);
});

it.each([409, 429, 503])('P17: keeps waiting for a slow provider whose response to the copy is %i', async (status) => {
  const { twins, authorize } = await setUp();
  const result = authorize();
  const { original, copy } = await twins();
  respond(copy, status);
  await once(copy.req.socket, 'close');
  respond(original, 200);
  expect(await result).toMatchObject({ id: 'pi_1' });
});

it.each([401, 429, 500])(
  'P17: after a copy, the response %i to the original leaves the outcome unknown',
  async (status) => {
    const { twins, authorize } = await setUp();
    const result = authorize();
    respond((await twins()).original, status);
    expect(await result).toMatchObject({ type: 'StripeConnectionError' });
  },
);

it('P17: a replayed 500 holds for the request and its copy, and does not say that nothing was authorized', async () => {
  const { twins, authorize } = await setUp();
  const result = authorize();
  respond((await twins()).copy.setHeader('idempotent-replayed', 'true'), 500);
  expect(await result).toBeInstanceOf(StoredServerError);
});

it('copies a read, but no refund', async () => {
  const { stripe, received, twins } = await setUp();
  const refund = stripe.refunds.create({ payment_intent: 'pi_1' }, { idempotencyKey: 'refund' });
  await expect.poll(() => received.length, { timeout: 60_000 }).toBeGreaterThan(0);
  const read = stripe.paymentIntents.retrieve('pi_1');
  respond((await twins()).copy, 200);
  respond(received[0]!, 200);
  await Promise.all([read, refund]);
  expect(received.map(({ req }) => req.method)).toEqual(['POST', 'GET', 'GET']);
});
