/** The pace that the workers allow. It is the only place in which slow workers act on an open queue (L18, Q5). Pure. */
import type { LimitedPace } from './limited-pace.ts';

/** The workers get `load` of their speed. They clear a backlog within a shopping time, but have at least `minDrainMs`. */
const WORKERS = { load: 0.9, minDrainMs: 20_000, minPerSecond: 0.1 };
/** Until the workers have shown their speed, only so many buyers are let in, and `perSecond` more in case those do not order. */
const FIRST_BUYERS = { count: 60, perSecond: 1 };
/** Workers that have reported nothing after so many seconds with orders are not going to, so only their backlog counts. */
const MAX_UNREPORTED_SECONDS = 15;

export interface WorkerLoad {
  /** The orders per second that the workers report they can confirm; null without a report. */
  readonly workersPerSecond: number | null;
  /** The orders per second of workers that are behind. It is 0 if they stand still, and null while they keep up. */
  readonly confirmedPerSecond: number | null;
  /** Orders that wait for the workers. */
  readonly backlog: number;
  /** Recent paid orders. */
  readonly ordersPerSecond: number;
  readonly shoppingMs: number | null;
}

export class WorkerLimit {
  /** Workers that stand still pause the queue. Slow ones do not, because a pause would leave them idle afterwards. */
  isStalled = false;
  /** The pace while the workers make progress. It is Infinity until their speed is known. */
  perSecond = Infinity;
  /** It outlasts the workers' reports, so that a long pause is not followed by another cautious start. */
  #speed: number | null = null;
  #unreportedSeconds = 0;
  #backlog = 0;

  /** The limit of the next round, while so many shop. */
  current(shoppers: number): LimitedPace {
    if (this.#speed !== null) return { perSecond: this.perSecond, limit: 'workers' };
    const perSecond = Math.max(FIRST_BUYERS.perSecond, FIRST_BUYERS.count - shoppers - this.#backlog);
    return { perSecond, limit: 'first-orders' };
  }

  /** Takes the load of one second. */
  adjust({ workersPerSecond, confirmedPerSecond, backlog, ordersPerSecond, shoppingMs }: WorkerLoad): void {
    this.isStalled = confirmedPerSecond === 0;
    this.#backlog = backlog;
    if (workersPerSecond !== null) this.#unreportedSeconds = 0;
    else if (!this.isStalled) this.#unreportedSeconds += Math.min(1, ordersPerSecond);
    const drainMs = Math.max(WORKERS.minDrainMs, shoppingMs ?? 0);
    if (this.#unreportedSeconds <= MAX_UNREPORTED_SECONDS) this.#speed = workersPerSecond ?? this.#speed;
    // Without reports, the speed that the last backlog has shown is raised until another backlog forms.
    else this.#speed = confirmedPerSecond || (this.#speed ?? Infinity) * 2 ** (1000 / drainMs);
    // Workers that are behind show their real speed.
    const speed = Math.min(this.#speed ?? Infinity, confirmedPerSecond || Infinity);
    const backlogMs = (1000 * backlog) / speed;
    this.perSecond = Math.max(WORKERS.minPerSecond, (WORKERS.load * speed) / (1 + backlogMs / drainMs));
  }
}
