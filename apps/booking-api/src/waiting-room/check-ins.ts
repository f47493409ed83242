import { Injectable } from '@nestjs/common';
import { type Queue, ROUND_MS } from '@seatlog/waiting-room';

/** Keeps a record far below the size limit of the brokers. */
const MAX_NUMBERS_PER_RECORD = 50_000;

/** Collects the numbers of the buyers who check in at this process, so that one record per second carries them all. */
@Injectable()
export class CheckIns {
  readonly #batches = new WeakMap<Queue, { readonly numbers: Set<number>; takenAt: number }>();

  add(queue: Queue, number: number): void {
    const batch = this.#batches.get(queue) ?? { numbers: new Set(), takenAt: 0 };
    this.#batches.set(queue, batch);
    if (batch.numbers.size < MAX_NUMBERS_PER_RECORD) batch.numbers.add(number);
  }

  /** Returns null unless a record is due. It is also due without numbers, because records let time pass and carry the load. */
  take(queue: Queue, now: number, needsLoad: boolean): number[] | null {
    const { numbers = new Set<number>(), takenAt = 0 } = this.#batches.get(queue) ?? {};
    const hasNews = (numbers.size > 0 || needsLoad) && now - takenAt >= ROUND_MS;
    if (!hasNews) return queue.needsPresenceRecord(now) ? [] : null;
    this.#batches.set(queue, { numbers: new Set(), takenAt: now });
    return [...numbers];
  }
}
