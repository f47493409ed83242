/** When the visitors of a shop are a crowd, whichever events they have come for (Q1). Pure. */
import { NOTICEABLE_MS } from '../pace/load-report.ts';
import { SEATS_PER_BUYER } from '../admission/seat-supply.ts';

/** Visitors are counted in windows of this length, but in a single window during `LOBBY_MS` before a sale. */
export const CROWD_WINDOW_MS = 10_000;
const STRAINED_CROWD_SHARE = 0.2;
const MAX_FAILURES_PER_ORDER = 0.25;
/** Pages that open this quickly, at all processes together, fill the shop within seconds. The queues open before that. */
export const RUSH = { shareOfThreshold: 0.2, minVisitors: 100, withinMs: 600 };
/** Fewer visitors than this share of a rush open no queue, however slow the workers are. */
const MIN_SHARE_OF_RUSH = 0.2;
const ON_SALE = 'on-sale';

export interface SaleLoad {
  /** Estimated time until the workers have processed their backlog; null if unknown. */
  readonly drainMs: number | null;
  /** Recent orders that were accepted, and that failed because of overload, Redis, payments or the brokers. */
  readonly accepted: number;
  readonly failed: number;
}

export function areOrdersFailing({ accepted, failed }: SaleLoad): boolean {
  return failed > accepted * MAX_FAILURES_PER_ORDER;
}

export function isStrained(load: SaleLoad): boolean {
  return (load.drainMs ?? 0) > NOTICEABLE_MS || areOrdersFailing(load);
}

/** A crowd is more visitors than the shop lets in without a queue. `visitors` are the different sessions of one window. */
export function isCrowd(visitors: number, threshold: number, isSaleStrained: boolean): boolean {
  return visitors >= threshold * (isSaleStrained ? STRAINED_CROWD_SHARE : 1);
}

interface PageCounts {
  /** The pages that all processes have served within `RUSH.withinMs`, and within the window. */
  readonly inRush: number;
  readonly inWindow: number;
  readonly threshold: number;
  readonly coreShare: number;
  /** The speed of the workers; null if it is unknown. */
  readonly seatsPerSecond: number | null;
}

/** Pages are a crowd if they come in a rush, or faster than the workers can confirm orders. */
export function isRush({ inRush, inWindow, threshold, coreShare, seatsPerSecond }: PageCounts): boolean {
  const few = Math.max(RUSH.minVisitors * coreShare, RUSH.shareOfThreshold * threshold);
  const confirmable = seatsPerSecond === null ? few : (seatsPerSecond / SEATS_PER_BUYER) * (CROWD_WINDOW_MS / 1000);
  return inRush >= few || inWindow >= Math.max(confirmable, MIN_SHARE_OF_RUSH * few);
}

export interface CrowdWindow {
  /** The same in all processes. */
  readonly name: string;
  readonly openedAt: number;
  endsAt: number;
  readonly sessions: Set<string>;
  /** The same sessions by the event that they have come for, while that has no queue. */
  readonly byEvent: Map<string, Set<string>>;
  /** Whether they need queues, however few of them this process has seen. */
  isCrowd: boolean;
}

/**
 * The visitors who will want the shop at the same time share a window. There is one for all events that are on sale, and
 * one for each minute in which sales are going to start.
 */
export class CrowdWindows {
  readonly #windows = new Map<string, CrowdWindow>();

  /** Also forgets the windows that have ended. */
  current(now: number): readonly CrowdWindow[] {
    for (const name of this.#windows.keys()) if (this.#named(name, now) === undefined) this.#windows.delete(name);
    return [...this.#windows.values()];
  }

  /** Returns the window for the visitors of a sale with this start, if it is open. */
  find(startsAt: number | null, now: number): CrowdWindow | undefined {
    if (startsAt === null) return this.#named(ON_SALE, now);
    return this.#named(minuteOf(startsAt), now) ?? (startsAt > now ? undefined : this.#named(ON_SALE, now));
  }

  open(startsAt: number | null, now: number): CrowdWindow {
    const from = Math.max(now, startsAt ?? now);
    const window = this.find(startsAt, now) ?? {
      name: from > now ? minuteOf(from) : ON_SALE,
      openedAt: now,
      endsAt: now + CROWD_WINDOW_MS,
      sessions: new Set(),
      byEvent: new Map(),
      isCrowd: false,
    };
    if (from > now) window.endsAt = Math.max(window.endsAt, from + CROWD_WINDOW_MS);
    this.#windows.set(window.name, window);
    return window;
  }

  /** A window also ends if the clock is set back. */
  #named(name: string, now: number): CrowdWindow | undefined {
    const window = this.#windows.get(name);
    return window !== undefined && now > window.openedAt - CROWD_WINDOW_MS && now < window.endsAt ? window : undefined;
  }
}

function minuteOf(time: number): string {
  return String(Math.floor(time / 60_000));
}
