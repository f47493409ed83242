/** The buyers of a user's own service. Each orders one seat through the driver, and retries while it has patience. */
import { randomUUID } from 'node:crypto';
import { GAVE_UP } from '@seatlog/shop-client';
import type { Failed } from '../outcomes/failures.ts';
import type { AcceptedOrder, Buyers, BuyersOptions, Visitor } from './buyers.ts';
import type { DriverCalls } from './driver-calls.ts';
import type { Claim } from './seat-claims.ts';
import type { PlaceOrder } from './seat-orders.ts';
import type { GaveUp } from './tally.ts';

/** One of this many buyers competes for a seat, and another one repeats its request. */
const SPECIAL_EVERY = 10;

/**
 * Returns the index of the buyer whose seat this one wants. Competitors alternate between the previous buyer, with whom
 * they race, and an early one, whose seat has long been sold. No seed can leave the audit without either.
 */
function seatOwnerOf(index: number): number {
  if (index % SPECIAL_EVERY !== SPECIAL_EVERY - 1) return index;
  const round = Math.floor(index / SPECIAL_EVERY);
  return round % 2 === 0 ? index - 1 : (SPECIAL_EVERY * (round - 1)) / 2;
}

export function drivenBuyers(options: BuyersOptions, driver: DriverCalls): Buyers {
  const { clock, now, job, requests, seatOrders, tally, onAccepted } = options;
  const patienceMs = 1000 * job.settings.patience;
  async function visit({ userId, index, scheduledAt }: Visitor): Promise<GaveUp | null> {
    let lastFailure: Failed | undefined;
    let gaveUp: GaveUp | null = null;
    let accepted: { readonly request: Claim; readonly order: AcceptedOrder } | undefined;
    const onCall = (failure?: Failed): void => {
      tally.request(failure);
      lastFailure = failure ?? lastFailure;
    };
    const place: PlaceOrder = async (seatIds, _round, pause) => {
      const request = { buyer: userId, seat: Number(seatIds[0]), key: randomUUID() };
      const orderId = await driver.order(request, scheduledAt + patienceMs - clock.monotonic(), onCall, pause);
      const tookMs = clock.monotonic() - scheduledAt;
      if (orderId === null) {
        tally.responded({ type: 'refused', code: 'SEAT_TAKEN' }, tookMs);
        return 'taken';
      }
      tally.responded({ type: typeof orderId === 'string' ? 'accepted' : 'unknown' }, tookMs);
      if (typeof orderId !== 'string') {
        gaveUp = { why: orderId.problem, lastFailure };
        return 'free';
      }
      const times = { orderedAt: now() - tookMs, acceptedAt: now() };
      accepted = { request, order: { orderId, userId, ...times, seatIds, statusUrl: '', idempotencyKey: request.key } };
      onAccepted(accepted.order);
      return 'sold';
    };
    const wanted = requests[seatOwnerOf(index)]?.seatIds ?? [];
    if (!(await seatOrders.place(scheduledAt, wanted, place))) return { why: GAVE_UP.seats, lastFailure };
    if (accepted === undefined || index % SPECIAL_EVERY !== 2) return gaveUp;
    // This buyer acts as if the response had been lost, and so fails unless the repeated request gets an id.
    const { request, order } = accepted;
    const again = await driver.order(request, patienceMs, onCall);
    if (typeof again === 'string' && again !== order.orderId)
      onAccepted({ ...order, orderId: again, isOfRepeat: true });
    return again === null || typeof again === 'string' ? null : { why: again.problem, lastFailure: again };
  }
  return { visit };
}
