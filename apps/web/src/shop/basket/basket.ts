/**
 * The visitor's seats. A chosen seat is shown as theirs immediately, while the request that holds it is in flight. Only
 * one request is in flight at a time, and each lists all seats. The server owns the basket (P16): it is read when the page
 * opens, and whenever another tab may have changed it.
 */
import { batch, computed, effect, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { type LayoutSection, SeatPicker, type SeatWish } from '@seatlog/seating-plans';
import type { Basket as BasketContents, CurrentBasket, Problem } from '@seatlog/contracts';
import type { Hall } from '../../seat-map/hall.ts';
import { seatsLeft } from '../../seat-map/seats-left.ts';
import { findAlternative } from '../../seat-map/nearest-seat.ts';
import { announce } from '../../page/announcer.tsx';
import { noticeTexts as texts } from './notice-texts.ts';
import { isRefusal, pause, type Failure } from '../../page/http.ts';
import { type Schedule, scheduleOf } from '../schedule.ts';
import { HoldTimer } from './hold-timer.ts';
import type { HeldSeats, SeatHolds } from './holds.ts';
import { describeRefusal } from './refusal-texts.ts';
import { watchTabs } from './tabs.ts';
import { forgetBasket, keptSchedule, readSavedBasket, saveBasket } from './saved-basket.ts';

const DEFAULT_MAX_SEATS = 6;

export type BasketNotice =
  /** Other buyers have these seats. The alternative is for the first of them. */
  | { readonly type: 'taken'; readonly seats: readonly number[]; readonly alternative: number | null }
  /** The best seats have replaced these. */
  | { readonly type: 'replaced'; readonly seats: readonly number[]; readonly isTogether: boolean }
  /** `removed`: before the end of the hold, and not by this tab. */
  | { readonly type: 'expired' | 'removed'; readonly seats: readonly number[] }
  /** `withdrawn`: the organiser has blocked or removed seats of the basket. */
  | { readonly type: 'none-found' | 'withdrawn'; readonly text: string }
  /** No neighbours were free. */
  | { readonly type: 'apart' }
  | { readonly type: 'full' }
  | { readonly type: 'limit'; readonly problem: Problem }
  /** These seats can be bought, but are not held. */
  | { readonly type: 'unheld'; readonly seats: readonly number[] }
  | { readonly type: 'refused'; readonly problem: Problem }
  /** The request is repeated. `busy`: the server has asked for that. */
  | { readonly type: 'unreachable' | 'busy' };

export interface BasketOptions {
  readonly hall: Hall;
  readonly holds: SeatHolds;
  /** Called if there is a queue, and it is not the visitor's turn. */
  readonly onPlaceRequired: () => void;
}

export class Basket {
  readonly seats: Signal<readonly number[]> = signal([]);
  readonly notice: Signal<BasketNotice | null> = signal(null);
  readonly total: ReadonlySignal<number>;
  readonly timer = new HoldTimer(() => this.expire());
  readonly isLocked = signal(false);
  /** Ids of the session's orders that wait for 3-D Secure. */
  readonly challenges: Signal<readonly string[]> = signal([]);
  /** The seats that the latest search for the best ones has chosen. */
  readonly found: Signal<readonly number[]> = signal([]);
  /** The date and the venue for which the visitor has come. The event may have moved since. */
  readonly schedule: Signal<Schedule>;
  readonly maxSeats: number;
  readonly currency: string;
  #isClosed = false;
  readonly #options: BasketOptions;
  #token: string | undefined;
  /** The seats that the server knows. */
  #sent: readonly number[] = this.seats.peek();
  /** The seats that the server held in its last response. */
  #held: readonly number[] = [];
  /** Prices that the server has named, which may differ from those of the map. */
  readonly #prices: Signal<ReadonlyMap<number, number>> = signal(new Map());
  #isStale = false;
  #subscriptions: readonly (() => void)[] = [];
  #sending: Promise<void> | null = null;
  /** Seats that the server has yet to pick. A wish for a section adds to the basket; any other replaces its seats. */
  readonly #wishes: Signal<readonly SeatWish[]> = signal([]);
  /** Seats of the first wish that the visitor has taken back. Its request may be in flight, so they are released after it. */
  readonly #unwanted = signal(0);

  constructor(options: BasketOptions) {
    const { layout } = options.hall;
    this.#options = options;
    this.maxSeats = layout.plan.maxSeatsPerOrder ?? DEFAULT_MAX_SEATS;
    this.schedule = signal(scheduleOf(layout.plan));
    this.currency = layout.plan.currency;
    this.total = computed(() => this.seats.value.reduce((sum, seat) => sum + this.priceOf(seat), 0));
    effect(() => options.hall.setYours(this.seats.value));
  }

  get token(): string | undefined {
    return this.#token;
  }

  get seatIds(): readonly string[] {
    return this.seats.peek().map((seat) => this.#options.hall.layout.seatIdOf(seat));
  }

  priceOf(seat: number): number {
    return this.#prices.value.get(seat) ?? this.#options.hall.layout.priceOf(seat);
  }

  setPrices(named: BasketContents['seats']): void {
    const { layout } = this.#options.hall;
    const kept = [...this.#prices.peek()].filter(([seat]) => this.seats.peek().includes(seat));
    this.#prices.value = new Map([
      ...kept,
      ...named.map(({ seatId, price }) => [layout.seatOf(seatId) ?? -1, price.amount] as const),
    ]);
  }

  /**
   * Continues with the basket of the session, if it may have one. The tab's own copy has the seats that are not held, or
   * no longer.
   */
  restore(mayHaveBasket: boolean): void {
    const { hall } = this.#options;
    const saved = readSavedBasket(hall.plan.eventId);
    if (saved !== null) {
      this.#token = saved.token;
      if (saved.seatIds.length > 0 && saved.schedule !== undefined) this.schedule.value = saved.schedule;
      this.#held = this.#toSeats(saved.heldIds ?? (saved.token === undefined ? [] : saved.seatIds));
      this.#sent = this.#held;
      this.seats.value = this.#toSeats(saved.seatIds);
      if (this.seats.peek().length < saved.seatIds.length) this.#notifyWithdrawn([]);
    }
    const refresh = (): void => this.#refresh();
    this.#subscriptions = [watchTabs(hall.plan.eventId, refresh), onSeatLost(hall, refresh)];
    if (mayHaveBasket || saved !== null) refresh();
  }

  /** Shows the seats of the event's previous revision until `restore`, so that the payment form stays on the page. */
  continueFrom(previous: Basket): void {
    this.seats.value = this.#toSeats(previous.seatIds);
    this.schedule.value = previous.schedule.peek();
  }

  /** Stops because the visitor has left the page. The seats stay held, and another instance can restore them. */
  close(): void {
    this.#isClosed = true;
    for (const stop of this.#subscriptions) stop();
    this.timer.stop();
  }

  toggle(seat: number): void {
    const { hall } = this.#options;
    const seats = this.seats.peek();
    if (this.isLocked.peek()) return;
    if (seats.includes(seat)) {
      this.#change(seats.filter((other) => other !== seat));
      announce(texts.released(hall.layout, seat));
    } else if (hall.lookOf(seat) !== 'free') announce(texts.seat(hall.layout, seat, hall.lookOf(seat)));
    else if (this.#hasRoomFor(seats.length + this.#countWished() + 1)) this.#choose([...seats, seat]);
  }

  /** Replaces the seats with the best ones. Standing places stay. */
  suggest(wish: SeatWish): void {
    const standing = this.seats.peek().filter((seat) => this.#isStanding(seat));
    if (this.#hasRoomFor(standing.length + this.#countWished() + wish.count)) this.#wish(wish);
  }

  /** Returns the number of places in a standing room, including those that are still being picked. */
  countIn(section: LayoutSection): number {
    return this.#seatsIn(section, this.seats.value).length + this.#countWished(section);
  }

  /** Adds or removes a place in a standing room. */
  step(section: LayoutSection, change: -1 | 1): void {
    const last = this.#seatsIn(section, this.seats.peek()).at(-1);
    if (change > 0) {
      const count = this.#wishes.peek().reduce((sum, wish) => sum + wish.count, this.seats.peek().length);
      if (this.#hasRoomFor(count - this.#unwanted.peek() + 1)) this.#wish({ count: 1, section: section.name });
    } else if (this.#countWished(section) > 0) this.#reduceWish(section);
    else if (last !== undefined) this.toggle(last);
  }

  /** Returns the number of standing places that are still being picked, by default in all sections. */
  #countWished(section?: LayoutSection): number {
    return this.#wishes.value.reduce((sum, wish, index) => {
      const isCounted = section === undefined ? wish.section !== undefined : wish.section === section.name;
      return isCounted ? sum + wish.count - (index === 0 ? this.#unwanted.value : 0) : sum;
    }, 0);
  }

  /** Takes one place from the latest wish for a section. */
  #reduceWish({ name }: LayoutSection): void {
    const wishes = this.#wishes.peek();
    const latest = wishes.findLastIndex(({ section }) => section === name);
    if (latest === 0) this.#unwanted.value += 1;
    else {
      const reduced = wishes.map((wish, index) => (index === latest ? { ...wish, count: wish.count - 1 } : wish));
      this.#wishes.value = reduced.filter(({ count }) => count > 0);
    }
  }

  /** Holds the seats that are still free after a hold has ended, and as many standing places as before. */
  holdAgain(seats: readonly number[]): void {
    const { hall } = this.#options;
    const free = seats.filter((seat) => !this.#isStanding(seat) && hall.lookOf(seat) === 'free');
    if (!this.#hasRoomFor(this.seats.peek().length + free.length)) return;
    this.#choose([...this.seats.peek(), ...free]);
    const standing = seats.filter((seat) => this.#isStanding(seat));
    for (const [{ name }, { length }] of Map.groupBy(standing, (seat) => hall.layout.rowOf(seat).section)) {
      this.#wish({ count: length, section: name });
    }
  }

  /** Returns to the seats that the best ones have replaced. The server refuses those that have been taken since. */
  takeBack(seats: readonly number[]): void {
    if (!this.isLocked.peek()) this.#choose([...this.seats.peek().filter((seat) => this.#isStanding(seat)), ...seats]);
  }

  releaseAll(): void {
    this.#wishes.value = this.#wishes.peek().slice(0, 1);
    this.#unwanted.value = this.#wishes.peek()[0]?.count ?? 0;
    this.#change([]);
  }

  async extend(): Promise<void> {
    if (this.#token === undefined) return;
    const reply = await this.#options.holds.extend(this.#token);
    if (this.#isClosed) return;
    if (reply.ok) {
      this.timer.start(reply.value);
      announce(texts.timeLeft(this.timer.secondsLeft.peek() ?? 0));
    } else this.#handleFailure(reply);
  }

  /** Resolves when the server knows the current seats. */
  settle(): Promise<void> {
    return this.#sending ?? Promise.resolve();
  }

  /** Removes seats that the server has refused. */
  refuse(refused: BasketContents['refused']): void {
    const { hall } = this.#options;
    const taken = this.#toSeats(refused.map(({ seatId }) => seatId));
    const rest = this.seats.peek().filter((seat) => !taken.includes(seat));
    this.#change(rest);
    hall.mark(taken, refused[0]?.state === 'SOLD' ? 's' : 'h');
    const [first] = taken;
    const alternative = first === undefined || this.#isStanding(first) ? null : findAlternative(hall, first, rest);
    this.#notify({ type: 'taken', seats: taken, alternative }, texts.taken(hall.layout, taken));
  }

  /** Removes seats that are no longer for sale, which would fail every request. Returns false if it has none of them. */
  withdraw(seatIds: readonly string[]): boolean {
    const own = this.seatIds.filter((seatId) => seatIds.includes(seatId));
    if (own.length === 0) return false;
    this.seats.value = this.#toSeats(this.seatIds.filter((seatId) => !own.includes(seatId)));
    this.#save();
    this.#notifyWithdrawn(own);
    return true;
  }

  /** Seats that the plan no longer has cannot be named. */
  #notifyWithdrawn(seatIds: readonly string[]): void {
    const text = texts.withdrawn(texts.places(this.#options.hall.layout, seatIds));
    this.#notify({ type: 'withdrawn', text }, text);
  }

  /** Keeps the seats as they are while a payment is in flight, even if their hold ends. */
  lock(): void {
    this.isLocked.value = true;
  }

  /** The failed payment may have extended the hold, so the server decides whether it has ended. */
  unlock(): void {
    this.isLocked.value = false;
    if (this.timer.secondsLeft.peek() === 0) this.timer.stop();
    this.#refresh();
  }

  /** Forgets the seats without releasing them, because they have been bought. */
  clear(): void {
    this.#wishes.value = [];
    this.#unwanted.value = 0;
    this.timer.stop();
    this.#token = undefined;
    this.#sent = [];
    this.#held = [];
    this.#prices.value = new Map();
    this.seats.value = this.#sent;
    forgetBasket(this.#options.hall.plan.eventId);
  }

  #refresh(): void {
    this.#isStale = true;
    this.#sending ??= this.#send().finally(() => (this.#sending = null));
  }

  #isStanding(seat: number): boolean {
    return this.#options.hall.layout.rowOf(seat).section.isStanding;
  }

  #seatsIn(section: LayoutSection, seats: readonly number[]): readonly number[] {
    return seats.filter((seat) => this.#options.hall.layout.rowOf(seat).section === section);
  }

  #hasRoomFor(count: number): boolean {
    if (count > this.maxSeats) this.#notify({ type: 'full' }, texts.full(this.maxSeats));
    return count <= this.maxSeats;
  }

  #wish(wish: SeatWish): void {
    if (this.isLocked.peek()) return;
    this.#wishes.value = [...this.#wishes.peek(), wish];
    this.#sending ??= this.#send().finally(() => (this.#sending = null));
  }

  #choose(seats: readonly number[]): void {
    this.#change(seats);
    announce(texts.chosen(this.#options.hall.layout, seats, this.total.peek()));
  }

  #change(seats: readonly number[]): void {
    const { hall } = this.#options;
    // The seat map reports a release later. Seats that leave in any other way may belong to another buyer by now.
    const released = this.seats.peek().filter((seat) => this.#held.includes(seat) && !seats.includes(seat));
    batch(() => {
      hall.mark(
        released.filter((seat) => hall.stateOf(seat) === 'h'),
        '.',
      );
      this.notice.value = null;
      this.seats.value = seats;
    });
    this.#save();
    this.#sending ??= this.#send().finally(() => (this.#sending = null));
  }

  async #send(): Promise<void> {
    const { hall, holds } = this.#options;
    const { layout } = hall;
    while (!this.#isClosed && !this.isLocked.peek()) {
      if (this.#isStale) {
        await this.#read();
        continue;
      }
      this.withdraw(this.seats.peek().flatMap((seat) => (layout.isBlocked(seat) ? layout.seatIdOf(seat) : [])));
      const requested = this.seats.peek();
      if (isSame(this.#sent, requested)) {
        const [wish] = this.#wishes.peek();
        if (wish === undefined) return;
        await this.#pick(wish);
        continue;
      }
      const seats = [...this.seatIds];
      const token = this.#token === undefined ? {} : { token: this.#token };
      const reply = await holds.put({ seats, ...token });
      if (this.#isClosed) return;
      if (reply.ok) this.#accept(requested, reply.value);
      else if (!this.#handleFailure(reply)) await pause(reply.retryAfterMs);
    }
  }

  async #read(): Promise<void> {
    this.#isStale = false;
    const reply = await this.#options.holds.read();
    if (this.#isClosed || reply === null) return;
    if (reply.ok) return this.#adopt(reply.value);
    if (isRefusal(reply)) return;
    this.#isStale = true;
    if (this.seats.peek().length + this.#wishes.peek().length > 0) this.#handleFailure(reply);
    await pause(reply.retryAfterMs);
  }

  /** Applies what has changed on the server, and keeps the visitor's changes that it does not know yet. */
  #adopt({ token, seats, challenges, ...hold }: CurrentBasket): void {
    const held = this.#toSeats(seats.map(({ seatId }) => seatId));
    const before = this.#held;
    this.challenges.value = challenges;
    this.schedule.value = keptSchedule(token) ?? this.schedule.peek();
    const hasTimeLeft = (this.timer.secondsLeft.peek() ?? 0) > 1;
    if (token === null && before.length > 0 && !hasTimeLeft && challenges.length === 0) return this.expire();
    const removed = this.seats.peek().filter((seat) => before.includes(seat) && !held.includes(seat));
    const merge = (own: readonly number[]) => [
      ...new Set([
        ...own.filter((seat) => held.includes(seat) || !before.includes(seat)),
        ...held.filter((seat) => !before.includes(seat)),
      ]),
    ];
    this.#sent = merge(this.#sent);
    this.seats.value = merge(this.seats.peek()).slice(0, Math.max(this.maxSeats, held.length));
    this.#remember(token ?? undefined, seats, token === null ? null : hold);
    // The seats of an open challenge are still the visitor's.
    if (removed.length > 0 && challenges.length === 0) this.#notify({ type: 'removed', seats: removed }, texts.removed);
  }

  #remember(token: string | undefined, seats: BasketContents['seats'], hold: HeldSeats['hold']): void {
    this.#token = token;
    this.#held = this.#toSeats(seats.map(({ seatId }) => seatId));
    this.setPrices(seats);
    this.#save();
    if (hold === null) this.timer.stop();
    else this.timer.start(hold);
    const shown = this.notice.peek();
    // Another tab may have extended the hold while this one slept, or its payment may have failed.
    const saysGone = shown?.type === 'expired' || shown?.type === 'removed';
    const isHeldAfterAll = saysGone && shown.seats.some((seat) => this.#held.includes(seat));
    if (shown?.type === 'unreachable' || shown?.type === 'busy' || isHeldAfterAll) this.notice.value = null;
  }

  async #pick(wish: SeatWish): Promise<void> {
    const { hall, holds } = this.#options;
    const before = this.seats.peek();
    const replaced = before.filter((seat) => wish.section === undefined && !this.#isStanding(seat));
    const keep = before.filter((seat) => !replaced.includes(seat)).map((seat) => hall.layout.seatIdOf(seat));
    const reply = await holds.pick({ ...wish, keep, token: this.#token });
    if (this.#isClosed) return;
    const isSoldOut = reply?.ok === false && reply.problem?.code === 'NO_SEATS_AVAILABLE';
    if (reply?.ok === false && !isSoldOut && !this.#handleFailure(reply)) return pause(reply.retryAfterMs);
    const isFree = (seat: number) => hall.lookOf(seat) === 'free' || replaced.includes(seat);
    const held = reply?.ok === true ? this.#toSeats(reply.value.seatIds) : [];
    // Without holds, the same rules pick from what the map shows.
    const picked = reply === null ? new SeatPicker(hall.layout).pick(wish, isFree) : null;
    const offered = picked?.seats ?? held.filter((seat) => !before.includes(seat) || replaced.includes(seat));
    const seats = offered.slice(this.#unwanted.peek());
    batch(() => {
      this.#wishes.value = this.#wishes.peek().slice(1);
      this.#unwanted.value = 0;
      if (isSoldOut || (reply === null && picked === null)) {
        const text = texts.noneFound(wish, seatsLeft(hall, wish));
        this.#notify({ type: 'none-found', text }, text);
      }
      // The visitor may have changed the basket in the meantime.
      const kept = this.seats.peek().filter((seat) => !replaced.includes(seat));
      if (seats.length > 0) this.#choose([...new Set([...kept, ...seats])]);
      if (reply?.ok === true) this.#accept(held, reply.value);
      const isTogether = (reply?.ok === true ? reply.value : picked)?.isTogether === true;
      if (seats.length > 0) this.#reportPick(seats, replaced, isTogether);
    });
  }

  #reportPick(seats: readonly number[], replaced: readonly number[], isTogether: boolean): void {
    if (!seats.some((seat) => this.#isStanding(seat))) this.found.value = seats;
    if (!isTogether) this.#notify({ type: 'apart' }, texts.apart);
    if (replaced.some((seat) => !seats.includes(seat)))
      this.notice.value = { type: 'replaced', seats: replaced, isTogether };
  }

  #accept(requested: readonly number[], { token, seats: held, refused, hold, unheld = [] }: HeldSeats): void {
    const refusedIds = new Set(refused.map(({ seatId }) => seatId));
    this.#sent = requested.filter((seat) => !refusedIds.has(this.#options.hall.layout.seatIdOf(seat)));
    this.#remember(token, held, hold);
    if (this.notice.peek()?.type === 'unheld') this.notice.value = null;
    if (unheld.length > 0) {
      const seats = this.#toSeats(unheld);
      this.#notify({ type: 'unheld', seats }, texts.unheld(this.#options.hall.layout, seats));
    }
    if (refused.length > 0) this.refuse(refused);
  }

  /** Returns false if the request should be repeated. Only a missing response is shown as a network failure. */
  #handleFailure(failure: Failure): boolean {
    const { problem } = failure;
    if (problem?.code === 'NOT_FOUND' && this.withdraw(problem.seats ?? [])) return true;
    if (problem?.code === 'BASKET_GONE') this.expire();
    else if (problem?.code === 'PLACE_REQUIRED') this.#leaveForQueue();
    else if (problem?.code === 'NO_EXTENSION_LEFT') this.timer.extensionsLeft.value = 0;
    else if (problem?.holder !== undefined) this.#undoAdditions(problem);
    else if (problem !== null && isRefusal(failure)) {
      this.seats.value = this.#sent;
      this.#save();
      this.#notify({ type: 'refused', problem }, describeRefusal(problem));
    } else {
      this.notice.value = { type: problem === null ? 'unreachable' : 'busy' };
      return false;
    }
    return true;
  }

  #leaveForQueue(): void {
    this.clear();
    this.#options.onPlaceRequired();
  }

  #undoAdditions(problem: Problem): void {
    const seats = this.seats.peek();
    const kept = seats.filter((seat) => this.#sent.includes(seat));
    // Otherwise the same request would be refused again.
    this.seats.value = kept.length < seats.length ? kept : this.#sent;
    this.#save();
    this.#notify({ type: 'limit', problem }, texts.limit(problem));
  }

  /** Empties the basket after its hold has ended. */
  expire(): void {
    const seats = this.seats.peek();
    if (this.isLocked.peek() || seats.length === 0) return;
    this.clear();
    this.#notify({ type: 'expired', seats }, texts.expired);
  }

  #notify(notice: BasketNotice, text: string): void {
    this.notice.value = notice;
    announce(text);
  }

  #save(): void {
    saveBasket(this.#options.hall.plan.eventId, {
      seatIds: this.seatIds,
      heldIds: this.#held.map((seat) => this.#options.hall.layout.seatIdOf(seat)),
      token: this.#token,
      schedule: this.schedule.peek(),
    });
  }

  #toSeats(seatIds: readonly string[]): readonly number[] {
    return seatIds.flatMap((seatId) => this.#options.hall.layout.seatOf(seatId) ?? []);
  }
}

/** Calls `listener` when the seat map stops showing one of the visitor's seats as held. Returns a function that stops. */
function onSeatLost(hall: Hall, listener: () => void): () => void {
  // After a change of the event, the hall already has the states of the previous revision.
  const held = new Set([...hall.yours.peek()].filter((seat) => hall.stateOf(seat) === 'h'));
  return hall.onSeatsChanged((seats) => {
    for (const seat of seats) {
      const isYours = hall.lookOf(seat) === 'yours';
      if (isYours && hall.stateOf(seat) === 'h') held.add(seat);
      else if (held.delete(seat) && isYours) listener();
    }
  });
}

function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((seat, index) => seat === b[index]);
}
