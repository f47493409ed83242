import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { BookingProblem, eventIdOf } from '@seatlog/booking';
import { CatalogueRepository, type CatalogueEvent, isOutage, PastEvents } from '@seatlog/booking-database';
import { EventStream, type ServerSentEvent } from '@seatlog/runtime';
import { BackgroundLoop, encodeJson, FailingItems, HealthRegistry, type JsonText, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { HoldUpdate } from '@seatlog/seat-lock';
import { createSeatingPlan, type Hall } from '@seatlog/seating-plans';
import type { HallProgress, HallSnapshot, HallSummary, SeatState } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { ProjectedHall } from './hall.ts';
import { Holds } from './holds.ts';

/** Changes are collected for this long. */
const COLLECT_MS = 100;
const IDLE_MS = 60_000;
/** For all halls together (Q10). A change costs one write per viewer, so changes are collected for longer if there are many. */
const MESSAGES_PER_SECOND = 500;
/** Spectators share one encoded snapshot for this long. */
const SNAPSHOT_MS = 1000;

interface LiveHall {
  /** Replaced when the event changes, like the text of its seating plan. */
  hall: ProjectedHall;
  plan: JsonText;
  readonly holds: Holds;
  readonly stream: EventStream;
  publishedAt: number;
  encoded?: { readonly at: number; readonly text: Promise<JsonText> };
}

interface EncodedPlan {
  readonly revision: number;
  readonly text: JsonText;
}

interface SeatSet {
  has(seatId: string): boolean;
}

/** The halls of all events that are not over, and their event streams. */
@Injectable()
export class HallService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  /** Sleeps until a seat changes or a hold expires. */
  readonly #publishing = new BackgroundLoop();
  readonly #halls = new Map<string, LiveHall>();
  readonly #pastPlans: PastEvents<EncodedPlan>;
  readonly #pastStates: PastEvents<{ readonly data: HallSnapshot; readonly text: JsonText }>;
  readonly #unloadable: FailingItems;
  #isLoaded = false;
  #soldSeats: SeatSet = new Set<string>();
  /** null if the sold seats are complete. */
  #progress: HallProgress | null = { read: 0, of: 0 };

  constructor(
    private readonly catalogue: CatalogueRepository,
    health: HealthRegistry,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CATALOGUE_REFRESH_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#unloadable = this.#loop.watch(
      new FailingItems({
        name: 'events',
        isOutage,
        roundMs: configuration.CATALOGUE_REFRESH_MS,
        onError: (error, eventId) => logger.warn({ error, eventId }, 'cannot load the event'),
      }),
    );
    this.#pastPlans = new PastEvents(catalogue, async (event, hall) => ({
      revision: event.revision,
      text: await encodeJson(createSeatingPlan(event, hall)),
    }));
    this.#pastStates = new PastEvents(catalogue, async (event, hall) => {
      const data = await this.#readLastSnapshot(event, hall);
      return { data, text: await encodeJson(data) };
    });
    health.register('catalogue', () => {
      if (!this.#isLoaded) throw new Error('the events have not been loaded yet');
    });
  }

  onApplicationBootstrap(): void {
    this.#publishing.start({
      name: 'seat changes',
      run: async () => this.#publishChanges(),
      pauseMs: COLLECT_MS,
      minPauseMs: COLLECT_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot publish the changed seats'),
    });
    this.#loop.start({
      name: 'catalogue',
      run: () => this.#loadEvents(),
      pauseMs: this.configuration.CATALOGUE_REFRESH_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot load the events, using the previous ones'),
    });
  }

  beforeApplicationShutdown(): void {
    void this.#loop.stop();
    void this.#publishing.stop();
    for (const { stream } of this.#halls.values()) stream.close();
  }

  /** Throws `SEAT_MAP_WARMING` while the seat states are incomplete. */
  get summaries(): readonly HallSummary[] {
    if (!this.#isLoaded || this.#progress !== null) throw new BookingProblem('SEAT_MAP_WARMING');
    return [...this.#halls].map(([eventId, { hall }]) => ({
      eventId,
      revision: hall.plan.revision,
      counts: hall.counts,
    }));
  }

  /** Seats that are for sale, by event. */
  get seatIds(): ReadonlyMap<string, readonly string[]> {
    return new Map([...this.#halls].map(([eventId, { hall }]) => [eventId, hall.seatIds]));
  }

  get viewerCount(): number {
    return [...this.#halls.values()].reduce((sum, { stream }) => sum + stream.clientCount, 0);
  }

  /** Throws `NOT_FOUND` for an unknown event, and `SEAT_MAP_WARMING` until the events are loaded. */
  async plan(eventId: string): Promise<EncodedPlan> {
    const live = this.#find(eventId);
    return live === undefined ? this.#pastPlans.find(eventId) : { revision: live.hall.plan.revision, text: live.plan };
  }

  /** Throws like `plan`. The stream of an event that is over ends after its snapshot. */
  async stream(eventId: string): Promise<EventStream> {
    const live = this.#find(eventId);
    if (live !== undefined) return live.stream;
    const { data } = await this.#pastStates.find(eventId);
    const stream = new EventStream({ snapshot: () => ({ type: 'snapshot', data }) });
    stream.close();
    return stream;
  }

  /** Throws like `plan`, and `SEAT_MAP_WARMING` while the seat states are incomplete. */
  async snapshot(eventId: string): Promise<JsonText> {
    const live = this.#find(eventId);
    if (live === undefined) return (await this.#pastStates.find(eventId)).text;
    const at = performance.now();
    if (live.encoded === undefined || at - live.encoded.at >= SNAPSHOT_MS) {
      const { type, data } = this.#snapshotOf(live);
      if (type !== 'snapshot') throw new BookingProblem('SEAT_MAP_WARMING');
      live.encoded = { at, text: encodeJson(data) };
    }
    return live.encoded.text;
  }

  /** Replaces the sold seats. They are not shown until `finishBuilding`. */
  startBuilding(soldSeats: SeatSet): void {
    this.#soldSeats = soldSeats;
    this.reportProgress({ read: 0, of: 0 });
  }

  reportProgress(progress: HallProgress): void {
    this.#progress = progress;
    for (const { stream } of this.#halls.values()) stream.publishSnapshot();
  }

  /** From now on, call `update` for every seat that may have changed. */
  finishBuilding(): void {
    this.#progress = null;
    for (const live of this.#halls.values()) this.#replaceStates(live);
  }

  update(seatId: string): void {
    const live = this.#halls.get(eventIdOf(seatId));
    live?.hall.set(seatId, this.#stateOf(seatId, live.holds));
    this.#publishing.wake();
  }

  updateHolds(update: HoldUpdate): void {
    for (const [eventId, live] of this.#halls) {
      if (update.eventId !== undefined && update.eventId !== eventId) continue;
      if (update.type === 'unavailable' && live.holds.areAvailable === false) continue;
      const changed = live.holds.apply(update);
      if (changed === null) this.#replaceStates(live);
      else for (const seatId of changed) this.update(seatId);
    }
    if (update.type === 'unavailable') this.logger.debug({ error: update.error }, 'cannot read the held seats');
  }

  #stateOf(seatId: string, holds: Holds): SeatState {
    if (this.#soldSeats.has(seatId)) return 's';
    return holds.has(seatId) ? 'h' : '.';
  }

  #replaceStates({ hall, holds, stream }: LiveHall): void {
    hall.replaceStates((seatId) => this.#stateOf(seatId, holds));
    stream.publishSnapshot();
    this.#publishing.wake();
  }

  #find(eventId: string): LiveHall | undefined {
    if (!this.#isLoaded) throw new BookingProblem('SEAT_MAP_WARMING');
    return this.#halls.get(eventId);
  }

  async #readLastSnapshot(event: CatalogueEvent, stored: Hall): Promise<HallSnapshot> {
    const hall = new ProjectedHall(event, stored);
    for (const { seatId } of await this.catalogue.readLiveReservations(hall.seatIds)) hall.set(seatId, 's');
    return { ...hall.snapshot(Date.now(), true), isOver: true };
  }

  /** Returns the pause until a round is needed even if no seat changes: holds expire, and the budget delays changes. */
  #publishChanges(): number {
    if (this.#progress !== null) return IDLE_MS;
    const now = Date.now();
    const intervalMs = (1000 * this.viewerCount) / MESSAGES_PER_SECOND;
    const pauses = [...this.#halls.values()].map((live) => {
      const { hall, holds, stream } = live;
      const dueInMs = live.publishedAt + intervalMs - performance.now();
      if (dueInMs > 0) return dueInMs;
      for (const seatId of holds.expire(now)) this.update(seatId);
      const data = holds.areAvailable === null ? null : hall.takeChange(now);
      if (data !== null) {
        live.publishedAt = performance.now();
        stream.publish({ type: 'change', data });
      }
      return holds.nextDeadline - now;
    });
    return Math.max(COLLECT_MS, Math.min(IDLE_MS, ...pauses));
  }

  async #loadEvents(): Promise<void> {
    const events = await this.catalogue.readEvents();
    for (const event of events) await this.#unloadable.run([event.eventId], () => this.#loadIfChanged(event));
    const current = new Set(events.map(({ eventId }) => eventId));
    for (const [eventId, { stream }] of this.#halls) {
      if (current.has(eventId)) continue;
      this.#halls.delete(eventId);
      stream.close();
    }
    this.#isLoaded = true;
  }

  async #loadIfChanged(event: CatalogueEvent): Promise<void> {
    const { eventId, revision } = event;
    const previous = this.#halls.get(eventId);
    if (previous?.hall.plan.revision === revision) return;
    const hall = new ProjectedHall(event, await this.catalogue.readHall(eventId));
    const plan = await encodeJson(hall.plan);
    if (this.#loop.signal.aborted) return;
    const live = Object.assign(previous ?? this.#createLiveHall(hall, plan), { hall, plan });
    delete live.encoded;
    this.#halls.set(eventId, live);
    this.#replaceStates(live);
    this.logger.info({ eventId, revision, seats: hall.seatIds.length }, 'event loaded');
  }

  #createLiveHall(hall: ProjectedHall, plan: JsonText): LiveHall {
    const stream = new EventStream({ snapshot: () => this.#snapshotOf(live) });
    const live: LiveHall = { hall, plan, holds: new Holds(), stream, publishedAt: -Infinity };
    return live;
  }

  #snapshotOf({ hall, holds }: LiveHall): ServerSentEvent {
    if (this.#progress !== null) return { type: 'building', data: this.#progress };
    // Held seats would be shown as free until Redis has responded.
    if (holds.areAvailable === null) return { type: 'building', data: { read: 0, of: 0 } };
    return { type: 'snapshot', data: hall.snapshot(Date.now(), holds.areAvailable) };
  }
}
