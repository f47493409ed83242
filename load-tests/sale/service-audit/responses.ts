/** A key gets one order, an order belongs to one buyer, and no free seat is refused. */
import { plural } from '../../run/statistics/numbers.ts';
import { WRONG_REFUSALS } from '../outcomes/failures.ts';
import { sentence } from '../verdict/outside-check.ts';
import type { Findings, Service } from './check.ts';
import { isBuyerOfCheck } from './sale.ts';

export function checkResponses({ sale, started }: Service): Findings {
  const firstBuyers = new Map<string, string>();
  const ofOthers = sale.allOrders.filter(({ orderId, userId }) => firstBuyers.getOrInsert(orderId, userId) !== userId);
  const ofRepeats = sale.allOrders.filter(({ isOfRepeat }) => isOfRepeat);
  // Each check judges the refusals of its own buyers.
  const purchases = sale.purchases.filter(({ buyer }) => !isBuyerOfCheck(buyer));
  // Other people may buy the seats of a target.
  const mistakes = started ? (['repeat', 'free', 'retry'] as const) : (['repeat'] as const);
  const refusals = mistakes.flatMap((mistake) => {
    const cases = purchases.filter(({ wrongRefusal }) => wrongRefusal === mistake);
    if (cases[0] === undefined) return [];
    const example = `${cases[0].buyer} ordered seat ${cases[0].seats.join(' and ')}`;
    return `In ${plural(cases.length, 'case')}, ${WRONG_REFUSALS[mistake].explanation}. For example: ${example}.`;
  });
  const unanswered = purchases.filter(({ response }) => response === 'none').length;
  return {
    violations: [
      ...sentence(ofRepeats, 'came from repeating a request, whose key already had an order with another id'),
      ...sentence(ofOthers, "got the id of another buyer's order"),
      ...refusals,
    ],
    unchecked: [
      unanswered > 0 &&
        `whether an order was stored, or a card was charged, for ${plural(unanswered, 'buyer')} who got an error and no id`,
    ],
  };
}
