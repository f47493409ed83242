import { audit, type AuditFigures, type AuditReport } from './audit.ts';
import type { AuditedShop } from './collect/collect-facts.ts';
import { collectWhenIdle, IDLE_TIMEOUT_MS } from './collect/idle.ts';
import { planScopes, type ScopeOptions } from './collect/scopes.ts';
import type { AuditFacts } from './facts.ts';

export interface ShopAuditOptions extends Omit<ScopeOptions, 'expectedIds'> {
  readonly journal?: AuditFacts['journal'];
  /** How long to wait for an idle system. */
  readonly timeoutMs?: number;
}

/** Audits a shop of any size, a few events at a time. */
export async function auditShop(shop: AuditedShop, options: ShopAuditOptions = {}): Promise<AuditReport> {
  const { journal = null, timeoutMs = IDLE_TIMEOUT_MS, ...scopeOptions } = options;
  const expectedIds = (journal ?? []).map(({ eventId }) => eventId);
  const scopes = (await planScopes(shop.databaseUrl, { ...scopeOptions, expectedIds })) ?? [undefined];
  const reports: AuditReport[] = [];
  let waitMs = timeoutMs;
  for (const scope of scopes) {
    const entries = journal?.filter(({ eventId }) => scope?.eventIds.includes(eventId) ?? true) ?? null;
    // In a function of its own, so that the facts of one scope are freed before those of the next are read.
    const auditScope = async (): Promise<AuditReport> => {
      const { facts, isIdle } = await collectWhenIdle(shop, entries, waitMs, scope);
      if (!isIdle) waitMs = 0;
      return audit(facts);
    };
    reports.push(await auditScope());
  }
  return mergeReports(reports);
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
