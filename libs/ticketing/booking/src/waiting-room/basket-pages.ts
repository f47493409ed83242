/**
 * Which buyers have closed the page of their basket (Q12). Pure.
 *
 * A page that closes reports when it last saw the basket. That report counts only if no page has seen the basket later.
 * So a reload or a second tab keeps the basket, in whatever order the reports arrive.
 */
import type { PageReport } from './queue-record.ts';

/** Leaves time for a reload, or to open the page again after a slip of the finger. */
export const REOPEN_MS = 10_000;

/** Returns whether `next` is more recent than `known`. A page closes after it has seen the basket. */
export function isLaterReport(next: PageReport, known: PageReport | undefined): boolean {
  if (known === undefined || next.seenAt > known.seenAt) return true;
  return next.seenAt === known.seenAt && next.isClosed && !known.isClosed;
}

export class BasketPages {
  /** All three are keyed by session. */
  readonly #latest = new Map<string, PageReport>();
  /** The closed pages that may still reopen, in the order of their deadlines. */
  readonly #closing = new Map<string, { readonly report: PageReport; readonly until: number }>();
  readonly #abandoned = new Map<string, PageReport>();

  /** The reports of the pages that have stayed closed, oldest first. */
  get abandoned(): Iterable<PageReport> {
    return this.#abandoned.values();
  }

  latestOf(sessionId: string): PageReport | undefined {
    return this.#latest.get(sessionId);
  }

  add(report: PageReport, now: number): void {
    const { sessionId, isClosed } = report;
    if (!isLaterReport(report, this.#latest.get(sessionId))) return;
    this.forget(sessionId);
    this.#latest.set(sessionId, report);
    if (isClosed) this.#closing.set(sessionId, { report, until: now + REOPEN_MS });
  }

  forget(sessionId: string): void {
    for (const map of [this.#latest, this.#closing, this.#abandoned]) map.delete(sessionId);
  }

  /** Returns the sessions whose baskets have just become abandoned. */
  advanceTo(now: number): readonly string[] {
    const sessionIds: string[] = [];
    for (const [sessionId, { report, until }] of this.#closing) {
      if (until > now) break;
      this.#closing.delete(sessionId);
      this.#abandoned.set(sessionId, report);
      sessionIds.push(sessionId);
    }
    return sessionIds;
  }
}
