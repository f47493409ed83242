/** The services' access to the database, by subject. Each method is a function in `statements/`, which documents it. */
import {
  cancelEvent,
  cancelEventOfRefund,
  cancelOrders,
  findLiveOrders,
  findOrdersOfCancelledEvents,
} from './cancellations/cancel-orders.ts';
import { pruneInbox, recordRefunds } from './cancellations/record-refunds.ts';
import { readPackedHalls } from './catalogue/packed-halls.ts';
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
} from './catalogue/read-catalogue.ts';
import { readSeatStates } from './catalogue/read-seat-states.ts';
import { repositoryOf } from './connection/repository-of.ts';
import { discardForeignRecords, planForeignRecords, resolveDeadLetters } from './dead-letters/dead-letters.ts';
import { hasParkedRecords, isAnyKeyParked, parkedKeys, parkRecords } from './dead-letters/parked-records.ts';
import { readDeadLetterPages, readDeadLetters, summarizeDeadLetters } from './dead-letters/read-dead-letters.ts';
import { correctFutureTimes, readAgreedTime, readDatabaseTime } from './health/clocks.ts';
import { isDiskFull } from './health/is-disk-full.ts';
import { announceStalls, readFailing, readStalls, readWrongClocks } from './health/stuck-work.ts';
import { announceSecrets, findOtherSecrets, takeRetiredSecrets } from './health/token-secrets.ts';
import { findUnrecordedOrders, rejectLostOrders, requestMissingMails } from './log-loss/after-log-loss.ts';
import { requestMissingRefunds } from './log-loss/request-missing-refunds.ts';
import { applyReservationEvents } from './orders/apply-reservation-events.ts';
import { findRecordedOrders, readOrder, readOrderStates } from './orders/read-order.ts';
import { readOrderTimes } from './orders/read-order-times.ts';
import { readSessionOrders } from './orders/read-session-orders.ts';
import { findPendingOrders, rejectIncompleteOrders } from './orders/reject-incomplete-orders.ts';
import { recordOutcomes, replayReservationEvents } from './orders/replay-reservation-events.ts';
import {
  allowForAppendTime,
  claimOutbox,
  deleteFromOutbox,
  isOutboxEmpty,
  outboxBacklog,
  postponeOutbox,
  unexplainedBacklog,
} from './outbox/outbox.ts';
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
} from './payments/payments.ts';
import {
  paymentBacklog,
  readCancellation,
  readEventMoney,
  readPayment,
  readPaymentsOfOrder,
} from './payments/read-money.ts';
import { findOrphans, wakeUnsettledCurrentPayments, wakeUnsettledPayments } from './payments/reconcile-payments.ts';
import { readStuckPayments } from './payments/stuck-payments.ts';
import { auditEvent, findRecorded, findReservedEvents } from './reports/audit-event.ts';
import { readSale } from './reports/read-sale.ts';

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
