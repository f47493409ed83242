import { Inject, Injectable } from '@nestjs/common';
import {
  CROWD_WINDOW_MS,
  type CrowdWindow,
  CrowdWindows,
  isCrowd,
  isRush,
  RUSH,
  SHOPPING_MS,
} from '@seatlog/waiting-room';
import { SeatLock } from '@seatlog/seat-lock';
import { readCoreShare } from '@seatlog/service/give-way';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { type PaceConfiguration, paceDefaults } from './pace-defaults.ts';
import { QueueLogService } from './queue-log.service.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

/** As long as a turn lasts. Pages that wait for the start of a sale ask at least this often. */
const REMEMBERED_MS = 600_000;
const MAX_REMEMBERED = 5000;

interface Sale {
  readonly eventId: string;
  readonly saleStartsAt: number | null;
}

export interface Visit {
  readonly sessionId: string;
  readonly address?: string | undefined;
  readonly isOrder: boolean;
  readonly orderId?: string | undefined;
  readonly isPage?: boolean | undefined;
  readonly at: number;
}

/**
 * Counts the sessions that this process lets into the shop without a queue, and remembers them by event. A restart
 * forgets them, so they lose their head start in a queue.
 */
@Injectable()
export class VisitorCounter {
  /** Is called when a count rises from zero. */
  onFirstVisit = (): void => {};
  /** A test replaces it to imitate a quota. */
  readCoreShare: () => number = readCoreShare;
  readonly #windows = new CrowdWindows();
  /** The visitors of the start page have not chosen an event yet, so they count separately. */
  readonly #ofStartPage = new CrowdWindows();
  /** The latest visit of each session, in the order of their first visits. */
  readonly #visits = new Map<string, Map<string, Visit>>();
  /** The latest visit of each event. */
  readonly #visitedAt = new Map<string, number>();
  #coreShare = readCoreShare();

  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: PaceConfiguration & Pick<Configuration, 'WAITING_ROOM_THRESHOLD'>,
    private readonly seatLock: SeatLock,
    private readonly workers: WorkerSpeeds,
    private readonly log: QueueLogService,
  ) {}

  /** How many visitors are a crowd. A process with a part of a core lets in only that part of them. */
  get threshold(): number {
    const paced = visitorsAt(
      this.log.rooms.shopCapacity.setting.control.pace ?? paceDefaults(this.configuration).shopPace,
    );
    return Math.min(paced, Math.ceil(this.configuration.WAITING_ROOM_THRESHOLD * this.#coreShare));
  }

  /** Returns the events whose visitors are being counted. It forgets the visitors of events that have become quiet. */
  visitedEvents(now: number): readonly string[] {
    for (const [eventId, at] of this.#visitedAt) {
      if (Math.abs(now - at) <= REMEMBERED_MS) continue;
      this.#visits.delete(eventId);
      this.#visitedAt.delete(eventId);
    }
    return this.#windows.current(now).flatMap(({ byEvent }) => [...byEvent.keys()]);
  }

  add({ eventId, saleStartsAt }: Sale, visit: Visit): void {
    const previous = this.#visits.get(eventId)?.get(visit.sessionId);
    this.#remember(eventId, visit);
    // During a long outage, the buyers who repeat their orders would add up to a crowd, and be sent to its queue (F74).
    if (visit.orderId !== undefined && visit.orderId === previous?.orderId) return;
    const window = this.#windows.open(saleStartsAt, visit.at);
    const ofEvent = window.byEvent.getOrInsertComputed(eventId, () => new Set());
    if (ofEvent.size < this.threshold) ofEvent.add(visit.sessionId);
    this.#count('/events', window, visit);
  }

  /** Counts a visitor of the start page. */
  addAtStart(visit: Visit): void {
    this.#count('/', this.#ofStartPage.open(null, visit.at), visit);
  }

  /** Notes that the sales with this start have a crowd, of which this process may have counted little. */
  noteCrowd(saleStartsAt: number | null, now: number): void {
    this.#windows.open(saleStartsAt, now).isCrowd = true;
  }

  /** Returns whether the visitors of all sales with this start are a crowd, or those of the event exceed a queue's pace. */
  isCrowd({ eventId, saleStartsAt }: Sale, now: number, isSaleStrained = false): boolean {
    const window = this.#windows.find(saleStartsAt, now);
    const { pace, maxPace } = paceDefaults(this.configuration);
    const paced = Math.min(visitorsAt(pace), visitorsAt(maxPace));
    return (
      this.#isCrowd(window, isSaleStrained) || isCrowd(window?.byEvent.get(eventId)?.size ?? 0, paced, isSaleStrained)
    );
  }

  isCrowdAtStart(now: number): boolean {
    return this.#isCrowd(this.#ofStartPage.find(null, now), false);
  }

  isVisited(eventId: string): boolean {
    return this.#visits.has(eventId);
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
    for (const { byEvent } of this.#windows.current(Date.now())) byEvent.delete(eventId);
  }

  #isCrowd(window: CrowdWindow | undefined, isSaleStrained: boolean): boolean {
    return window !== undefined && (window.isCrowd || isCrowd(window.sessions.size, this.threshold, isSaleStrained));
  }

  #count(counter: string, window: CrowdWindow, { sessionId, isPage, at }: Visit): void {
    if (window.sessions.size === 0) {
      this.#coreShare = this.readCoreShare();
      this.onFirstVisit();
    }
    if (window.sessions.size >= this.threshold || window.sessions.has(sessionId)) return;
    window.sessions.add(sessionId);
    if (isPage) void this.#watchPages(counter, window, at);
  }

  /** Counts the pages of all processes. No page waits for this. While Redis is unavailable, only the threshold opens a queue. */
  async #watchPages(counter: string, window: CrowdWindow, now: number): Promise<void> {
    const count = (name: string, ms: number): Promise<number> => this.seatLock.newVisitors.add(name, ms).catch(() => 0);
    const [inRush, inWindow] = await Promise.all([
      count(counter, RUSH.withinMs),
      count(`${counter}:${window.name}`, window.endsAt - now),
    ]);
    const shop = { threshold: this.threshold, coreShare: this.#coreShare, seatsPerSecond: this.workers.seatsPerSecond };
    window.isCrowd ||= isRush({ inRush, inWindow, ...shop });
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

/** How many visitors a pace admits in one window. */
function visitorsAt(pace: number | null): number {
  return ((pace ?? Infinity) * CROWD_WINDOW_MS) / 1000;
}
