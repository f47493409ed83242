/** Notices when this process does not run at all, as on a laptop that sleeps or a virtual machine that is paused. */
import { uptime } from 'node:os';
import { steadyNow } from '../generator/steady-clock.ts';
import { sum } from '../statistics/sum.ts';

const INTERVAL_MS = 250;
/** Longer than a busy machine keeps a process waiting. */
const MIN_STANDSTILL_MS = 3000;

export interface ClockReadings {
  /** On the steady clock, which can stop during a sleep. */
  readonly at: number;
  /** Continues during a sleep, and does not jump when the date is set. */
  readonly uptimeMs: number;
  readonly cpuMs: number;
}

function readClocks(): ClockReadings {
  const { user, system } = process.cpuUsage();
  return { at: steadyNow(), uptimeMs: 1000 * uptime(), cpuMs: (user + system) / 1000 };
}

export class Standstills implements Disposable {
  readonly #read: () => ClockReadings;
  readonly #timer = setInterval(() => this.#check(), INTERVAL_MS).unref();
  readonly #found: { readonly from: number; readonly to: number; readonly ms: number }[] = [];
  #latest: ClockReadings;

  constructor(read = readClocks) {
    this.#read = read;
    this.#latest = read();
  }

  /** Returns the total duration of those that overlap a period of the steady clock. */
  msBetween(start: number, end: number): number {
    this.#check();
    return sum(this.#found.filter(({ from, to }) => to > start && from < end).map(({ ms }) => ms));
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const before = this.#latest;
    const now = this.#read();
    this.#latest = now;
    const ms = now.uptimeMs - before.uptimeMs;
    // A long computation delays the timer too.
    const hasComputed = now.cpuMs - before.cpuMs > ms / 10;
    if (ms >= MIN_STANDSTILL_MS && !hasComputed) this.#found.push({ from: before.at, to: now.at, ms });
  }
}
