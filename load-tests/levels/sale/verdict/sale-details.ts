/** The `details` of an attempt at the ticketing level. */
import { audit, type AuditFacts, type AuditReport, type JournalEntry } from '@seatlog/audit';
import type { LatencyFigures } from '../../../engine/generator/latency-histogram.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import { rulesOfLog } from './sale-verdict.ts';

const MAX_LISTED = 20;

export interface SaleDetails extends ReturnType<typeof orderDetails> {
  /** Size of the hall. */
  readonly seats: number;
  /** From the first arrival to the last response. */
  readonly wallSeconds: number;
  /** From the first arrival to the start of the last request, and at least the planned duration. */
  readonly startSeconds: number;
  /** From the start of the last request to the last confirmation. */
  readonly drainMs: number | null;
  readonly refusalMs: LatencyFigures;
  readonly seenByBuyerMs: LatencyFigures;
  readonly generatorDelayMs: LatencyFigures;
  /** From the scheduled time to the request, which includes the wait for a connection. */
  readonly startDelayMs: LatencyFigures;
  /** Orders that were confirmed before their buyers received the response. */
  readonly confirmedEarly: number;
  readonly samplesSkipped: number;
  /** Of the worst second, by process. Only the booking API is sampled. */
  readonly maxEventLoopP99Ms: Readonly<Record<string, number>>;
  readonly loadAverage: number | null;
  /** Whether all work was done before the audit. */
  readonly isIdle: boolean;
  /** Unlike the verdict, it includes the damage that the settings allow. */
  readonly audit: Omit<AuditReport, 'money' | 'warnings'> & { readonly byRule: Readonly<Record<string, number>> };
}

export function auditDetails(facts: AuditFacts, { mode }: Settings): SaleDetails['audit'] {
  const { figures, violations: all } = audit(facts);
  const violations = all.filter(({ rule }) => mode !== 'sync' || !rulesOfLog.includes(rule));
  const byRule = countBy(violations.map(({ rule }) => rule));
  return { ok: violations.length === 0, figures, byRule, violations: violations.slice(0, MAX_LISTED) };
}

/** Returns the number of seats in accepted orders, and the number of undecided requests by reason. */
export function orderDetails(journal: readonly JournalEntry[], eventIds: readonly string[]) {
  const orders = journal.flatMap((entry) =>
    entry.request === 'reserve' && eventIds.includes(entry.eventId) ? entry : [],
  );
  return {
    acceptedSeats: orders.flatMap(({ outcome, seatIds }) => (outcome.type === 'accepted' ? seatIds : [])).length,
    undecided: countBy(orders.flatMap(({ outcome }) => (outcome.type === 'unknown' ? outcome.reason : []))),
  };
}

function countBy(names: readonly string[]): Record<string, number> {
  const groups = [...Map.groupBy(names, (name) => name)];
  return Object.fromEntries(groups.map(([name, { length }]) => [name, length]));
}
