/** In a quiet shop, the pause between two polls doubles within these limits. */
const PAUSE = { minMs: 40, maxMs: 250 };
/**
 * An order that takes seconds is polled less often. Its workers may lack CPU time, and the budget alone does not leave
 * them any, because each API on their machine has one.
 */
const SLOW_PAUSE = { shareOfAge: 0.25, maxMs: 2000 };
const POLLS_PER_SECOND = 250;
/** Beyond the budget, a buyer waits at most as long again as so far, plus this time. */
const MAX_EXTRA_MS = 500;

/** Tells buyers when to ask for a pending order again, so that slow workers cause no storm of polls (Q10). Pure. */
export class StatusPolls {
  /** The budget is given out until this time. */
  #bookedUntil = 0;

  /** `now` is a monotonic time. */
  nextPollMs(ageMs: number, now: number): number {
    const bookedMs = Math.max(0, this.#bookedUntil - now);
    if (bookedMs > ageMs + MAX_EXTRA_MS) return Math.round(ageMs + MAX_EXTRA_MS);
    this.#bookedUntil = now + bookedMs + 1000 / POLLS_PER_SECOND;
    const quickMs = Math.min(ageMs + PAUSE.minMs, PAUSE.maxMs);
    const slowMs = Math.min(SLOW_PAUSE.shareOfAge * ageMs, SLOW_PAUSE.maxMs);
    return Math.round(Math.max(bookedMs, quickMs, slowMs));
  }
}
