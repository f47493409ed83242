/** Samples what a shop reveals about itself. Whatever does not respond is left out. */
import { cpus } from 'node:os';
import { systemSleep } from '@seatlog/runtime';
import type { Acks } from '@seatlog/view-contracts';
import pg from 'pg';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import { type AcceptQueue, shortAcceptQueue } from '../../run/machine/network-limits.ts';
import type { AdmissionPoint } from '../../run/run-folder/rehearsal.ts';
import { sum } from '../../run/statistics/sum.ts';
import { fetchMetrics, metricValue, metricValues } from '../../faults/checks/metrics.ts';
import { AcksHistory } from '../shop/api-switches.ts';
import { BrokerObserver } from './broker-observer.ts';
import type { SeenEvent, ShopSigns } from '../measures/measured-sale.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { DatabaseClock } from './database-clock.ts';

const INTERVAL_MS = 1000;
/** Each sample says only whether a worker is in a transaction, so a share needs many. */
const DATABASE_INTERVAL_MS = 230;
/** The figure `longestQueryMs` also counts shorter ones. */
const MIN_LONG_QUERY_MS = 1000;
/** Queries that overlap are one event, which can thus be longer than each of them. */
const SLOW_QUERIES = 'Workers had one or more queries in PostgreSQL that took at least a second.';
const TIMEOUT_MS = 2000;
const LIMIT_LABEL = /limit="([\w-]+)"/;
const QUEUE_GAUGE = /^booking_(admission_pace|admission_limit|admitted_buyers|waiting_buyers)(\{.*\}) (\S+)$/gm;
const WORKERS_IN_TRANSACTION = `
  SELECT count(*)::int, (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS time,
    (extract(epoch FROM max(clock_timestamp() - query_start) FILTER (
      WHERE state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'
    )) * 1000)::float8 AS "queryMs"
  FROM pg_stat_activity
  WHERE datname = current_database() AND application_name = 'reservation-worker' AND xact_start IS NOT NULL`;

/** By the value of `booking_producer_acks`. */
const ACKS: Readonly<Record<number, Acks>> = { 0: '0', 1: '1', [-1]: 'all' };

type Sample = ReturnType<typeof sampleOf>;

interface DatabaseSample {
  readonly at: number;
  /** The workers that were in a transaction. Null if the database did not respond. */
  readonly count: number | null;
  /** For how long their oldest query had been running. */
  readonly queryMs: number;
}

export interface ObserverAccess {
  /** To see whether the workers wait for the database, also without an audit. */
  readonly databaseUrl?: string | undefined;
  /** To compare the brokers, and to name the workers. */
  readonly brokers?: string | undefined;
  /** Whether the shop runs on this machine although its address is not loopback, as in Compose. */
  readonly sharesMachine?: boolean | undefined;
}

/** What a load needs to know about the shop, or about a user's own service. */
export type SaleObserver = Pick<ShopObserver, 'start' | 'signs' | 'lag'> &
  Partial<Pick<ShopObserver, 'shortAcceptQueue' | 'acks' | 'admissionOf'>>;

export class ShopObserver implements AsyncDisposable {
  readonly databaseClock = new DatabaseClock();
  readonly shortAcceptQueue: AcceptQueue | undefined;
  readonly #brokers: BrokerObserver | undefined;
  readonly #url: string;
  readonly #isLocal: boolean;
  readonly #database: pg.Pool | undefined;
  readonly #samples: Sample[] = [];
  readonly #transactions: DatabaseSample[] = [];
  readonly #stopping = new AbortController();

  constructor(url: string, { databaseUrl, brokers, sharesMachine = false }: ObserverAccess, isCrowd = false) {
    this.#brokers = brokers === undefined ? undefined : new BrokerObserver(brokers);
    this.#url = url;
    this.#isLocal = sharesMachine || /^(127\.|localhost$|\[::1\])/.test(new URL(url).hostname);
    this.shortAcceptQueue = isCrowd && this.#isLocal ? shortAcceptQueue() : undefined;
    if (databaseUrl === undefined) return;
    const timeouts = { connectionTimeoutMillis: TIMEOUT_MS, query_timeout: TIMEOUT_MS };
    // A fault may stop PostgreSQL. The next query opens a new connection.
    this.#database = new pg.Pool({ connectionString: databaseUrl, max: 1, ...timeouts }).on('error', () => undefined);
  }

  get lag(): number | null {
    return this.#samples.at(-1)?.lag ?? null;
  }

  get partitions(): number | null {
    return this.#samples.findLast(({ partitions }) => partitions !== undefined)?.partitions ?? null;
  }

  /** The values that the booking API has had, in that order. */
  get acks(): string[] {
    return [...new Set(this.#samples.flatMap(({ acks }) => acks ?? []))];
  }

  /** Of these events together. Undefined without a queue, or if the latest sample does not show one. */
  admissionOf(eventIds: readonly string[]): AdmissionPoint | undefined {
    const last = this.#samples.at(-1);
    const previous = this.#samples.findLast((sample) => sample !== last && sample.acks !== undefined);
    const queues = eventIds.flatMap((eventId) => last?.queues.get(eventId) ?? []);
    const [fastest] = queues.toSorted((a, b) => (b.pace ?? -1) - (a.pace ?? -1));
    if (last === undefined || previous === undefined || fastest?.pace === undefined) return undefined;
    const admittedIn = (sample: Sample, eventId: string): number => sample.queues.get(eventId)?.admitted ?? 0;
    const admitted = sum(
      eventIds.map((eventId) => Math.max(0, admittedIn(last, eventId) - admittedIn(previous, eventId))),
    );
    return {
      // Each queue reports what it could get, including the turns that it leaves to the others.
      pace: Math.min(sum(queues.map(({ pace = 0 }) => pace)), last.shopPace || Infinity),
      limit: limitOfMost(queues) ?? fastest.limit ?? null,
      admittedPerSecond: (1000 * admitted) / (last.at - previous.at),
    };
  }

  /** Resolves after the first sample. */
  async start(): Promise<void> {
    const sample = async () => this.#samples.push(sampleOf(steadyNow(), await fetchMetrics(this.#url, TIMEOUT_MS)));
    this.#brokers?.start();
    await sample();
    this.#repeat(INTERVAL_MS, sample).catch(() => undefined);
    if (this.#database) this.#repeat(DATABASE_INTERVAL_MS, () => this.#sampleDatabase()).catch(() => undefined);
  }

  /** Returns undefined if the database does not respond. */
  async count(query: string, ...values: unknown[]): Promise<number | undefined> {
    const result = await this.#database?.query<{ count: number }>(query, values).catch(() => undefined);
    return result?.rows[0]?.count;
  }

  /** If acks changed around the time of an order, the weaker value counts, because only that can explain a loss. */
  acksOf(orders: readonly OrderTimes[]): string[] {
    const known = this.#samples.flatMap(({ at, acks }) => (acks === undefined ? [] : { at, acks }));
    const history = new AcksHistory();
    for (const [index, { at, acks }] of known.entries()) history.record(acks, known[index - 1]?.at ?? at, at);
    const used = orders.flatMap(({ orderedAt, acceptedAt }) => history.between(orderedAt, acceptedAt)[0] ?? []);
    return [...new Set(used)];
  }

  /** Of the selling between two times. */
  signs(from: number, to: number): ShopSigns {
    const samples = this.#samples.filter(({ at }) => at >= from - INTERVAL_MS && at <= to + INTERVAL_MS);
    const first = samples[0];
    const last = samples.findLast(({ at }) => at <= to);
    const { workers, owners } = this.#samples.findLast((one) => one.owners && one.at <= to + INTERVAL_MS) ?? {};
    const limited = samples.flatMap(({ limitedPayments }) => limitedPayments ?? []);
    const transactions = this.#transactions.filter(({ at }) => at >= from);
    const known = transactions.flatMap(({ at, count }) => (at <= to ? (count ?? []) : []));
    return {
      workers,
      owners,
      ...this.#brokers?.signs(from, to),
      events: [...changesIn(samples.filter(({ at }) => at >= from)), ...databaseEvents(transactions)],
      limitedPayments: limited.length === 0 ? undefined : Math.max(0, (limited.at(-1) ?? 0) - (limited[0] ?? 0)),
      ...(known.length > 0 && {
        workersInDatabase: sum(known) / known.length,
        longestQueryMs: transactions.reduce((max, { queryMs }) => Math.max(max, queryMs), 0),
      }),
      machineShare:
        this.#isLocal && first && last && last.cpuMs > first.cpuMs
          ? 1 - (last.idleMs - first.idleMs) / (last.cpuMs - first.cpuMs)
          : undefined,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#database?.end(), this.#brokers?.[Symbol.asyncDispose]()]);
  }

  async #sampleDatabase(): Promise<void> {
    const at = steadyNow();
    const result = await this.#database
      ?.query<{ count: number; time: number; queryMs: number | null }>(WORKERS_IN_TRANSACTION)
      .catch(() => undefined);
    const [row] = result?.rows ?? [];
    this.#transactions.push({ at, count: row?.count ?? null, queryMs: row?.queryMs ?? 0 });
    if (row !== undefined) this.databaseClock.record(row.time, at, steadyNow());
  }

  async #repeat(intervalMs: number, sample: () => Promise<unknown>): Promise<void> {
    for (;;) {
      await systemSleep(intervalMs, this.#stopping.signal);
      await sample();
    }
  }
}

function changesIn(samples: readonly Sample[]): SeenEvent[] {
  return (['acks', 'partitions', 'workers'] as const).flatMap((name) => {
    const known = samples.filter((sample) => sample[name] !== undefined);
    return known.flatMap(({ at: from, [name]: value }, index): SeenEvent[] => {
      const before = known[index - 1]?.[name] ?? value;
      const text = `The booking API reported a change of ${name} from ${before} to ${value}.`;
      return value === before ? [] : [{ type: 'change', from, text }];
    });
  });
}

/** Successive samples that show the same thing are one event. */
function databaseEvents(samples: readonly DatabaseSample[]): SeenEvent[] {
  const events: SeenEvent[] = [];
  for (const [index, { at: to, count, queryMs }] of samples.entries()) {
    const previous = samples[index - 1];
    const isAway = count === null && previous?.count === null;
    if (!isAway && queryMs < MIN_LONG_QUERY_MS) continue;
    const text = isAway ? 'PostgreSQL did not respond to the test.' : SLOW_QUERIES;
    const last = events.at(-1);
    const from = isAway ? previous.at : to - queryMs;
    if (last?.text === text && from <= (last.to ?? 0)) events[events.length - 1] = { ...last, to };
    else events.push({ type: 'database', from, to, text });
  }
  return events;
}

interface QueueGauges {
  pace?: number;
  limit?: string | undefined;
  admitted?: number;
  waiting?: number;
}

/** Returns the limit under which the most buyers wait. That of a date without a line holds nobody back. */
function limitOfMost(queues: readonly QueueGauges[]): string | undefined {
  const waitingByLimit = [...Map.groupBy(queues, ({ limit }) => limit)].map(([limit, ofLimit]) => ({
    limit,
    waiting: sum(ofLimit.map(({ waiting = 0 }) => waiting)),
  }));
  return waitingByLimit.filter(({ waiting }) => waiting > 0).sort((a, b) => b.waiting - a.waiting)[0]?.limit;
}

/** By event. Each API process reports all queues, so the highest value counts. */
function queuesIn(metrics: string): ReadonlyMap<string, QueueGauges> {
  const queues = new Map<string, QueueGauges>();
  for (const [, name, labels = '', value] of metrics.matchAll(QUEUE_GAUGE)) {
    const [, eventId = ''] = /event="([^"]+)"/.exec(labels) ?? [];
    const queue = queues.getOrInsert(eventId, {});
    if (name === 'admission_pace') queue.pace = Math.max(queue.pace ?? 0, Number(value));
    else if (name === 'admitted_buyers') queue.admitted = Math.max(queue.admitted ?? 0, Number(value));
    else if (name === 'waiting_buyers') queue.waiting = Math.max(queue.waiting ?? 0, Number(value));
    else if (value === '1') queue.limit ??= LIMIT_LABEL.exec(labels)?.[1];
  }
  return queues;
}

function sampleOf(at: number, metrics: string) {
  // Each API process reports its own view of the whole shop, so these must not be added up.
  const read = (name: string): number | undefined => metricValues(metrics, name).sort((a, b) => b - a)[0];
  const partitions = read('booking_partitions');
  const assigned = new Map(
    Array.from(
      metrics.matchAll(/^booking_partition_worker\{.*partition="(\d+)".*\} (\d+)$/gm),
      ([, partition, worker]) => [Number(partition), Number(worker)],
    ),
  );
  const owners = Array.from({ length: partitions ?? 0 }, (_, partition) => assigned.get(partition) ?? -1);
  const times = cpus().map((cpu) => cpu.times);
  return {
    at,
    partitions,
    owners: owners.length === 0 || owners.includes(-1) ? undefined : owners,
    acks: ACKS[read('booking_producer_acks') ?? NaN],
    lag: read('booking_backlog_records'),
    workers: read('booking_workers'),
    limitedPayments: metricValue(metrics, 'booking_payments_limited_total') ?? undefined,
    shopPace: read('booking_shop_pace'),
    queues: queuesIn(metrics),
    idleMs: sum(times.map(({ idle }) => idle)),
    cpuMs: sum(times.flatMap((one) => Object.values(one))),
  };
}
