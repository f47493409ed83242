/**
 * Tells the work that no buyer waits for when to give way to orders (F72). It does so under *pressure*: while orders
 * arrive quickly and the service's machine or container has no CPU time to spare. A service with room never waits.
 *
 * It measures only when it is asked, so it costs an idle service nothing.
 */
import { type Clock, systemSleep } from '@seatlog/runtime';

/** Work gives way for at most this long, and then runs beside the orders. Each second without pressure gives one back. */
export const MAX_GIVE_WAY_MS = 120_000;
/** A consumer gives way for this long between two batches. It thus keeps making progress, and never counts as stalled. */
export const GIVE_WAY_PER_BATCH_MS = 4000;
/**
 * Seats ordered per second, and the share of the CPU time that is in use. Orders wait for a core only if that share is
 * near 1. Giving way lowers it a little, and if it falls further, the delayed work fits beside the orders.
 */
const PRESSURE = { begins: { rate: 80, busy: 0.95 }, ends: { rate: 60, busy: 0.85 } };
/**
 * A busy shop publishes in bursts, so a shorter lull does not end the pressure. While no CPU time is left, a lull can also
 * be an overloaded API, which the delayed work would make worse.
 */
const MIN_LULL_MS = { usual: 1500, saturated: 5000 };
const SAMPLE_INTERVAL_MS = 250;
/** A sample asks every broker, and five services take samples. Under pressure, that time is taken from the orders. */
const SAMPLE_INTERVAL_UNDER_PRESSURE_MS = 1000;
/** An older measurement says nothing about the present. */
export const MAX_SAMPLE_AGE_MS = 5000;

interface GiveWaySources {
  /** Returns a number that grows with each seat that is ordered. */
  readonly countOrders: () => Promise<number>;
  /** Returns the share of the CPU time that was in use since the previous call. */
  readonly readBusyShare: () => number;
  readonly clock: Pick<Clock, 'monotonic'>;
}

export class GiveWayPolicy {
  readonly #sources: GiveWaySources;
  /** `orders` is null if they were not counted, because the machine had room. */
  #sample: { readonly at: number; readonly orders: number | null } | null = null;
  #isUnderPressure = false;
  #pressureSeenAt = -Infinity;
  /** How long work has given way, less the time that it has had to catch up. */
  #delayMs = 0;
  #isSampling = false;

  constructor(sources: GiveWaySources) {
    this.#sources = sources;
  }

  /** How far the work that gives way may be behind. */
  get delayMs(): number {
    return this.#ageMs <= MAX_SAMPLE_AGE_MS ? this.#delayMs : Math.max(0, this.#delayMs - this.#ageMs);
  }

  /** Starts the next measurement if it is due. Recognising pressure takes three of them. */
  measure(): void {
    const intervalMs = this.#isUnderPressure ? SAMPLE_INTERVAL_UNDER_PRESSURE_MS : SAMPLE_INTERVAL_MS;
    if (this.#ageMs >= intervalMs && !this.#isSampling) void this.#takeSample(this.#sources.clock.monotonic());
  }

  /** Returns whether the work should give way at this moment. */
  isActive(): boolean {
    this.measure();
    return this.#isUnderPressure && this.#ageMs <= MAX_SAMPLE_AGE_MS && this.#delayMs < MAX_GIVE_WAY_MS;
  }

  /** Resolves when the work may run, or after `GIVE_WAY_PER_BATCH_MS`. */
  async wait(signal = new AbortController().signal): Promise<void> {
    for (let waitedMs = 0; waitedMs < GIVE_WAY_PER_BATCH_MS && this.isActive(); waitedMs += SAMPLE_INTERVAL_MS) {
      await systemSleep(SAMPLE_INTERVAL_MS, signal);
    }
  }

  get #ageMs(): number {
    return this.#sources.clock.monotonic() - (this.#sample?.at ?? -Infinity);
  }

  async #takeSample(at: number): Promise<void> {
    const elapsedMs = at - (this.#sample?.at ?? at);
    const last = elapsedMs <= MAX_SAMPLE_AGE_MS ? this.#sample : null;
    const limits = this.#isUnderPressure ? PRESSURE.ends : PRESSURE.begins;
    const busyShare = this.#sources.readBusyShare();
    const isBusy = last !== null && busyShare >= limits.busy;
    this.#isSampling = true;
    const orders = isBusy ? await this.#sources.countOrders().catch(() => null) : null;
    this.#isSampling = false;
    const ordered = orders === null ? 0 : orders - (last?.orders ?? orders);
    if (ordered > 0 && 1000 * ordered >= limits.rate * elapsedMs) this.#pressureSeenAt = at;
    const isSaturated = this.#isUnderPressure && busyShare >= PRESSURE.begins.busy;
    this.#isUnderPressure = at - this.#pressureSeenAt < (isSaturated ? MIN_LULL_MS.saturated : MIN_LULL_MS.usual);
    this.#delayMs = Math.min(
      MAX_GIVE_WAY_MS,
      Math.max(0, this.#delayMs + (this.#isUnderPressure ? elapsedMs : -elapsedMs)),
    );
    this.#sample = { at, orders };
  }
}
