/** The time that has passed according to the records of the log, whose writers may have wrong clocks. Pure. */

/** While buyers wait, the log gets a heartbeat at least this often. */
const MAX_SILENCE_MS = 4000;
const MAX_COUNTED_GAP_MS = 6000;

/**
 * It stands still while the API or the log is unavailable, and never runs backwards. It follows the writer whose clock
 * is furthest ahead. If the heartbeats stay behind that time, the writer's clock was wrong, and it follows them instead.
 */
export class LogClock {
  #elapsedMs = 0;
  #latest: number | null = null;
  /** The first of the heartbeats that have been behind `#latest` since it last rose. */
  #behindSince: number | null = null;

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  isHeartbeatDue(now: number): boolean {
    return this.#latest === null || Math.abs(now - this.#latest) >= MAX_SILENCE_MS;
  }

  /** Whether the clocks disagree. All processes then write heartbeats, so that one that is behind does not prevail. */
  isDisputed(now: number): boolean {
    return (this.#latest ?? now) - Math.min(now, this.#behindSince ?? now) > MAX_COUNTED_GAP_MS;
  }

  advanceTo(at: number): void {
    const gapMs = at - (this.#latest ?? at);
    if (gapMs < 0) return;
    this.#elapsedMs += Math.min(gapMs, MAX_COUNTED_GAP_MS);
    this.#latest = at;
    this.#behindSince = null;
  }

  /** Takes the time of a heartbeat. Returns true if it has shown that the later times in the log were wrong. */
  beat(at: number): boolean {
    this.advanceTo(at);
    if (at === this.#latest) return false;
    this.#behindSince = Math.min(at, this.#behindSince ?? at);
    if (at - this.#behindSince <= MAX_COUNTED_GAP_MS) return false;
    this.#latest = at;
    this.#behindSince = null;
    return true;
  }
}
