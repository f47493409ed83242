/** One sale on a new system, from the opening order to the audit. */
import { loadavg } from 'node:os';
import { reservationEvents } from '@seatlog/booking';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { CommandError, query, type Stack, programFile } from '@seatlog/local-stack';
import { abortable, systemSleep } from '@seatlog/runtime';
import { type AuditFacts, checkRedis, collectFacts, collectLocks, Journal, waitUntilIdle } from '@seatlog/audit';
import { RemoteObject } from '../../engine/generator/remote-object.ts';
import type { Settings } from '../../engine/plan/settings.ts';
import type { CapacityStep, FaultRecord, Measurement } from '../../engine/run-folder/attempt.ts';
import type { MeasurementListener, SubjectContext, Trial } from '../../engine/runner/subject.ts';
import { quantileOf } from '../../engine/statistics/attempt-figures.ts';
import { confirmationTimes, readSettledTimes } from './confirmation-times.ts';
import { PLACE_TARGET_MS } from './crowd.ts';
import { FaultInjector } from './fault-injector.ts';
import type { GeneratorEvent, GeneratorJob, LoadResult } from './generator.ts';
import type { GeneratorMethods } from './generator-main.ts';
import { placeOpeningOrder } from './opening-order.ts';
import { OrderSampler } from './order-sampler.ts';
import { profiles } from './profiles.ts';
import { auditDetails, orderDetails, type SaleDetails } from './sale-details.ts';
import { createVenues, plannedBuyers, startSaleStack, WARM_UP_SHARE } from './sale-stack.ts';
import { saleFigures, saleVerdict } from './sale-verdict.ts';
import { StackGauges } from './stack-gauges.ts';
import { latencyOf } from './tally.ts';
import type { Venue } from './venue.ts';

/**
 * Waiting buyers survive garbage collections. With the default size of the young generation, copying them pauses the
 * generator for up to 120 ms every two seconds, and the pauses would count as latency of the system.
 */
const GENERATOR_OPTIONS = ['--max-semi-space-size=4'];
const MAX_SESSIONS = 2000;
/** Too few to open a queue. Only the warm-up uses them, because each buyer of a crowd creates its own session. */
const CROWD_SESSIONS = 50;
const MIN_SERVED_SHARE = 0.97;
/** If the last response comes later than this after the last arrival, requests have queued up. */
const MAX_OVERRUN_MS = 500;
/** The booking API reconciles the seat lock with the database every 30 s. */
const RECONCILIATION_TIMEOUT_MS = 60_000;
const LOCK_POLL_INTERVAL_MS = 2000;

export class SaleTrial implements Trial {
  readonly #resources = new AsyncDisposableStack();
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #seed: number;
  readonly #venue: Venue;
  readonly #stack: Stack;
  readonly #faults: FaultInjector;
  readonly #gauges: StackGauges;
  readonly #sampler: OrderSampler;
  readonly #generator: RemoteObject<GeneratorMethods, GeneratorEvent>;
  readonly #openingOrders = new Journal();
  #measured: readonly [LoadResult, FaultRecord | null] | null = null;

  static async start(context: SubjectContext, settings: Settings, seed: number): Promise<SaleTrial> {
    // Unique, because external servers keep the events of earlier sales.
    const eventId = `sale-${Date.now().toString(36)}`;
    const venues = createVenues(eventId, settings);
    const trial = new SaleTrial(
      context,
      settings,
      seed,
      venues.measurement,
      await startSaleStack(context, settings, venues),
    );
    try {
      await abortable(trial.#open(venues), context.signal);
      return trial;
    } catch (error) {
      await trial[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(context: SubjectContext, settings: Settings, seed: number, venue: Venue, stack: Stack) {
    const { eventId } = venue.event;
    this.#context = context;
    this.#settings = settings;
    this.#seed = seed;
    this.#venue = venue;
    this.#stack = this.#resources.use(stack);
    this.#faults = this.#resources.use(new FaultInjector(stack, settings));
    this.#gauges = this.#resources.use(new StackGauges(stack, eventId));
    this.#sampler = this.#resources.use(new OrderSampler(stack.endpoints.bookingApiUrl, eventId));
    this.#generator = this.#resources.use(new RemoteObject(programFile('lab-buyers'), GENERATOR_OPTIONS));
  }

  pids(): ReadonlyMap<string, number> {
    return new Map([...this.#stack.processes].map(([name, { pid }]) => [name, pid])).set(
      'generator',
      this.#generator.pid,
    );
  }

  async offer(rate: number, seconds: number, purpose: 'warm-up' | 'capacity'): Promise<CapacityStep> {
    const offeredPerSecond = purpose === 'warm-up' ? Math.ceil(rate * WARM_UP_SHARE) : rate;
    const load = await this.#generator.call('offer', 'warm-up', offeredPerSecond, seconds);
    const ackedPerSecond = (1000 * load.counts.acked) / Math.max(seconds * 1000, load.endedAt - load.beganAt);
    return { offeredPerSecond, ackedPerSecond, p99Ms: load.fromSchedule.p99, held: hasKeptUp(load, seconds) };
  }

  async measure(rate: number, listener: MeasurementListener): Promise<void> {
    let reported = Promise.resolve();
    this.#context.onProgress('selling');
    this.#faults.onMessage = (message) => listener.onFault(message);
    this.#generator.onEvent = (event) => {
      if (event.type === 'sample') return this.#sampler.follow(event.order);
      // Waits for the previous second, so that a slow response does not change their order.
      reported = Promise.all([this.#gauges.readSecond(), this.#faults.smallestIsr(), reported]).then(([gauges, isr]) =>
        listener.onSecond({ ...event.point, ...gauges, isr }),
      );
    };
    this.#measured = await Promise.all([
      this.#generator.call('offer', 'measurement', rate, this.#settings.seconds),
      this.#faults.run(this.#seed, () => this.#gauges.readWorkers()),
    ]);
    await reported;
  }

  async evaluate(): Promise<Measurement> {
    if (this.#measured === null) throw new Error('The sale has not been measured');
    const [load, fault] = this.#measured;
    const { endpoints } = this.#stack;
    const { seconds } = this.#settings;
    this.#context.onProgress('waiting until all work is done, then auditing');
    const loadAverage = loadavg()[0] ?? null;
    // After a timeout, the audit reports what is unfinished.
    const isIdle = await waitUntilIdle(endpoints);
    this.#sampler.stopWaiting();
    await this.#sampler.close();
    await this.#gauges.readWorkers();
    const journal = await this.#generator.call('journal');
    const facts = await collectFacts(endpoints, [...this.#openingOrders.entries, ...journal, ...this.#sampler.entries]);
    const rows = confirmationTimes(journal, await readSettledTimes(endpoints.databaseUrl, this.#venue.event.eventId));
    const reconciled = this.#settings.guards === 'all' ? await this.#afterReconciliation(facts) : facts;
    const { verdict, violations } = saleVerdict(reconciled, this.#settings);
    const { storedOrders, recordsByPartition, figures } = saleFigures(facts, this.#venue);
    const optionalFigures = Object.entries({
      lastRowMs: rows.lastAt === null ? undefined : rows.lastAt - load.beganAt,
      refusalP99Ms: quantileOf(load.ofRefusals, 'p99'),
      seenByBuyerP50Ms: quantileOf(this.#sampler.confirmMs.figures(), 'p50'),
      faults: fault?.killed.length,
      staleSeatLocks: checkRedis(facts).length,
    }).flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
    return {
      seconds,
      counts: { ...load.counts, delivered: storedOrders },
      latencyMs: { fromSchedule: load.fromSchedule, fromSend: load.fromSend, toRow: latencyOf(rows.histogram) },
      figures: {
        ...figures,
        ...load.otherRequests,
        ...load.crowd,
        ...this.#gauges.workerFigures(),
        ...Object.fromEntries(optionalFigures),
      },
      verdict,
      violations: [
        ...violations,
        ...this.#faults.problems,
        ...checkAccepted(load.counts.acked, this.#settings),
        ...checkCrowd(load, this.#venue.seatIds.length - figures.seatsSold),
      ],
      saturated: fault === null && !hasKeptUp(load, seconds),
      generatorDelayP99Ms: load.generatorDelayP99Ms,
      recordsByPartition,
      details: {
        ...orderDetails(journal, this.#venue.event.eventId),
        seats: this.#venue.seatIds.length,
        wallSeconds: (load.endedAt - load.beganAt) / 1000,
        startSeconds: Math.max(seconds, (load.lastStartAt - load.beganAt) / 1000),
        drainMs: rows.lastAt === null ? null : Math.max(0, Math.round(rows.lastAt - load.lastStartAt)),
        refusalMs: load.ofRefusals,
        seenByBuyerMs: this.#sampler.confirmMs.figures(),
        generatorDelayMs: load.generatorDelay,
        startDelayMs: load.startDelay,
        confirmedEarly: rows.early,
        samplesSkipped: this.#sampler.skipped,
        maxEventLoopP99Ms: this.#gauges.maxEventLoopP99Ms,
        loadAverage,
        isIdle,
        audit: auditDetails(reconciled),
      } satisfies SaleDetails,
      ...(fault === null ? {} : { fault }),
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** A reconciliation that overlaps a cancellation can leave the seat sold in Redis. The next one must free it. */
  async #afterReconciliation(facts: AuditFacts): Promise<AuditFacts> {
    const deadline = performance.now() + RECONCILIATION_TIMEOUT_MS;
    let current = facts;
    while (checkRedis(current).length > 0 && performance.now() < deadline) {
      await systemSleep(LOCK_POLL_INTERVAL_MS, this.#context.signal);
      current = { ...facts, locks: await collectLocks(this.#stack.endpoints.redisUrl, facts.database.seatIds) };
    }
    return current;
  }

  async #open(venues: GeneratorJob['venues']): Promise<void> {
    const settings = this.#settings;
    const { bookingApiUrl, databaseUrl, brokers } = this.#stack.endpoints;
    await checkPartitions(brokers, settings.partitions);
    if (settings.guards === 'none') await query(databaseUrl, 'DROP INDEX reservations_one_live_per_seat');
    for (const { event, openingSeatId } of Object.values(venues)) {
      await placeOpeningOrder({ bookingApiUrl, eventId: event.eventId, seatId: openingSeatId }, this.#openingOrders);
    }
    const sessions = profiles[settings.profile].queues
      ? CROWD_SESSIONS
      : Math.min(MAX_SESSIONS, plannedBuyers(settings, settings.seconds));
    await this.#generator.call('prepare', { settings, bookingApiUrl, venues, sessions, seed: this.#seed });
    this.#context.onProgress('warming up');
  }
}

/** A buyer who learns that the seat is taken has been served. */
function hasKeptUp({ counts, beganAt, endedAt, crowd }: LoadResult, seconds: number): boolean {
  if (crowd !== undefined) return counts.dropped === 0 && crowd.placeP99Ms <= PLACE_TARGET_MS;
  const served = counts.started - counts.undecided - (counts.refused['OVERLOADED'] ?? 0);
  return served >= counts.offered * MIN_SERVED_SHARE && endedAt - beganAt <= seconds * 1000 + MAX_OVERRUN_MS;
}

function checkAccepted(accepted: number, { profile, guards, fault }: Settings): readonly string[] {
  if (accepted === 0) return ['No order was accepted.'];
  const allowsOne = profile === 'hot-seat' && guards !== 'none' && fault === 'none';
  return allowsOne && accepted > 1 ? [`${accepted} orders were accepted for one seat.`] : [];
}

function checkCrowd({ crowd }: LoadResult, unsoldSeats: number): readonly string[] {
  const { errorPages = 0, soldOutBuyers = 0 } = crowd ?? {};
  return [
    errorPages > 0 && `${errorPages} buyers got an error or were never served.`,
    soldOutBuyers > 0 && unsoldSeats > 0 && `Buyers saw "sold out", but ${unsoldSeats} seats are not sold.`,
  ].filter((problem) => problem !== false);
}

/** External brokers may already have the topic, with another number of partitions than the settings. */
async function checkPartitions(brokers: string, expected: number): Promise<void> {
  await using client = createClient({ brokers, clientId: 'seatlog-lab', ...securityFromEnvironment() });
  const [topic] = await client.admin().describeTopics([reservationEvents.name]);
  const found = topic?.partitions.length ?? 0;
  if (found === expected) return;
  throw new CommandError(
    `${reservationEvents.name} has ${found} partitions on these brokers, not ${expected}. Use --partitions ${found}, or delete the topic.`,
  );
}
