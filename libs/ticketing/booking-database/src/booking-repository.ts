import { sql } from 'kysely';
import type { BookingDatabase } from './database.ts';
import { applyReservationEvents } from './statements/apply-reservation-events.ts';
import { auditEvent, findRecorded } from './statements/audit-event.ts';
import { readDeadLetters, resolveDeadLetters } from './statements/dead-letters.ts';
import { claimOutbox, deleteFromOutbox, outboxBacklog, postponeOutbox } from './statements/outbox.ts';
import { parkedKeys, parkRecord } from './statements/parked-records.ts';
import { readEvents, readLiveReservations, readSeats } from './statements/read-catalogue.ts';
import { readOrder } from './statements/read-order.ts';
import { readOrderTimes } from './statements/read-order-times.ts';
import { readSale } from './statements/read-sale.ts';
import { readSeatStates } from './statements/read-seat-states.ts';
import { recordRefunds } from './statements/record-refunds.ts';
import { findPendingOrders, rejectIncompleteOrders } from './statements/reject-incomplete-orders.ts';
import { requestMissingRefunds } from './statements/request-missing-refunds.ts';

const statements = {
  applyReservationEvents,
  auditEvent,
  claimOutbox,
  deleteFromOutbox,
  findPendingOrders,
  findRecorded,
  outboxBacklog,
  parkedKeys,
  parkRecord,
  postponeOutbox,
  readDeadLetters,
  readEvents,
  readLiveReservations,
  readOrder,
  readOrderTimes,
  readSale,
  readSeatStates,
  readSeats,
  recordRefunds,
  rejectIncompleteOrders,
  requestMissingRefunds,
  resolveDeadLetters,
  /** Rejects if the database does not respond. */
  ping: async (database: BookingDatabase): Promise<void> => void (await sql`SELECT 1`.execute(database)),
};

type Statements = typeof statements;
type Bound<Statement> = Statement extends (database: BookingDatabase, ...rest: infer Rest) => infer Result
  ? (...rest: Rest) => Result
  : never;

/** The statements of the services, bound to a database. */
export type BookingRepository = { readonly [Name in keyof Statements]: Bound<Statements[Name]> };

/** A class, so that Nest can inject it by its type. */
export const BookingRepository = class {
  constructor(database: BookingDatabase) {
    for (const [name, statement] of Object.entries<(...parameters: never[]) => unknown>(statements)) {
      Object.assign(this, { [name]: statement.bind(null, database as never) });
    }
  }
} as new (
  database: BookingDatabase,
) => BookingRepository;
