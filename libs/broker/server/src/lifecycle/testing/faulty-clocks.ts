import type { SeededRandom } from '@seatlog/runtime/testing';
import type { BrokerPorts } from '../../broker-ports.ts';
import { pick } from './profile.ts';

const RATES = [1, 1, 0.8, 1.25];
const MAX_JUMP_MS = 3_600_000;
/** Rounding must not make a timer fire before its time, because the node would set it again without end. */
const MARGIN_MS = 1e-6;

/** The clocks of the nodes. Each process has its own speed, and the time of day of a node can jump. */
export class FaultyClocks {
  readonly #random: SeededRandom;
  readonly #offsetsMs = new Map<number, number>();

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  jump(id: number): void {
    this.#offsetsMs.set(id, this.#random.below(2 * MAX_JUMP_MS) - MAX_JUMP_MS);
  }

  portsOf(id: number, { clock, timers }: BrokerPorts): Pick<BrokerPorts, 'clock' | 'timers'> {
    const rate = pick(this.#random, RATES);
    return {
      clock: { now: () => clock.now() + (this.#offsetsMs.get(id) ?? 0), monotonic: () => clock.monotonic() * rate },
      timers:
        rate === 1 ? timers : { schedule: (delayMs, action) => timers.schedule(delayMs / rate + MARGIN_MS, action) },
    };
  }
}
