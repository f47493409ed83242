/**
 * Sends requests that meet in the service at the same moment. The buyers of a small test are too far apart to show a check
 * and a write that are not one step.
 */
import { hasSeveralSeats } from '../buyers/profiles.ts';
import type { Purchase } from '../buyers/purchases.ts';
import { aboutBuyers, type Findings, RECOVERY_MS, type Service } from './check.ts';
import { isWrongRefusal, type Placed, type Sale } from './sale.ts';

const ROUNDS = 5;
/** So many buyers ask for a contested seat. */
const RIVALS = 3;

/** Each returns the requests of one race, or none without free seats. */
const contest = (sale: Sale): Purchase[] =>
  sale.takeFreeSeats(1).flatMap((seat) => Array.from({ length: RIVALS }, () => sale.newPurchase([seat])));
const doubleClick = (sale: Sale): Purchase[] =>
  sale.takeFreeSeats(1).flatMap((seat) => Array<Purchase>(2).fill(sale.newPurchase([seat])));
/** Each order shares a seat with both of its neighbours, so locks that are taken in this sequence can deadlock. */
const ring = (sale: Sale): Purchase[] =>
  sale.takeFreeSeats(RIVALS).map((seat, index, all) => sale.newPurchase([seat, all[(index + 1) % RIVALS] ?? seat]));

export async function race({ sale, settings, started }: Service): Promise<Findings> {
  const kinds = [contest, doubleClick, ...(hasSeveralSeats(settings) ? [ring] : [])];
  // The seats of a target may belong to other buyers.
  const races = Array.from({ length: started ? ROUNDS : 0 }, () => kinds.map((kind) => kind(sale))).flat();
  const results = await Promise.all(races.map((one) => Promise.all(one.map((purchase) => sale.place(purchase)))));
  // A service may refuse the second click while it works on the first.
  const isRefused = (placed: readonly Placed[]): boolean =>
    placed.every(({ order }) => !order) &&
    placed.some(({ result }) => result.type === 'failed' && isWrongRefusal(result));
  const refused = results
    .filter(isRefused)
    .flatMap((placed) => [
      ...new Set(placed.map(({ purchase }) => `${purchase.buyer} ordered seat ${purchase.seats.join(' and ')}`)),
    ]);
  return {
    violations: [
      ...aboutBuyers(refused, 'sent simultaneous requests for a free seat, and none got it'),
      ...(await sale.decide(results.flat(), 'at the same moment', RECOVERY_MS)),
    ],
    unchecked: [
      races.filter(({ length }) => length > 0).length < 2 &&
        'simultaneous requests for one seat, or with one key. That needs "service", and seats that stay free',
    ],
  };
}
