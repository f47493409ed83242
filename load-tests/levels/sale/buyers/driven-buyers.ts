/**
 * The buyers of a user's own service. Each orders one seat through the driver, and retries while it has patience. Those of
 * a crowd send a single request for a seat of their own, as in the shop.
 */
import { randomUUID } from 'node:crypto';
import type { Failed } from '../outcomes/failures.ts';
import type { Buyers, BuyersOptions, Visitor } from './buyers.ts';
import type { DriverCalls } from './driver-calls.ts';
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
  const { clock, now, job, requests, tally, onAccepted } = options;
  const isCrowd = job.settings.crowd === 'on';
  const onCall = (failure?: Failed): void => void tally.request(failure);
  const patienceMs = 1000 * job.settings.patience;
  async function visit({ userId, index, scheduledAt }: Visitor): Promise<GaveUp | null> {
    const seatIds = requests[isCrowd ? index : seatOwnerOf(index)]?.seatIds ?? [];
    const request = { buyer: userId, seat: Number(seatIds[0]), key: randomUUID() };
    const orderId = await driver.order(request, patienceMs, !isCrowd, onCall);
    const tookMs = clock.monotonic() - scheduledAt;
    if (orderId === null) {
      tally.responded({ type: 'refused', code: 'SEAT_TAKEN' }, tookMs);
      return null;
    }
    tally.responded({ type: typeof orderId === 'string' ? 'accepted' : 'unknown' }, tookMs);
    if (typeof orderId !== 'string') return { why: orderId.problem, lastFailure: orderId };
    const times = { orderedAt: now() - tookMs, acceptedAt: now() };
    const order = { orderId, userId, ...times, seatIds, statusUrl: '', idempotencyKey: request.key };
    onAccepted(order);
    if (isCrowd || index % SPECIAL_EVERY !== 2) return null;
    // This buyer acts as if the response had been lost, and so fails unless the repeated request gets an id.
    const again = await driver.order(request, patienceMs, true, onCall);
    if (typeof again === 'string' && again !== orderId) onAccepted({ ...order, orderId: again, isOfRepeat: true });
    return again === null || typeof again === 'string' ? null : { why: again.problem, lastFailure: again };
  }
  return { visit };
}
