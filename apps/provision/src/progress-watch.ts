import type { ProvisioningActivity } from '@seatlog/provisioning';
import { errorMessage } from '@seatlog/runtime';

const REPORT_EVERY_MS = 10_000;
/** The database is not asked while the work advances by itself. */
const ASK_AFTER_MS = 2000;

export interface Wait {
  /** The steps that are running. */
  readonly waitsFor: string;
  readonly reason: string | undefined;
  readonly waitedMs: number;
}

export interface WatchOptions {
  /** Maximum time without progress. */
  readonly maxWaitMs: number;
  readonly now: () => number;
  readonly readActivity: () => Promise<ProvisioningActivity>;
  readonly onWait: (wait: Wait) => void;
  readonly onGiveUp: (wait: Wait) => void;
}

/** Provisioning may take any time while it makes progress. A process that hangs must fail, because the services wait for it. */
export class ProgressWatch {
  readonly #options: WatchOptions;
  readonly #running = new Set<string>();
  readonly #done = new Set<string>();
  #advancedAt: number;
  #reports = 0;
  /** It is kept until the work is done, because a step that waits for a lock pauses between its attempts. */
  #reason: string | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#advancedAt = options.now();
  }

  get wait(): Wait {
    return {
      waitsFor: [...this.#running].join(' and '),
      reason: this.#reason,
      waitedMs: Math.round(this.#options.now() - this.#advancedAt),
    };
  }

  async run<Result>(name: string, step: () => Promise<Result>): Promise<Result> {
    this.#running.add(name);
    const result = await step();
    this.#running.delete(name);
    if (this.#running.size === 0) this.#reason = undefined;
    this.#advance();
    return result;
  }

  /** Each piece of work counts once, so that a step which fails and starts again does not seem to advance. */
  markDone(work: string): void {
    if (this.#done.has(work)) return;
    this.#done.add(work);
    this.#reason = undefined;
    this.#advance();
  }

  explain(reason: string): void {
    this.#reason = reason;
  }

  /** Call it several times per second. It never rejects. */
  async check(): Promise<void> {
    const { readActivity, maxWaitMs, onWait, onGiveUp } = this.#options;
    if (this.wait.waitedMs < ASK_AFTER_MS) return;
    try {
      const { isMigrating, blockers } = await readActivity();
      if (isMigrating) this.#advance();
      else if (blockers.length > 0) this.#reason = `An event waits for PostgreSQL's ${blockers.join(' and ')}.`;
    } catch (error) {
      this.#reason = `Cannot use the database: ${errorMessage(error)}`;
    }
    const { wait } = this;
    const reports = Math.floor(wait.waitedMs / REPORT_EVERY_MS);
    if (wait.waitedMs >= maxWaitMs) onGiveUp(wait);
    else if (reports > this.#reports) onWait(wait);
    this.#reports = reports;
  }

  #advance(): void {
    this.#advancedAt = this.#options.now();
    this.#reports = 0;
  }
}
