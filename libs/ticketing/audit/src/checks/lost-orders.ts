/** Compares the responses that Redis keeps for retries with the log and the database. This needs no journal. */
import { eventIdOf } from '@seatlog/booking';
import type { AcceptedFact, AuditFacts } from '../facts.ts';
import { type Violation, violation } from '../violation.ts';

interface LostOrder {
  readonly orderId: string;
  /** The reservations whose records are gone. */
  readonly missing: readonly string[];
  /** Whether a worker has noticed the loss. */
  readonly isRejected: boolean;
}

export function checkLostOrders(facts: AuditFacts): readonly Violation[] {
  const isExplained = lacksRecords(facts);
  return findLostOrders(facts, facts.accepted ?? [])
    .filter(({ isRejected }) => !isRejected || !isExplained)
    .map(violationOf);
}

/**
 * The accepted orders, also those in the journal, that a worker has rejected to repair a known loss. The audit only warns
 * of them, but their buyers have still lost them.
 */
export function repairedLosses(facts: AuditFacts): readonly Violation[] {
  if (!lacksRecords(facts)) return [];
  const ofJournal = (facts.journal ?? []).flatMap((entry) =>
    entry.request === 'reserve' && entry.outcome.type === 'accepted' ? { ...entry, ...entry.outcome } : [],
  );
  // The API accepts a repeated request again, with the same order.
  const accepted = new Map([...(facts.accepted ?? []), ...ofJournal].map((order) => [order.orderId, order]));
  return findLostOrders(facts, [...accepted.values()])
    .filter(({ isRejected }) => isRejected)
    .map(violationOf);
}

function violationOf({ orderId, missing, isRejected }: LostOrder): Violation {
  const ids = [orderId, ...missing];
  return isRejected
    ? violation('accepted-not-in-log', `Order ${orderId} was accepted, and rejected because the log lost it`, ids)
    : violation('accepted-lost', `Order ${orderId} was accepted, but neither the log nor the database has it`, ids);
}

export function lostOrderWarnings(facts: AuditFacts): readonly string[] {
  const count = repairedLosses(facts).length;
  if (count === 0) return [];
  const orders = count === 1 ? '1 accepted order was' : `${count} accepted orders were`;
  return [`${orders} rejected, because the log had lost or deleted records that the database lacked.`];
}

/** After such a loss, the rejection is the repair that `seatlog recover` waits for. */
function lacksRecords({ database, log }: AuditFacts): boolean {
  return (database.logLosses ?? []).length > 0 || log.firstOffsets.values().some((offset) => offset > 0);
}

function findLostOrders({ database, log }: AuditFacts, accepted: readonly AcceptedFact[]): LostOrder[] {
  if (accepted.length === 0) return [];
  const rows = new Map(database.reservations.map((row) => [row.reservationId, row]));
  const logged = new Set(log.reservationEvents.map(({ value }) => value.reservationId));
  // Redis may also have the orders of another database.
  const eventIds = new Set(database.seatIds.map(eventIdOf));
  return accepted.flatMap(({ orderId, eventId, reservationIds }) => {
    const missing = reservationIds.filter(
      (id) => !logged.has(id) && (!rows.has(id) || rows.get(id)?.reason === 'INCOMPLETE'),
    );
    if (missing.length === 0 || !eventIds.has(eventId)) return [];
    return { orderId, missing, isRejected: missing.every((id) => rows.has(id)) };
  });
}
