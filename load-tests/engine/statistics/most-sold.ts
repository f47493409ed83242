/** The time with which the report of a rehearsal begins, and by which rehearsals are compared. Pure. */
import type { Attempt } from '../run-folder/attempt.ts';
import { MOST_ORDERS_SHARE } from '../run-folder/rehearsal.ts';

/** Undefined if no fan got a ticket. Runs of earlier releases lack the figure, so their series gives it to the second. */
export function mostSoldMsOf({ figures: { mostSoldMs, lastTicketMs }, series }: Attempt): number | undefined {
  if (mostSoldMs !== undefined || lastTicketMs === undefined) return mostSoldMs;
  const bought = series.flatMap(({ fans }) => fans?.bought ?? []);
  const secondOf = (share: number): number => bought.findIndex((count) => count >= share * (bought.at(-1) ?? 0));
  return Math.max(0, lastTicketMs - 1000 * (secondOf(1) - secondOf(MOST_ORDERS_SHARE)));
}
