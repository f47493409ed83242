/** Counts down to the end of a hold, by the server's clock. */
import { signal } from '@preact/signals';
import type { Extension } from '@seatlog/contracts';
import { announce } from '../../page/announcer.tsx';
import { hallTexts as texts } from '../../seat-map/hall-texts.ts';
import { ServerClock } from '../../stream/server-clock.ts';
import { reachedAnnouncement, secondsUntil } from './countdown.ts';

export class HoldTimer {
  /** Null if nothing is held. */
  readonly secondsLeft = signal<number | null>(null);
  /** The length of the hold, from the moment at which this page learned of it. The server shortens it if seats are scarce. */
  readonly totalSeconds = signal(0);
  readonly extensionsLeft = signal(0);
  readonly #clock = new ServerClock();
  readonly #onEnd: () => void;
  #heldUntil = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  start({ heldUntil, now, extensionsLeft }: Extension): void {
    this.#clock.update(now);
    if (heldUntil !== this.#heldUntil) this.totalSeconds.value = secondsUntil(heldUntil, now);
    this.#heldUntil = heldUntil;
    this.extensionsLeft.value = extensionsLeft;
    this.secondsLeft.value = null;
    this.#tick();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.secondsLeft.value = null;
  }

  #tick(): void {
    clearTimeout(this.#timer);
    const now = this.#clock.now();
    const before = this.secondsLeft.peek();
    const after = secondsUntil(this.#heldUntil, now);
    this.secondsLeft.value = after;
    if (after === 0) return this.#onEnd();
    const announced = before === null ? null : reachedAnnouncement(before, after);
    if (announced !== null) announce(texts.timeLeft(announced));
    // Each value is shown for a whole second of the remaining time.
    this.#timer = setTimeout(() => this.#tick(), (this.#heldUntil - now) % 1000 || 1000);
  }
}
