/**
 * PostgreSQL schema, migrations and statements of the ticketing services. The database decides who gets a seat,
 * according to the rules in `@seatlog/booking`, and a partial unique index enforces the result.
 *
 * ```ts
 * const database = openDatabase({ url, applicationName: 'reservation-worker' });
 * const { decisions, seatUpdates } = await applyReservationEvents(database, batch, { now: Date.now() });
 * ```
 */
export { setsRevisions } from './expressions.ts';
export {
  CatalogueRepository,
  DeadLetterRepository,
  OrderRepository,
  OutboxRepository,
  PaymentRepository,
  StuckWorkRepository,
} from './repositories.ts';
export { checkDatabase, DatabaseRefusedError } from './check-database.ts';
export { type BookingDatabase, openDatabase } from './database.ts';
export { DatabaseBatches, TARGET_BATCH_MS } from './database-batches.ts';
export { SharedBatches } from './shared-batches.ts';
export { cancelEvent } from './statements/cancel-orders.ts';
export { orderColumns } from './statements/ledger-rows.ts';
export { Sweep } from './sweep.ts';
export {
  ConcurrentChangeError,
  DatabaseBehindError,
  isConflict,
  isDatabaseTimeout,
  isLockTimeout,
  isLostConnection,
  isOutage,
  isSlowStatement,
  isTransientDatabaseError,
  ReplayBlockedError,
  SLOW_STATEMENT,
} from './database-error.ts';
export { listenForOutbox, type OutboxListener } from './listen-for-outbox.ts';
export {
  fileOf,
  isOwnMigration,
  type Migration,
  MigrationError,
  OWN_FOLDER,
  readMigrations,
} from './migration-files.ts';
export { CurrentEvents } from './current-events.ts';
export {
  type EventWithHall,
  readAppliedFile,
  readHallSizes,
  readPackedHalls,
  repackHall,
} from './statements/packed-halls.ts';
export { PastEvents } from './past-events.ts';
export { type AcceptedOrder, readReservationHistory, type ReservationHistory } from './statements/after-log-loss.ts';
export type { EventOutcome } from '@seatlog/contracts';
export { applyReservationEvents } from './statements/apply-reservation-events.ts';
export type { EventAudit, ReservationRecord } from './statements/audit-event.ts';
export {
  compareSchedules,
  describeMove,
  type MovePlan,
  planMove,
  recordMove,
  type Schedule,
  scheduleOf,
} from './statements/event-moves.ts';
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
  findSeats,
  type LiveReservation,
  readCatalogueDigest,
  readEvent,
  readEvents,
  readHall,
  readLiveReservations,
  readLogo,
  readSeats,
  readStoredHall,
  type StoredLogo,
} from './statements/read-catalogue.ts';
export type { OrderState } from './statements/read-order.ts';
export { committedAt, type ReservationTimes } from './statements/read-order-times.ts';
export type { DeadLetter } from './statements/read-dead-letters.ts';
export type { PendingOrder, SaleRows, SeatSale } from './statements/read-sale.ts';
export { recordRefunds } from './statements/record-refunds.ts';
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
export { repositoryOf } from './repository-of.ts';
export { databaseTime, isReplaying } from './statements/replaying.ts';
export {
  announceEdition,
  applyShopChanges,
  EVENTS_LOCK,
  markFinished,
  SEATS_PER_STATEMENT,
} from './statements/shop-changes.ts';
export { type BookingTransaction, inTransaction } from './transaction.ts';
export { Patience } from './patience.ts';
export { withStatementTimeout } from './statement-timeout.ts';
