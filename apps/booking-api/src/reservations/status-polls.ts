/** In a quiet shop, the pause between two polls doubles within these limits. */
const PAUSE = { minMs: 40, maxMs: 250 };
const POLLS_PER_SECOND = 250;
/** Beyond the budget, a buyer waits at most as long again as so far, plus this time. */
const MAX_EXTRA_MS = 500;

/** Tells buyers when to ask for a pending order again, so that slow workers cause no storm of polls (Q10). Pure. */
export class StatusPolls {
  /** The budget is given out until this time. */
  #bookedUntil = 0;

  nextPollMs(orderedAt: number, now: number): number {
    const ageMs = Math.max(0, now - orderedAt);
    const bookedMs = Math.max(0, this.#bookedUntil - now);
    if (bookedMs > ageMs + MAX_EXTRA_MS) return Math.round(ageMs + MAX_EXTRA_MS);
    this.#bookedUntil = now + bookedMs + 1000 / POLLS_PER_SECOND;
    return Math.round(Math.max(bookedMs, Math.min(ageMs + PAUSE.minMs, PAUSE.maxMs)));
  }
}
