/** Audits a sale in PostgreSQL, Redis and the log. */
import { type AuditFacts, checkRedis, collectLocks, collectWhenIdle, type JournalEntry } from '@seatlog/audit';
import { reservationEvents } from '@seatlog/booking';
import type { ServiceEndpoints } from '@seatlog/ticketing-stack';
import { errorMessage, systemSleep } from '@seatlog/runtime';
import type { Settings } from '../../run/plan/settings.ts';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { connectTo } from '../shop/order-log.ts';
import { PAYMENT_UNDECIDED } from '../outcomes/failures.ts';
import { type Checked, saleVerdict } from './sale-verdict.ts';

/** The booking API reconciles the seat lock with the database every 30 s. */
const RECONCILIATION_TIMEOUT_MS = 60_000;
const LOCK_POLL_INTERVAL_MS = 2000;
const SHORT_WAIT_MS = 3000;
/** The booking API searches for a payment for 90 s. */
const LATE_ORDERS_MS = 120_000;

/** The stores of a shop that the lab has not started. */
export interface Stores {
  readonly endpoints: ServiceEndpoints;
  /** Runs the audit while no other simulated buyer orders. */
  readonly quietly?: <Result>(audit: () => Promise<Result>) => Promise<Result>;
}

interface AuditedSale {
  readonly journal: readonly JournalEntry[];
  readonly load: Pick<LoadResult, 'failures'>;
  readonly settings: Settings;
  readonly signal: AbortSignal;
}

/** Waits up to `waitMs` until the shop is idle. It seems so until its workers have noticed that the log has lost records. */
export async function collectFacts(
  endpoints: ServiceEndpoints,
  { journal, load, settings, signal }: AuditedSale,
  waitMs: number | undefined,
): Promise<AuditFacts> {
  const collect = () => collectWhenIdle(endpoints, journal, waitMs);
  const expectsLateOrders = PAYMENT_UNDECIDED in load.failures;
  const collected = await (expectsLateOrders ? withoutLateOrders(endpoints.brokers, collect, signal) : collect());
  let { facts } = collected;
  if (!collected.isIdle || settings.guards !== 'all') return facts;
  // A reconciliation that overlaps a cancellation can leave the seat sold in Redis. The next one must free it.
  const deadline = performance.now() + RECONCILIATION_TIMEOUT_MS;
  while (checkRedis(facts).length > 0 && performance.now() < deadline) {
    await systemSleep(LOCK_POLL_INTERVAL_MS, signal);
    facts = { ...facts, locks: await collectLocks(endpoints.redisUrl, facts.database.seatIds) };
  }
  return facts;
}

/**
 * The stores are read one after the other, so they disagree about an order that arrives in between. If the shop may still
 * accept orders of buyers who have left, `collect` is therefore repeated until none has arrived while it ran.
 */
async function withoutLateOrders<Facts>(
  brokers: string,
  collect: () => Promise<Facts>,
  signal: AbortSignal,
): Promise<Facts> {
  await using client = connectTo(brokers);
  const readEnds = async (): Promise<string> => (await readEndOffsets(client, reservationEvents.name)).join();
  const deadline = performance.now() + LATE_ORDERS_MS;
  for (;;) {
    const before = await readEnds();
    const facts = await collect();
    if (signal.aborted || performance.now() > deadline || (await readEnds()) === before) return facts;
  }
}

/**
 * Adds the audit to the check from outside. The audit sees the log, so it says whether the orders that were not
 * confirmed are lost or waiting. Stores that cannot be read fail the check, but do not hide the result from outside.
 */
export async function withFullAudit(
  outside: Checked,
  stores: Stores | undefined,
  sale: AuditedSale,
  settleMs: number,
): Promise<Checked> {
  if (stores === undefined) return outside;
  const { endpoints, quietly = (audit) => audit() } = stores;
  const notConfirmed = outside.unfinished?.notConfirmed ?? 0;
  // The check from outside has already waited for the orders that are not confirmed.
  const waitMs = notConfirmed > 0 ? Math.min(settleMs, SHORT_WAIT_MS) : settleMs;
  try {
    const audited = saleVerdict(await quietly(() => collectFacts(endpoints, sale, waitMs)), sale.settings);
    const { lost, oversold } = outside.verdict;
    if (lost !== undefined && lost.examined > notConfirmed && (audited.verdict.lost?.found ?? 0) >= lost.examined)
      throw new Error('they contain none of the orders, so they belong to another shop');
    // Stores can hide from an audit what buyers were shown.
    const seen = oversold && (oversold.found ?? 0) > (audited.verdict.oversold?.found ?? 0) ? { oversold } : {};
    // The sentence about the orders that were not confirmed is the first.
    const violations = [...outside.violations.slice(notConfirmed > 0 ? 1 : 0), ...audited.violations];
    const figures = { ...outside.figures, ...audited.figures };
    return { ...audited, verdict: { ...audited.verdict, ...seen }, violations, figures };
  } catch (error) {
    sale.signal.throwIfAborted();
    const problem = `The stores cannot be audited: ${errorMessage(error)}. Use --check outside to leave them out.`;
    return { ...outside, violations: [...outside.violations, problem] };
  }
}
