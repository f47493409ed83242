/**
 * The line in which requests wait until the process has time for them (F70). Pure.
 *
 * Node.js accepts connections and reads requests only between two turns of its event loop. If it started every request at
 * once, an overload would make the turns long, and clients would wait in the kernel, where nobody can refuse them. So each
 * turn starts only a few requests. All waiting then happens in this line, which refuses a request that has waited too long.
 *
 * The line has several tracks. A turn serves them in their order, but starts some requests of each, so that none starves.
 */
import type { Clock, Timers, Turns } from '@seatlog/runtime';

/** The line calls one of the two methods, once. */
export interface WaitingRequest {
  /** When the client began to wait, which can be before its connection was accepted. */
  readonly since: number;
  /** Returns false, and starts nothing, if the client has left. */
  start(): boolean;
  refuse(): void;
}

export interface Patience {
  /** How long a request may wait. A burst that the process can serve in this time loses nobody. */
  readonly burstMs: number;
  /** The same from the first refusal until the track is empty. A longer wait would serve no more requests. */
  readonly overloadMs: number;
  /**
   * Whether new connections go first. Their requests are just as urgent, and can only be refused once they are accepted.
   * Without this, a heavy overload sells a quarter more, but two thirds of its buyers get no response in time.
   */
  readonly yieldsToConnections: boolean;
}

export interface TrackOptions extends Patience {
  /** Limits the requests in flight. Tracks can share a gate. */
  readonly gate: { readonly freeSlots: number };
  /** How many requests of this track fill a turn. */
  readonly startsPerTurn?: number;
  /** How many start even if the tracks before it have filled the turn. Default 1. */
  readonly minPerTurn?: number;
}

export interface LineOptions {
  /** How long the oldest connection that is not accepted yet may have waited. */
  readonly acceptDelayMs: () => number;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Timers;
  readonly turns: Turns;
}

/** The requests of one turn share their round trips to Redis and the brokers. */
const STARTS_PER_TURN = 12;
/** So many requests are no overload. If they are late, the machine has stalled, and a refusal would only add their retries. */
export const FEW_REQUESTS = 128;
export const MAX_WAITING = 10_000;
const MAX_ACCEPT_DELAY_MS = 50;
/**
 * While connections wait, requests still start after a pause, so that the shop sells even if it cannot refuse the excess
 * in time. The pause grows with their wait, because on a slow machine the requests of one turn can fill a short pause.
 */
const PAUSE = { minMs: 100, maxMs: 500, shareOfAcceptDelay: 0.5 };
/** A track is behind once so many requests wait and the oldest has waited this long, and stays so for `lastsMs`. */
const BEHIND = { requests: 2 * STARTS_PER_TURN, waitMs: 100, lastsMs: 3000 };
/** How often the line looks for a slot while all are in use. */
const SLOT_POLL_MS = 5;

interface Track extends TrackOptions {
  /** Oldest first. */
  readonly waiting: { readonly request: WaitingRequest; readonly turn: number }[];
  startedAt: number;
  behindAt: number;
  isRefusing: boolean;
}

export class Line<Name extends string> {
  readonly #options: LineOptions;
  readonly #byName: Readonly<Record<Name, Track>>;
  readonly #tracks: readonly Track[];
  #turn = 0;
  #isScheduled = false;

  /** The tracks are served in the order of their keys. */
  constructor(tracks: Readonly<Record<Name, TrackOptions>>, options: LineOptions) {
    const entries = Object.entries<TrackOptions>(tracks).map(([name, track]): [string, Track] => [
      name,
      { ...track, waiting: [], startedAt: -Infinity, behindAt: -Infinity, isRefusing: false },
    ]);
    this.#options = options;
    this.#byName = Object.fromEntries(entries) as Record<Name, Track>;
    this.#tracks = Object.values(this.#byName);
  }

  /** How long the oldest request of a track has been waiting. */
  delayMs(name: Name): number {
    return delayOf(this.#byName[name], this.#options.clock.monotonic());
  }

  length(name: Name): number {
    return this.#byName[name].waiting.length;
  }

  isBehind(name: Name): boolean {
    return this.#options.clock.monotonic() - this.#byName[name].behindAt < BEHIND.lastsMs;
  }

  join(name: Name, request: WaitingRequest): void {
    const { waiting } = this.#byName[name];
    if (waiting.length >= MAX_WAITING) return request.refuse();
    waiting.push({ request, turn: this.#turn });
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    const due = this.#tracks.filter(({ waiting }) => waiting.length > 0);
    this.#isScheduled = due.length > 0;
    if (due.some(({ gate }) => gate.freeSlots > 0)) this.#options.turns.defer(this.#serve);
    else if (due.length > 0) this.#options.timers.schedule(SLOT_POLL_MS, this.#serve);
  }

  readonly #serve = (): void => {
    const now = this.#options.clock.monotonic();
    const pause = pauseMs(this.#options.acceptDelayMs());
    let shareLeft = 1;
    // A request takes its slot only after its body is read, so the gate does not know those of this turn yet.
    const slots = new Map<Track['gate'], number>();
    for (const track of this.#tracks) {
      if (track.waiting.length === 0) continue;
      if (track.waiting.length > BEHIND.requests && delayOf(track, now) > BEHIND.waitMs) track.behindAt = now;
      refuseOverdue(track, now);
      if (!track.yieldsToConnections || now - track.startedAt >= pause) {
        const free = slots.get(track.gate) ?? track.gate.freeSlots;
        const { startsPerTurn = STARTS_PER_TURN, minPerTurn = 1 } = track;
        const wanted = Math.max(minPerTurn, Math.round(shareLeft * startsPerTurn));
        const count = this.#start(track, Math.min(free, wanted), now);
        slots.set(track.gate, free - count);
        shareLeft -= count / startsPerTurn;
      }
      if (track.waiting.length === 0) track.isRefusing = false;
    }
    this.#turn += 1;
    this.#isScheduled = false;
    this.#schedule();
  };

  /** A request of the current turn stays, because only the next turn shows whether its client has closed the connection. */
  #start(track: Track, maxCount: number, now: number): number {
    let count = 0;
    const { waiting } = track;
    for (let [oldest] = waiting; count < maxCount && oldest && oldest.turn < this.#turn; [oldest] = waiting) {
      waiting.shift();
      track.startedAt = now;
      if (oldest.request.start()) count += 1;
    }
    return count;
  }
}

function delayOf({ waiting }: Track, now: number): number {
  return now - (waiting[0]?.request.since ?? now);
}

function refuseOverdue(track: Track, now: number): void {
  const { burstMs, overloadMs, gate, waiting } = track;
  while (waiting.length > 0) {
    const areMany = waiting.length > FEW_REQUESTS;
    const maxWaitMs = areMany && track.isRefusing ? overloadMs : burstMs;
    if (delayOf(track, now) <= maxWaitMs || (gate.freeSlots > 0 && !areMany)) return;
    track.isRefusing = true;
    waiting.shift()?.request.refuse();
  }
}

function pauseMs(acceptDelayMs: number): number {
  if (acceptDelayMs <= MAX_ACCEPT_DELAY_MS) return 0;
  return Math.min(Math.max(PAUSE.shareOfAcceptDelay * acceptDelayMs, PAUSE.minMs), PAUSE.maxMs);
}
