import { randomUUID } from 'node:crypto';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { BookingProblem, type QueueRecord, saleProblem } from '@seatlog/booking';
import {
  areOrdersFailing,
  loadReport,
  SEATS_PER_BUYER,
  hasSetting,
  isStrained,
  limitOfRound,
  nextRound,
  type Queue,
  ROUND_MS,
} from '@seatlog/waiting-room';
import type { AdmissionChange } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';
import { alignedPause, BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { CheckIns } from './check-ins.ts';
import { QueueLogService } from './queue-log.service.ts';
import { QueueMetrics } from './queue-metrics.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { WaitingRoomService } from './waiting-room.service.ts';
import { LoadMeter } from './load-meter.ts';
import { SeatCounter } from './seat-counter.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';

const CHECK_INTERVAL_MS = 100;
/** Without visitors, the loop only looks for a queue that another process has opened. */
const IDLE_INTERVAL_MS = 1000;

/**
 * Opens, advances and closes the queues. Every process does this, without a leader: the first record of a step in the log
 * takes effect, and the others are ignored.
 */
@Injectable()
export class QueueAdmissionService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  /** When this process last considered a round. A round that changes nothing is not in the log. */
  readonly #consideredAt = new WeakMap<Queue, number>();
  /** Whether the latest round has found no queue and no visitor. */
  #isIdle = false;

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly visitors: VisitorCounter,
    private readonly checkIns: CheckIns,
    private readonly waitingRoom: WaitingRoomService,
    private readonly provider: ProviderLimit,
    private readonly seats: SeatCounter,
    private readonly load: LoadMeter,
    private readonly metrics: QueueMetrics,
    @Inject(CONFIGURATION) private readonly configuration: Configuration,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    if (!this.log.isEnabled) return;
    this.visitors.onFirstVisit = () => this.#loop.wake();
    this.#loop.start({
      name: 'queue admission',
      run: async (_signal, round) => {
        const entries = this.log.isLoaded && this.catalogue.isLoaded ? this.catalogue.events : [];
        this.load.sample(entries.flatMap(({ event }) => this.log.knownQueueOf(event.eventId) ?? []));
        this.#isIdle = entries.length > 0;
        const failed = await Promise.all(entries.map((entry) => this.#advance(entry)));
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

  /** Applies the operator's change (Q12). A pace, a limit or a pause opens a queue if the event has none. */
  async control(eventId: string, control: AdmissionChange): Promise<void> {
    const entry = this.catalogue.find(eventId);
    if (!this.log.mayQueue(eventId)) throw new BookingProblem('VALIDATION', 'Admission needs WAITING_ROOM=auto');
    if (this.log.queueOf(eventId) === undefined) {
      if (!hasSetting(control)) return;
      const { isPaused = false, maxPace = null, pace = null } = control;
      const opened = this.#opened(entry, { isPaused, maxPace, pace });
      if (opened === null) throw new BookingProblem('SALE_ENDED');
      await this.log.append(opened);
    }
    // Another process may have opened the queue first, or may close it in this moment.
    const queueId = this.log.queueOf(eventId)?.id ?? 0;
    await this.log.append({ type: 'Controlled', eventId, queueId, at: Date.now(), control });
    if (this.log.queueOf(eventId)?.id !== queueId) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE');
    this.logger.info({ eventId, control }, 'the operator has changed the admission');
  }

  /** Returns what has failed, or null. */
  async #advance(entry: CatalogueEntry): Promise<string | null> {
    const { eventId } = entry.event;
    if (!this.log.mayQueue(eventId)) return null;
    try {
      const queue = this.log.queueOf(eventId);
      if (queue !== undefined || this.visitors.count(eventId, Date.now()) > 0) this.#isIdle = false;
      // The first visitors wait for the first round, so its count begins at once.
      if (queue?.awaitsFirstRound) void this.seats.count(queue, entry);
      if (queue !== undefined) await this.#recordBuyers(queue, eventId);
      const record = queue === undefined ? this.#opening(entry) : await this.#nextStep(queue, entry);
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
    // A quiet queue must also learn that the workers have stopped, and that they are back.
    const needsLoad = queue.isSelling || queue.pace.workers.isStalled || isStrained(this.load.sale);
    const numbers = this.checkIns.take(queue, at, needsLoad);
    if (numbers === null) return;
    const share = {
      setPace: queue.control.pace ?? (this.configuration.WAITING_ROOM_PACE || null),
      busyQueues: this.#busyQueues(queue),
      seatsPerBuyer: this.seats.perBuyer(queue) ?? SEATS_PER_BUYER,
    };
    const load = needsLoad ? loadReport(this.load.read(), share) : undefined;
    await this.log.append({ type: 'Present', eventId, queueId: queue.id, at, numbers, load });
    this.logger.debug({ load }, 'reported the load');
  }

  #opening(entry: CatalogueEntry): QueueRecord | null {
    const isAtLimit = isStrained(this.load.sale) || this.provider.delayMs > ROUND_MS;
    return this.visitors.isCrowd(entry.event.eventId, Date.now(), isAtLimit) ? this.#opened(entry) : null;
  }

  #opened({ event }: CatalogueEntry, control?: Queue['control']): QueueRecord | null {
    const { MAX_DRAWN_PLACES_PER_ADDRESS: maxPerAddress } = this.configuration;
    const { eventId } = event;
    const at = Date.now();
    const notOnSale = saleProblem(event, at);
    if (notOnSale?.code === 'SALE_ENDED') return null;
    return { type: 'Opened', eventId, queueId: at, at, draw: notOnSale === null ? null : { maxPerAddress }, control };
  }

  async #nextStep(queue: Queue, entry: CatalogueEntry): Promise<QueueRecord | null> {
    const { WAITING_ROOM_MAX_SHOPPERS: maxShoppers, WAITING_ROOM_MAX_PACE: maxPace } = this.configuration;
    const now = Date.now();
    const fields = { eventId: entry.event.eventId, queueId: queue.id, at: now };
    const notOnSale = saleProblem(entry.event, now);
    if (notOnSale?.code === 'SALE_ENDED' || queue.isAbandoned(now)) return { type: 'Closed', ...fields };
    if (notOnSale !== null) return null;
    // The seed does not exist before the start, so nobody can choose a lucky time or session.
    if (queue.phase === 'before-draw') return { type: 'Drawn', ...fields, seed: randomUUID() };
    const { lastRound } = queue;
    if (now - Math.max(lastRound?.at ?? 0, this.#consideredAt.get(queue) ?? 0) < ROUND_MS) return null;
    this.#consideredAt.set(queue, now);
    const seats = await this.seats.count(queue, entry);
    if (queue.lastRound !== lastRound) return null;
    const facts = {
      now,
      seats,
      areOrdersFailing: areOrdersFailing(this.load.sale),
      pace: this.configuration.WAITING_ROOM_PACE || null,
      paymentsPerSecond: this.provider.authorizationsPerSecond / this.#busyQueues(queue),
      paymentDelayMs: this.provider.delayMs,
      maxPace: maxPace > 0 ? maxPace : undefined,
      maxShoppers,
      threshold: this.visitors.threshold,
    };
    const limit = limitOfRound(queue, facts);
    if (limit !== null) this.metrics.rounds.inc({ limit });
    const round = nextRound(queue, facts);
    return round && { ...round, ...fields };
  }

  /** Counts this queue and those with which it shares the workers and the provider's limit. */
  #busyQueues(own: Queue): number {
    const queues = this.catalogue.events.map(({ event }) => this.log.queueOf(event.eventId));
    return 1 + queues.filter((queue) => queue !== own && queue?.phase === 'admitting' && queue.waiting > 0).length;
  }
}
