/** Finds the orders that the shop accepted although their buyers got no response. Pure. */
import type { AuditFacts, JournalEntry } from '@seatlog/audit';

/** The last request of each order whose buyer never learned its outcome. */
function unansweredIn(journal: readonly JournalEntry[]): Extract<JournalEntry, { request: 'reserve' }>[] {
  const requests = journal.filter((entry) => entry.request === 'reserve');
  return [...Map.groupBy(requests, ({ idempotencyKey }) => idempotencyKey).values()].flatMap((same) =>
    same.some(({ outcome }) => outcome.type === 'accepted')
      ? []
      : (same.findLast(({ outcome }) => outcome.type === 'unknown') ?? []),
  );
}

/** Returns their ids. The log has them even if no worker has read them yet, and the database has them with mode=sync. */
export function lateOrdersInStores({ journal, log, database }: AuditFacts): ReadonlySet<string> {
  const entries = journal ?? [];
  const wanted = new Set(
    unansweredIn(entries).flatMap(({ userId, seatIds }) => seatIds.map((seatId) => `${userId} ${seatId}`)),
  );
  const known = new Set(
    entries.flatMap((entry) =>
      entry.request === 'reserve' && entry.outcome.type === 'accepted' ? entry.outcome.orderId : [],
    ),
  );
  const created = log.reservationEvents.flatMap(({ value }) => (value.type === 'ReservationCreated' ? value : []));
  return new Set(
    [...created, ...database.reservations].flatMap(({ orderId, userId, seatId }) =>
      wanted.has(`${userId} ${seatId}`) && !known.has(orderId) ? orderId : [],
    ),
  );
}
