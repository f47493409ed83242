import { Inject, Injectable, NotFoundException } from '@nestjs/common';
import { featuredFirst } from '@seatlog/booking';
import { GiveWayPolicy, MAX_GIVE_WAY_MS } from '@seatlog/service/give-way';
import {
  CancellationRepository,
  type CatalogueEvent,
  CatalogueRepository,
  isSlowStatement,
  OutboxRepository,
  PaymentRepository,
  type PendingOrder,
  ReportRepository,
  type SaleRows,
  StuckWorkRepository,
  TicketRepository,
} from '@seatlog/booking-database';
import { abortable, errorMessage, peerTimeout } from '@seatlog/runtime';
import { SeatLock, type SeatState } from '@seatlog/seat-lock';
import type { ChannelTotals, Sale, SaleMoney, SaleSource, SaleStatistics, SeatComparison } from '@seatlog/contracts';
import { isOverAt } from '@seatlog/seating-plans/definitions';
import { HealthRegistry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { SeatMapService } from '../journeys/seat-map.service.ts';
import { ReservationLog } from '../reservation-log.service.ts';
import { StageService } from '../stage/stage.service.ts';
import { compareSeats, type ListedSeat } from './compare-seats.ts';
import { DeadLetterService } from './dead-letter.service.ts';
import { findStuck, type StuckWork } from './find-stuck.ts';
import { LagService } from './lag.service.ts';
import { pauseAfter, SharedReadings, SLOW_MS } from './shared-readings.ts';

const TIMEOUT_MS = 3000;
const MAX_PARKED_KEYS = 10;
/** The list is sent every second. The page of the orders leads to the older ones. */
const MAX_PAST_EVENTS = 100;
/** The seats of the events that were viewed last stay in memory. */
const MAX_CACHED_EVENTS = 3;
/** Limits the load: a hall of 100,000 seats is compared every 20 s. */
const COMPARED_SEATS_PER_MS = 5;
/** Smaller halls are compared for every request. */
const MIN_SEATS_TO_REUSE = 10_000;
const SEATS_PER_LOCK_READ = 5000;
/** An event that is over leaves the seat map and Redis, which is no difference. */
const ONLY_CURRENT: ReadonlySet<SaleSource> = new Set(['log', 'lock']);
const LOCKS = { SOLD: { state: 'SOLD' }, HELD: { state: 'HELD' }, FREE: { state: 'FREE' } } as const;

/** The part of a sale whose cost grows with its orders. */
interface Figures {
  readonly rows: SaleRows;
  readonly money: SaleMoney;
  readonly issued: readonly ChannelTotals[];
  readonly cancellation: Sale['cancellation'];
}

/** The part of a sale whose cost grows with the hall or its orders. */
interface HallReading {
  readonly comparison: SeatComparison;
  readonly statistics: Omit<SaleStatistics, 'outbox'> | null;
  readonly money: SaleMoney | null;
  readonly issued: readonly ChannelTotals[];
  readonly pendingOrders: readonly PendingOrder[];
  readonly prices: readonly number[];
  readonly cancellation: Sale['cancellation'];
  readonly slow: Sale['slow'];
}

interface Catalogue {
  readonly events: readonly CatalogueEvent[];
  readonly event: CatalogueEvent;
  readonly seats: readonly ListedSeat[];
  readonly isOver: boolean;
}

/** Reads a sale from the log, the database and the seat lock. If one of them is down, the others are still reported. */
@Injectable()
export class SaleService {
  /** Keyed by the requested event id. */
  readonly #catalogues = new Map<string, Catalogue>();
  /** Keyed by event id. */
  readonly #halls = new SharedReadings<HallReading>();
  readonly #parked = new SharedReadings<Pick<Sale, 'parked' | 'parkedCount'>>();
  readonly #unavailable = new Map<SaleSource, { readonly since: number; readonly reason: string }>();
  #current: { readonly digest: string; readonly events: readonly CatalogueEvent[] } | null = null;

  constructor(
    private readonly outbox: OutboxRepository,
    private readonly stuckWork: StuckWorkRepository,
    private readonly reports: ReportRepository,
    private readonly cancellations: CancellationRepository,
    private readonly payments: PaymentRepository,
    private readonly tickets: TicketRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
    private readonly seatMap: SeatMapService,
    private readonly lags: LagService,
    private readonly deadLetters: DeadLetterService,
    private readonly log: ReservationLog,
    private readonly stage: StageService,
    private readonly health: HealthRegistry,
    private readonly giveWay: GiveWayPolicy,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'FEATURED_EVENTS'>,
  ) {}

  /** An empty id selects the first featured event, or else the earliest one, or else the one that was over last. */
  async read(requestedId: string): Promise<Sale> {
    const { events, event, seats, isOver } =
      this.#catalogues.get(requestedId) ?? (await this.#loadCatalogue(requestedId));
    const { eventId, name, currency, timeZone } = event;
    const lag = await this.#from('brokers', (signal) => this.lags.read(signal));
    const stored = await this.#fromDatabase(async () => {
      await this.#loadCatalogue(requestedId);
      const { messages, oldestAgeMs: oldestMs } = await this.outbox.outboxBacklog();
      return {
        outbox: { messages, oldestMs },
        work: await this.#readStuckWork(messages > 0),
        waiting: await this.log.waitingAmount(eventId),
        ...(await this.#parked.get('', () => this.deadLetters.firstKeys(MAX_PARKED_KEYS), pauseAfter)),
      };
    });
    const minPauseMs = seats.length < MIN_SEATS_TO_REUSE ? 0 : seats.length / COMPARED_SEATS_PER_MS;
    const { comparison, statistics, money, issued, pendingOrders, prices, cancellation, slow } = await this.#halls.get(
      `${eventId} ${event.revision}`,
      () => this.#readHall(event, seats, stored !== null, isOver),
      (_, hall) => Math.max(minPauseMs, pauseAfter(hall?.slow?.tookMs ?? 0)),
    );
    const { lostOrders, lostAmount } = await this.stage.facts(eventId);
    return {
      at: Date.now(),
      event: { eventId, name, currency, prices, startsAt: event.startsAt.toISOString(), timeZone },
      events: events.map((other) => ({
        eventId: other.eventId,
        name: other.name,
        startsAt: other.startsAt.toISOString(),
        timeZone: other.timeZone,
        ...(isOverAt(other, Date.now()) && { isOver: true }),
      })),
      ...comparison,
      statistics: stored === null || statistics === null ? null : { ...statistics, outbox: stored.outbox },
      money,
      issued,
      unrecorded: { waiting: stored?.waiting ?? 0, lost: lostAmount, lostOrders },
      cancellation,
      lag,
      attention: findStuck(lag ?? [], stored?.work, pendingOrders, this.giveWay.delayMs),
      ...(this.giveWay.isActive() && {
        crowd: { delayMs: Math.round(this.giveWay.delayMs), maxDelayMs: MAX_GIVE_WAY_MS },
      }),
      parked: stored?.parked ?? [],
      parkedCount: stored?.parkedCount ?? 0,
      building: this.seatMap.building,
      rebuilt: this.seatMap.rebuilt,
      unavailable: Object.fromEntries(
        [...this.#unavailable].filter(([source]) => !isOver || !ONLY_CURRENT.has(source)),
      ),
      ...(slow !== undefined && { slow }),
    };
  }

  async #readStuckWork(hasMessages: boolean): Promise<StuckWork> {
    const backlog = hasMessages ? await this.outbox.unexplainedBacklog() : { messages: 0, oldestAgeMs: 0 };
    return {
      outbox: { messages: backlog.messages, oldestMs: backlog.oldestAgeMs },
      failing: await this.stuckWork.readFailing(['outbox', 'payment', 'mail']),
      stalls: [
        ...(await this.stuckWork.readStalls()),
        ...this.health.stalls().map((stall) => ({ ...stall, service: 'console' })),
      ],
    };
  }

  async #readHall(
    event: CatalogueEvent,
    seats: readonly ListedSeat[],
    hasDatabase: boolean,
    isOver: boolean,
  ): Promise<HallReading> {
    const { eventId } = event;
    // The lock comes first, because it has no times. If a seat changes meanwhile, a later copy shows that it is in flight.
    const lock = isOver ? null : await this.#from('lock', () => this.#readLock(seats));
    const at = Date.now();
    const figures = hasDatabase ? await this.#fromDatabase(() => this.#readFigures(event)) : null;
    const tookMs = Date.now() - at;
    const isSlow = !this.#unavailable.has('database') && (figures === null || tookMs >= SLOW_MS);
    const rows = figures?.rows ?? null;
    const log = isOver ? null : await this.#from('log', async () => this.seatMap.seatsOf(eventId));
    const database = rows === null ? null : new Map(rows.seats.map((seat) => [seat.seatId, seat]));
    return {
      comparison: compareSeats(seats, { log, database, lock }),
      statistics: rows === null ? null : statisticsOf(rows, seats),
      money: figures?.money ?? null,
      issued: figures?.issued ?? [],
      cancellation: figures?.cancellation ?? null,
      slow: isSlow ? { at, tookMs } : undefined,
      pendingOrders: rows?.pendingOrders ?? [],
      prices: [...new Set(seats.map(({ price }) => price))].sort((one, other) => other - one),
    };
  }

  async #readFigures({ eventId, cancelledAt }: CatalogueEvent): Promise<Figures> {
    const money = await this.payments.readEventMoney(eventId);
    const issued = await this.tickets.readTotals(eventId, { onlyIssued: true });
    const cancellation = cancelledAt
      ? { cancelledAt: cancelledAt.toISOString(), ...(await this.cancellations.readCancellation(eventId)) }
      : null;
    // The seats come last, because they are compared with the log.
    return { money, issued, cancellation, rows: await this.reports.readSale(eventId) };
  }

  /** Reads in parts and keeps only the states, so that a large hall needs little memory. */
  async #readLock(seats: readonly ListedSeat[]): Promise<readonly Pick<SeatState, 'state'>[]> {
    const states: Pick<SeatState, 'state'>[] = [];
    while (states.length < seats.length) {
      const seatIds = seats.slice(states.length, states.length + SEATS_PER_LOCK_READ).map(({ seatId }) => seatId);
      for (const { state } of await this.seatLock.readSeats(seatIds)) states.push(LOCKS[state]);
    }
    return states;
  }

  async #loadCatalogue(requestedId: string): Promise<Catalogue> {
    const listed = await this.#listedEvents();
    const event =
      listed.find(({ eventId }) => requestedId === '' || eventId === requestedId) ??
      (await this.catalogue.readEvent(requestedId));
    if (event === null)
      throw new NotFoundException(requestedId === '' ? 'No event is on sale.' : `There is no event ${requestedId}.`);
    const events = listed.includes(event) ? listed : [...listed, event];
    const known = this.#catalogues.get(requestedId);
    const isCurrent = known?.event.eventId === event.eventId && known.event.revision === event.revision;
    const seats = isCurrent ? known.seats : await this.#readSeatsForSale(event.eventId);
    const catalogue = { events, event, seats, isOver: isOverAt(event, Date.now()) };
    this.#catalogues.delete(requestedId);
    this.#catalogues.set(requestedId, catalogue);
    for (const id of [...this.#catalogues.keys()].slice(0, -MAX_CACHED_EVENTS)) this.#catalogues.delete(id);
    return catalogue;
  }

  async #listedEvents(): Promise<readonly CatalogueEvent[]> {
    const digest = await this.catalogue.readCatalogueDigest();
    if (this.#current?.digest !== digest) {
      const all = await this.catalogue.readEvents({ includeOver: true });
      const { current = [], over = [] } = Object.groupBy(all, (event) =>
        isOverAt(event, Date.now()) ? 'over' : 'current',
      );
      const past = over.slice(-MAX_PAST_EVENTS).toReversed();
      this.#current = { digest, events: [...featuredFirst(current, this.configuration.FEATURED_EVENTS), ...past] };
    }
    return this.#current.events;
  }

  async #readSeatsForSale(eventId: string): Promise<readonly ListedSeat[]> {
    return (await this.catalogue.readSeats(eventId))
      .filter(({ blocked }) => !blocked)
      .map(({ seatId, section, sectionLabel, rowLabel, seatLabel, price }) => {
        return { seatId, section, sectionLabel, rowLabel, seatLabel, price };
      });
  }

  /** Waits for as long as the database answers other queries. Returns null if it does not, or if it cancels a slow one. */
  async #fromDatabase<T>(read: () => Promise<T>): Promise<T | null> {
    const reading = read().catch((error: Error) => (isSlowStatement(error) ? null : Promise.reject(error)));
    const ended = Promise.allSettled([reading]);
    while ((await abortable(ended, peerTimeout(SLOW_MS)).catch(() => null)) === null) {
      if ((await this.#from('database', () => this.reports.ping())) === null) return null;
    }
    return this.#from('database', () => reading);
  }

  /** Returns null if the source fails, and records since when it has been failing. */
  async #from<T>(source: SaleSource, read: (signal: AbortSignal) => Promise<T>): Promise<T | null> {
    const signal = peerTimeout(TIMEOUT_MS);
    try {
      const value = await abortable(read(signal), signal);
      this.#unavailable.delete(source);
      return value;
    } catch (error) {
      const reason = signal.aborted ? `No response within ${TIMEOUT_MS / 1000} s` : errorMessage(error);
      this.#unavailable.set(source, { since: this.#unavailable.get(source)?.since ?? Date.now(), reason });
      return null;
    }
  }
}

export function statisticsOf(
  { seats, orders, minutes }: SaleRows,
  hall: readonly ListedSeat[],
): Omit<SaleStatistics, 'outbox'> {
  const sold = new Set(seats.filter(({ isSold }) => isSold).map(({ seatId }) => seatId));
  return {
    revenue: seats.reduce((sum, { paid }) => sum + paid, 0),
    issuedBlocked: sold.size - hall.filter(({ seatId }) => sold.has(seatId)).length,
    orders: {
      pending: orders.get('PENDING') ?? 0,
      confirmed: orders.get('CONFIRMED') ?? 0,
      rejected: orders.get('REJECTED') ?? 0,
      cancelled: orders.get('CANCELLED') ?? 0,
    },
    sections: Array.from(
      Map.groupBy(hall, ({ section }) => section),
      ([name, ofSection]) => ({
        name,
        title: ofSection[0]?.sectionLabel ?? name,
        price: ofSection.reduce((min, { price }) => Math.min(min, price), Infinity),
        maxPrice: ofSection.reduce((max, { price }) => Math.max(max, price), 0),
        sold: ofSection.filter(({ seatId }) => sold.has(seatId)).length,
        seats: ofSection.length,
      }),
    ),
    minutes,
  };
}
