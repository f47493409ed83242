import { setTimeout as sleep } from 'node:timers/promises';
import { audit, type AuditFigures, type AuditReport } from './audit.ts';
import type { AuditedShop } from './collect/collect-facts.ts';
import { collectWhenIdle, countOrderRecords, IDLE_TIMEOUT_MS } from './collect/idle.ts';
import { ScopeRecords } from './collect/scope-records.ts';
import { planScopes, type ScopeOptions } from './collect/scopes.ts';
import type { AuditFacts } from './facts.ts';
import { lastingViolations, type Reading } from './lasting-violations.ts';

const READING_INTERVAL_MS = 2000;
const SELLING = 'The shop is selling, so the orders that arrived during the audit were not checked.';

export interface ShopAuditOptions extends Omit<ScopeOptions, 'expectedIds'> {
  readonly journal?: AuditFacts['journal'];
  /** How long to wait for an idle system. */
  readonly timeoutMs?: number;
}

/** Audits a shop of any size, a few events at a time. */
export async function auditShop(shop: AuditedShop, options: ShopAuditOptions = {}): Promise<AuditReport> {
  const { journal = null, timeoutMs = IDLE_TIMEOUT_MS, ...scopeOptions } = options;
  const expectedIds = (journal ?? []).map(({ eventId }) => eventId);
  const planned = await planScopes(shop.databaseUrl, { ...scopeOptions, expectedIds });
  using records = planned !== null && planned.length > 1 ? new ScopeRecords(planned) : undefined;
  const scopes = planned?.map((scope) => ({ ...scope, records })) ?? [undefined];
  const reports: AuditReport[] = [];
  let waitMs = timeoutMs;
  const recordsAtStart = await countOrderRecords(shop.brokers);
  for (const scope of scopes) {
    const entries = journal?.filter(({ eventId }) => scope?.eventIds.includes(eventId) ?? true) ?? null;
    // In a function of its own, so that the facts of one reading are freed before those of the next are read.
    const read = async (): Promise<Reading> => {
      const { facts, isIdle } = await collectWhenIdle(shop, entries, waitMs, scope);
      if (!isIdle) waitMs = 0;
      return { report: audit(facts), lags: facts.lags };
    };
    const first = await read();
    const isFinal = first.report.ok || timeoutMs === 0 || (await countOrderRecords(shop.brokers)) === recordsAtStart;
    reports.push(isFinal ? first.report : await auditDuringSale(first, read, timeoutMs));
  }
  return mergeReports(reports);
}

/** Reads again until the violations of the first reading are gone, or their number has not fallen for `timeoutMs`. */
async function auditDuringSale(first: Reading, read: () => Promise<Reading>, timeoutMs: number): Promise<AuditReport> {
  let fewest = { count: Infinity, at: 0 };
  for (;;) {
    await sleep(READING_INTERVAL_MS);
    const later = await read();
    const violations = lastingViolations(first, later);
    if (violations.length < fewest.count) fewest = { count: violations.length, at: performance.now() };
    if (violations.length > 0 && performance.now() - fewest.at < timeoutMs) continue;
    return { ...later.report, ok: violations.length === 0, violations, warnings: [...later.report.warnings, SELLING] };
  }
}

/** Each report has the findings that belong to no event, such as the lag of a group. */
function mergeReports(reports: readonly AuditReport[]): AuditReport {
  const sum = (name: keyof AuditFigures): number => reports.reduce((total, { figures }) => total + figures[name], 0);
  const violations = reports.flatMap((report) => report.violations);
  return {
    ok: violations.length === 0,
    figures: {
      confirmed: sum('confirmed'),
      rejected: sum('rejected'),
      cancelled: sum('cancelled'),
      refunded: sum('refunded'),
      seats: sum('seats'),
      orders: sum('orders'),
      events: sum('events'),
    },
    money: reports.flatMap(({ money }) => money),
    warnings: [...new Set(reports.flatMap(({ warnings }) => warnings))],
    violations: [...new Map(violations.map((found) => [`${found.rule} ${found.message}`, found])).values()],
  };
}
