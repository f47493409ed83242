/**
 * The live state of one hall: the seating plan, the states from the seat map's stream, and the visitor's own seats.
 * Views subscribe to single rows, so that a change renders only what it affects.
 */
import { batch, signal, type Signal } from '@preact/signals';
import { HallLayout } from '@seatlog/seating-plans';
import type { HallChange, HallProgress, HallSnapshot, SeatCounts, SeatingPlan, SeatState } from '@seatlog/contracts';
import { EventSubscription, type StreamEvent } from '../stream/event-stream.ts';
import { ServerClock } from '../stream/server-clock.ts';
import type { SeatLook } from './seat-shapes.ts';
import { applyChange, replaceStates } from './seat-states.ts';

export type HallStatus = 'loading' | 'building' | 'live' | 'lost' | 'paused';

const looks: Readonly<Record<SeatState, SeatLook>> = { '.': 'free', h: 'held', s: 'sold', '-': 'closed' };

/** New numbers need a new layout of the page, which costs more than painting the seats. */
const COUNT_INTERVAL_MS = 500;

/** Receives the seats to repaint. */
export type SeatListener = (seats: readonly number[]) => void;

export class Hall {
  readonly layout: HallLayout;
  readonly counts: Signal<SeatCounts | null> = signal(null);
  readonly status: Signal<HallStatus> = signal('loading');
  readonly progress: Signal<HallProgress | null> = signal(null);
  /** False while the states of baskets are unavailable. */
  readonly holds = signal(true);
  /** Server time of the last event. */
  readonly updatedAt = signal(0);
  readonly #clock = new ServerClock();
  /** Seats in the visitor's basket. */
  readonly yours: Signal<ReadonlySet<number>> = signal(new Set());
  /** Free seats by section. */
  readonly freeSeats: Signal<readonly number[]>;
  /** The counts of the standing areas, by the index of their section. */
  readonly standingCounts: Signal<readonly SeatCounts[]> = signal([]);
  /** Free seats by price, from the highest. */
  readonly freeByPrice: Signal<readonly number[]> = signal([]);
  /** Free seats by section, and then by price. */
  readonly #freeOfSections: number[][] = [];
  readonly #states: SeatState[];
  readonly #rowVersions: readonly Signal<number>[];
  readonly #listeners = new Set<SeatListener>();
  readonly #stream: EventSubscription;
  readonly #onNewRevision: (revision: number) => void;
  readonly #changedSections = new Set<number>();
  #latestCounts: SeatCounts | null = null;
  /** True once the server has another plan, whose changes would mean other seats. */
  #isOutdated = false;
  #countTimer: ReturnType<typeof setTimeout> | undefined;

  /** `onNewRevision` is called when the server has replaced the seating plan. */
  constructor(plan: SeatingPlan, mapUrl: string, onNewRevision: (revision: number) => void) {
    this.layout = new HallLayout(plan);
    this.#onNewRevision = onNewRevision;
    this.#states = Array.from({ length: plan.seats }, () => '-');
    this.#rowVersions = this.layout.rows.map(() => signal(0));
    this.freeSeats = signal(this.layout.sections.map(() => 0));
    this.#stream = new EventSubscription({
      url: `${mapUrl}/halls/${plan.eventId}/stream`,
      onEvent: (event) => this.#receive(event),
      onConnection: (isConnected) => this.#followConnection(isConnected),
    });
  }

  get plan(): SeatingPlan {
    return this.layout.plan;
  }

  /** Returns the time of the server, or 0 before its first event. */
  now(): number {
    return this.updatedAt.peek() === 0 ? 0 : this.#clock.now();
  }

  get isReady(): boolean {
    return this.counts.value !== null;
  }

  /** Shows what the previous revision of the event has shown, until this one has its own snapshot. */
  continueFrom(previous: Hall): void {
    const seats = [...this.#states.keys()];
    for (const seat of seats)
      this.#states[seat] = previous.stateOf(previous.layout.seatOf(this.layout.seatIdOf(seat)) ?? -1);
    this.#update({ at: previous.updatedAt.peek(), counts: previous.#latestCounts }, seats);
    this.#showCounts();
  }

  open(): void {
    this.#stream.open();
  }

  close(): void {
    this.#showCounts();
    this.#stream.close();
  }

  togglePause(): void {
    const isPaused = this.status.value === 'paused';
    this.status.value = isPaused ? 'live' : 'paused';
    if (isPaused) this.#stream.open();
    else this.#stream.close();
  }

  /** The state that the seat map has reported, also for the visitor's own seats. */
  stateOf(seat: number): SeatState {
    return this.#states[seat] ?? '-';
  }

  lookOf(seat: number): SeatLook {
    return this.yours.peek().has(seat) ? 'yours' : looks[this.stateOf(seat)];
  }

  /** The visitor's own seats count as held, because they may come back too. */
  count(seats: readonly number[]): SeatCounts {
    const counts = { free: 0, held: 0, sold: 0, closed: 0, yours: 0 };
    for (const seat of seats) counts[this.lookOf(seat)] += 1;
    return { free: counts.free, held: counts.held + counts.yours, sold: counts.sold };
  }

  /** Subscribes the current component to a row. */
  watchRow(row: number): void {
    void this.#rowVersions[row]?.value;
  }

  /** Returns a function that ends the subscription. */
  onSeatsChanged(listener: SeatListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  setYours(seats: readonly number[]): void {
    const previous = this.yours.peek();
    const next = new Set(seats);
    const removed = [...previous].filter((seat) => !next.has(seat));
    const added = [...next].filter((seat) => !previous.has(seat));
    batch(() => {
      this.yours.value = next;
      this.#publish([...removed, ...added]);
      this.#showCounts();
    });
  }

  /** Shows what the booking API has reported before the seat map does. */
  mark(seats: readonly number[], state: SeatState): void {
    this.#publish(applyChange(this.#states, { seats: seats.map((seat) => [seat, state]) }));
  }

  #followConnection(isConnected: boolean): void {
    if (!isConnected) this.status.value = 'lost';
    if (isConnected && this.status.value === 'lost') this.status.value = this.isReady ? 'live' : 'building';
  }

  #receive({ type, data }: StreamEvent): void {
    const payload: unknown = JSON.parse(data);
    batch(() => {
      if (type === 'building') this.#showProgress(payload as HallProgress);
      if (type === 'snapshot') this.#replace(payload as HallSnapshot);
      if (type === 'change' && !this.#isOutdated)
        this.#update(payload as HallChange, applyChange(this.#states, payload as HallChange));
    });
  }

  #showProgress(progress: HallProgress): void {
    this.progress.value = progress;
    this.status.value = 'building';
  }

  #replace(snapshot: HallSnapshot): void {
    this.#isOutdated = snapshot.revision !== this.plan.revision;
    if (this.#isOutdated) return this.#onNewRevision(snapshot.revision);
    this.holds.value = snapshot.holds;
    this.progress.value = null;
    this.status.value = 'live';
    this.#clock.update(snapshot.at);
    this.#update(snapshot, replaceStates(this.#states, snapshot));
    this.#showCounts();
  }

  #update(
    { at, counts }: { readonly at: number; readonly counts: SeatCounts | null },
    changed: readonly number[],
  ): void {
    this.updatedAt.value = at;
    // A change that is sent again after an interruption has an old time.
    if (at > this.#clock.now()) this.#clock.update(at);
    this.#latestCounts = counts;
    this.#publish(changed);
  }

  #publish(seats: readonly number[]): void {
    this.#countTimer ??= setTimeout(() => this.#showCounts(), COUNT_INTERVAL_MS);
    if (seats.length === 0) return;
    const rows = new Set(seats.map((seat) => this.layout.rowOf(seat)));
    for (const { index, section } of rows) {
      this.#changedSections.add(section.index);
      const version = this.#rowVersions[index];
      if (version !== undefined) version.value += 1;
    }
    for (const listener of this.#listeners) listener(seats);
  }

  #showCounts(): void {
    clearTimeout(this.#countTimer);
    this.#countTimer = undefined;
    this.counts.value = this.#latestCounts;
    if (this.#changedSections.size > 0) this.#countFreeSeats(this.#changedSections);
    this.#changedSections.clear();
  }

  #countFreeSeats(changed: ReadonlySet<number>): void {
    const { layout } = this;
    const bySection = [...this.standingCounts.peek()];
    for (const { index, firstSeat, seatCount, rows, prices, isStanding } of layout.sections.filter((each) =>
      changed.has(each.index),
    )) {
      const counts = layout.prices.map(() => 0);
      const only = prices.length === 1 ? prices[0] : undefined;
      if (isStanding) bySection[index] = this.count(rows.flatMap(({ seats }) => seats));
      for (let seat = firstSeat; seat < firstSeat + seatCount; seat += 1) {
        if (this.lookOf(seat) !== 'free') continue;
        const at = ((only ?? layout.priceClassOf(seat))?.rank ?? 1) - 1;
        counts[at] = (counts[at] ?? 0) + 1;
      }
      this.#freeOfSections[index] = counts;
    }
    const sum = (counts: readonly number[] = []) => counts.reduce((total, count) => total + count, 0);
    const seated = this.#freeOfSections.filter((_, index) => layout.sections[index]?.isStanding === false);
    this.standingCounts.value = bySection;
    this.freeSeats.value = layout.sections.map(({ index }) => sum(this.#freeOfSections[index]));
    this.freeByPrice.value = layout.prices.map((_, at) => sum(seated.map((counts) => counts[at] ?? 0)));
  }
}
