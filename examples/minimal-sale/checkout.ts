import { hash } from 'node:crypto';
import type { Producer } from '@seatlog/kafka-client';
import { z } from 'zod';
import type { Provider } from './provider.ts';
import type { SeatLocks } from './seat-locks.ts';
import { orders } from './topics.ts';

const requestSchema = z.object({
  /** A random text that the client sends again with each retry. */
  idempotencyKey: z.string().min(1).max(128),
  seat: z.string().regex(/^[A-Z]\d{1,5}$/, 'expected a seat such as A1'),
  card: z.string().max(128),
});

export interface CheckoutPorts {
  readonly locks: SeatLocks;
  readonly provider: Provider;
  readonly producer: Producer;
}

export type Reply = readonly [status: number, body: object];

/**
 * Accepts an order without asking the database. If this rejects, the order may be in the log, so the seat and the money
 * stay reserved, and the client sends the same request again. Without a retry, both expire.
 */
export async function placeOrder({ locks, provider, producer }: CheckoutPorts, input: unknown): Promise<Reply> {
  // 1. Admit. A retry gets the same id, and with it the same lock, payment and row.
  const request = requestSchema.safeParse(input);
  if (!request.success) return [400, { error: z.prettifyError(request.error) }];
  const { idempotencyKey, seat, card } = request.data;
  const orderId = hash('sha256', JSON.stringify([idempotencyKey, seat, card])).slice(0, 32);

  // 2. Lock.
  if (!(await locks.lock(seat, orderId))) return [409, { error: 'This seat is taken' }];

  // 3. Pay. The money is only reserved.
  const payment = await provider.authorize(orderId, card);
  if (payment === null) {
    await locks.release(seat, orderId);
    return [402, { error: 'The card was declined' }];
  }

  // 4. Publish. Once the brokers have acknowledged the record, the order has an outcome, whatever crashes.
  await producer.send({ topic: orders, key: seat, value: { orderId, seat, payment } });

  // 5. Respond.
  return [202, { orderId, statusUrl: `/orders/${orderId}` }];
}
