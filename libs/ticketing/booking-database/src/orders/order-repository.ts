import { repositoryOf } from '../connection/repository-of.ts';
import { applyReservationEvents } from './apply-reservation-events.ts';
import { findRecorded, findRecordedOrders, readOrder, readOrderStates } from './read-order.ts';
import { readOrderTimes } from './read-order-times.ts';
import { readSessionOrders } from './read-session-orders.ts';
import { findPendingOrders, rejectIncompleteOrders } from './reject-incomplete-orders.ts';
import { recordOutcomes, replayReservationEvents } from './replay-reservation-events.ts';

/** Orders and their seats, as the workers decide them. */
export class OrderRepository extends repositoryOf({
  applyReservationEvents,
  replayReservationEvents,
  readSessionOrders,
  findPendingOrders,
  rejectIncompleteOrders,
  readOrder,
  readOrderStates,
  findRecordedOrders,
  readOrderTimes,
  recordOutcomes,
  findRecorded,
}) {}
