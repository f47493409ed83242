/**
 * PostgreSQL schema, migrations and statements of the ticketing services. The database decides who gets a seat,
 * according to the rules in `@seatlog/booking`, and a partial unique index enforces the result.
 * A service calls a repository, whose methods are the statements in its folder. Each statement has its own documentation.
 *
 * ```ts
 * const database = openDatabase({ url, applicationName: 'reservation-worker' });
 * const { decisions, seatUpdates } = await applyReservationEvents(database, batch, { now: Date.now() });
 * ```
 */
export type { EventOutcome } from '@seatlog/contracts';
export { cancelEvent } from './cancellations/cancel-orders.ts';
export { CancellationRepository } from './cancellations/cancellation-repository.ts';
export { recordRefunds } from './cancellations/record-refunds.ts';
export { CatalogueRepository } from './catalogue/catalogue-repository.ts';
export { CurrentEvents } from './catalogue/current-events.ts';
export {
  compareSchedules,
  describeMove,
  type MovePlan,
  planMove,
  recordMove,
  type Schedule,
  scheduleOf,
} from './catalogue/event-moves.ts';
export {
  type EventWithHall,
  readAppliedFile,
  readHallSizes,
  readPackedHalls,
  repackHall,
} from './catalogue/packed-halls.ts';
export { PastEvents } from './catalogue/past-events.ts';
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
} from './catalogue/read-catalogue.ts';
export { checkDatabase, DatabaseRefusedError } from './connection/check-database.ts';
export { isMarkedPublic, PublicDatabaseError, setPublicMark } from './connection/public-mark.ts';
export { DatabaseBatches, TARGET_BATCH_MS } from './connection/database-batches.ts';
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
} from './connection/database-error.ts';
export { type BookingDatabase, openDatabase } from './connection/database.ts';
export { anyOf, databaseNow, setsRevisions } from './connection/expressions.ts';
export { Patience } from './connection/patience.ts';
export { databaseTime, isReplaying, refuseDuringReplay } from './connection/replaying.ts';
export { repositoryOf } from './connection/repository-of.ts';
export { SharedBatches } from './connection/shared-batches.ts';
export { withStatementTimeout } from './connection/statement-timeout.ts';
export { Sweep } from './connection/sweep.ts';
export { type BookingTransaction, inTransaction, isTransaction } from './connection/transaction.ts';
export { DeadLetterRepository } from './dead-letters/dead-letter-repository.ts';
export { parkedKeyOf } from './dead-letters/parked-records.ts';
export type { DeadLetter } from './dead-letters/read-dead-letters.ts';
export { isDiskFull } from './health/is-disk-full.ts';
export { StuckWorkRepository } from './health/stuck-work-repository.ts';
export {
  FAILING_REMEDIES,
  type FailingGroup,
  remedyOf,
  REPLAY,
  type ServiceStall,
  waitForReplay,
} from './health/stuck-work.ts';
export { type AcceptedOrder, readReservationHistory, type ReservationHistory } from './log-loss/after-log-loss.ts';
export { LogLossRepository } from './log-loss/log-loss-repository.ts';
export {
  fileOf,
  isOwnMigration,
  type Migration,
  MigrationError,
  OWN_FOLDER,
  readMigrations,
} from './migration-files.ts';
export { type AppliedEvents, applyReservationEvents, decideAndWrite } from './orders/apply-reservation-events.ts';
export { orderColumns } from './orders/ledger-rows.ts';
export { lockLedger } from './orders/lock-ledger.ts';
export { OrderRepository } from './orders/order-repository.ts';
export { committedAt, type ReservationTimes } from './orders/read-order-times.ts';
export type { OrderState, ReservationRecord } from './orders/read-order.ts';
export { listenForOutbox, type OutboxListener } from './outbox/listen-for-outbox.ts';
export { OutboxRepository } from './outbox/outbox-repository.ts';
export { claimOutbox, deleteFromOutbox, type OutboxMessage } from './outbox/outbox.ts';
export {
  announceEdition,
  applyShopChanges,
  EVENTS_LOCK,
  markFinished,
  SEATS_PER_STATEMENT,
} from './outbox/shop-changes.ts';
export { PaymentRepository } from './payments/payment-repository.ts';
export type { ClaimedPayment, DuePayment, SettledPayment } from './payments/payments.ts';
export type { CancellationProgress, StoredPayment } from './payments/read-money.ts';
export type { Orphan } from './payments/reconcile-payments.ts';
export type { EventAudit } from './reports/audit-event.ts';
export type { PendingOrder, SaleRows, SeatSale } from './reports/read-sale.ts';
export { ReportRepository } from './reports/report-repository.ts';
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
export type { StoredTicket, TicketOrder } from './tickets/ticket-order.ts';
export { TicketRepository } from './tickets/ticket-repository.ts';
