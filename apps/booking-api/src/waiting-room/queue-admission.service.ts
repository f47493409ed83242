import { randomUUID } from 'node:crypto';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { BookingProblem, type QueueRecord } from '@seatlog/booking';
import {
  areOrdersFailing,
  loadReport,
  SEATS_PER_BUYER,
  isSet,
  nextTransition,
  periodOf,
  type Room,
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
import { EntranceService } from './entrance.service.ts';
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
      run: async (_signal, round) => {
        if (!this.log.isLoaded || !this.catalogue.isLoaded) return undefined;
        const eventIds = new Set([...this.log.rooms.queues.keys(), ...this.visitors.visitedEvents(Date.now())]);
        const rooms = [...eventIds].flatMap((eventId) => this.log.roomOf(eventId) ?? []);
        this.load.sample(rooms.flatMap(({ queue }) => queue ?? []));
        const failed = await Promise.all(rooms.map((room) => this.#advance(room)));
        for (const failure of failed) if (failure !== null) round.waitFor(failure);
        return rooms.length === 0 ? alignedPause(IDLE_INTERVAL_MS) : undefined;
      },
      pauseMs: CHECK_INTERVAL_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot advance the queues'),
    });
  }

  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  /** Applies the operator's change (Q12). From the lobby's time on, a setting also opens a queue if the event has none. */
  async control(eventId: string, control: AdmissionChange): Promise<void> {
    const sale = this.entrance.saleOf(eventId);
    if (!this.log.mayQueue(eventId)) throw new BookingProblem('VALIDATION', 'Admission needs WAITING_ROOM=auto');
    if (isSet(control) && periodOf(sale, Date.now()) === 'ended') throw new BookingProblem('SALE_ENDED');
    const queueId = this.log.queueOf(eventId)?.id ?? 0;
    await this.log.append({ type: 'Controlled', eventId, queueId, at: Date.now(), control });
    const opened = this.entrance.needsQueue(eventId) ? this.#transition(this.log.rooms.of(eventId), true) : null;
    if (opened !== null) await this.log.append(opened);
    this.logger.info({ eventId, control }, 'the operator has changed the admission');
  }

  /** Returns what has failed, or null. */
  async #advance(room: Room): Promise<string | null> {
    const { eventId } = room;
    try {
      const record = await this.#nextStep(room);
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
      busyQueues: this.log.rooms.busyQueues(queue),
      seatsPerBuyer: this.seats.perBuyer(queue) ?? SEATS_PER_BUYER,
    };
    const load = needsLoad ? loadReport(this.load.read(), share) : undefined;
    await this.log.append({ type: 'Present', eventId, queueId: queue.id, at, numbers, load });
    this.logger.debug({ load }, 'reported the load');
  }

  async #nextStep(room: Room): Promise<QueueRecord | null> {
    const { eventId, queue } = room;
    const entry = this.catalogue.lookUp(eventId);
    if (entry === undefined) {
      // Another process may be selling an event that this one could not load.
      const isGone = this.catalogue.isOver(eventId) || room.isDeserted(Date.now());
      return queue !== undefined && isGone ? { type: 'Closed', eventId, queueId: queue.id, at: Date.now() } : null;
    }
    if (queue === undefined) {
      const isAtLimit = isStrained(this.load.sale) || this.provider.delayMs > ROUND_MS;
      return this.#transition(room, this.visitors.isCrowd(eventId, Date.now(), isAtLimit));
    }
    // The first visitors wait for the first round, so its count begins at once.
    if (queue.awaitsFirstRound) void this.seats.count(queue, entry);
    await this.#recordBuyers(queue, eventId);
    return this.#transition(room, false) ?? (queue.state === 'lobby' ? null : this.#nextRound(queue, entry));
  }

  #transition(room: Room, isQueueWanted: boolean): QueueRecord | null {
    const sale = this.entrance.saleOf(room.eventId);
    const maxPerAddress = this.configuration.MAX_DRAWN_PLACES_PER_ADDRESS;
    return nextTransition(room, { now: Date.now(), sale, isQueueWanted, maxPerAddress, newSeed: randomUUID });
  }

  async #nextRound(queue: Queue, entry: CatalogueEntry): Promise<QueueRecord | null> {
    const { WAITING_ROOM_MAX_SHOPPERS: maxShoppers, WAITING_ROOM_MAX_PACE: maxPace } = this.configuration;
    const now = Date.now();
    const fields = { eventId: entry.event.eventId, queueId: queue.id, at: now };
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
      paymentsPerSecond: this.provider.authorizationsPerSecond / this.log.rooms.busyQueues(queue),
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
}
