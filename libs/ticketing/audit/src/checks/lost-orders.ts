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

/** A worker's rejection frees the seats of a lost order, but its buyer has still lost it. */
export function checkLostOrders(facts: AuditFacts): readonly Violation[] {
  return [...findLostOrders(facts, facts.accepted ?? []).map(violationOf), ...repairedLosses(facts)];
}

/** The orders of the journal that a worker has rejected after a known loss. `checkAcceptance` finds the other lost ones. */
function repairedLosses(facts: AuditFacts): readonly Violation[] {
  if (!lacksRecords(facts)) return [];
  const ofJournal = (facts.journal ?? []).flatMap((entry) =>
    entry.request === 'reserve' && entry.outcome.type === 'accepted' ? { ...entry, ...entry.outcome } : [],
  );
  // The API accepts a repeated request again, with the same order.
  const accepted = new Map(ofJournal.map((order) => [order.orderId, order]));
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
