/** Work that waits for this long, while none is finished, has stalled. */
export const STALL_MS = 60_000;
/** Work whose retry is overdue by this much no longer exists, or another instance has taken it. */
export const RETRY_GRACE_MS = 15_000;
const MAX_REASON_LENGTH = 300;

/** A loop or a consumer that has work and finishes none. */
export interface Stall {
  readonly name: string;
  /** Time since the work arrived, or since the last work was finished. */
  readonly sinceMs: number;
  readonly reason: string;
  /** The kind of the work or of its obstacle, for code that must tell them apart. */
  readonly code?: string;
}

export interface ProgressSource {
  readonly name: string;
  /** Null while it makes progress or has no work. */
  stall(): Stall | null;
}

/** Makes the text of an error fit for a report: short, without mail addresses, and with no character that PostgreSQL refuses. */
export function toReason(text: string): string {
  const words = text.slice(0, 2 * MAX_REASON_LENGTH).replace(/\p{Cc}+/gu, ' ');
  return words
    .replace(/\S+@\S+/g, '…')
    .slice(0, MAX_REASON_LENGTH)
    .toWellFormed();
}

/** Follows attempts, which may overlap. Each `begin` needs one `finish`, `fail` or `suspend`. */
export class Progress implements ProgressSource {
  readonly name: string;
  readonly #stallMs: number;
  #attempts = 0;
  #since = 0;
  readonly #code: string | undefined;
  #failure: { readonly reason: string; readonly code: string | undefined } | null = null;
  /** Failed work still counts as waiting until then. */
  #retryUntil = -Infinity;

  constructor(name: string, stallMs = STALL_MS, code?: string) {
    this.#code = code;
    this.name = name;
    this.#stallMs = stallMs;
  }

  begin(): void {
    if (!this.hasWork) this.advance();
    this.#attempts += 1;
  }

  finish(): void {
    this.#attempts -= 1;
    this.advance();
  }

  fail(reason: string, retryMs: number, code?: string): void {
    this.#attempts -= 1;
    this.#failure = { reason: toReason(reason), code };
    this.#retryUntil = Math.max(this.#retryUntil, performance.now() + retryMs + RETRY_GRACE_MS);
  }

  /** Records that a long attempt has finished a part of its work. */
  advance(): void {
    this.#since = performance.now();
    this.#failure = null;
    this.#retryUntil = -Infinity;
  }

  /** Ends an attempt that has neither finished work nor failed. */
  suspend(): void {
    this.#attempts -= 1;
  }

  /** Whether an attempt is running, or waits for its retry. */
  get hasWork(): boolean {
    return this.#attempts > 0 || performance.now() < this.#retryUntil;
  }

  stall(): Stall | null {
    const sinceMs = Math.round(performance.now() - this.#since);
    if (!this.hasWork || sinceMs < this.#stallMs) return null;
    const { reason = 'its current work does not end', code = this.#code } = this.#failure ?? {};
    return { name: this.name, sinceMs, reason, ...(code !== undefined && { code }) };
  }
}
