/** The shards of a test with a driver. Each has seats of its own, so it can audit its buyers without the other shards. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Attempt } from '../../run/run-folder/attempt.ts';
import { jsonLines } from '../../run/run-folder/run-folder.ts';
import { sum } from '../../run/statistics/sum.ts';
import { MAX_EXAMPLES, type Outcome, verdictNames } from '../../run/verdict.ts';
import type { Decision, OrderTimes } from '../outcomes/confirmations.ts';
import { addNumbers } from './measure-load.ts';
import type { Aftermath } from './sale-trial.ts';
import { ORDERS_FILE } from './target-trial.ts';

export interface AuditedOrder extends OrderTimes {
  readonly decision?: Decision | undefined;
  readonly isLost?: boolean | undefined;
}

export function writeAuditedOrders(folder: string, orders: readonly OrderTimes[], aftermath: Aftermath): void {
  const audited = orders.map(
    (order): AuditedOrder => ({
      ...order,
      decision: aftermath.decisions.get(order.orderId),
      isLost: aftermath.lostOrderIds?.has(order.orderId),
    }),
  );
  writeFileSync(join(folder, ORDERS_FILE), jsonLines(audited), { mode: 0o600 });
}

/** Adds up the audits of the shards. */
export function joinAudits(
  attempts: readonly Attempt[],
  orders: readonly AuditedOrder[],
): Omit<Aftermath, 'observedUntil'> {
  const outcomes = verdictNames.map((name) => [name, attempts.flatMap(({ verdict }) => verdict[name] ?? [])] as const);
  return {
    check: 'outside',
    decisions: new Map(orders.flatMap(({ orderId, decision }) => (decision ? [[orderId, decision]] : []))),
    lostOrderIds: new Set(orders.filter(({ isLost }) => isLost).map(({ orderId }) => orderId)),
    verdict: Object.fromEntries(outcomes.flatMap(([name, all]) => (all.length > 0 ? [[name, addOutcomes(all)]] : []))),
    violations: attempts.flatMap(({ violations }) => violations),
    unchecked: [
      ...new Set(attempts.flatMap(({ unchecked = [] }) => unchecked)),
      'Not checked: buyers of different shards who compete for a seat.',
    ],
    unfinished: { waiting: null, notConfirmed: sum(attempts.map(({ unfinished }) => unfinished?.notConfirmed ?? 0)) },
    figures: addNumbers(
      ...attempts.map(({ figures: { seatsSold = 0, lateRejections = 0 } }) => ({ seatsSold, lateRejections })),
    ),
  };
}

/** A shard that could not count leaves the total unknown, unless another shard has found damage. */
function addOutcomes(all: readonly Outcome[]): Outcome {
  const found = sum(all.map((one) => one.found ?? 0));
  return {
    found: found === 0 && all.some((one) => one.found === null) ? null : found,
    examined: sum(all.map(({ examined }) => examined)),
    expected: all[0]?.expected ?? 'none',
    examples: all.flatMap(({ examples }) => examples).slice(0, MAX_EXAMPLES),
  };
}
