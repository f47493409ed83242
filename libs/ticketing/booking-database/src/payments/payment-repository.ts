import { repositoryOf } from '../connection/repository-of.ts';
import { readAgreedTime } from '../health/clocks.ts';
import { readShopIds } from '../health/token-secrets.ts';
import {
  closePayment,
  recheckChangedPayments,
  recheckPayment,
  recheckUnknownRefunds,
  repayPayment,
  retryPayment,
  retryRefundsOfEvent,
} from './edit-payments.ts';
import {
  claimPayments,
  postponePayment,
  renewClaims,
  savePayments,
  wakePayments,
  wakePaymentsOfOrders,
} from './payments.ts';
import { paymentBacklog, readEventMoney, readPayment, readPaymentsOfOrder } from './read-money.ts';
import { findOrphans, wakeUnsettledCurrentPayments, wakeUnsettledPayments } from './reconcile-payments.ts';
import { readStuckPayments } from './stuck-payments.ts';

/** What the provider has done with the money of each order, and what it still has to do. */
export class PaymentRepository extends repositoryOf({
  wakePayments,
  wakePaymentsOfOrders,
  recheckPayment,
  recheckUnknownRefunds,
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
  readShopIds,
  readAgreedTime,
  readPayment,
  readPaymentsOfOrder,
  readEventMoney,
  readStuckPayments,
  paymentBacklog,
}) {}
