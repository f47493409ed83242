/** The buyers of a user's own service. Each orders through the driver, and retries while it has patience. */
import type { CardKind } from '@seatlog/payments';
import { GAVE_UP } from '@seatlog/shop-client';
import type { Failed } from '../outcomes/failures.ts';
import type { AcceptedOrder, Buyers, BuyersOptions, Visitor } from './buyers.ts';
import type { DriverCalls } from './driver-calls.ts';
import { hasSeveralSeats } from './profiles.ts';
import { type Purchase, purchaseOf } from './purchases.ts';
import type { PlaceOrder } from './seat-orders.ts';
import type { GaveUp } from './tally.ts';

/** One of this many buyers competes for a seat, and another one repeats its request. */
const SPECIAL_EVERY = 10;
/** With payments, two of this many buyers have a bad card, by their place among them. */
const BAD_CARDS_EVERY = 20;
const BAD_CARDS: Readonly<Record<number, CardKind>> = { 4: 'declined', 6: 'capture_fails' };

/**
 * Returns the index of the buyer whose seat this one wants. Competitors alternate between the previous buyer, with whom
 * they race, and an early one, whose seat has long been sold. No seed can leave the audit without either.
 */
function seatOwnerOf(index: number): number {
  if (index % SPECIAL_EVERY !== SPECIAL_EVERY - 1) return index;
  const round = Math.floor(index / SPECIAL_EVERY);
  return round % 2 === 0 ? index - 1 : (SPECIAL_EVERY * (round - 1)) / 2;
}

/** Where orders have several seats, a competitor shares only one, at a position that varies in both orders. */
function seatsOf(index: number, { requests, job }: BuyersOptions): readonly string[] {
  const owner = seatOwnerOf(index);
  const [own = [], theirs = []] = [requests[index]?.seatIds, requests[owner]?.seatIds];
  if (owner === index || !hasSeveralSeats(job.settings)) return theirs;
  const turn = Math.floor(index / (2 * SPECIAL_EVERY));
  const shared = theirs.at(-1 - (turn % theirs.length)) ?? '';
  const others = own.filter((seat) => seat !== shared).slice(0, Math.max(1, own.length - 1));
  return others.toSpliced(others.length - (turn % (others.length + 1)), 0, shared);
}

export function drivenBuyers(options: BuyersOptions, driver: DriverCalls): Buyers {
  const { clock, now, job, seatOrders, tally, onAccepted } = options;
  const patienceMs = 1000 * job.settings.patience;
  async function visit({ userId, index, scheduledAt }: Visitor): Promise<GaveUp | null> {
    let lastFailure: Failed | undefined;
    let gaveUp: GaveUp | null = null;
    let accepted: { readonly request: Purchase; readonly order: AcceptedOrder } | undefined;
    const onCall = (failure?: Failed): void => {
      tally.request(failure);
      lastFailure = failure ?? lastFailure;
    };
    const card = (job.settings.provider === 'simulated' && BAD_CARDS[index % BAD_CARDS_EVERY]) || 'ok';
    const place: PlaceOrder = async (seatIds, _round, pause) => {
      const request = purchaseOf(userId, seatIds.map(Number), card);
      const result = await driver.order(request, scheduledAt + patienceMs - clock.monotonic(), onCall, pause);
      const tookMs = clock.monotonic() - scheduledAt;
      if (result.type === 'taken') {
        tally.responded({ type: 'refused', code: 'SEAT_TAKEN' }, tookMs);
        return 'taken';
      }
      if (result.type === 'declined') {
        tally.responded({ type: 'refused', code: 'PAYMENT_DECLINED' }, tookMs);
        return 'free';
      }
      tally.responded({ type: result.type === 'accepted' ? 'accepted' : 'unknown' }, tookMs);
      if (result.type === 'failed') {
        gaveUp = { why: result.problem, lastFailure };
        return 'free';
      }
      const times = { orderedAt: now() - tookMs, acceptedAt: now() };
      accepted = {
        request,
        order: { orderId: result.id, userId, ...times, seatIds, statusUrl: '', idempotencyKey: request.key },
      };
      onAccepted(accepted.order);
      return 'sold';
    };
    const wanted = seatsOf(index, options);
    if (!(await seatOrders.place(scheduledAt, wanted, place))) return { why: GAVE_UP.seats, lastFailure };
    if (accepted === undefined || index % SPECIAL_EVERY !== 2) return gaveUp;
    // This buyer acts as if the response had been lost, and so fails unless the repeated request gets an id.
    const { request, order } = accepted;
    const again = await driver.order(request, patienceMs, onCall);
    if (again.type === 'accepted' && again.id !== order.orderId)
      onAccepted({ ...order, orderId: again.id, isOfRepeat: true });
    return again.type === 'failed' ? { why: again.problem, lastFailure: again } : null;
  }
  return { visit };
}
