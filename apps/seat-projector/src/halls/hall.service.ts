import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { BookingProblem, eventIdOf, SoldSeats } from '@seatlog/booking';
import { CatalogueRepository, type EventWithHall, CurrentEvents, PastEvents } from '@seatlog/booking-database';
import { EventStream, type ServerSentEvent } from '@seatlog/runtime';
import { BackgroundLoop, encodeJson, HealthRegistry, type JsonText, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { HoldUpdate } from '@seatlog/seat-lock';
import { createSeatingPlan } from '@seatlog/seating-plans';
import type { HallProgress, HallSnapshot, HallSummary, SeatingPlan, SeatState } from '@seatlog/contracts';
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
/** A view lasts this long after its last visitor, which is longer than a stream can be resumed. */
const VIEW_MS = 180_000;

interface LiveHall {
  /** Replaced when the event changes. */
  hall: ProjectedHall;
  readonly holds: Holds;
}

/** What only a hall with visitors needs (E24). */
interface View {
  plan: Promise<EncodedPlan>;
  readonly stream: EventStream;
  visitedAt: number;
  publishedAt: number;
  encoded?: { readonly at: number; readonly text: Promise<JsonText> };
}

interface EncodedPlan {
  readonly revision: number;
  readonly text: JsonText;
}

/** The halls of all events that are not over, and their event streams. */
@Injectable()
export class HallService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  /** Sleeps until a seat changes or a hold expires. */
  readonly #publishing = new BackgroundLoop();
  readonly #halls = new Map<string, LiveHall>();
  readonly #views = new Map<LiveHall, View>();
  /** The halls that have held seats or unpublished changes. */
  readonly #busy = new Set<LiveHall>();
  readonly #pastPlans: PastEvents<EncodedPlan>;
  readonly #pastStates: PastEvents<{ readonly data: HallSnapshot; readonly text: JsonText }>;
  readonly #current: CurrentEvents;
  /** null until the events are loaded. */
  #stored: readonly EventWithHall[] | null = null;
  #seatIds: ReadonlyMap<string, Iterable<string>> = new Map();
  #soldSeats = new SoldSeats();
  /** null if the sold seats are complete. */
  #progress: HallProgress | null = { read: 0, of: 0 };

  constructor(
    private readonly catalogue: CatalogueRepository,
    health: HealthRegistry,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CATALOGUE_REFRESH_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#current = new CurrentEvents(catalogue, configuration.CATALOGUE_REFRESH_MS, logger);
    this.#loop.watch(this.#current.unloadable);
    this.#pastPlans = new PastEvents(catalogue, ({ event, hall }) =>
      encodePlan(createSeatingPlan(event, hall.unpack())),
    );
    this.#pastStates = new PastEvents(catalogue, async (stored) => {
      const data = await this.#readLastSnapshot(stored);
      return { data, text: await encodeJson(data) };
    });
    health.register('catalogue', () => {
      if (this.#stored === null) throw new Error('the events have not been loaded yet');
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
    for (const { stream } of this.#views.values()) stream.close();
  }

  /** Throws `SEAT_MAP_WARMING` while the seat states are incomplete. */
  get summaries(): readonly HallSummary[] {
    if (this.#stored === null || this.#progress !== null) throw new BookingProblem('SEAT_MAP_WARMING');
    return [...this.#halls].map(([eventId, { hall }]) => ({
      eventId,
      revision: hall.stored.event.revision,
      counts: hall.counts,
    }));
  }

  /** Seats that are for sale, by event. */
  get seatIds(): ReadonlyMap<string, Iterable<string>> {
    return this.#seatIds;
  }

  get viewerCount(): number {
    return this.#views.values().reduce((sum, { stream }) => sum + stream.clientCount, 0);
  }

  isWatched(eventId: string): boolean {
    const live = this.#halls.get(eventId);
    return live !== undefined && this.#views.has(live);
  }

  /** Throws `NOT_FOUND` for an unknown event, and `SEAT_MAP_WARMING` until the events are loaded. */
  async plan(eventId: string): Promise<EncodedPlan> {
    const live = this.#find(eventId);
    return live === undefined ? this.#pastPlans.find(eventId) : this.#visit(live).plan;
  }

  /** Throws like `plan`. The stream of an event that is over ends after its snapshot. */
  async stream(eventId: string): Promise<EventStream> {
    const live = this.#find(eventId);
    if (live !== undefined) return this.#visit(live).stream;
    const { data } = await this.#pastStates.find(eventId);
    const stream = new EventStream({ snapshot: () => ({ type: 'snapshot', data }) });
    stream.close();
    return stream;
  }

  /** Throws like `plan`, and `SEAT_MAP_WARMING` while the seat states are incomplete. */
  async snapshot(eventId: string): Promise<JsonText> {
    const live = this.#find(eventId);
    if (live === undefined) return (await this.#pastStates.find(eventId)).text;
    const view = this.#visit(live);
    const at = performance.now();
    if (view.encoded === undefined || at - view.encoded.at >= SNAPSHOT_MS) {
      const { type, data } = this.#snapshotOf(live);
      if (type !== 'snapshot') throw new BookingProblem('SEAT_MAP_WARMING');
      view.encoded = { at, text: encodeJson(data) };
    }
    return view.encoded.text;
  }

  /** Replaces the sold seats. They are not shown until `finishBuilding`. */
  startBuilding(soldSeats: SoldSeats): void {
    this.#soldSeats = soldSeats;
    this.reportProgress({ read: 0, of: 0 });
  }

  reportProgress(progress: HallProgress): void {
    this.#progress = progress;
    for (const { stream } of this.#views.values()) stream.publishSnapshot();
  }

  /** From now on, call `update` for every seat that may have changed. */
  finishBuilding(): void {
    this.#progress = null;
    for (const live of this.#halls.values()) this.#replaceStates(live);
  }

  update(seatId: string): void {
    const live = this.#halls.get(eventIdOf(seatId));
    if (live === undefined || this.#progress !== null) return;
    live.hall.set(seatId, this.#stateOf(seatId, live.holds));
    this.#markBusy(live);
  }

  updateHolds(update: HoldUpdate): void {
    for (const live of update.eventId === undefined ? this.#halls.values() : [this.#halls.get(update.eventId)]) {
      if (live === undefined || (update.type === 'unavailable' && live.holds.areAvailable === false)) continue;
      for (const seatId of live.holds.apply(update)) this.update(seatId);
      if (update.type !== 'changes') this.#publishSnapshot(live);
    }
    if (update.type === 'unavailable') this.logger.debug({ error: update.error }, 'cannot read the held seats');
  }

  #stateOf(seatId: string, holds: Holds): SeatState {
    if (this.#soldSeats.has(seatId)) return 's';
    return holds.has(seatId) ? 'h' : '.';
  }

  #replaceStates(live: LiveHall): void {
    live.hall.replaceStates(live.holds.seatIds, this.#soldSeats.seatsOf(live.hall.stored.event.eventId));
    this.#publishSnapshot(live);
    this.#markBusy(live);
  }

  #publishSnapshot(live: LiveHall): void {
    live.hall.discardChange();
    this.#views.get(live)?.stream.publishSnapshot();
  }

  #markBusy(live: LiveHall): void {
    this.#busy.add(live);
    this.#publishing.wake();
  }

  #visit(live: LiveHall): View {
    // A new stream would keep its connections open during the shutdown.
    if (this.#loop.signal.aborted && !this.#views.has(live)) throw new BookingProblem('SEAT_MAP_WARMING');
    const view = this.#views.getOrInsertComputed(live, () => ({
      plan: encodePlan(live.hall.createPlan()),
      stream: new EventStream({ snapshot: () => this.#snapshotOf(live) }),
      visitedAt: 0,
      publishedAt: -Infinity,
    }));
    view.visitedAt = performance.now();
    return view;
  }

  #closeView(live: LiveHall): void {
    this.#views.get(live)?.stream.close();
    this.#views.delete(live);
  }

  #closeUnusedViews(): void {
    for (const [live, view] of this.#views) {
      if (view.stream.clientCount > 0) view.visitedAt = performance.now();
      else if (performance.now() - view.visitedAt > VIEW_MS) this.#closeView(live);
    }
  }

  #find(eventId: string): LiveHall | undefined {
    if (this.#stored === null) throw new BookingProblem('SEAT_MAP_WARMING');
    return this.#halls.get(eventId);
  }

  async #readLastSnapshot(stored: EventWithHall): Promise<HallSnapshot> {
    const hall = new ProjectedHall(stored);
    hall.createPlan();
    for (const { seatId } of await this.catalogue.readLiveReservations([...hall.seatIds])) hall.set(seatId, 's');
    return { ...hall.snapshot(Date.now(), true), isOver: true };
  }

  /** Returns the pause until a round is needed even if no seat changes: holds expire, and the budget delays changes. */
  #publishChanges(): number {
    if (this.#progress !== null) return IDLE_MS;
    const now = Date.now();
    const intervalMs = (1000 * this.viewerCount) / MESSAGES_PER_SECOND;
    const pauses = [...this.#busy].map((live) => {
      const { hall, holds } = live;
      const view = this.#views.get(live);
      const dueInMs = (view?.publishedAt ?? -Infinity) + intervalMs - performance.now();
      if (dueInMs > 0) return dueInMs;
      for (const seatId of holds.expire(now)) this.update(seatId);
      const data = view === undefined || holds.areAvailable === null ? null : hall.takeChange(now);
      if (view === undefined || data === null) hall.discardChange();
      else {
        view.publishedAt = performance.now();
        view.stream.publish({ type: 'change', data });
      }
      const { nextDeadline } = holds;
      if (nextDeadline === Infinity) this.#busy.delete(live);
      return nextDeadline - now;
    });
    return Math.max(COLLECT_MS, Math.min(IDLE_MS, ...pauses));
  }

  async #loadEvents(): Promise<void> {
    this.#closeUnusedViews();
    const stored = await this.#current.read();
    if (stored === this.#stored) return;
    const previous = new Map(this.#halls);
    this.#halls.clear();
    for (const each of stored)
      this.#halls.set(each.event.eventId, this.#project(each, previous.get(each.event.eventId)));
    for (const [eventId, live] of previous) if (!this.#halls.has(eventId)) this.#closeView(live);
    this.#seatIds = new Map(this.#halls.entries().map(([eventId, { hall }]) => [eventId, hall.seatIds]));
    this.#stored = stored;
  }

  /** The visitors of an event that has changed keep their stream, and get a snapshot of the new plan. */
  #project(stored: EventWithHall, previous: LiveHall | undefined): LiveHall {
    if (previous?.hall.stored === stored) return previous;
    const live = Object.assign(previous ?? { holds: new Holds() }, { hall: new ProjectedHall(stored) });
    const view = this.#views.get(live);
    if (view !== undefined) {
      view.plan = encodePlan(live.hall.createPlan());
      delete view.encoded;
    }
    this.#replaceStates(live);
    return live;
  }

  #snapshotOf({ hall, holds }: LiveHall): ServerSentEvent {
    if (this.#progress !== null) return { type: 'building', data: this.#progress };
    // Held seats would be shown as free until Redis has responded.
    if (holds.areAvailable === null) return { type: 'building', data: { read: 0, of: 0 } };
    return { type: 'snapshot', data: hall.snapshot(Date.now(), holds.areAvailable) };
  }
}

async function encodePlan(plan: SeatingPlan): Promise<EncodedPlan> {
  return { revision: plan.revision, text: await encodeJson(plan) };
}
