/**
 * The smoke test: concurrent buyers use the HTTP API, and once the system is idle, the audit checks the data. `ok`
 * means that all buyers received the expected responses, the audit found no violations, the seat map shows the sold
 * seats, and enough were sold for a meaningful result.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { isLive } from '@seatlog/booking';
import type { ServiceEndpoints } from '@seatlog/ticketing-stack';
import { errorMessage } from '@seatlog/runtime';
import {
  audit,
  type AuditReport,
  collectDatabase,
  collectWhenIdle,
  countViolations,
  Journal,
  type Violation,
} from '@seatlog/audit';
import { BookingApi, Buyer, waitForSeatMap } from '@seatlog/shop-client';
import { type LatencyFigures, LatencyHistogram } from '@seatlog/load-tests/instruments';
import type { LeaderKill } from './leader-kill.ts';
import { planSmoke, smokeSize } from './plan.ts';
import { TaskRunner } from './task-runner.ts';

const MIN_SEATS_SOLD = 500;
const MIN_BUYERS = 50;
const CONNECTIONS = 128;
const MAX_LISTED = 20;
const FAULT_AT = 1 / 3;

export interface SmokeOptions {
  readonly endpoints: ServiceEndpoints & { readonly bookingApiUrl: string };
  readonly eventId: string;
  readonly directory: string;
  readonly seed?: number;
  readonly fault?: () => Promise<LeaderKill>;
  readonly print: (line: string) => void;
}

export interface SmokeSummary {
  readonly ok: boolean;
  /** Seats of orders that were accepted (202). */
  readonly accepted: number;
  /** Number of seats by the outcome of their reservation. */
  readonly confirmed: number;
  readonly rejected: number;
  readonly cancelled: number;
  readonly refunded: number;
  readonly doubleSold: number;
  readonly lost: number;
  readonly buyers: number;
  readonly orders: number;
  readonly taken: number;
  readonly repeated: number;
  readonly declined: number;
  readonly resold: number;
  readonly acceptMs: LatencyFigures;
  readonly confirmMs: LatencyFigures;
  readonly seconds: number;
  readonly seed: number;
  /** The broker that was killed during the sale; null if none was. */
  readonly killed: LeaderKill | null;
  readonly failures: readonly string[];
  readonly violations: readonly Violation[];
}

export async function runSmoke(options: SmokeOptions): Promise<SmokeSummary> {
  const { endpoints, eventId, print } = options;
  const seed = options.seed ?? randomInt(2 ** 31);
  const { tasksByBuyer } = planSmoke(await freeSeats(endpoints.databaseUrl, eventId), smokeSize, seed);
  const journal = new Journal(join(options.directory, 'smoke-journal.jsonl'));
  const api = new BookingApi(endpoints.bookingApiUrl, CONNECTIONS);
  const latencies = { acceptMs: LatencyHistogram.empty(), confirmMs: LatencyHistogram.empty() };
  const buyer = new Buyer(api, journal, latencies);
  const taskRunner = new TaskRunner(buyer, eventId, `smoke-${Date.now().toString(36)}`, { usesBaskets: true });
  print(`selling: ${tasksByBuyer.length} buyers, ${smokeSize.seats} seats, seed ${seed}`);
  const startedAt = performance.now();
  let tasksUntilFault = Math.floor(tasksByBuyer.flat().length * FAULT_AT);
  let killing: Promise<LeaderKill> | undefined;
  await Promise.all(
    tasksByBuyer.map(async (tasks) => {
      for (const task of tasks) {
        await taskRunner.run(task);
        tasksUntilFault -= 1;
        if (tasksUntilFault === 0) {
          killing = options.fault?.();
          // A failure is thrown below, after the sale has ended.
          killing?.catch(() => undefined);
        }
      }
    }),
  );
  const seconds = Math.round(performance.now() - startedAt) / 1000;
  const killed = (await killing) ?? null;
  await Promise.all([api.close(), journal.close()]);
  print(`sold in ${seconds} s; waiting until all work is done`);
  const { facts, isIdle: atRest } = await collectWhenIdle(endpoints, journal.entries);
  print(atRest ? 'all work is done; auditing' : 'timed out waiting for unfinished work; auditing anyway');
  const soldSeats = new Set(facts.database.reservations.filter(isLive).map(({ seatId }) => seatId));
  const seatMapFailures = await waitForSeatMap(endpoints.bookingApiUrl, eventId, soldSeats).then(
    () => [],
    (error: unknown) => [errorMessage(error)],
  );
  return summarize({
    report: audit(facts),
    seatMapFailures,
    journal,
    taskRunner,
    latencies,
    seconds,
    seed,
    killed,
    buyers: tasksByBuyer.length,
  });
}

async function freeSeats(databaseUrl: string, eventId: string): Promise<readonly string[]> {
  const { seatIds, reservations } = await collectDatabase(databaseUrl);
  const sold = new Set(reservations.filter((row) => row.status === 'CONFIRMED').map((row) => row.seatId));
  return seatIds.filter((seatId) => seatId.startsWith(`${eventId}:`) && !sold.has(seatId)).toSorted();
}

interface SmokeRun extends Pick<SmokeSummary, 'seconds' | 'seed' | 'killed' | 'buyers'> {
  readonly report: AuditReport;
  readonly seatMapFailures: readonly string[];
  readonly journal: Journal;
  readonly taskRunner: TaskRunner;
  readonly latencies: Readonly<Record<'acceptMs' | 'confirmMs', LatencyHistogram>>;
}

function summarize(outcome: SmokeRun): SmokeSummary {
  const { report, seatMapFailures, journal, taskRunner, latencies, seconds, seed, killed, buyers } = outcome;
  const { confirmed, rejected, cancelled, refunded } = report.figures;
  const { counts, failures } = taskRunner;
  const accepted = new Set(
    journal.entries.flatMap((entry) =>
      entry.request === 'reserve' && entry.outcome.type === 'accepted' ? entry.outcome.reservationIds : [],
    ),
  );
  const hasEnoughSales = confirmed >= MIN_SEATS_SOLD && buyers >= MIN_BUYERS;
  const hasAllCases = counts.taken > 0 && counts.repeated > 0 && counts.declined > 0 && counts.cancelled > 0;
  const coverageFailures =
    hasEnoughSales && hasAllCases
      ? []
      : [`too few sales for a meaningful result: ${confirmed} seats, ${buyers} buyers`];
  const allFailures = [...failures, ...coverageFailures, ...seatMapFailures];
  return {
    ok: report.ok && allFailures.length === 0,
    accepted: accepted.size,
    confirmed,
    rejected,
    cancelled,
    refunded,
    doubleSold: countViolations(report, 'double-sold'),
    lost: countViolations(report, 'accepted-lost', 'accepted-not-in-log'),
    buyers,
    orders: counts.accepted,
    taken: counts.taken,
    repeated: counts.repeated,
    declined: counts.declined,
    resold: counts.resold,
    acceptMs: latencies.acceptMs.figures(),
    confirmMs: latencies.confirmMs.figures(),
    seconds,
    seed,
    killed,
    failures: allFailures.slice(0, MAX_LISTED),
    violations: report.violations.slice(0, MAX_LISTED),
  };
}
