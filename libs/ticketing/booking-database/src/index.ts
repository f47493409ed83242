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
export { DatabaseBatches } from './database-batches.ts';
export { SharedBatches } from './shared-batches.ts';
export { Sweep } from './sweep.ts';
export { isConflict, isOutage, isSlowStatement, isTransientDatabaseError, SLOW_STATEMENT } from './database-error.ts';
export { GroupOffsets, listPartitions, type Offsets } from './group-offsets.ts';
export { summarizeEvent } from './event-changes.ts';
export { listenForOutbox, type OutboxListener } from './listen-for-outbox.ts';
export { migrate, type MigrationPlan, planMigrations } from './migrate.ts';
export { isOwnMigration, MigrationError, readMigrations } from './migration-files.ts';
export { describeObject, objectsAfter, selectObjects, type ShopObject, shopObjects } from './shop-objects.ts';
export { ACCESS_FAILURE } from './restore-access.ts';
export { sqlAfterRestore, sqlBeforeRestore } from './restore-script.ts';
export { CurrentEvents } from './current-events.ts';
export { type EventWithHall, readPackedHalls } from './statements/packed-halls.ts';
export { PastEvents } from './past-events.ts';
export { type ConsumerIdentity, databaseConsumers, servicesOf, workersOf } from './positions/consumers.ts';
export {
  correctedPositions,
  countDeleted,
  countRecords,
  type Gap,
  gapsToEnd,
  hasLostRecords,
  type Position,
  type TopicLog,
} from './positions/gaps.ts';
export { type LogLoss, PositionRepository } from './positions/position-repository.ts';
export { MESSAGE_ID_HEADER } from './positions/published-records.ts';
export { readGaps } from './positions/read-gaps.ts';
export { compareWithLog } from './positions/record-ids.ts';
export { gapsOf, WORKERS } from './positions/recovery-machine.ts';
export { findUndecodable, isDecodable, type Store } from './positions/parking.ts';
export { RestoreWatch, type Verdict } from './positions/restore-watch.ts';
export { skipMissingRecords } from './positions/skip-records.ts';
export { StoredPosition } from './positions/stored-position.ts';
export { databaseHandlerOptions, StoredPositions } from './positions/stored-positions.ts';
export {
  createTicketingTopics,
  DEFAULT_PARTITIONS,
  demoEvent,
  EventRefusedError,
  putEventsOnSale,
  putOnSale,
  ticketingTopics,
} from './provisioning.ts';
export { type AcceptedOrder, readReservationHistory, type ReservationHistory } from './statements/after-log-loss.ts';
export type { EventOutcome } from '@seatlog/contracts';
export { applyEventDefinitions } from './statements/apply-event-definitions.ts';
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
