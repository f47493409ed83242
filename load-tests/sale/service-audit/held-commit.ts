/**
 * The dual write: a worker that publishes its decision itself, instead of writing it to an outbox. A fault seldom falls
 * between the commit and the record, so this check holds the commit of one order in PostgreSQL. A record in that time was
 * published before the commit. If the test kills a worker, the workers also die at that moment. A worker that publishes after
 * its commit then leaves a decision without a record, which the check of the results finds.
 */
import { until } from '@seatlog/local-stack';
import { systemSleep } from '@seatlog/runtime';
import { holdCommits } from '../faults/hold-commits.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import { nameOf } from '../verdict/outside-check.ts';
import { type Findings, RECOVERY_MS, type Service } from './check.ts';
import { killsWorker } from './read-again.ts';
import type { Results } from './results.ts';

/** For the response, and then for the worker's commit. It is shorter than the shortest session of a consumer. */
const STEP_MS = 4000;
/** A producer may linger before it sends. */
const LINGER_MS = 500;

const SKIPPED: Findings = {
  unchecked: [
    'whether a result is published before its commit. That needs a free seat, and a "worker" that stores the decision in PostgreSQL after the API has responded',
  ],
};

export async function holdCommit(service: Service, results: Results): Promise<Findings> {
  const { sale, started, resultsTopic, signal } = service;
  if (resultsTopic === undefined) return {};
  const seats = sale.takeFreeSeats(1);
  if (!started?.workers.length || seats.length === 0) return SKIPPED;
  const { workers, databaseUrl } = started;
  for (const worker of workers) worker.pause();
  const placing = sale.place(sale.newPurchase(seats));
  let findings = SKIPPED;
  try {
    const order = (await Promise.race([placing, systemSleep(STEP_MS, signal)]))?.order;
    if (order) findings = await decideWhileHeld(service, results, order, workers, databaseUrl);
  } finally {
    for (const worker of workers) {
      worker.resume();
      worker.start();
    }
  }
  // The workers may first have to wait for the end of their old sessions.
  const undecided = await sale.decide([await placing], 'while PostgreSQL held its commits', RECOVERY_MS);
  return { ...findings, violations: [...(findings.violations ?? []), ...undecided] };
}

async function decideWhileHeld(
  service: Service,
  results: Results,
  order: SeenOrder,
  workers: NonNullable<Service['started']>['workers'],
  databaseUrl: string,
): Promise<Findings> {
  const { sale, settings, resultsTopic, signal } = service;
  await sale.sync();
  await using held = await holdCommits(databaseUrl, signal);
  const others = await held.count();
  for (const worker of workers) worker.resume();
  const limits = { timeoutMs: STEP_MS + settings['work-per-seat'], intervalMs: 100, signal };
  if (!(await until('a worker commits', async () => (await held.count()) > others, limits).catch(() => false)))
    return SKIPPED;
  await systemSleep(LINGER_MS, signal);
  const record = (await results.read()).find(
    ({ buyers, statuses }) => buyers.includes(order.userId) && statuses.length > 0,
  );
  // A service that does not wait for its commits has really stored the decision.
  if (record) await sale.refresh([order], 0);
  const isEarly = record && order.problem === undefined && order.status === 'PENDING';
  if (killsWorker(service)) await Promise.all(workers.map((worker) => worker.kill()));
  if (!isEarly) return {};
  const example = `${nameOf(order)} was pending while PostgreSQL held its commit, but ${record.place} already said "${record.statuses[0]}"`;
  return { violations: [`The service publishes to ${resultsTopic} before it commits. For example: ${example}.`] };
}
