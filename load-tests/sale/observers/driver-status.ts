/** Reads the status of orders through a driver. After an error with `Retry-After`, it sends no request for that long. */
import { type Clock, systemClock } from '@seatlog/runtime';
import type { OrderStatus } from '../buyers/driver.d.mts';
import type { Failed } from '../outcomes/failures.ts';
import type { ReadStatus } from './order-status.ts';

/** The clock stands still for at most this long while the test learns nothing new, so that every wait ends. */
const MAX_EXCUSED_MS = 120_000;

export class DriverStatus {
  readonly #call: (id: string) => Promise<OrderStatus | Failed>;
  readonly #clock: Pick<Clock, 'monotonic'>;
  #wait = { endsAt: -Infinity, problem: '' };
  #excused = { endsAt: -Infinity, totalMs: 0, leftMs: MAX_EXCUSED_MS };

  constructor(call: (id: string) => Promise<OrderStatus | Failed>, clock: Pick<Clock, 'monotonic'> = systemClock) {
    this.#call = call;
    this.#clock = clock;
  }

  /** A clock for the audit's time limits. It stands still while the test waits as the service has asked. */
  monotonic(): number {
    return Math.max(this.#clock.monotonic(), this.#excused.endsAt) - this.#excused.totalMs;
  }

  readonly read: ReadStatus = async (order) => {
    if (this.#clock.monotonic() < this.#wait.endsAt) return { problem: this.#wait.problem };
    const status = await this.#call(order.orderId);
    if (typeof status !== 'string') {
      if (status.retryAfterMs) this.#waitFor(status.retryAfterMs, status.problem);
      return status;
    }
    if (status !== order.status) this.#excused.leftMs = MAX_EXCUSED_MS;
    return { status, seats: order.seatIds.map((seatId) => ({ seatId, status })) };
  };

  #waitFor(ms: number, problem: string): void {
    const now = this.#clock.monotonic();
    if (now + ms <= this.#wait.endsAt) return;
    this.#wait = { endsAt: now + ms, problem: `${problem}, and asked for a wait of ${Math.ceil(ms / 1000)} s` };
    const { endsAt, totalMs, leftMs } = this.#excused;
    const from = Math.max(now, endsAt);
    const addedMs = Math.min(leftMs, now + ms - from);
    this.#excused = { endsAt: from + addedMs, totalMs: totalMs + addedMs, leftMs: leftMs - addedMs };
  }
}
