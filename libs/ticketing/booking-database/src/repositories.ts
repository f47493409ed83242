/** The services' access to the database, by subject. Each method is a function in `statements/`, which documents it. */
import { repositoryOf } from './repository-of.ts';
import { findUnrecordedOrders, rejectLostOrders, requestMissingMails } from './statements/after-log-loss.ts';
import { applyReservationEvents } from './statements/apply-reservation-events.ts';
import { auditEvent, findRecorded, findReservedEvents } from './statements/audit-event.ts';
import {
  cancelEvent,
  cancelEventOfRefund,
  cancelOrders,
  findLiveOrders,
  findOrdersOfCancelledEvents,
} from './statements/cancel-orders.ts';
import { correctFutureTimes, readAgreedTime, readDatabaseTime } from './statements/clocks.ts';
import { discardForeignRecords, planForeignRecords, resolveDeadLetters } from './statements/dead-letters.ts';
import { isDiskFull } from './statements/is-disk-full.ts';
import {
  allowForAppendTime,
  claimOutbox,
  deleteFromOutbox,
  isOutboxEmpty,
  outboxBacklog,
  postponeOutbox,
  unexplainedBacklog,
} from './statements/outbox.ts';
import { readPackedHalls } from './statements/packed-halls.ts';
import { hasParkedRecords, isAnyKeyParked, parkedKeys, parkRecords } from './statements/parked-records.ts';
import {
  claimPayments,
  closePayment,
  postponePayment,
  recheckChangedPayments,
  recheckPayment,
  renewClaims,
  repayPayment,
  retryPayment,
  retryRefundsOfEvent,
  savePayments,
  wakePayments,
  wakePaymentsOfOrders,
} from './statements/payments.ts';
import {
  findEventsWithSales,
  findSeats,
  readCatalogueDigest,
  readEvent,
  readEvents,
  readHall,
  readLiveReservations,
  readLogo,
  readReservationStatuses,
  readReservedSeats,
  readSeats,
} from './statements/read-catalogue.ts';
import { readDeadLetterPages, readDeadLetters, summarizeDeadLetters } from './statements/read-dead-letters.ts';
import {
  paymentBacklog,
  readCancellation,
  readEventMoney,
  readPayment,
  readPaymentsOfOrder,
} from './statements/read-money.ts';
import { findRecordedOrders, readOrder, readOrderStates } from './statements/read-order.ts';
import { readOrderTimes } from './statements/read-order-times.ts';
import { readSale } from './statements/read-sale.ts';
import { readSeatStates } from './statements/read-seat-states.ts';
import { readSessionOrders } from './statements/read-session-orders.ts';
import { findOrphans, wakeUnsettledCurrentPayments, wakeUnsettledPayments } from './statements/reconcile-payments.ts';
import { pruneInbox, recordRefunds } from './statements/record-refunds.ts';
import { findPendingOrders, rejectIncompleteOrders } from './statements/reject-incomplete-orders.ts';
import { recordOutcomes, replayReservationEvents } from './statements/replay-reservation-events.ts';
import { requestMissingRefunds } from './statements/request-missing-refunds.ts';
import { readStuckPayments } from './statements/stuck-payments.ts';
import { announceStalls, readFailing, readStalls, readWrongClocks } from './statements/stuck-work.ts';
import { announceSecrets, findOtherSecrets, takeRetiredSecrets } from './statements/token-secrets.ts';

/** Orders and their seats, from the decision to the cancellation. */
export class OrderRepository extends repositoryOf({
  applyReservationEvents,
  replayReservationEvents,
  readSessionOrders,
  findPendingOrders,
  rejectIncompleteOrders,
  findUnrecordedOrders,
  rejectLostOrders,
  requestMissingMails,
  readOrder,
  readOrderStates,
  findRecordedOrders,
  findLiveOrders,
  readOrderTimes,
  recordRefunds,
  pruneInbox,
  recordOutcomes,
  requestMissingRefunds,
  cancelOrders,
  cancelEvent,
  cancelEventOfRefund,
  findOrdersOfCancelledEvents,
  readCancellation,
  readSale,
  auditEvent,
  findReservedEvents,
  findRecorded,
}) {}

/** Events, their halls, and the state of their seats. */
export class CatalogueRepository extends repositoryOf({
  readCatalogueDigest,
  readEvents,
  readEvent,
  readHall,
  readPackedHalls,
  readLogo,
  findSeats,
  readSeats,
  findEventsWithSales,
  readReservedSeats,
  readLiveReservations,
  readReservationStatuses,
  readSeatStates,
  readAgreedTime,
}) {}

/** Messages that wait for the relay. */
export class OutboxRepository extends repositoryOf({
  allowForAppendTime,
  claimOutbox,
  deleteFromOutbox,
  postponeOutbox,
  isOutboxEmpty,
  outboxBacklog,
  unexplainedBacklog,
}) {}

/** What the provider has done with the money of each order, and what it still has to do. */
export class PaymentRepository extends repositoryOf({
  wakePayments,
  wakePaymentsOfOrders,
  recheckPayment,
  recheckChangedPayments,
  retryPayment,
  retryRefundsOfEvent,
  repayPayment,
  closePayment,
  claimPayments,
  renewClaims,
  savePayments,
  postponePayment,
  wakeUnsettledPayments,
  wakeUnsettledCurrentPayments,
  findOrphans,
  readAgreedTime,
  readPayment,
  readPaymentsOfOrder,
  readEventMoney,
  readStuckPayments,
  paymentBacklog,
}) {}

/** Records that cannot be processed, and those with the same key behind them. */
export class DeadLetterRepository extends repositoryOf({
  parkRecords,
  hasParkedRecords,
  isAnyKeyParked,
  parkedKeys,
  readDeadLetters,
  readDeadLetterPages,
  summarizeDeadLetters,
  resolveDeadLetters,
  planForeignRecords,
  discardForeignRecords,
}) {}

/** The token secrets that the services use. */
export class SecretRepository extends repositoryOf({ announceSecrets, findOtherSecrets, takeRetiredSecrets }) {}

/** Loops that have stalled, items that keep failing, and wrong clocks. */
export class StuckWorkRepository extends repositoryOf({
  announceStalls,
  readStalls,
  readFailing,
  readDatabaseTime,
  readWrongClocks,
  correctFutureTimes,
}) {}

export class DiskRepository extends repositoryOf({ isDiskFull }) {}
