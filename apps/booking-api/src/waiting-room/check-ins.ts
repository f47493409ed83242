import { Injectable } from '@nestjs/common';
import type { Queue } from '@seatlog/waiting-room';

/** Keeps a record far below the size limit of the brokers. */
const MAX_NUMBERS_PER_RECORD = 50_000;

/** Collects the numbers of the buyers who check in at this process, so that one record per second carries those of a queue. */
@Injectable()
export class CheckIns {
  readonly #numbers = new WeakMap<Queue, Set<number>>();

  add(queue: Queue, number: number): void {
    const numbers = this.#numbers.getOrInsertComputed(queue, () => new Set());
    if (numbers.size < MAX_NUMBERS_PER_RECORD) numbers.add(number);
  }

  take(queue: Queue): number[] {
    const numbers = [...(this.#numbers.get(queue) ?? [])];
    this.#numbers.delete(queue);
    return numbers;
  }
}
