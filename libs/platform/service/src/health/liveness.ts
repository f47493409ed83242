/**
 * Decides whether only a restart can help the process (F74). That is so if its work hangs although it waits for nothing
 * outside. Work that fails and is retried does not hang, and a restart does not help while a store or a broker is away.
 */

/** A hang must outlast this many checks in a row, so that work has the time to continue after an outage. */
const CONFIRMATIONS = 3;
export const LIVENESS_CHECK_MS = 10_000;

export interface LivenessSources {
  /** Describes the work that has made no progress for too long. */
  findHangs(): Promise<readonly string[]>;
  /** Is called only if work hangs, so it may send requests. */
  waitsOutside(): Promise<boolean>;
}

export class Liveness {
  readonly #sources: LivenessSources;
  #hangs: readonly string[] = [];
  #confirmations = 0;
  #isChecking = false;

  constructor(sources: LivenessSources) {
    this.#sources = sources;
  }

  /** Null while the process is live. */
  get problem(): string | null {
    return this.#confirmations >= CONFIRMATIONS ? this.#hangs.join('; ') : null;
  }

  /** Call it every `LIVENESS_CHECK_MS`. Never rejects. */
  async check(): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      this.#hangs = await this.#sources.findHangs();
      const isHanging = this.#hangs.length > 0 && !(await this.#sources.waitsOutside());
      this.#confirmations = isHanging ? this.#confirmations + 1 : 0;
    } catch {
      // A check that fails is no evidence of a hang.
      this.#confirmations = 0;
    } finally {
      this.#isChecking = false;
    }
  }
}
