/**
 * PostgreSQL schema, migrations and statements of the ticketing services. The database decides who gets a seat,
 * according to the rules in `@seatlog/booking`, and a partial unique index enforces the result.
 *
 * ```ts
 * await migrate(url);
 * const database = openDatabase({ url, applicationName: 'reservation-worker' });
 * const { decisions, seatUpdates } = await applyReservationEvents(database, batch, { now: Date.now() });
 * ```
 */
export {
  CatalogueRepository,
  DeadLetterRepository,
  OrderRepository,
  OutboxRepository,
  PaymentRepository,
  StuckWorkRepository,
} from './repositories.ts';
export { DatabaseRefusedError } from './check-database.ts';
export { type BookingDatabase, openDatabase } from './database.ts';
export { DatabaseBatches, TARGET_BATCH_MS } from './database-batches.ts';
export { SharedBatches } from './shared-batches.ts';
export { Sweep } from './sweep.ts';
export {
  DatabaseBehindError,
  isConflict,
  isDatabaseTimeout,
  isOutage,
  isSlowStatement,
  isTransientDatabaseError,
  ReplayBlockedError,
  SLOW_STATEMENT,
} from './database-error.ts';
export { summarizeEvent } from './event-changes.ts';
export { listenForOutbox, type OutboxListener } from './listen-for-outbox.ts';
export { applyPending, migrate, type MigrationPlan, planMigrations, sqlToFinish } from './migrate.ts';
export { isOwnMigration, type Migration, MigrationError, readMigrations } from './migration-files.ts';
export { concurrentIndexesOf } from './concurrent-indexes.ts';
export { END_WITH_CLIENT, type MigrationSession, openMigrationSession } from './migration-session.ts';
export { CurrentEvents } from './current-events.ts';
export { type EventWithHall, readPackedHalls } from './statements/packed-halls.ts';
export { PastEvents } from './past-events.ts';
export {
  createTicketingTopics,
  DEFAULT_PARTITIONS,
  ticketingTopics,
} from './provisioning.ts';
export { demoEvent, EventRefusedError, putEventsOnSale, putOnSale } from './put-on-sale.ts';
export { type AcceptedOrder, readReservationHistory, type ReservationHistory } from './statements/after-log-loss.ts';
export type { EventOutcome } from '@seatlog/contracts';
export { type ApplyProgress, applyEventDefinitions } from './statements/apply-event-definitions.ts';
export { type ProvisioningActivity, readProvisioning } from './statements/read-provisioning.ts';
export { applyReservationEvents } from './statements/apply-reservation-events.ts';
export type { EventAudit, ReservationRecord } from './statements/audit-event.ts';
export { compareSchedules, type Schedule, scheduleOf } from './statements/event-moves.ts';
export { lockLedger } from './statements/lock-ledger.ts';
export { claimOutbox, deleteFromOutbox, type OutboxMessage } from './statements/outbox.ts';
export type { Orphan } from './statements/reconcile-payments.ts';
export type { ClaimedPayment, DuePayment, SettledPayment } from './statements/payments.ts';
export type { CancellationProgress, StoredPayment } from './statements/read-money.ts';
export { parkedKeyOf } from './statements/parked-records.ts';
export {
  type CatalogueEvent,
  type CatalogueSeat,
  countSeats,
  type LiveReservation,
  readEvent,
  readEvents,
  readHall,
  readLogo,
  readSeats,
  type StoredLogo,
} from './statements/read-catalogue.ts';
export type { OrderState } from './statements/read-order.ts';
export { committedAt, type ReservationTimes } from './statements/read-order-times.ts';
export type { DeadLetter } from './statements/read-dead-letters.ts';
export type { PendingOrder, SaleRows, SeatSale } from './statements/read-sale.ts';
export { recordRefunds } from './statements/record-refunds.ts';
export { type EventToSeed, type SectionToSeed, seedEvent } from './statements/seed-event.ts';
export {
  FAILING_REMEDIES,
  type FailingGroup,
  remedyOf,
  REPLAY,
  type ServiceStall,
  waitForReplay,
} from './statements/stuck-work.ts';
export { ContactRepository } from './tickets/contact-repository.ts';
export {
  type DueMail,
  type MailBackground,
  type MailOutcome,
  MailRepository,
  type MailRequest,
  type NewMail,
  type SettledMail,
  type StoredMail,
} from './tickets/mail-repository.ts';
export { refundMailsBetween } from './tickets/refund-mails.ts';
export { type StoredTicket, type TicketOrder, TicketRepository } from './tickets/ticket-repository.ts';
export { writeLedger } from './statements/write-ledger.ts';
export { sqlInRestore } from './migration-sql.ts';
export { repositoryOf } from './repository-of.ts';
export { databaseTime, isReplaying } from './statements/replaying.ts';
export { applyShopChanges } from './statements/shop-changes.ts';
export { inTransaction } from './transaction.ts';
export { Patience } from './patience.ts';
export { withStatementTimeout } from './statement-timeout.ts';
