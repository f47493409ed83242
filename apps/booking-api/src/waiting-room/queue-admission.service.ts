import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { BookingProblem, type ApiLoad, WHOLE_SHOP } from '@seatlog/booking';
import {
  areOrdersFailing,
  loadReport,
  SEATS_PER_BUYER,
  isSet,
  periodOf,
  isStrained,
  nextRound,
  type Queue,
  ROUND_MS,
  type SeatCounts,
  type ShopCapacity,
} from '@seatlog/waiting-room';
import type { AdmissionChange } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';
import { alignedPause, BackgroundLoop, type Logger, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { CheckIns } from './check-ins.ts';
import { EntranceService } from './entrance.service.ts';
import { paceDefaults } from './pace-defaults.ts';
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
 * Advances the queues, reports the load, and admits buyers. Every process does this, without a leader: the first record of a step in the log
 * takes effect, and the others are ignored.
 */
@Injectable()
export class QueueAdmissionService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  /** When this process last considered a round and a report, by the monotonic clock. Not each of them is in the log. */
  #consideredAt = -Infinity;
  #reportedAt = -Infinity;

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly log: QueueLogService,
    private readonly entrance: EntranceService,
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
      run: (_signal, round) => this.#run(round),
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot advance the queues'),
    });
  }

  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  /** Applies the operator's change to an event or the whole shop (Q12). From the lobby's time on, an event's setting opens its queue. */
  async control(eventId: string, control: AdmissionChange): Promise<void> {
    const hasEnded = eventId !== WHOLE_SHOP && periodOf(this.entrance.saleOf(eventId), Date.now()) === 'ended';
    if (!this.log.mayQueue(eventId)) throw new BookingProblem('VALIDATION', 'Admission needs WAITING_ROOM=auto');
    if (isSet(control) && hasEnded) throw new BookingProblem('SALE_ENDED');
    const queueId = this.log.queueOf(eventId)?.id ?? 0;
    await this.log.append({ type: 'Controlled', eventId, queueId, at: Date.now(), control });
    if (this.entrance.needsQueue(eventId)) await this.entrance.advance(eventId);
    this.logger.info({ eventId, control }, 'the operator has changed the admission');
  }

  async #run(round: Round): Promise<number | undefined> {
    if (!this.log.isLoaded || !this.catalogue.isLoaded) return undefined;
    const { rooms } = this.log;
    const capacity = rooms.shopCapacity;
    this.entrance.followCrowds();
    const eventIds = [...new Set([...rooms.queues.keys(), ...this.visitors.visitedEvents(Date.now())])];
    this.load.sample(capacity);
    const isAtLimit = isStrained(this.load.sale) || this.provider.delayMs > ROUND_MS;
    const halls = new Map<Queue, CatalogueEntry>();
    await Promise.all(
      eventIds.map(async (eventId) => {
        try {
          await this.entrance.advance(eventId, isAtLimit);
          const queue = this.log.roomOf(eventId)?.queue;
          const entry = this.catalogue.lookUp(eventId);
          if (queue === undefined || entry === undefined) return;
          await this.waitingRoom.placeEarlierVisitors(queue, eventId);
          if (queue.state !== 'lobby') halls.set(queue, entry);
        } catch (error) {
          this.logger.warn({ error, eventId }, 'cannot advance the queue');
          round.waitFor(`the queue of ${eventId} (${errorMessage(error)})`);
        }
      }),
    );
    this.seats.refresh(capacity, halls);
    try {
      await this.#report(capacity);
      await this.#admit(capacity, [...halls.keys()]);
    } catch (error) {
      // The loop must not back off, because buyers wait for the moment at which the log is back.
      this.logger.warn({ error }, 'cannot admit buyers');
      round.waitFor(`the admission (${errorMessage(error)})`);
    }
    return eventIds.length === 0 ? alignedPause(IDLE_INTERVAL_MS) : undefined;
  }

  /** Writes the check-ins of each queue. The first record also has the load of this process. */
  async #report(capacity: ShopCapacity): Promise<void> {
    if (performance.now() - this.#reportedAt < ROUND_MS) return;
    const at = Date.now();
    const queues = [...capacity.queues.values()].filter(({ state }) => state !== 'lobby');
    const appends = queues.flatMap((queue, index) => {
      const load = index === 0 ? this.#loadOf(capacity, at) : undefined;
      const numbers = this.checkIns.take(queue);
      if (load === undefined && numbers.length === 0 && !queue.needsPresenceRecord(at)) return [];
      const { eventId, id: queueId } = queue;
      return this.log.append({
        type: 'Present',
        eventId,
        queueId,
        at,
        numbers,
        pollMs: capacity.maxPollMs(queue),
        load,
      });
    });
    if (appends.length > 0) this.#reportedAt = performance.now();
    await Promise.all(appends);
  }

  #loadOf(capacity: ShopCapacity, now: number): ApiLoad | undefined {
    // A quiet shop must also learn that the workers have stopped, and that they are back.
    const hasNews = capacity.pace.workers.isStalled || isStrained(this.load.sale) || capacity.clock.isDisputed(now);
    if (!capacity.isSelling && !hasNews) return undefined;
    const paceSetting = capacity.paceSetting(paceDefaults(this.configuration));
    const load = loadReport(this.load.read(), { paceSetting, seatsPerBuyer: this.seats.perBuyer ?? SEATS_PER_BUYER });
    this.logger.debug({ load }, 'reported the load');
    return load;
  }

  async #admit(capacity: ShopCapacity, queues: readonly Queue[]): Promise<void> {
    const now = Date.now();
    // A process that could not load an event lets the others go first, or that event would get no round.
    const isPartial = capacity.busyQueues.some(({ eventId }) => this.catalogue.lookUp(eventId) === undefined);
    const pauseMs = isPartial ? 2 * ROUND_MS : ROUND_MS;
    if (now - (capacity.roundAt ?? 0) < pauseMs || performance.now() - this.#consideredAt < ROUND_MS) return;
    const seats = new Map<Queue, SeatCounts | null>();
    for (const queue of queues) {
      const counts = this.seats.countOf(queue);
      if (counts !== undefined) seats.set(queue, counts);
    }
    if (seats.size === 0) return;
    this.#consideredAt = performance.now();
    const { records, limits } = nextRound(capacity, {
      ...paceDefaults(this.configuration),
      now,
      seats,
      areOrdersFailing: areOrdersFailing(this.load.sale),
      paymentsPerSecond: this.provider.authorizationsPerSecond,
      paymentDelayMs: this.provider.delayMs,
      maxShoppers: this.configuration.WAITING_ROOM_MAX_SHOPPERS,
    });
    for (const limit of limits) this.metrics.rounds.inc({ limit });
    await Promise.all(records.map((record) => this.log.append(record)));
    for (const record of records) this.logger.debug({ record }, 'advanced the queue');
  }
}
