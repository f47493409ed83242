import { randomUUID } from 'node:crypto';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import {
  isCrowd,
  isStrained,
  MAX_QUEUE_AGE_MS,
  nextRound,
  type Queue,
  type QueueRecord,
  ROUND_MS,
  saleProblem,
  type SeatCounts,
} from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import { alignedPause, BackgroundLoop, Gauge, type Logger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { CheckIns } from './check-ins.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { WaitingRoomService } from './waiting-room.service.ts';
import { BacklogService } from '../overload/backlog.service.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';

const CHECK_INTERVAL_MS = 100;
/** Without visitors, the loop only looks for a queue that another process has opened. */
const IDLE_INTERVAL_MS = 1000;
/** Limits the load on Redis: the 60,000 seats of a stadium are counted every 6 s. */
const COUNTED_SEATS_PER_MS = 10;

/**
 * Opens, advances and closes the queues. Every process does this, without a leader: the first record of a step in the log
 * takes effect, and the others are ignored.
 */
@Injectable()
export class QueueAdmissionService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  readonly #seats = new WeakMap<Queue, { readonly counts: SeatCounts | null; readonly expiresAt: number }>();
  readonly #waiting: Gauge<'event'>;
  /** Totals at each check of the last second. */
  readonly #totals: CheckoutMetrics['totals'][] = [];
  /** Whether the latest round has found no queue and no visitor. */
  #isIdle = false;

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly visitors: VisitorCounter,
    private readonly checkIns: CheckIns,
    private readonly waitingRoom: WaitingRoomService,
    private readonly provider: ProviderLimit,
    private readonly seatLock: SeatLock,
    private readonly backlog: BacklogService,
    private readonly metrics: CheckoutMetrics,
    registry: Registry,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#waiting = new Gauge({
      name: 'booking_waiting_buyers',
      help: 'Buyers in the waiting room who are present and have not been admitted yet',
      labelNames: ['event'],
      registers: [registry],
    });
  }

  onApplicationBootstrap(): void {
    if (!this.log.isEnabled) return;
    this.visitors.onFirstVisit = () => this.#loop.wake();
    this.#loop.start({
      name: 'queue admission',
      run: async (_signal, round) => {
        const entries = this.log.isLoaded && this.catalogue.isLoaded ? this.catalogue.events : [];
        if (this.#isIdle) this.#totals.splice(0, Infinity, { ...this.metrics.totals });
        const isSaleStrained = !this.#isIdle && this.#sampleStrain();
        this.#isIdle = entries.length > 0;
        const failed = await Promise.all(entries.map((entry) => this.#advance(entry, isSaleStrained)));
        for (const failure of failed) if (failure !== null) round.waitFor(failure);
        return this.#isIdle ? alignedPause(IDLE_INTERVAL_MS) : undefined;
      },
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot advance the queues'),
    });
  }

  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  #sampleStrain(): boolean {
    const latest = { ...this.metrics.totals };
    const [oldest = latest] = this.#totals;
    if (this.#totals.push(latest) > ROUND_MS / CHECK_INTERVAL_MS) this.#totals.shift();
    return isStrained({
      drainMs: this.backlog.estimatedDrainMs(),
      accepted: latest.accepted - oldest.accepted,
      failed: latest.failed - oldest.failed,
    });
  }

  /** Returns what has failed, or null. */
  async #advance(entry: CatalogueEntry, isSaleStrained: boolean): Promise<string | null> {
    const { eventId } = entry.event;
    if (eventId === this.log.eventWithoutQueue) return null;
    try {
      const queue = this.log.queueOf(eventId);
      if (queue !== undefined || this.visitors.count(eventId, Date.now()) > 0) this.#isIdle = false;
      this.#waiting.set({ event: eventId }, queue?.waiting ?? 0);
      if (queue !== undefined) await this.#recordBuyers(queue, eventId);
      const record =
        queue === undefined ? this.#opening(entry, isSaleStrained) : await this.#nextStep(queue, entry, isSaleStrained);
      if (record === null) return null;
      await this.log.append(record);
      this.logger[record.type === 'Admitted' ? 'debug' : 'info']({ record }, 'advanced the queue');
      return null;
    } catch (error) {
      this.logger.warn({ error, eventId }, 'cannot advance the queue');
      return `the queue of ${eventId} (${errorMessage(error)})`;
    }
  }

  async #recordBuyers(queue: Queue, eventId: string): Promise<void> {
    await this.waitingRoom.placeEarlierVisitors(queue, eventId);
    const at = Date.now();
    const numbers = this.checkIns.take(queue, at);
    if (numbers !== null) await this.log.append({ type: 'Present', eventId, queueId: queue.id, at, numbers });
  }

  #opening({ event }: CatalogueEntry, isSaleStrained: boolean): QueueRecord | null {
    const { WAITING_ROOM_THRESHOLD: threshold, MAX_DRAWN_PLACES_PER_ADDRESS: maxPerAddress } = this.configuration;
    const { eventId } = event;
    const at = Date.now();
    const isAtLimit = isSaleStrained || this.provider.delayMs > ROUND_MS;
    if (!isCrowd(this.visitors.count(eventId, at), threshold, isAtLimit)) return null;
    const notOnSale = saleProblem(event, at);
    if (notOnSale?.code === 'SALE_ENDED') return null;
    return { type: 'Opened', eventId, queueId: at, at, draw: notOnSale === null ? null : { maxPerAddress } };
  }

  async #nextStep(queue: Queue, entry: CatalogueEntry, isSaleStrained: boolean): Promise<QueueRecord | null> {
    const { WAITING_ROOM_THRESHOLD: threshold, WAITING_ROOM_MAX_SHOPPERS: maxShoppers } = this.configuration;
    const now = Date.now();
    const fields = { eventId: entry.event.eventId, queueId: queue.id, at: now };
    const notOnSale = saleProblem(entry.event, now);
    if (notOnSale?.code === 'SALE_ENDED' || now - queue.id > MAX_QUEUE_AGE_MS) return { type: 'Closed', ...fields };
    if (notOnSale !== null) return null;
    // The seed does not exist before the start, so nobody can choose a lucky time or session.
    if (queue.phase === 'before-draw') return { type: 'Drawn', ...fields, seed: randomUUID() };
    const { lastRound } = queue;
    if (now - (lastRound?.at ?? 0) < ROUND_MS) return null;
    const seats = await this.#seatCounts(queue, entry, now);
    if (queue.lastRound !== lastRound) return null;
    const round = nextRound(queue, {
      now,
      seats,
      isStrained: isSaleStrained,
      latencyMs: this.metrics.latency.p95(performance.now()),
      paymentsPerSecond: this.provider.authorizationsPerSecond / (1 + this.#otherBusyQueues(queue)),
      paymentDelayMs: this.provider.delayMs,
      maxShoppers,
      threshold,
    });
    return round && { ...round, ...fields };
  }

  /** They share the provider's limit. */
  #otherBusyQueues(own: Queue): number {
    const queues = this.catalogue.events.map(({ event }) => this.log.queueOf(event.eventId));
    return queues.filter((queue) => queue !== own && queue?.phase === 'admitting' && queue.waiting > 0).length;
  }

  async #seatCounts(queue: Queue, entry: CatalogueEntry, now: number): Promise<SeatCounts | null> {
    const cached = this.#seats.get(queue);
    if (cached !== undefined && now < cached.expiresAt) return cached.counts;
    const counts = await this.#countSeats(entry, now).catch((error: unknown) => {
      this.logger.warn({ cause: errorMessage(error) }, 'cannot count the free seats, so nobody is admitted');
      return null;
    });
    this.#seats.set(queue, { counts, expiresAt: now + Math.max(ROUND_MS, entry.seats.length / COUNTED_SEATS_PER_MS) });
    return counts;
  }

  /** Returns null after Redis has lost its data, because all seats then appear to be free. */
  async #countSeats({ event, seats, parkedSeats }: CatalogueEntry, at: number): Promise<SeatCounts | null> {
    const seatIds = seats.map(({ seatId }) => seatId).filter((seatId) => !parkedSeats.has(seatId));
    const states = await this.seatLock.readSeats(seatIds);
    if (!(await this.seatLock.isLoaded(event.eventId, seatIds))) return null;
    const unsold = states.filter(({ state }) => state !== 'SOLD');
    return { free: unsold.filter(({ state }) => state === 'FREE').length, unsold: unsold.length, at };
  }
}
