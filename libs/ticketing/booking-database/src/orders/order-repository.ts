import {
  cancelEvent,
  cancelEventOfRefund,
  cancelOrders,
  findLiveOrders,
  findOrdersOfCancelledEvents,
} from '../cancellations/cancel-orders.ts';
import { pruneInbox, recordRefunds } from '../cancellations/record-refunds.ts';
import { repositoryOf } from '../connection/repository-of.ts';
import { findUnrecordedOrders, rejectLostOrders, requestMissingMails } from '../log-loss/after-log-loss.ts';
import { requestMissingRefunds } from '../log-loss/request-missing-refunds.ts';
import { readCancellation } from '../payments/read-money.ts';
import { auditEvent, findRecorded, findReservedEvents } from '../reports/audit-event.ts';
import { readSale } from '../reports/read-sale.ts';
import { applyReservationEvents } from './apply-reservation-events.ts';
import { findRecordedOrders, readOrder, readOrderStates } from './read-order.ts';
import { readOrderTimes } from './read-order-times.ts';
import { readSessionOrders } from './read-session-orders.ts';
import { findPendingOrders, rejectIncompleteOrders } from './reject-incomplete-orders.ts';
import { recordOutcomes, replayReservationEvents } from './replay-reservation-events.ts';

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
