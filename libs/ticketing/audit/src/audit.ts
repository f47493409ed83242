/**
 * Audits a sale from the collected facts. Pure. Expects an idle system; otherwise requests in progress are reported as
 * violations.
 */
import { isLive } from '@seatlog/booking';
import { checkAcceptance } from './checks/acceptance.ts';
import { checkLeftovers } from './checks/leftovers.ts';
import { checkLogOrder } from './checks/log-order.ts';
import { checkLostOrders } from './checks/lost-orders.ts';
import { checkMoney, type MoneyFigures, moneyFigures, moneyWarnings } from './checks/money.ts';
import { checkOrders } from './checks/orders.ts';
import { checkPayments } from './checks/payments.ts';
import { checkRedis } from './checks/redis.ts';
import { checkRefunds } from './checks/refunds.ts';
import { checkRejections } from './checks/rejections.ts';
import { checkSeats } from './checks/seats.ts';
import { checkWaitingRoom } from './checks/waiting-room.ts';
import type { AuditFacts } from './facts.ts';
import type { Rule, Violation } from './violation.ts';

export interface AuditFigures {
  readonly confirmed: number;
  readonly rejected: number;
  readonly cancelled: number;
  readonly refunded: number;
  readonly seats: number;
  readonly orders: number;
  readonly events: number;
}

export interface AuditReport {
  readonly ok: boolean;
  readonly figures: AuditFigures;
  readonly money: readonly MoneyFigures[];
  /** What could not be checked, and money that has moved without a fault of the shop. */
  readonly warnings: readonly string[];
  readonly violations: readonly Violation[];
}

const checks = [
  checkSeats,
  checkAcceptance,
  checkLostOrders,
  checkOrders,
  checkLogOrder,
  checkRejections,
  checkRefunds,
  checkPayments,
  checkMoney,
  checkLeftovers,
  checkRedis,
  checkWaitingRoom,
] as const;

export function audit(facts: AuditFacts): AuditReport {
  const violations = checks.flatMap((check) => check(facts));
  const unchecked = (facts.provider?.notAsked ?? []).map((name) => {
    const [provider, variable] =
      name === 'stripe' ? ['Stripe', 'STRIPE_SECRET_KEY'] : ['the simulated provider', 'PAYMENT_SIMULATOR_URL'];
    return `The payments at ${provider} were not checked. Set ${variable}.`;
  });
  const lostAt = facts.database.logLosses?.at(-1)?.noticedAt.toISOString();
  if (lostAt !== undefined)
    unchecked.push(`The log lacks records from before ${lostAt}, so those orders were not compared with it.`);
  const warnings = [...unchecked, ...moneyWarnings(facts)];
  return { ok: violations.length === 0, figures: figuresOf(facts), money: moneyFigures(facts), warnings, violations };
}

export function countViolations(report: AuditReport, ...rules: readonly Rule[]): number {
  return report.violations.filter((found) => rules.includes(found.rule)).length;
}

function figuresOf({ database, log }: AuditFacts): AuditFigures {
  const count = (status: string): number => database.reservations.filter((row) => row.status === status).length;
  return {
    confirmed: database.reservations.filter(isLive).length,
    rejected: count('REJECTED'),
    cancelled: count('CANCELLED'),
    refunded: database.refunds.length,
    seats: database.seatIds.length,
    orders: database.orders.length,
    events: log.reservationEvents.length,
  };
}
