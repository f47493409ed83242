/**
 * After the faults, asks a user's own service again about seats that it has sold. That shows what it has forgotten, even if
 * no buyer of the sale happened to ask at the right moment.
 */
import { randomUUID } from 'node:crypto';
import type { Claim } from '../buyers/seat-claims.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import type { Failed } from '../outcomes/failures.ts';

const MAX_SEATS = 20;

/** What the requests of the check itself have got. */
export interface NewOrders {
  readonly orders: readonly SeenOrder[];
  readonly failures: readonly Failed[];
}

/** Its orders are those that competitors, and repeated requests, have newly got. */
export interface Answers extends NewOrders {
  readonly hasRepeated: boolean;
}

/** For each of some confirmed orders, `repeats` its request, and then sends a competitor. */
export async function askAgain(
  orders: readonly SeenOrder[],
  place: (claim: Claim) => Promise<string | null | Failed>,
  repeats: boolean,
): Promise<Answers> {
  const confirmed = orders.filter(({ status, isOfRepeat }) => status === 'CONFIRMED' && !isOfRepeat);
  const sample = confirmed.filter((_, index) => index % Math.ceil(confirmed.length / MAX_SEATS) === 0);
  const answers = { orders: [] as SeenOrder[], failures: [] as Failed[], hasRepeated: repeats };
  const ask = async (order: SeenOrder, firstId?: string): Promise<void> => {
    const id = await place({ buyer: order.userId, seat: Number(order.seatIds[0]), key: order.idempotencyKey });
    if (id === null || id === firstId) return;
    if (typeof id === 'string') answers.orders.push({ ...order, orderId: id });
    else answers.failures.push(id);
  };
  await Promise.all(
    sample.map(async (sold) => {
      const { wasConfirmed: _, ...order } = sold;
      if (repeats) await ask({ ...order, isOfRepeat: true }, order.orderId);
      await ask({ ...order, userId: `${order.userId}-rival`, idempotencyKey: randomUUID() });
    }),
  );
  return answers;
}
