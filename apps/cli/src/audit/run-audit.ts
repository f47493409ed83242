import { setFlagsFromString } from 'node:v8';
import {
  checkExternalServices,
  externalServices,
  type ServiceEndpoints,
  type StackEndpoints,
} from '@seatlog/ticketing-stack';
import { type AuditReport, auditShop, readJournal, rules } from '@seatlog/audit';
import { formatMoney } from '@seatlog/booking';
import { readEvents } from '@seatlog/booking-database';
import { withoutGhostBuyers } from '@seatlog/demo';
import { terminalText } from '@seatlog/runtime';
import { performanceName } from '@seatlog/seating-plans';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { findDemo, withDatabase } from '../shop-database.ts';

interface AuditOptions {
  readonly journal?: string;
  readonly event?: string;
  readonly data?: string;
  readonly json?: true;
}

/** Short, because a demo may never become idle while someone buys tickets. */
const IDLE_TIMEOUT_MS = 30_000;
/** A flood of foreign records must not bury the other violations. */
const MAX_LINES_PER_RULE = 100;

/** `doing` begins the line that tells the user which shop was chosen. */
export async function findEndpoints(
  context: Context,
  dataDirectory: string | undefined,
  doing: string,
): Promise<ServiceEndpoints | StackEndpoints> {
  const { databaseUrl, redisUrl, brokers } = externalServices();
  if (dataDirectory === undefined && databaseUrl !== undefined && redisUrl !== undefined && brokers !== undefined) {
    const endpoints = { databaseUrl, redisUrl, brokers };
    await checkExternalServices(endpoints);
    context.note(`${doing} the servers in DATABASE_URL, REDIS_URL and BROKERS`);
    return endpoints;
  }
  const demo = findDemo(dataDirectory);
  context.note(`${doing} the demo in ${demo.dataDirectory}`);
  return demo.endpoints;
}

/** Returns the names of the performances by id. If they cannot be read, the report is printed without them. */
async function readNames(databaseUrl: string): Promise<ReadonlyMap<string, string>> {
  const reading = withDatabase({ databaseUrl }, (database) => readEvents(database, { includeOver: true }));
  const events = await reading.catch(() => []);
  return new Map(events.map((event) => [event.eventId, terminalText(performanceName(event))]));
}

function formatReport(
  { ok, figures, money, warnings, violations }: AuditReport,
  names: ReadonlyMap<string, string>,
): string {
  const { seats, confirmed, rejected, cancelled, refunded, orders, events } = figures;
  const lines = [
    `${counted(orders, 'order')}, ${counted(events, 'record')} in the log`,
    `${counted(seats, 'seat')}: ${confirmed} sold; reservations: ${cancelled} cancelled, ${rejected} rejected, ${refunded} refunded`,
    ...money.flatMap(({ eventId, currency, captured, refunded: returned, sold }) => {
      const format = (amount: number): string => (currency === '' ? '0' : formatMoney({ amount, currency }));
      const line = `${eventId}: ${format(captured)} captured and ${format(returned)} refunded at the provider, ${format(sold)} sold`;
      return names.has(eventId) ? [line, `  ${names.get(eventId)}`] : line;
    }),
    ...warnings.map((warning) => `! ${warning}`),
    ...[...Map.groupBy(violations, ({ rule }) => rule).values()].flatMap(formatViolations),
    ok ? '✓ no violations' : `✗ ${counted(violations.length, 'violation')}`,
  ];
  return lines.join('\n');
}

/** The violations are of one rule. */
function formatViolations(violations: AuditReport['violations']): string[] {
  const lines = violations
    .slice(0, MAX_LINES_PER_RULE)
    .map(({ rule, message }) => `✗ ${rule}: ${message} (${rules[rule]})`);
  const omitted = violations.length - lines.length;
  return omitted === 0 ? lines : [...lines, `  and ${omitted} more, which \`seatlog audit --json\` lists`];
}

export async function runAudit(context: Context, values: AuditOptions): Promise<number> {
  const journal = values.journal === undefined ? null : readJournal(values.journal);
  return auditEndpoints(context, await findEndpoints(context, values.data, 'Auditing'), values, journal);
}

export async function auditEndpoints(
  context: Context,
  endpoints: ServiceEndpoints | StackEndpoints,
  { json, event }: Pick<AuditOptions, 'json' | 'event'> = {},
  journal: ReturnType<typeof readJournal> | null = null,
): Promise<number> {
  const options = { journal, eventId: event, timeoutMs: IDLE_TIMEOUT_MS };
  // By default, V8 lets the heap grow to four times the live data, so it would keep the facts of audited events.
  setFlagsFromString('--heap-growing-percent=30');
  const report = await withoutGhostBuyers(endpoints, () => auditShop(endpoints, options));
  const text = json ? JSON.stringify(report) : formatReport(report, await readNames(endpoints.databaseUrl));
  await context.write(`${text}\n`);
  return report.ok ? 0 : 1;
}
