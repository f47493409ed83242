/**
 * Starts operations at a fixed rate, or as fast as the workload accepts them. Latencies count from the scheduled time.
 * Unlike a buyer (`OpenArrivals`), a record never gives up waiting, and it needs no promise of its own.
 */
import type { Cancel, Timers } from '@seatlog/runtime';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Counts, SeriesPoint } from '../../run/run-folder/attempt.ts';

const MIN_ACHIEVED_SHARE = 0.97;
/** The operations that are due in this first part of a window are early, and those in this last part are late. */
const EDGE_SHARE = 0.25;
/** Limits the time for which the event loop is blocked. */
const MAX_STARTS_PER_TURN = 20_000;
const MAX_TIMER_MS = 100;

export interface Completions {
  onAcked(scheduledAt: number, partition: number): void;
  /** `code` is null if the outcome is unknown. */
  onFailed(code: string | null): void;
}

export interface Workload {
  /** Returns false if the operation has to wait for earlier ones. */
  tryStart(scheduledAt: number, completions: Completions): boolean;
}

export interface WindowOptions {
  readonly rate: number | 'max';
  /** Operations that are due together. */
  readonly perSend: number;
  readonly seconds: number;
  /** The window ends early after this many operations. */
  readonly maxOperations: number;
  readonly now: () => number;
  readonly timers: Timers;
  readonly onSecond?: (point: GeneratorSecond) => void;
}

export type GeneratorSecond = Pick<SeriesPoint, 'second' | 'offered' | 'acked' | 'p99Ms'>;

export interface WindowResult {
  /** Until the last operation has completed. */
  readonly seconds: number;
  readonly counts: Omit<Counts, 'delivered'>;
  /** Whether the workload kept up with the rate. */
  readonly held: boolean;
  readonly delayP99Ms: number;
  /** The longest time between two acknowledgements of a partition. */
  readonly maxGapMs: number;
}

export class LoadWindow implements Completions {
  readonly latency = LatencyHistogram.empty();
  readonly #latencyOfSecond = LatencyHistogram.empty();
  readonly #delay = LatencyHistogram.empty();
  readonly #workload: Workload;
  readonly #options: WindowOptions;
  readonly #ended = Promise.withResolvers<WindowResult>();
  readonly #startedAt: number;
  readonly #counts = { offered: 0, started: 0, acked: 0, refused: {} as Record<string, number>, undecided: 0 };
  readonly #lastAckAt: number[] = [];
  #durationMs: number;
  #inFlight = 0;
  #maxGapMs = 0;
  #longestEarlyMs = 0;
  #shortestLateMs = Infinity;
  #isOver = false;
  #reported = { second: 0, offered: 0, acked: 0 };
  /** The time of the completions since the last turn. The records of a batch share one reading of the clock. */
  #completedAt: number | null = null;
  #cancelTimer: Cancel | null = null;

  constructor(workload: Workload, options: WindowOptions) {
    this.#workload = workload;
    this.#options = options;
    this.#durationMs = options.seconds * 1000;
    this.#startedAt = options.now();
  }

  run(): Promise<WindowResult> {
    this.#turn();
    return this.#ended.promise;
  }

  /** Ends the window at a whole second: after `minSeconds`, and at least half a second from now. */
  endSoon(minSeconds: number): void {
    const elapsedSeconds = (this.#options.now() - this.#startedAt) / 1000;
    this.#durationMs = 1000 * Math.max(minSeconds, Math.ceil(elapsedSeconds + 0.5));
  }

  onAcked(scheduledAt: number, partition: number): void {
    const now = this.#onCompleted();
    this.#counts.acked += 1;
    this.#maxGapMs = Math.max(this.#maxGapMs, now - (this.#lastAckAt[partition] ?? now));
    this.#lastAckAt[partition] = now;
    if (this.#options.rate === 'max') return;
    const progress = (scheduledAt - this.#startedAt) / this.#durationMs;
    if (progress < EDGE_SHARE) this.#longestEarlyMs = Math.max(this.#longestEarlyMs, now - scheduledAt);
    if (progress >= 1 - EDGE_SHARE) this.#shortestLateMs = Math.min(this.#shortestLateMs, now - scheduledAt);
    this.latency.record(now - scheduledAt);
    this.#latencyOfSecond.record(now - scheduledAt);
  }

  onFailed(code: string | null): void {
    this.#onCompleted();
    if (code === null) this.#counts.undecided += 1;
    else this.#counts.refused[code] = (this.#counts.refused[code] ?? 0) + 1;
  }

  #onCompleted(): number {
    this.#inFlight -= 1;
    if (this.#completedAt === null) queueMicrotask(() => this.#turn());
    return (this.#completedAt ??= this.#options.now());
  }

  #turn(): void {
    this.#completedAt = null;
    const elapsedMs = this.#options.now() - this.#startedAt;
    try {
      this.#reportSeconds(elapsedMs);
      if (!this.#isOver) this.#startDue(elapsedMs);
    } catch (error) {
      this.#isOver = true;
      this.#ended.reject(error);
    }
    if (this.#isOver && this.#inFlight === 0) return this.#end(elapsedMs);
    this.#cancelTimer ??= this.#options.timers.schedule(this.#timerMs(elapsedMs), () => {
      this.#cancelTimer = null;
      this.#turn();
    });
  }

  #startDue(elapsedMs: number): void {
    const { rate, maxOperations, perSend } = this.#options;
    const counts = this.#counts;
    const due = Math.min(maxOperations, this.#dueCount(elapsedMs));
    if (rate !== 'max' && due > counts.offered) this.#delay.record(elapsedMs - this.#scheduledMs(counts.offered, rate));
    const limit = Math.min(due, counts.started + Math.ceil(MAX_STARTS_PER_TURN / perSend) * perSend);
    while (counts.started < limit) {
      const scheduledMs = rate === 'max' ? elapsedMs : this.#scheduledMs(counts.started, rate);
      if (!this.#workload.tryStart(this.#startedAt + scheduledMs, this)) break;
      counts.started += 1;
      this.#inFlight += 1;
    }
    counts.offered = rate === 'max' ? counts.started : due;
    // Operations that became due at the very end may still start, as long as the window would count as held.
    const graceMs = counts.started < counts.offered ? this.#durationMs * (1 - MIN_ACHIEVED_SHARE) : 0;
    this.#isOver = elapsedMs >= this.#durationMs + graceMs || counts.started >= maxOperations;
  }

  #dueCount(elapsedMs: number): number {
    const { rate, perSend } = this.#options;
    if (rate === 'max') return elapsedMs < this.#durationMs ? Infinity : 0;
    if (rate === 0) return 0;
    const sendsWithin = (ms: number): number => (ms * rate) / 1000 / perSend;
    return perSend * Math.min(Math.floor(sendsWithin(elapsedMs)) + 1, Math.ceil(sendsWithin(this.#durationMs)));
  }

  #scheduledMs(index: number, rate: number): number {
    return ((index - (index % this.#options.perSend)) * 1000) / rate;
  }

  #timerMs(elapsedMs: number): number {
    const { rate } = this.#options;
    const nextSendMs =
      rate === 'max' || rate === 0 || this.#isOver ? Infinity : this.#scheduledMs(this.#counts.offered, rate);
    const nextMs = Math.min(nextSendMs, (this.#reported.second + 1) * 1000);
    return Math.max(1, Math.min(MAX_TIMER_MS, nextMs - elapsedMs));
  }

  #reportSeconds(elapsedMs: number): void {
    const { offered, acked } = this.#counts;
    while (elapsedMs >= (this.#reported.second + 1) * 1000) {
      const before = this.#reported;
      const second = before.second + 1;
      const hasLatency = acked > before.acked && this.#options.rate !== 'max';
      const p99Ms = hasLatency ? this.#latencyOfSecond.percentile(99) : null;
      this.#options.onSecond?.({ second, offered: offered - before.offered, acked: acked - before.acked, p99Ms });
      this.#reported = { second, offered, acked };
      this.#latencyOfSecond.clear();
    }
  }

  #end(elapsedMs: number): void {
    this.#cancelTimer?.();
    const { rate } = this.#options;
    const counts = this.#counts;
    const seconds = elapsedMs / 1000;
    // The achieved rate includes the wait for the last operation, which in a short window may be only a long latency or
    // a stall. It is a backlog if all late operations have waited longer than the early ones.
    const growthMs = (this.#shortestLateMs - this.#longestEarlyMs) / (1 - 2 * EDGE_SHARE);
    const isSteady =
      counts.acked >= counts.offered * MIN_ACHIEVED_SHARE && growthMs <= this.#durationMs * (1 - MIN_ACHIEVED_SHARE);
    const held = rate === 'max' || counts.acked / seconds >= rate * MIN_ACHIEVED_SHARE || isSteady;
    this.#ended.resolve({
      seconds,
      counts: { ...counts, dropped: counts.offered - counts.started },
      held,
      delayP99Ms: this.#delay.percentile(99),
      maxGapMs: this.#maxGapMs,
    });
  }
}
