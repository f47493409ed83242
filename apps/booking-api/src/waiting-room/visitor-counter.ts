import { Inject, Injectable } from '@nestjs/common';
import { CROWD_WINDOW_MS, isCrowd, SEATS_PER_BUYER, SHOPPING_MS } from '@seatlog/waiting-room';
import { SeatLock } from '@seatlog/seat-lock';
import { readCoreShare } from '@seatlog/service/give-way';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

/** As long as a turn lasts. Pages that wait for the start of a sale ask at least this often. */
const REMEMBERED_MS = 600_000;
const MAX_REMEMBERED = 5000;
/** Pages that open this quickly, at all processes together, fill the shop within seconds. The queue opens before that. */
const RUSH = { shareOfThreshold: 0.2, minVisitors: 100, withinMs: 600 };
/** Fewer visitors than this share of a rush open no queue, however slow the workers are. */
const MIN_SHARE_OF_RUSH = 0.2;

interface Window {
  /** The start of the sale for which these visitors have come. */
  readonly saleStartsAt: number | null;
  readonly endsAt: number;
  readonly sessions: Set<string>;
  /** Whether they need a queue, however few they are. */
  isRush: boolean;
}

interface Sale {
  readonly eventId: string;
  readonly saleStartsAt: number | null;
}

export interface Visit {
  readonly sessionId: string;
  readonly address?: string | undefined;
  readonly isOrder: boolean;
  readonly isPage?: boolean | undefined;
  readonly at: number;
}

/**
 * Counts and remembers the sessions that want seats of an event at this process while it has no queue. A restart
 * forgets them, so they lose their head start in the queue.
 */
@Injectable()
export class VisitorCounter {
  /** Is called when the count of an event rises from zero. */
  onFirstVisit = (): void => {};
  /** A test replaces it to imitate a quota. */
  readCoreShare: () => number = readCoreShare;
  readonly #windows = new Map<string, Window>();
  /** The latest visit of each session, in the order of their first visits. */
  readonly #visits = new Map<string, Map<string, Visit>>();
  /** The latest visit of each event. */
  readonly #visitedAt = new Map<string, number>();
  #coreShare = readCoreShare();

  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<
      Configuration,
      'WAITING_ROOM_THRESHOLD' | 'WAITING_ROOM_PACE' | 'WAITING_ROOM_MAX_PACE'
    >,
    private readonly seatLock: SeatLock,
    private readonly workers: WorkerSpeeds,
  ) {}

  /** How many visitors are a crowd. A process with a part of a core lets in only that part of them. */
  get threshold(): number {
    const { WAITING_ROOM_THRESHOLD, WAITING_ROOM_PACE, WAITING_ROOM_MAX_PACE } = this.configuration;
    const pace = Math.min(WAITING_ROOM_PACE || Infinity, WAITING_ROOM_MAX_PACE || Infinity);
    return Math.min((pace * CROWD_WINDOW_MS) / 1000, Math.ceil(WAITING_ROOM_THRESHOLD * this.#coreShare));
  }

  /** Returns the events whose visitors are being counted. It forgets the visitors of events that have become quiet. */
  visitedEvents(now: number): readonly string[] {
    for (const [eventId, { endsAt }] of this.#windows) if (now >= endsAt) this.#windows.delete(eventId);
    for (const [eventId, at] of this.#visitedAt)
      if (now - at > REMEMBERED_MS && !this.#windows.has(eventId)) this.forget(eventId);
    return [...this.#windows.keys()];
  }

  add(sale: Sale, visit: Visit): void {
    const { eventId } = sale;
    const { sessionId, at: now } = visit;
    this.#remember(eventId, visit);
    const window = this.#windowOf(sale, now);
    if (window.sessions.size >= this.threshold || window.sessions.has(sessionId)) return;
    window.sessions.add(sessionId);
    if (visit.isPage) void this.#watchPages(eventId, window, now);
  }

  /** Makes a crowd of a single visitor, who has not been let into the shop. */
  callForQueue(sale: Sale, now: number): void {
    this.#windowOf(sale, now).isRush = true;
  }

  isCrowd(eventId: string, now: number, isSaleStrained = false): boolean {
    const window = this.#windows.get(eventId);
    if (window === undefined || now >= window.endsAt) return false;
    return window.isRush || isCrowd(window.sessions.size, this.threshold, isSaleStrained);
  }

  knows(eventId: string, sessionId: string): boolean {
    return this.#visits.get(eventId)?.has(sessionId) ?? false;
  }

  /** Returns the recent visitors. Those who have ordered or been silent have probably gone. */
  recent(eventId: string, now: number): readonly (Visit & { readonly isAway: boolean })[] {
    return [...(this.#visits.get(eventId)?.values() ?? [])]
      .filter(({ at }) => now - at < REMEMBERED_MS)
      .map((visit) => ({ ...visit, isAway: visit.isOrder || now - visit.at >= SHOPPING_MS }));
  }

  forget(eventId: string): void {
    this.#visits.delete(eventId);
    this.#visitedAt.delete(eventId);
    this.#windows.delete(eventId);
  }

  #windowOf({ eventId, saleStartsAt }: Sale, now: number): Window {
    const current = this.#windows.get(eventId);
    if (current?.saleStartsAt === saleStartsAt && now < current.endsAt) return current;
    const endsAt = Math.max(now, saleStartsAt ?? now) + CROWD_WINDOW_MS;
    const window = { saleStartsAt, endsAt, sessions: new Set<string>(), isRush: false };
    this.#windows.set(eventId, window);
    this.#coreShare = this.readCoreShare();
    this.onFirstVisit();
    return window;
  }

  /**
   * Counts the pages of all processes. They are a crowd if they come in a rush, or faster than the workers can confirm
   * orders. No page waits for this. While Redis is unavailable, only the threshold opens a queue.
   */
  async #watchPages(eventId: string, window: Window, now: number): Promise<void> {
    const count = (name: string, ms: number): Promise<number> => this.seatLock.newVisitors.add(name, ms).catch(() => 0);
    const [inRush, inWindow] = await Promise.all([
      count(eventId, RUSH.withinMs),
      count(`${eventId}:window`, window.endsAt - now),
    ]);
    const few = Math.max(RUSH.minVisitors * this.#coreShare, RUSH.shareOfThreshold * this.threshold);
    const { seatsPerSecond } = this.workers;
    const confirmable = seatsPerSecond === null ? few : (seatsPerSecond / SEATS_PER_BUYER) * (CROWD_WINDOW_MS / 1000);
    window.isRush ||= inRush >= few || inWindow >= Math.max(confirmable, MIN_SHARE_OF_RUSH * few);
  }

  #remember(eventId: string, visit: Visit): void {
    this.#visitedAt.set(eventId, visit.at);
    const visits = this.#visits.get(eventId) ?? new Map<string, Visit>();
    const address = visit.address ?? visits.get(visit.sessionId)?.address;
    visits.set(visit.sessionId, { ...visit, address });
    if (visits.size <= MAX_REMEMBERED) return void this.#visits.set(eventId, visits);
    // Forgets a fifth at a time, those who have been silent for longest.
    const silent = [...visits.values()].sort((a, b) => a.at - b.at).slice(0, MAX_REMEMBERED / 5);
    for (const { sessionId } of silent) visits.delete(sessionId);
  }
}
