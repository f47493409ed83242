/**
 * Knows whether the disk of the log directory is full (F7). That begins with a write that fails, and ends when a test
 * file can be written. Waiting for the next append is not enough, because a broker that is not ready may get none.
 */
import type { LogDirectory } from '@seatlog/commit-log';
import type { Cancel, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';

const CHECK_INTERVAL_MS = 1000;

export class DiskWatch {
  readonly #timers: Timers;
  readonly #log: Logger;
  #directory: LogDirectory | null = null;
  #onChange: () => void = () => {};
  #isFull = false;
  #cancelCheck: Cancel | null = null;
  /** Callbacks of the check in flight; null if there is none. */
  #waiting: (() => void)[] | null = null;

  constructor({ timers, log }: { readonly timers: Timers; readonly log: Logger }) {
    this.#timers = timers;
    this.#log = log;
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  /** Checks at once, because the disk may have been full before the start. */
  start(directory: LogDirectory, onChange: () => void): void {
    this.#directory = directory;
    this.#onChange = onChange;
    this.#check(() => {});
  }

  stop(): void {
    this.#directory = null;
    this.#cancelCheck?.();
  }

  /** Called when a write has failed for lack of space. */
  reportFull(): void {
    if (!this.#isFull) {
      this.#isFull = true;
      this.#log.error('The disk is full; appends are refused until space is freed or a topic is deleted');
      this.#onChange();
    }
    if (this.#directory === null) return;
    this.#cancelCheck ??= this.#timers.schedule(CHECK_INTERVAL_MS, () => {
      this.#cancelCheck = null;
      this.refresh(() => {});
    });
  }

  /** Checks whether a full disk has space again. Files that only wait for their removal are removed first. */
  refresh(done: () => void): void {
    if (!this.#isFull) return done();
    this.#directory?.removeDeletedFiles();
    return this.#check(done);
  }

  #check(done: () => void): void {
    if (this.#directory === null) return done();
    if (this.#waiting !== null) return void this.#waiting.push(done);
    const waiting = [done];
    this.#waiting = waiting;
    return this.#directory.checkFreeSpace((error) => {
      this.#waiting = null;
      if (error?.code === 'LOG_OUT_OF_SPACE') this.reportFull();
      else if (this.#isFull) {
        this.#isFull = false;
        this.#log.info('The disk has free space again');
        this.#onChange();
      }
      for (const callback of waiting) callback();
    });
  }
}
