/** Names and JSON keys of earlier releases. They are accepted or printed beside the current ones, and never removed. */
import { LatencyHistogram } from './engine/generator/latency-histogram.ts';
import type { DrillFaultType } from './levels/faults/index.ts';
import type { ExternalServices } from '@seatlog/ticketing-stack';
import type { AuditReport, Rule, Violation } from '@seatlog/audit';
import type { DrillReport } from './levels/drill/drill.ts';
import type { Plan } from './engine/plan/plan.ts';
import type { Settings } from './engine/plan/settings.ts';
import type { Attempt } from './engine/run-folder/attempt.ts';
import { parseMix } from './levels/sale/buyers/profiles.ts';
import type { SaleDetails } from './levels/sale/verdict/sale-details.ts';

const FORMER_RULES = {
  'refund-duplicated': 'refund-doubled',
  'row-duplicated': 'row-doubled',
  'status-mismatch': 'told-otherwise',
} as const;

const FAULT_ALIASES: ReadonlyMap<string, DrillFaultType | 'responses'> = new Map([
  ['answers', 'responses'],
  ['lost-answers', 'lost-responses'],
  ['lost-node-answers', 'lost-node-responses'],
]);

type PrintedRule = Rule | (typeof FORMER_RULES)[keyof typeof FORMER_RULES];

interface PrintedViolation extends Omit<Violation, 'rule'> {
  readonly rule: PrintedRule;
  /** Marks the copy of a violation that has the former name of its rule. */
  readonly aliasOf?: Rule;
}

export const currentFaultName = (name: string): string => FAULT_ALIASES.get(name) ?? name;

const formerRule = (rule: Rule): PrintedRule => (FORMER_RULES as Partial<Record<Rule, PrintedRule>>)[rule] ?? rule;

/** A field cannot have two values, so a violation of a renamed rule is listed under both names. */
export function withFormerRules(violations: readonly Violation[]): PrintedViolation[] {
  return violations.flatMap((violation): PrintedViolation[] => {
    const rule = formerRule(violation.rule);
    return rule === violation.rule ? [violation] : [violation, { ...violation, rule, aliasOf: violation.rule }];
  });
}

export function auditOutput(report: AuditReport) {
  return { ...report, violations: withFormerRules(report.violations) };
}

export function drillOutput(report: DrillReport, folder: string) {
  const { faults, failures, anomalies } = report;
  return {
    ...report,
    // JSON omits the faults that did not occur.
    faults: { ...faults, 'lost-answers': faults['lost-responses'], 'lost-node-answers': faults['lost-node-responses'] },
    anomalies: anomalies.map((anomaly) => ({ ...anomaly, kind: anomaly.type })),
    complaints: failures,
    folder,
  };
}

interface Spike {
  readonly plan: Plan;
  readonly attempt: Attempt;
  readonly external: ExternalServices;
  /** Path of a JSON file with the whole result. */
  readonly file: string;
}

/** Returns the keys of a spike's result from before it became a run of the lab. */
export function formerSpikeKeys({ plan, attempt, external, file }: Spike) {
  const { counts, latencyMs, seconds } = attempt;
  const sale = attempt.details as SaleDetails;
  const settings = plan.cells.find(({ cell }) => cell === attempt.cell)?.settings as Settings;
  return {
    scenario: 'spike' as const,
    runId: plan.run,
    startedAt: attempt.startedAt,
    settings: formerSettings(settings, sale.seats, plan.seed),
    fingerprint: {
      ...plan.fingerprint,
      generator: 'a process of its own on the same machine',
      durability: durabilityOf(settings, external),
    },
    // The result is made after the last request has ended.
    counts: {
      accepted: counts.acked,
      seats: sale.acceptedSeats,
      unanswered: sale.undecided,
      underWay: 0,
      waiting: 0,
    },
    wallSeconds: sale.wallSeconds,
    offeredPerSecond: counts.offered / seconds,
    achievedPerSecond: counts.started / sale.startSeconds,
    acceptedPerSecond: counts.acked / sale.startSeconds,
    latencyMs: {
      accept: latencyMs.fromSchedule ?? LatencyHistogram.empty().figures(),
      refuse: sale.refusalMs,
      confirm: latencyMs.toRow ?? LatencyHistogram.empty().figures(),
      confirmSeen: sale.seenByBuyerMs,
      lateness: sale.generatorDelayMs,
      startDelay: sale.startDelayMs,
    },
    confirmedEarly: sale.confirmedEarly,
    samplesSkipped: sale.samplesSkipped,
    saturation: saturationOf(attempt, sale),
    hints: [attempt.why, attempt.saturated && 'the system did not keep up with the rate'].filter(
      (hint) => typeof hint === 'string',
    ),
    atRest: sale.isIdle,
    audit: {
      ...sale.audit,
      byRule: Object.fromEntries(Object.entries(sale.audit.byRule).map(([rule, n]) => [formerRule(rule as Rule), n])),
      violations: sale.audit.violations.map((violation) => ({ ...violation, rule: formerRule(violation.rule) })),
    },
    file,
  };
}

function formerSettings(settings: Settings, seats: number, seed: number) {
  const { rate, seconds, profile, partitions, acks, brokers, workers, connections } = settings;
  const kills = Array.from(settings.fault.matchAll(/kill:([a-z0-9-]+)@(\d+)s/g), ([, process = '', second]) => ({
    process,
    atSeconds: Number(second),
  }));
  return {
    ...{ rate, seconds, profile, partitions, acks, brokers, workers, connections, seats, seed, kills },
    mix: parseMix(settings.mix),
    keepAlive: settings['keep-alive'] === 'on',
    warmUpSeconds: settings['warm-up'],
    fsync: settings.durability === 'synced',
  };
}

function durabilityOf({ durability }: Settings, { brokers, databaseUrl, redisUrl }: ExternalServices) {
  const unless = (server: string | undefined, text: string): string => (server ? 'as configured on that server' : text);
  return {
    broker: unless(brokers, durability === 'synced' ? 'fdatasync before the acknowledgement' : 'page cache'),
    postgres: unless(databaseUrl, 'fsync at each commit'),
    redis: unless(redisUrl, 'append-only file, synced each second'),
  };
}

function saturationOf({ series, counts, cpuMsPerThousand }: Attempt, sale: SaleDetails) {
  const lags = series.flatMap(({ lag }) => lag ?? []);
  const cpuMs = Object.entries(cpuMsPerThousand).map(([name, ms]) => [name, (ms * counts.acked) / 1000] as const);
  const cpuPer = (divisor: number): Record<string, number> | null =>
    cpuMs.length === 0 ? null : Object.fromEntries(cpuMs.map(([name, ms]) => [name, ms / divisor]));
  return {
    worstEventLoopP99Ms: sale.maxEventLoopP99Ms,
    backlogAtEnd: series.at(-1)?.lag ?? null,
    worstBacklog: lags.length === 0 ? null : Math.max(...lags),
    drainMs: sale.drainMs,
    cpuSeconds: cpuPer(1000),
    cpuMsPerRequest: cpuPer(counts.started),
    loadAverage: sale.loadAverage,
  };
}
