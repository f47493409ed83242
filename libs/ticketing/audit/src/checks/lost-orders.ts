/** Compares the responses that Redis keeps for retries with the log and the database. This needs no journal. */
import { eventIdOf } from '@seatlog/booking';
import type { AuditFacts } from '../facts.ts';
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
  return findLostOrders(facts).flatMap(({ orderId, missing, isRejected }) => {
    const ids = [orderId, ...missing];
    if (!isRejected)
      return violation(
        'accepted-lost',
        `Order ${orderId} was accepted, but neither the log nor the database has it`,
        ids,
      );
    if (isExplained) return [];
    return violation('accepted-not-in-log', `Order ${orderId} was accepted, and rejected because the log lost it`, ids);
  });
}

export function lostOrderWarnings(facts: AuditFacts): readonly string[] {
  const count = lacksRecords(facts) ? findLostOrders(facts).filter(({ isRejected }) => isRejected).length : 0;
  if (count === 0) return [];
  const orders = count === 1 ? '1 accepted order was' : `${count} accepted orders were`;
  return [`${orders} rejected, because the log had lost or deleted records that the database lacked.`];
}

/** After such a loss, the rejection is the repair that `seatlog recover` waits for. */
function lacksRecords({ database, log }: AuditFacts): boolean {
  return (database.logLosses ?? []).length > 0 || log.firstOffsets.values().some((offset) => offset > 0);
}

function findLostOrders({ accepted = [], database, log }: AuditFacts): LostOrder[] {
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
