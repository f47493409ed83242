/**
 * The seats of an order without a ticket can be sold again: after a declined card, after a failed capture, and after another
 * of its seats was taken. New buyers order them.
 */
import { systemSleep } from '@seatlog/runtime';
import { mayHaveUnknownOrder } from '../buyers/purchases.ts';
import { hasEnded } from '../verdict/outside-check.ts';
import { aboutBuyers, type Findings, hadFault, RECOVERY_MS, type Service } from './check.ts';
import { type Buyer, type Sale, storyOf } from './sale.ts';

/** Of each ending. */
const MAX_SEATS = 10;
const RETRY_MS = 1000;

interface FreedSeat {
  readonly seat: number;
  /** Who has asked for it in vain. */
  readonly buyer: Buyer;
}

/** Leaves out the seats about which another check has its doubts. */
function freedSeatsOf(sale: Sale): FreedSeat[] {
  const keepers = sale.allOrders.filter(
    (order) => !hasEnded(order) || (order.wasConfirmed === true && order.status !== 'CANCELLED'),
  );
  const doubtful = sale.purchases.filter((purchase) => mayHaveUnknownOrder(purchase) || purchase.wrongRefusal);
  const kept = new Set([
    ...keepers.flatMap(({ seatIds }) => seatIds.map(Number)),
    ...doubtful.flatMap(({ seats }) => seats),
  ]);
  const freed = new Map<number, FreedSeat>();
  for (const buyer of sale.buyers)
    for (const seat of buyer.purchases.flatMap(({ seats }) => seats))
      if (!kept.has(seat)) freed.set(seat, { seat, buyer });
  const byEnding = Map.groupBy(freed.values(), ({ buyer }) => buyer.orders[0]?.status ?? buyer.purchases[0]?.response);
  return [...byEnding.values()].flatMap((same) =>
    same.filter((_, index) => index % Math.ceil(same.length / MAX_SEATS) === 0),
  );
}

export async function resell(service: Service): Promise<Findings> {
  const { sale, started, settleMs, signal } = service;
  let blocked = freedSeatsOf(sale);
  if (blocked.length === 0) return {};
  if (started === null)
    return { unchecked: ['whether the seats of an order without a ticket are free again. That needs "service"'] };
  // A consumer may free a seat later, and after a fault its lock may have to expire.
  const limitMs = Math.max(settleMs, hadFault(service) ? RECOVERY_MS : 0);
  for (const giveUpAt = performance.now() + limitMs; ; await systemSleep(RETRY_MS, signal)) {
    const isLast = performance.now() >= giveUpAt;
    const placed = await Promise.all(blocked.map(({ seat }) => sale.place(sale.newPurchase([seat]))));
    const violations = await sale.decide(placed, 'for freed seats', RECOVERY_MS);
    blocked = blocked.filter((_, index) => placed[index]?.order?.status !== 'CONFIRMED');
    if (violations.length > 0 || blocked.length === 0) return { violations };
    if (!isLast) continue;
    const cases = Map.groupBy(blocked, ({ buyer }) => buyer)
      .entries()
      .map(
        ([buyer, [first]]) => `${storyOf(buyer)}, and nobody could buy seat ${first?.seat} within ${limitMs / 1000} s`,
      );
    return { violations: aboutBuyers(cases.toArray(), 'got no ticket, but left a seat blocked') };
  }
}
