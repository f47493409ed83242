/** Runs the checks of a user's own service after its sale, and joins their findings into a verdict. */
import { until } from '@seatlog/local-stack';
import type { Clock } from '@seatlog/runtime';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import { STATUS_TIMEOUT_MS } from '../buyers/driver-calls.ts';
import { type Checked, expectedLoss } from '../verdict/sale-verdict.ts';
import { askAgain } from './ask-again.ts';
import { type Findings, hadFault, RECOVERY_MS, type Service, type Watch } from './check.ts';
import { judgeDecisions, undecided } from './decisions.ts';
import { Groups } from './groups.ts';
import { holdCommit } from './held-commit.ts';
import { watchMoney } from './money.ts';
import { OrderLog } from './order-log.ts';
import { race } from './races.ts';
import { killsWorker, readAgain } from './read-again.ts';
import { resell } from './resale.ts';
import { checkResponses } from './responses.ts';
import { Results } from './results.ts';
import { type Rest, waitForRest } from './wait-for-rest.ts';

const STUCK: Findings = { unchecked: ['how the service handles further requests, because it had left work undone'] };

/** `stopPolling` ends the polling that keeps the orders of the sale up to date. */
export async function auditService(
  service: Service,
  clock: Pick<Clock, 'monotonic'>,
  stopPolling: () => void,
): Promise<Checked & { readonly observedUntil: number }> {
  const { sale, settings, settleMs, signal } = service;
  const [log, results, groups] = [new OrderLog(service), new Results(service), new Groups(service)];
  let isPolled = true;
  const decisions: Watch = () => (isPolled ? undecided(service) : {});
  // The groups come last, because the other work adds records for them.
  const watches = [decisions, log.watch, results.watch, watchMoney(service), groups.watch].map(
    (watch): Watch =>
      (earlier) =>
        until('the brokers and the provider respond', () => watch(earlier), { timeoutMs: RECOVERY_MS, signal }),
  );
  let rest: Rest | undefined;
  const untilRest = async (): Promise<Rest> => {
    await sale.sync();
    return (rest = await waitForRest(watches, { settleMs, signal, clock, earlier: rest }));
  };
  const first = await untilRest();
  const observedUntil = steadyNow();
  stopPolling();
  isPolled = false;
  // They are copies, so that the late response to an earlier poll changes nothing.
  sale.orders = sale.orders.map((order) => ({ ...order }));
  // Further requests would only delay the verdict on a service that has left work undone.
  const isStuck = first.findings.some(
    ({ open = [], violations = [] }) => open.length > 0 && (violations.length > 0 || expectedLoss(settings) === 'none'),
  );
  const found = [isStuck ? STUCK : await readAgain(service, () => untilRest().then(() => !groups.hasUnread))];
  const silenceMs = hadFault(service) ? RECOVERY_MS : STATUS_TIMEOUT_MS;
  await sale.readAll(sale.orders, 0, silenceMs);
  if (!isStuck) {
    for (const probe of [race, askAgain, resell, () => holdCommit(service, results)]) {
      found.push(await probe(service));
      await sale.sync();
    }
    await untilRest();
    // A later order must not have displaced an earlier one.
    const contested = new Set(sale.ownOrders.flatMap(({ seatIds }) => seatIds));
    await sale.readAll(
      sale.allOrders.filter(({ seatIds }) => seatIds.some((seatId) => contested.has(seatId))),
      0,
      silenceMs,
    );
  }
  const last = await untilRest();
  const checked = judgeDecisions(service, last, { seesLog: log.namesOrders, hasUnread: groups.hasUnread });
  const all = [checkResponses(service), ...last.findings, ...found, limitsOf(service)];
  return {
    ...checked,
    violations: [...checked.violations, ...all.flatMap(({ violations = [] }) => violations)],
    unchecked: all.flatMap(({ unchecked = [] }) => unchecked).flatMap((what) => (what ? `Not checked: ${what}.` : [])),
    observedUntil,
  };
}

/** What no check of this test can see. */
function limitsOf(service: Service): Findings {
  const { started, readBooks, resultsTopic } = service;
  const consumers = started ? 'consumers without a group' : 'other consumers';
  return {
    unchecked: [
      readBooks !== null &&
        'a record that the consumer of the payments reads twice, and requests that the provider has refused, such as a second capture of one payment',
      resultsTopic !== undefined &&
        `the sequence of the records in ${resultsTopic}, and anything in them but the order and its status`,
      resultsTopic !== undefined &&
        'a relay that skips a row of the outbox which commits after a later row. That shows only by chance, with several "workers" and a "work-per-seat"',
      resultsTopic !== undefined &&
        !killsWorker(service) &&
        'whether a decision and its row in the outbox share one transaction, in a test in which no fault killed a worker',
      `what the database holds, ${consumers}, a crash at any other moment, and a key that is reused for another order. The test sees an order only through status()`,
    ],
  };
}
