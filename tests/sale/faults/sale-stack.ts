/**
 * A complete ticketing system on this machine, for tests that inject faults. Servers and apps are separate processes
 * and store their data durably, because a killed process must find its data again. Leases are short, so that the
 * claims of a dead process expire soon. The stack can serve many sales, each with its own event.
 */
import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { reservationEvents } from '@seatlog/booking';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import {
  type AppServer,
  type Machine,
  type ManagedProcess,
  repositoryRoot,
  startApp,
  until,
} from '@seatlog/local-stack';
import { putOnSale } from '@seatlog/provisioning';
import { type Stack, type StackEndpoints, startTicketing, type TicketingOptions } from '@seatlog/ticketing-stack';
import { configureSimulator, type SimulatorSettings } from '@seatlog/payments';
import pg from 'pg';
import {
  audit,
  type AuditReport,
  collectFacts,
  collectWhenIdle,
  type JournalEntry,
  waitUntilIdle,
} from '@seatlog/audit';

const apps = ['booking-api', 'reservation-worker', 'outbox-relay', 'fulfilment'] as const;
export type AppName = (typeof apps)[number];
export type ProcessName =
  AppName | 'seat-projector' | 'event-statistics' | 'payment-simulator' | 'console' | 'broker-1' | 'redis' | 'postgres';

const RELAY_LEASE_MS = 5_000;
export const SHORTENED_SETTINGS = {
  CATALOGUE_REFRESH_MS: '250',
  LEASE_MS: String(RELAY_LEASE_MS),
  PAYMENT_TIMEOUT_MS: '2000',
  SETTLEMENT_TIMEOUT_MS: '2000',
  PUBLISH_TIMEOUT_MS: '3000',
  REQUEST_LEASE_MS: '7000',
  RECONCILE_INTERVAL_MS: '5000',
} as const;
const environment = { ...SHORTENED_SETTINGS, WAITING_ROOM: 'off', WARM_UP_ORDERS: '10' } as const;

/** How long Redis may differ from the database after a loss of data: two reconciliations on a slow machine. */
const RECONCILIATION_TIMEOUT_MS = 60_000;
const SECTIONS = [
  { name: 'A', rows: 10, seatsPerRow: 20, price: 9_500 },
  { name: 'B', rows: 10, seatsPerRow: 20, price: 4_500 },
];

const sumOfOffsets = (positions: readonly { readonly offset: number | null }[]): number =>
  positions.reduce((sum, { offset }) => sum + (offset ?? 0), 0);

/** Leaves out the orders that the log has lost. A test that empties the brokers expects them. */
export function besidesRejectedLosses(violations: AuditReport['violations']): AuditReport['violations'] {
  return violations.filter(({ rule }) => rule !== 'accepted-not-in-log');
}

export class SaleStack implements AsyncDisposable {
  readonly #folder: string;
  readonly #stack: Stack;
  readonly #pool: pg.Pool;
  readonly client: KafkaClient;
  readonly #additionalApps: AppServer[] = [];
  #events = 0;

  private constructor(folder: string, stack: Stack) {
    this.#folder = folder;
    this.#stack = stack;
    this.#pool = new pg.Pool({
      connectionString: stack.endpoints.databaseUrl,
      application_name: 'fault-test',
    });
    // The next statement reports the error.
    this.#pool.on('error', () => undefined);
    this.client = createClient({ brokers: stack.endpoints.brokers, clientId: 'fault-test' });
  }

  static async start({ appEnvironment, ...options }: Partial<TicketingOptions> = {}): Promise<SaleStack> {
    const folder = mkdtempSync(join(tmpdir(), 'seatlog-faults-'));
    // PostgreSQL does not run as root.
    chmodSync(folder, 0o755);
    const stack = await startTicketing({
      events: [],
      // The tests kill processes, and the page cache survives that.
      syncs: false,
      temporary: true,
      ...options,
      dataDirectory: join(folder, 'data'),
      appEnvironment: { ...environment, ...appEnvironment },
    });
    return new SaleStack(folder, stack);
  }

  get endpoints(): StackEndpoints {
    return this.#stack.endpoints;
  }

  get dataDirectory(): string {
    return this.#stack.dataDirectory;
  }

  get processes(): ReadonlyMap<string, ManagedProcess> {
    return this.#stack.processes;
  }

  process(name: ProcessName): ManagedProcess {
    const process = this.#stack.processes.get(name);
    if (process === undefined) throw new Error(`the stack has no ${name}`);
    return process;
  }

  /** For a stack that was started with `paymentSimulator`. A restart of the provider restores those settings. */
  async configureProvider(settings: Partial<SimulatorSettings>): Promise<void> {
    await configureSimulator(this.endpoints.paymentSimulatorUrl ?? '', settings);
  }

  /** Starts another process of an app. It stops with the stack, unless the test stops it before. */
  async startAnother(
    app: AppName | 'seat-projector',
    name: string,
    overrides: Readonly<Record<string, string>> = {},
    machine?: Machine,
  ): Promise<AppServer> {
    const { databaseUrl, redisUrl, brokers, paymentSimulatorUrl: PAYMENT_SIMULATOR_URL = '' } = this.endpoints;
    const services = { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl, BROKERS: brokers, PAYMENT_SIMULATOR_URL };
    const server = await startApp({
      app,
      name,
      machine,
      dataDirectory: this.dataDirectory,
      environment: { ...services, ...environment, ...overrides },
    });
    this.#additionalApps.push(server);
    return server;
  }

  /** Runs the command for this shop, and returns its output. Rejects if it fails. */
  async seatlog(...parameters: readonly string[]): Promise<string> {
    const { databaseUrl, redisUrl, brokers, paymentSimulatorUrl } = this.endpoints;
    const stores = { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl, BROKERS: brokers };
    const env = { ...process.env, ...stores, PAYMENT_SIMULATOR_URL: paymentSimulatorUrl };
    const command = [join(repositoryRoot, 'apps/cli/src/main.ts'), ...parameters];
    return (await promisify(execFile)(process.execPath, command, { env })).stdout;
  }

  /** Creates an event and waits until the API sells its seats. */
  async putOnSale(sections = SECTIONS): Promise<string> {
    this.#events += 1;
    const eventId = `gala-${this.#events}`;
    const startsAt = new Date('2999-04-05T19:30:00Z');
    const event = { eventId, name: `Gala ${this.#events}`, startsAt, currency: 'EUR', sections };
    await putOnSale(this.endpoints.databaseUrl, event);
    await until(`${eventId} on sale`, () => this.isOnSale(eventId));
    return eventId;
  }

  async isOnSale(eventId: string, bookingApiUrl = this.endpoints.bookingApiUrl): Promise<boolean> {
    return (await fetch(`${bookingApiUrl}/events/${eventId}/seats`)).status === 200;
  }

  async rows(text: string, values: readonly unknown[] = []): Promise<readonly Record<string, unknown>[]> {
    return (await this.#pool.query<Record<string, unknown>>(text, [...values])).rows;
  }

  async queryNumber(text: string, values: readonly unknown[] = []): Promise<number> {
    const [row] = await this.rows(text, values);
    return Number(Object.values(row ?? {})[0]);
  }

  /** Returns a dedicated connection, for example for a long transaction. The caller must release it. */
  connection(): Promise<pg.PoolClient> {
    return this.#pool.connect();
  }

  /** Returns the number of reservation records that a group has not committed: all of them before its first commit. */
  async groupLag(group: string): Promise<number> {
    await using admin = this.client.admin();
    const [topic] = await admin.describeTopics([reservationEvents.name]);
    const partitions = (topic?.partitions ?? []).map(({ partition }) => ({ topic: reservationEvents.name, partition }));
    const committed = await admin.fetchOffsets(group, { partitions });
    return sumOfOffsets(await admin.listOffsets(partitions, 'latest')) - sumOfOffsets(committed);
  }

  /** Returns the number of reservations whose records the group of the worker has not committed yet. */
  async countUncommittedRows(): Promise<number> {
    const rows = await this.rows('SELECT source_partition AS partition, source_offset AS at FROM reservations');
    const partitions = [...new Set(rows.map(({ partition }) => Number(partition)))];
    const committed = await this.client.admin().fetchOffsets('db-writer', {
      partitions: partitions.map((partition) => ({ topic: reservationEvents.name, partition })),
    });
    const committedOffsets = new Map(committed.map(({ partition, offset }) => [partition, offset ?? 0] as const));
    return rows.filter(({ partition, at }) => Number(at) >= (committedOffsets.get(Number(partition)) ?? 0)).length;
  }

  async metric(app: AppName, name: string, labels: Readonly<Record<string, string>> = {}): Promise<number> {
    const text = await (await fetch(`${this.endpoints.apps[app]}/metrics`)).text();
    const labelFilters = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
    return text
      .split('\n')
      .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
      .filter((line) => labelFilters.every((label) => line.includes(label)))
      .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
  }

  /**
   * Waits until the system is idle and runs the audit. After a loss of data, Redis may need two reconciliations until
   * it matches the database.
   */
  async auditWhenIdle(journal: readonly JournalEntry[]): Promise<AuditReport> {
    let deadline: number | undefined;
    for (;;) {
      const report = audit((await collectWhenIdle(this.endpoints, journal)).facts);
      deadline ??= performance.now() + RECONCILIATION_TIMEOUT_MS;
      const violations = besidesRejectedLosses(report.violations);
      const isFinal = violations.length === 0 || violations.some(({ rule }) => rule !== 'redis-differs');
      if (isFinal || performance.now() > deadline) return report;
      await new Promise((resolve) => setTimeout(resolve, 250));
    }
  }

  /**
   * Call this after the last sale. Has the authorizations without an order cancelled now, and returns an audit that
   * allows none to be open.
   */
  async auditAfterReconciliation(): Promise<AuditReport> {
    const overrides = { PAYMENT_ORPHAN_AGE_MS: '1', PAYMENT_RECONCILE_INTERVAL_MS: '500', GROUP_INSTANCE_ID: 'last' };
    const auditStrictly = async () => audit(await collectFacts({ ...this.endpoints, orphanGraceMs: 0 }, null));
    await waitUntilIdle(this.endpoints);
    const report = await auditStrictly();
    if (besidesRejectedLosses(report.violations).length === 0) return report;
    await this.startAnother('fulfilment', 'fulfilment-2', overrides);
    return until('a clean audit', async () => {
      await waitUntilIdle(this.endpoints);
      const later = await auditStrictly();
      return besidesRejectedLosses(later.violations).length === 0 && later;
    }).catch(auditStrictly);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.client.close(), this.#pool.end()]);
    await Promise.all(this.#additionalApps.map((server) => server.stop()));
    await this.#stack.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
