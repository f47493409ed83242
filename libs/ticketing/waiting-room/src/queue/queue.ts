/**
 * The queue of one start of a sale, as a state machine over the records of `waiting-room`. calendar.ts decides the state of
 * the queue itself. Each of its places has these states:
 *
 * ```
 * in-draw, after-draw ── Drawn ──> waiting ── Admitted ──> admitted ── Ordered ──> used
 *                                                                  └── Left, or TURN_MS ──> expired
 * ```
 *
 * Rounds pass over buyers who are gone. These keep waiting with their numbers, so they are next when they return.
 *
 * Redis holds no part of the queue, because a Redis that loses its last writes would assign numbers twice. An order
 * uses its place even if it loses its seats afterwards.
 */
import { ApiLoads } from '../pace/api-loads.ts';
import { Lobby } from './lobby.ts';
import { LogClock } from '../log-clock.ts';
import { ROUND_MS } from '../pace/pace.ts';
import { PaceHistory } from '../pace/pace-history.ts';
import { goneMs, maxPollMs } from './presence.ts';
import type { Purchases } from '../pace/purchases.ts';
import type { AdmissionControl, QueueRecord, QueueRecordOf } from '@seatlog/booking';
import type { Setting } from '../pace/setting.ts';
import { Shoppers } from './shoppers.ts';

/** How long an admitted buyer can start to choose seats. */
export const TURN_MS = 600_000;
/** How long an admitted buyer counts as a shopper without entering the shop. */
export const NO_SHOW_MS = 30_000;
/** A queue of this age closes in its next calm moment, even with a setting, so that its records can be deleted. */
export const OLD_QUEUE_MS = 12 * 3_600_000;
const MAX_PLACES = 2_000_000;
const ADMISSION_RATE_WINDOW_MS = 60_000;

/** `selling` includes pauses, and the time in which the last seats are in baskets. */
export type QueueState = 'lobby' | 'selling' | 'sold-out';

export type PlaceState = 'in-draw' | 'after-draw' | 'waiting' | 'admitted' | 'used' | 'expired';

export interface Place {
  readonly state: PlaceState;
  /** From 1; null before the draw. */
  readonly number: number | null;
  readonly turnEndsAt: number | null;
  readonly hasEntered: boolean;
}

interface Entry {
  readonly sessionId: string;
  /** A keyed hash. */
  readonly address: string | undefined;
  readonly joinedAt: number;
  /** Whether the buyer was in the shop before the queue opened. */
  readonly isEarlier: boolean;
  state: PlaceState;
  number: number | null;
  admittedAt: number | null;
  enteredAt: number | null;
  /** When the buyer counts as gone, by the presence clock. */
  goneAt: number;
}

interface Round extends Omit<QueueRecordOf<'Admitted'>, 'numbers'> {
  /** Buyers who were admitted in this round and all earlier ones. */
  readonly turns: number;
}

export class Queue {
  readonly eventId: string;
  readonly id: number;
  /** It belongs to the event. */
  readonly setting: Setting;
  readonly shoppers: Shoppers;
  readonly history = new PaceHistory();
  /** When the queue last admitted a buyer. */
  servedAt = 0;
  /** When the operator's latest pause ended. */
  resumedAt = -Infinity;
  /** The buyers who have a number and have not had their turn, whether they are present or not. */
  unserved = 0;
  /** Only for records without `pollMs`. Their writers derived it from the reports in this queue. */
  readonly #loads = new ApiLoads();
  /** Until then, some buyers have not heard of the draw yet. */
  #drawKnownAt = -Infinity;
  #lobby: Lobby<Entry> | null;
  #startedAt: number | null;
  /** The drawn buyers who count as present although they have not checked in yet. */
  readonly #unheard = new Set<Entry>();
  readonly #bySession = new Map<string, Entry>();
  readonly #byNumber: Entry[] = [];
  #lastRound: Round | undefined;
  readonly #rounds: Pick<Round, 'at' | 'turns'>[] = [];
  /** Only check-ins advance it, so nobody counts as gone who could not check in. */
  readonly #presence = new LogClock();
  /** Cache of `line`. */
  #line: number[] | null = null;
  readonly #orderIds = new Set<string>();
  readonly #sessionsWithOrder = new Set<string>();

  constructor(opened: QueueRecordOf<'Opened'>, setting: Setting, purchases: Purchases) {
    this.eventId = opened.eventId;
    this.id = opened.queueId;
    this.setting = setting;
    this.shoppers = new Shoppers(purchases);
    this.#lobby = opened.draw && new Lobby(opened.draw.maxPerAddress);
    this.#startedAt = opened.draw === null ? opened.at : null;
  }

  get state(): QueueState {
    if (this.#lobby !== null) return 'lobby';
    return this.lastRound?.phase === 'sold-out' ? 'sold-out' : 'selling';
  }

  /** When the queue began to sell; null in the lobby. */
  get startedAt(): number | null {
    return this.#startedAt;
  }

  /** The state as buyers see it, with what the latest round has found. */
  get phase(): 'before-draw' | QueueRecordOf<'Admitted'>['phase'] {
    return this.#lobby === null ? (this.lastRound?.phase ?? 'admitting') : 'before-draw';
  }

  get control(): AdmissionControl {
    return this.setting.control;
  }

  get lastRound(): Round | undefined {
    return this.#lastRound;
  }

  get awaitsFirstRound(): boolean {
    return this.#lobby === null && this.#lastRound === undefined;
  }

  get places(): number {
    return this.#lobby?.size ?? this.#byNumber.length;
  }

  get isFull(): boolean {
    return this.places >= MAX_PLACES;
  }

  /** Highest number that has been called. */
  get admitted(): number {
    return this.lastRound?.upTo ?? 0;
  }

  /** How many buyers have been admitted. */
  get turns(): number {
    return this.lastRound?.turns ?? 0;
  }

  get orders(): number {
    return this.#orderIds.size;
  }

  /** The numbers of the waiting buyers who are present, in ascending order. */
  get line(): readonly number[] {
    const { elapsedMs } = this.#presence;
    return (this.#line ??= this.#byNumber
      .filter(({ state, goneAt }) => state === 'waiting' && goneAt > elapsedMs)
      .map(({ number }) => number ?? 0));
  }

  /** Waiting buyers who are present. */
  get waiting(): number {
    return this.#lobby === null ? this.line.length : this.places;
  }

  /** So many of the waiting and admitted buyers may have gone before the draw, because nobody checks in while in the lobby. */
  get unheard(): number {
    return this.#unheard.size;
  }

  /** The buyers who are still waiting or shopping. In a lobby, those count who have joined it since the given time. */
  presentSince(time: number, now: number): readonly { readonly sessionId: string; readonly earlyFrom: string }[] {
    const isPresent = ({ sessionId, state, joinedAt, goneAt }: Entry): boolean => {
      if (this.#lobby !== null) return joinedAt >= time;
      return state === 'waiting'
        ? goneAt > this.#presence.elapsedMs
        : this.placeOf(sessionId, now)?.state === 'admitted';
    };
    const present = [...this.#bySession.values()].filter(isPresent);
    return present.map(({ sessionId, address = sessionId }) => ({ sessionId, earlyFrom: address }));
  }

  /** The sessions of the admitted buyers who have not ordered, with the ends of their turns. */
  get unusedTurns(): readonly (readonly [string, number])[] {
    const admitted = [...this.#bySession.values()].filter(({ state }) => state === 'admitted');
    return admitted.map(({ sessionId, admittedAt }) => [sessionId, (admittedAt ?? 0) + TURN_MS]);
  }

  /** How many buyers in the line have lower numbers. */
  ahead(number: number): number {
    const { line } = this;
    let low = 0;
    let high = line.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((line[middle] ?? 0) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  needsPresenceRecord(now: number): boolean {
    return this.#presence.isHeartbeatDue(now) && this.line.length > 0;
  }

  placeOf(sessionId: string, now: number): Place | undefined {
    const entry = this.#bySession.get(sessionId);
    if (entry === undefined) return undefined;
    const { state, number, admittedAt, enteredAt } = entry;
    const turnEndsAt = admittedAt === null ? null : admittedAt + TURN_MS;
    const isOver = state === 'admitted' && turnEndsAt !== null && now >= turnEndsAt;
    return { state: isOver ? 'expired' : state, number, turnEndsAt, hasEntered: enteredAt !== null };
  }

  /**
   * Returns whether the buyer may finish a purchase that has already begun. That is also possible after the end of the
   * turn, and once for a purchase from before the queue.
   */
  mayFinish(sessionId: string): boolean {
    return this.#bySession.get(sessionId)?.state === 'admitted' || !this.#sessionsWithOrder.has(sessionId);
  }

  hasOrder(orderId: string): boolean {
    return this.#orderIds.has(orderId);
  }

  wasInShop(sessionId: string): boolean {
    const entry = this.#bySession.get(sessionId);
    return entry !== undefined && (entry.isEarlier || entry.admittedAt !== null);
  }

  /** How many buyers at the front of the line were in the shop before the queue opened. */
  get earlierVisitors(): number {
    const index = this.line.findIndex((number) => !this.#byNumber[number - 1]?.isEarlier);
    return index < 0 ? this.line.length : index;
  }

  /** Places whose numbers have not been called. Their count decides how often buyers poll. */
  get uncalled(): number {
    return this.places - this.admitted;
  }

  isDrawKnown(now: number): boolean {
    return now >= this.#drawKnownAt;
  }

  /** Time since the first round. */
  admittingMs(now: number): number {
    return Math.max(0, now - (this.#rounds[0]?.at ?? now));
  }

  admittedSince(time: number): number {
    return this.turns - (this.#rounds.findLast(({ at }) => at <= time)?.turns ?? 0);
  }

  admittedPerSecond(now: number, maxWindowMs = ADMISSION_RATE_WINDOW_MS): number {
    const windowMs = Math.min(maxWindowMs, this.admittingMs(now) + ROUND_MS);
    return (1000 * this.admittedSince(now - windowMs)) / windowMs;
  }

  apply(record: Exclude<QueueRecord, { readonly type: 'Opened' | 'Controlled' | 'Closed' }>): void {
    switch (record.type) {
      case 'Joined':
        return this.#join(record);
      case 'Present':
        return this.#checkIn(record);
      case 'Drawn':
        return this.#draw(record);
      case 'Admitted':
        return this.#admit(record);
      case 'Entered':
        return this.#enter(record);
      case 'Left':
        return this.#leave(record);
      case 'Ordered':
        return this.#order(record);
    }
  }

  /** Moves the times that a wrong clock has put into the future back to the present. No turn gets shorter. */
  rewind(now: number): void {
    for (const round of this.#rounds) round.at = Math.min(round.at, now);
    this.#lastRound &&= { ...this.#lastRound, at: Math.min(this.#lastRound.at, now) };
    this.servedAt = Math.min(this.servedAt, now);
    this.resumedAt = Math.min(this.resumedAt, now);
    this.#drawKnownAt = Math.min(this.#drawKnownAt, now);
    // The calendar then repeats a draw that was too early. Orders show that the sale has really started.
    if (this.orders === 0) this.#startedAt &&= Math.min(this.#startedAt, now);
    this.shoppers.rewind(now, now + NO_SHOW_MS);
    this.history.rewind(now);
  }

  /** Whether a visitor from this address counts against the limit of the draw. */
  hasEarlyFrom(earlyFrom: string): boolean {
    return this.#lobby?.hasAddress(earlyFrom) ?? false;
  }

  #join({ sessionId, earlyFrom, lateFrom, replaces, isAway, pollMs, at }: QueueRecordOf<'Joined'>): void {
    const previous = this.#bySession.get(sessionId);
    if (this.isFull || (previous !== undefined && previous.number !== replaces)) return;
    const goneAt = isAway === true ? 0 : this.#goneAt(pollMs);
    const isEarlier = isAway !== undefined && this.#lobby === null;
    const entry: Entry = {
      sessionId,
      address: earlyFrom ?? lateFrom,
      joinedAt: at,
      isEarlier,
      state: 'after-draw',
      number: null,
      admittedAt: null,
      enteredAt: null,
      goneAt,
    };
    this.#bySession.set(sessionId, entry);
    if (this.#lobby === null) this.#append(entry);
    else entry.state = this.#lobby.add(entry, earlyFrom);
  }

  #checkIn({ numbers, pollMs, load, at }: QueueRecordOf<'Present'>): void {
    this.#presence.beat(at);
    for (const entry of this.#entriesOf(numbers)) {
      entry.goneAt = this.#goneAt(pollMs);
      this.#unheard.delete(entry);
    }
    // All who are unheard have the same deadline.
    const [unheard] = this.#unheard;
    if (unheard !== undefined && unheard.goneAt <= this.#presence.elapsedMs) this.#unheard.clear();
    this.#line = null;
    if (load !== undefined && pollMs === undefined) this.#loads.add(load, at);
  }

  #goneAt(pollMs = maxPollMs(this.uncalled, this.#loads.cores)): number {
    return this.#presence.elapsedMs + goneMs(pollMs);
  }

  #entriesOf(numbers: readonly number[]): readonly Entry[] {
    return numbers.flatMap((number) => this.#byNumber[number - 1] ?? []);
  }

  #draw({ seed, pollMs, at }: QueueRecordOf<'Drawn'>): void {
    if (this.#lobby === null) return;
    this.#startedAt = at;
    this.#drawKnownAt = at + (pollMs ?? maxPollMs(this.places));
    for (const entry of this.#lobby.draw(seed)) {
      if (entry.goneAt > 0) {
        // The crowd has grown since the first buyers joined, and with it the pause until their next request.
        entry.goneAt = this.#goneAt(pollMs);
        this.#unheard.add(entry);
      }
      this.#append(entry);
    }
    this.#lobby = null;
  }

  #append(entry: Entry): void {
    entry.state = 'waiting';
    this.unserved += 1;
    entry.number = this.#byNumber.push(entry);
    if (entry.goneAt > this.#presence.elapsedMs) this.#line?.push(entry.number);
  }

  #admit({ numbers, ...record }: QueueRecordOf<'Admitted'>): void {
    const { round, upTo, at, phase } = record;
    if (round !== this.#rounds.length + 1) return;
    this.shoppers.beginRound(at);
    // Those who had their turn have seen that nothing is left, so returned seats must not wait for them.
    if (phase === 'sold-out') this.shoppers.clear();
    const noShowMs = NO_SHOW_MS + Math.max(0, this.#drawKnownAt - at);
    let { turns } = this;
    for (const entry of numbers === undefined ? this.#byNumber.slice(this.admitted, upTo) : this.#entriesOf(numbers)) {
      if (entry.state !== 'waiting') continue;
      entry.state = 'admitted';
      entry.admittedAt = at;
      this.shoppers.expect(entry.sessionId, at + Math.min(noShowMs, entry.goneAt - this.#presence.elapsedMs));
      turns += 1;
    }
    if (turns > this.turns) {
      this.#line = null;
      this.servedAt = at;
      this.unserved -= turns - this.turns;
    }
    if (this.phase === 'paused' && this.#lastRound?.pace?.limit === 'operator') this.resumedAt = at;
    this.#lastRound = { ...record, turns };
    this.#rounds.push({ at, turns });
  }

  #enter({ sessionId, at }: QueueRecordOf<'Entered'>): void {
    const entry = this.#bySession.get(sessionId);
    if (entry?.state !== 'admitted' || entry.enteredAt !== null) return;
    entry.enteredAt = at;
    this.#unheard.delete(entry);
    this.shoppers.enter(sessionId, at);
  }

  #leave({ sessionId, number }: QueueRecordOf<'Left'>): void {
    const entry = this.#bySession.get(sessionId);
    if (entry?.number !== number || entry.state === 'used') return;
    if (entry.state === 'waiting') this.unserved -= 1;
    entry.state = 'expired';
    this.shoppers.leave(sessionId);
    if (this.#line?.[this.ahead(number)] === number) this.#line.splice(this.ahead(number), 1);
  }

  #order({ sessionId, orderId, at }: QueueRecordOf<'Ordered'>): void {
    if (this.hasOrder(orderId) || !this.mayFinish(sessionId)) return;
    this.#orderIds.add(orderId);
    this.#sessionsWithOrder.add(sessionId);
    const entry = this.#bySession.get(sessionId);
    const shoppedMs = at - (entry?.enteredAt ?? Infinity);
    // Any other duration is probably that of two clocks that disagree.
    this.shoppers.order(sessionId, at, shoppedMs >= 0 && shoppedMs < TURN_MS ? shoppedMs : null);
    if (entry?.state === 'admitted') entry.state = 'used';
  }
}
