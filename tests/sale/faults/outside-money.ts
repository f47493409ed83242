/** Money that moves at the provider during a sale: refunds in its dashboard, and disputes. */
import { audit, collectFacts, waitUntilIdle } from '@seatlog/audit';
import { CancellationRepository, openDatabase } from '@seatlog/booking-database';
import { until } from '@seatlog/local-stack';
import type { SaleStack } from './sale-stack.ts';

/** The card buyers write no journal, so they do not object to a cancelled order. */
const CAPTURED = `
  SELECT order_id, reference FROM payments JOIN orders ON orders.id = order_id AND reference = payment_reference
  WHERE orders.event_id = $1 AND user_id = 'card-buyer' AND payments.status = 'CAPTURED' ORDER BY reference LIMIT 4`;

/** Refunds one payment, refunds a part of one whose order is then cancelled, and has two disputes won and lost. */
export async function moveMoneyAtProvider(stack: SaleStack, eventId: string): Promise<void> {
  const [full, part, won, lost] = await until('four captured payments', async () => {
    const rows = await stack.rows(CAPTURED, [eventId]);
    return rows.length === 4 && rows;
  });
  const post = async (path: string, form: Record<string, string>): Promise<void> => {
    const request = {
      method: 'POST',
      headers: { authorization: 'Bearer sk_test_simulator' },
      body: new URLSearchParams(form),
    };
    const response = await fetch(`${stack.endpoints.paymentSimulatorUrl}${path}`, request).catch(() => null);
    // A response that the provider loses belongs to a request that it has executed.
    if (response !== null && !response.ok && response.status !== 504) throw new Error(await response.text());
  };
  await post('/v1/refunds', { payment_intent: String(full?.['reference']) });
  await post('/v1/refunds', { payment_intent: String(part?.['reference']), amount: '1000' });
  const database = openDatabase({ url: stack.endpoints.databaseUrl, applicationName: 'fault-test' });
  try {
    await new CancellationRepository(database).cancelOrders([String(part?.['order_id'])], 'OPERATOR');
  } finally {
    await database.destroy();
  }
  await post(`/simulator/payments/${String(won?.['reference'])}/dispute`, { status: 'won' });
  await post(`/simulator/payments/${String(lost?.['reference'])}/dispute`, { status: 'lost' });
}

/** Some webhooks are lost. Fulfilment reconciles when it starts, so a restart saves the wait for its interval. Returns whether that was needed. */
export async function reconcileWithProvider(stack: SaleStack): Promise<boolean> {
  const addsUp = async (): Promise<boolean> => {
    await waitUntilIdle(stack.endpoints);
    const { violations } = audit(await collectFacts(stack.endpoints, null));
    return violations.every(({ rule }) => rule !== 'money-differs' && rule !== 'dispute-unnoticed');
  };
  if (await addsUp()) return false;
  const fulfilment = stack.process('fulfilment');
  fulfilment.kill('SIGTERM');
  await fulfilment.exited;
  await fulfilment.restart();
  // The audit of the round reports what is left.
  await until('money that adds up', addsUp, { intervalMs: 500 }).catch(() => {});
  return true;
}
