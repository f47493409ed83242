/**
 * After the sale, sends requests that meet in a user's own service at the same moment. The buyers of a small test are too far
 * apart to show a check and a write that are not one step.
 */
import { randomUUID } from 'node:crypto';
import type { Claim } from '../buyers/seat-claims.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import { type Failed, WRONG_REFUSALS } from '../outcomes/failures.ts';
import type { NewOrders } from './ask-again.ts';

const MAX_SEATS = 10;
/** So many buyers ask for a contested seat. */
const RIVALS = 3;
const REFUSALS = new Set<unknown>(Object.values(WRONG_REFUSALS).map(({ reason }) => reason));

type Place = (claim: Claim) => Promise<string | null | Failed>;

/** Several buyers ask for half of these free seats at once. Each other seat gets a double click: one request, twice. */
export async function raceOrders(freeSeats: readonly number[], buyerPrefix: string, place: Place): Promise<NewOrders> {
  const races = freeSeats.slice(0, MAX_SEATS).map((seat, index) => {
    const claimOf = (rival: number): Claim => ({
      buyer: `${buyerPrefix}-race-${seat}-${rival}`,
      seat,
      key: randomUUID(),
    });
    const first = claimOf(0);
    return index % 2 === 0 ? Array.from({ length: RIVALS }, (_, rival) => claimOf(rival)) : [first, first];
  });
  const results = await Promise.all(races.map((claims) => race(claims, place)));
  return { orders: results.flatMap(({ orders }) => orders), failures: results.flatMap(({ failures }) => failures) };
}

async function race(claims: readonly Claim[], place: Place): Promise<NewOrders> {
  const answers = await Promise.all(claims.map(async (claim) => ({ claim, answer: await place(claim) })));
  const orders: SeenOrder[] = [];
  const failures: Failed[] = [];
  for (const { claim, answer } of answers) {
    const first = orders.find(({ idempotencyKey }) => idempotencyKey === claim.key);
    if (typeof answer !== 'string') failures.push(...(answer === null ? [] : [answer]));
    else if (answer !== first?.orderId) orders.push(orderOf(claim, answer, first !== undefined));
  }
  // A service may refuse the second click while it works on the first.
  return { orders, failures: failures.filter(({ cause }) => orders.length === 0 || !REFUSALS.has(cause.reason)) };
}

function orderOf({ buyer, seat, key }: Claim, orderId: string, isOfRepeat: boolean): SeenOrder {
  const request = { userId: buyer, seatIds: [String(seat)], idempotencyKey: key, statusUrl: '' };
  return {
    ...request,
    orderId,
    ...(isOfRepeat && { isOfRepeat }),
    orderedAt: 0,
    acceptedAt: 0,
    status: 'PENDING',
    soldSeatIds: [],
  };
}
