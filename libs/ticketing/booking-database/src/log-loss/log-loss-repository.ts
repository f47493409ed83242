import { repositoryOf } from '../connection/repository-of.ts';
import { findUnrecordedOrders, rejectLostOrders, requestMissingMails } from './after-log-loss.ts';
import { requestMissingRefunds } from './request-missing-refunds.ts';

const logLossStatements = {
  findUnrecordedOrders,
  rejectLostOrders,
  requestMissingMails,
  requestMissingRefunds,
};

/** Repairs after the brokers have lost records. */
export class LogLossRepository extends repositoryOf(logLossStatements) {}
