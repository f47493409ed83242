import { randomUUID } from 'node:crypto';
import { startSimulator } from './start-simulator.ts';

const CONCURRENCY = 12;

/**
 * Authorizes payments in a second provider in memory, so that V8 has compiled their code before the first buyer arrives.
 * A real provider is never cold. Returns how many it has approved.
 */
export async function warmUpSimulator(count: number): Promise<number> {
  await using copy = await startSimulator();
  const { signal } = new AbortController();
  const payment = { eventId: 'rehearsal', isTestEvent: true, amount: 5000, currency: 'EUR', cardToken: 'tok_ok' };
  let started = 0;
  let approved = 0;
  const authorize = async (): Promise<void> => {
    while (started++ < count) {
      const request = { ...payment, attemptId: randomUUID(), orderId: randomUUID(), returnUrl: copy.url };
      if ((await copy.gateway.authorize(request, signal)).type === 'approved') approved += 1;
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, authorize));
  return approved;
}
