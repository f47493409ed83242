/** Audits a sale in PostgreSQL, Redis and the log. */
import {
  type AuditFacts,
  checkRedis,
  collectFacts,
  collectLocks,
  type JournalEntry,
  waitUntilIdle,
} from '@seatlog/audit';
import type { ServiceEndpoints } from '@seatlog/local-stack';
import { errorMessage, systemSleep } from '@seatlog/runtime';
import type { Settings } from '../../engine/plan/settings.ts';
import type { Measurement } from '../../engine/run-folder/attempt.ts';
import { saleVerdict } from './sale-verdict.ts';

/** The booking API reconciles the seat lock with the database every 30 s. */
const RECONCILIATION_TIMEOUT_MS = 60_000;
const LOCK_POLL_INTERVAL_MS = 2000;

/** The stores of a shop that the lab has not started. */
export interface Stores {
  readonly endpoints: ServiceEndpoints;
  /** Runs the audit while no other simulated buyer orders. */
  readonly quietly?: <Result>(audit: () => Promise<Result>) => Promise<Result>;
}

type Checked = Pick<Measurement, 'verdict' | 'violations' | 'check'>;

/** A reconciliation that overlaps a cancellation can leave the seat sold in Redis. The next one must free it. */
export async function afterReconciliation(
  facts: AuditFacts,
  redisUrl: string,
  signal: AbortSignal,
): Promise<AuditFacts> {
  const deadline = performance.now() + RECONCILIATION_TIMEOUT_MS;
  let current = facts;
  while (checkRedis(current).length > 0 && performance.now() < deadline) {
    await systemSleep(LOCK_POLL_INTERVAL_MS, signal);
    current = { ...facts, locks: await collectLocks(redisUrl, facts.database.seatIds) };
  }
  return current;
}

/** Adds the audit to the check from outside. Stores that cannot be read fail the check, but do not hide its result. */
export async function withFullAudit(
  outside: Checked,
  { endpoints, quietly = (audit) => audit() }: Stores,
  sale: { journal: readonly JournalEntry[]; settings: Settings; settleMs: number; signal: AbortSignal },
): Promise<Checked> {
  const { journal, settings, settleMs, signal } = sale;
  try {
    const facts = await quietly(async () => {
      await waitUntilIdle(endpoints, settleMs);
      return afterReconciliation(await collectFacts(endpoints, journal), endpoints.redisUrl, signal);
    });
    const { verdict, violations } = saleVerdict(facts, settings);
    const { lost, oversold } = outside.verdict;
    if (lost?.found === 0 && lost.examined > 0 && (verdict.lost?.found ?? 0) >= lost.examined)
      throw new Error('they contain none of the orders, so they belong to another shop');
    // Stores can hide from an audit what buyers were shown.
    const seen = Object.entries({ lost, oversold }).filter(
      ([name, outcome]) => (outcome?.found ?? 0) > (verdict[name as 'lost']?.found ?? 0),
    );
    const all = [...outside.violations, ...violations];
    return { verdict: { ...verdict, ...Object.fromEntries(seen) }, violations: all, check: 'full' };
  } catch (error) {
    signal.throwIfAborted();
    const problem = `The stores cannot be audited: ${errorMessage(error)}. Use --check outside to leave them out.`;
    return { ...outside, violations: [...outside.violations, problem] };
  }
}
