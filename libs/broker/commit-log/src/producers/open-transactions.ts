import { Fifo } from '../fifo.ts';

/**
 * Transactions that limit the last stable offset (X2), identified by their first offsets. They are added in offset
 * order, so the first element of each set is the lowest.
 */
export class OpenTransactions {
  readonly #open = new Set<number>();
  /** The open transactions, and those whose marker is not yet below the high watermark. */
  readonly #unstable = new Set<number>();
  readonly #unreplicated = new Fifo<{ readonly firstOffset: number; readonly markerOffset: number }>();

  constructor(firstOffsets: readonly number[] = []) {
    for (const firstOffset of firstOffsets.toSorted((left, right) => left - right)) this.begin(firstOffset);
  }

  get firstOpenOffset(): number | null {
    return lowestOf(this.#open);
  }

  get firstUnstableOffset(): number | null {
    return lowestOf(this.#unstable);
  }

  begin(firstOffset: number): void {
    this.#open.add(firstOffset);
    this.#unstable.add(firstOffset);
  }

  end(firstOffset: number, markerOffset: number): void {
    this.#open.delete(firstOffset);
    this.#unreplicated.push({ firstOffset, markerOffset });
  }

  onHighWatermarkUpdated(highWatermark: number): void {
    for (let next = this.#unreplicated.first; next !== undefined; next = this.#unreplicated.first) {
      if (next.markerOffset >= highWatermark) return;
      this.#unreplicated.shift();
      this.#unstable.delete(next.firstOffset);
    }
  }
}

function lowestOf(offsets: ReadonlySet<number>): number | null {
  return offsets.size === 0 ? null : (offsets.values().next().value ?? null);
}
