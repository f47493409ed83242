/**
 * The rule that divides the shop's turns among its queues (Q14). Every queue gets the same number, and what one cannot
 * use goes to the others. This is max-min fairness. Pure.
 */

/** Returns the most that one queue gets of `total`, if the queues can use so much each. */
export function fairShare(total: number, demands: readonly number[]): number {
  const sorted = demands.toSorted((a, b) => a - b);
  let rest = total;
  for (const [index, demand] of sorted.slice(0, -1).entries()) {
    const share = rest / (sorted.length - index);
    if (demand >= share) return share;
    rest -= demand;
  }
  return rest;
}

/** Returns the whole turns of each queue. Those that do not divide evenly go to the first queues. */
export function divideTurns(turns: number, demands: readonly number[]): readonly number[] {
  const share = Math.floor(fairShare(turns, demands));
  let spare = turns - sumOf(demands, (demand) => Math.min(demand, share));
  return demands.map((demand) => {
    if (demand <= share) return demand;
    spare -= 1;
    return spare >= 0 ? share + 1 : share;
  });
}

/**
 * Returns the part of all turns that a queue gets on average until it has admitted its buyers. Meanwhile, each rival
 * admits as many, or all that it has.
 */
export function averagePart(buyers: number, ofRivals: readonly number[]): number {
  const own = Math.max(1, buyers);
  return own / (own + sumOf(ofRivals, (rival) => Math.min(own, rival)));
}

export function sumOf<Item>(items: Iterable<Item>, valueOf: (item: Item) => number): number {
  let sum = 0;
  for (const item of items) sum += valueOf(item);
  return sum;
}
