/**
 * Methods that `OrderRepository` has only for forks. Each generated consumer imports that class, and may call them.
 * New code uses the repositories from which they come.
 */
import { cancellationStatements } from './cancellations/cancellation-repository.ts';
import { logLossStatements } from './log-loss/log-loss-repository.ts';
import { reportStatements } from './reports/report-repository.ts';

export const formerOrderStatements = {
  /** @deprecated Use `CancellationRepository`. */
  cancelOrders: cancellationStatements.cancelOrders,
  /** @deprecated Use `CancellationRepository`. */
  cancelEvent: cancellationStatements.cancelEvent,
  /** @deprecated Use `CancellationRepository`. */
  cancelEventOfRefund: cancellationStatements.cancelEventOfRefund,
  /** @deprecated Use `CancellationRepository`. */
  findLiveOrders: cancellationStatements.findLiveOrders,
  /** @deprecated Use `CancellationRepository`. */
  findOrdersOfCancelledEvents: cancellationStatements.findOrdersOfCancelledEvents,
  /** @deprecated Use `CancellationRepository`. */
  readCancellation: cancellationStatements.readCancellation,
  /** @deprecated Use `CancellationRepository`. */
  recordRefunds: cancellationStatements.recordRefunds,
  /** @deprecated Use `CancellationRepository`. */
  pruneInbox: cancellationStatements.pruneInbox,
  /** @deprecated Use `LogLossRepository`. */
  findUnrecordedOrders: logLossStatements.findUnrecordedOrders,
  /** @deprecated Use `LogLossRepository`. */
  rejectLostOrders: logLossStatements.rejectLostOrders,
  /** @deprecated Use `LogLossRepository`. */
  requestMissingMails: logLossStatements.requestMissingMails,
  /** @deprecated Use `LogLossRepository`. */
  requestMissingRefunds: logLossStatements.requestMissingRefunds,
  /** @deprecated Use `ReportRepository`. */
  readSale: reportStatements.readSale,
  /** @deprecated Use `ReportRepository`. */
  auditEvent: reportStatements.auditEvent,
  /** @deprecated Use `ReportRepository`. */
  findReservedEvents: reportStatements.findReservedEvents,
};
