import { expect, it } from 'vitest';
import { audit } from './audit.ts';
import { lastingViolations, type Reading } from './lasting-violations.ts';
import { factsOf } from './testing/sale.ts';
import { type Violation, violation } from './violation.ts';

/** The workers are five records behind. */
function reading(nextOffset: number, ...others: readonly Violation[]): Reading {
  const lags = [{ group: 'db-writer', topic: 'reservation-events', partition: 0, lag: 5, nextOffset }];
  const report = audit({ ...factsOf({ seatCount: 1, actions: [], turns: [] }), lags });
  return { lags, report: { ...report, violations: [...report.violations, ...others] } };
}

const waiting = (orderId: string): Violation => violation('order-waiting', '', [orderId]);

it('ignores orders and records that were only on their way', () => {
  expect(lastingViolations(reading(0, waiting('a')), reading(5, waiting('b')))).toEqual([]);
});

it('keeps a violation that stays, also under another rule, and a group that has not caught up', () => {
  const diverged = violation('log-diverged', '', []);
  const later = reading(4, violation('accepted-lost', '', ['a', 'seat']), diverged, waiting('b'));
  const lasting = lastingViolations(reading(0, waiting('a'), diverged), later);
  expect(lasting.map(({ rule }) => rule)).toEqual(['lag', 'accepted-lost', 'log-diverged']);
});
