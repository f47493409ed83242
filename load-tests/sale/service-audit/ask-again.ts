/**
 * Competitors ask for sold seats, and after a fault their buyers repeat their requests. That shows what the service has
 * forgotten or has never guarded, even if no buyer of the sale happened to ask at the right moment.
 */
import { hasSeveralSeats } from '../buyers/profiles.ts';
import type { Purchase } from '../buyers/purchases.ts';
import { saleFaults, victimOf } from '../faults/sale-faults.ts';
import { type Findings, hadFault, RECOVERY_MS, type Service } from './check.ts';
import type { Placed } from './sale.ts';

const MAX_ORDERS = 20;

export async function askAgain(service: Service): Promise<Findings> {
  const { sale, settings, started } = service;
  const hasSeveral = hasSeveralSeats(settings) && started !== null;
  if (!hadFault(service) && !hasSeveral) return {};
  // A service may keep its idempotency keys in Redis.
  const keepsKeys = !saleFaults(settings).some((fault) => victimOf(fault) === 'redis' && fault.type !== 'pause');
  const confirmed = new Set(sale.orders.flatMap((order) => (order.status === 'CONFIRMED' ? order.idempotencyKey : [])));
  const sold = sale.purchases.filter(({ key }) => confirmed.has(key));
  const sample = sold.filter((_, index) => index % Math.ceil(sold.length / MAX_ORDERS) === 0);
  const ask = async ({ buyer, seats, card, key }: Purchase, index: number): Promise<Placed[]> => {
    const repeated = hadFault(service) && keepsKeys ? [await sale.place({ buyer, seats, card, key })] : [];
    // A service may guard only the first seat of an order, or keep the free seat of an order that it refuses.
    const shared = seats.at(-1 - (Math.floor(index / 2) % seats.length)) ?? 0;
    const free = hasSeveral && index % 2 === 0 ? sale.takeFreeSeats(1) : [];
    return [...repeated, await sale.place(sale.newPurchase([...free, shared]))];
  };
  const placed = (await Promise.all(sample.map(ask))).flat();
  return {
    violations: await sale.decide(placed, hadFault(service) ? 'after the faults' : 'for sold seats', RECOVERY_MS),
    unchecked: [!keepsKeys && 'whether a key still gets its first order after Redis has lost its data'],
  };
}
