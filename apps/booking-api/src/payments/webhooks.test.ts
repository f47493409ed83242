import { PaymentGateway } from '@seatlog/payments';
import { signatureOf, startSimulator } from '@seatlog/payments/simulator';
import { expect, it, vi } from 'vitest';
import { ChallengeService } from '../checkout/challenge.service.ts';
import { apiFixture } from '../testing/api-fixture.ts';

it('P8: verifies a webhook over its raw bytes, and asks for it again if it could not be handled', async () => {
  await using provider = await startSimulator({ secret: 'secret' });
  await using fixture = await apiFixture();
  const { app } = fixture;
  vi.spyOn(app.get(PaymentGateway), 'verifyWebhook').mockImplementation((...args) =>
    provider.gateway.verifyWebhook(...args),
  );
  const receiver = vi.spyOn(app.get(ChallengeService), 'onWebhook');
  receiver.mockRejectedValueOnce(new Error('Redis is down'));
  const object = { object: 'refund', payment_intent: 'pi_sim_1', description: 'é'.repeat(20_000) };
  const body = JSON.stringify({ id: 'evt_1', data: { object } }, null, 3);
  const headers = { 'content-type': 'application/json', 'stripe-signature': signatureOf(body, 'secret', Date.now()) };
  const statuses = [];
  for (const payload of [JSON.stringify(JSON.parse(body)), '', ' '.repeat(300_000), body, body]) {
    statuses.push((await app.inject({ method: 'POST', url: '/webhooks/payments', headers, payload })).statusCode);
  }
  expect(statuses).toEqual([400, 400, 413, 500, 204]);
  expect(receiver).toHaveBeenCalledTimes(2);
  expect(receiver).toHaveBeenLastCalledWith(expect.objectContaining({ id: 'evt_1', reference: 'pi_sim_1' }));
});
