import { repositoryOf } from '../connection/repository-of.ts';
import { readCancellation } from '../payments/read-money.ts';
import {
  cancelEvent,
  cancelEventOfRefund,
  cancelOrders,
  findLiveOrders,
  findOrdersOfCancelledEvents,
} from './cancel-orders.ts';
import { pruneInbox, recordRefunds } from './record-refunds.ts';

const cancellationStatements = {
  cancelOrders,
  cancelEvent,
  cancelEventOfRefund,
  findLiveOrders,
  findOrdersOfCancelledEvents,
  readCancellation,
  recordRefunds,
  pruneInbox,
};

/** Orders and events that the shop cancels, and the refunds of seats that have ended. */
export class CancellationRepository extends repositoryOf(cancellationStatements) {}
