import type { SeededRandom } from './seeded-random.ts';

type PendingChange =
  | { readonly type: 'write'; readonly position: number; readonly bytes: Uint8Array }
  | { readonly type: 'truncate'; readonly size: number };

/** Unit that a disk writes atomically. A power failure can tear a write only between two sectors. */
const SECTOR_BYTES = 512;
const MIN_BUFFER_BYTES = 4096;

/**
 * One file with its page cache and its contents on disk. Changes reach the cache immediately and the disk with `sync`;
 * a power failure may lose what was not synced.
 */
export class MemoryFile {
  modifiedAt = 0;
  #cached = new Uint8Array(0);
  #durable = new Uint8Array(0);
  #pending: PendingChange[] = [];
  /** Memory of the cache, with spare capacity at the end, and the number of bytes ever used in it. */
  #buffer = new Uint8Array(0);
  #usedBytes = 0;
  /** True if the cache contains pages that no later sync will write to disk. */
  #hasLostPages = false;

  get contents(): Uint8Array {
    return this.#cached;
  }

  get size(): number {
    return this.#cached.length;
  }

  write(position: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const copy = bytes.slice();
    if (position === this.#cached.length) this.#append(copy);
    else this.#cached = overlay(this.#cached, position, copy);
    this.#pending.push({ type: 'write', position, bytes: copy });
  }

  truncate(size: number): void {
    this.#cached = resize(this.#cached, size);
    this.#pending.push({ type: 'truncate', size });
  }

  sync(): void {
    if (this.#hasLostPages) for (const change of this.#pending) this.#durable = applyChange(this.#durable, change);
    else this.#durable = this.#cached;
    this.#pending = [];
  }

  /** Simulates Linux after a failed write-back: the pages count as clean, so a retry succeeds without writing them. */
  failSync(): void {
    this.#hasLostPages = true;
    this.#pending = [];
  }

  /** Drops, tears and reorders unsynced changes at random. Drops all of them if `random` is null. */
  losePower(random: SeededRandom | null): void {
    const disk = random === null ? this.#durable : this.#survivingContents(random);
    this.#cached = disk;
    this.#durable = disk;
    this.#pending = [];
    this.#hasLostPages = false;
  }

  #survivingContents(random: SeededRandom): Uint8Array<ArrayBuffer> {
    let disk = this.#durable;
    for (const change of this.#pending) {
      if (change.type === 'truncate') {
        if (random.oneIn(2)) disk = resize(disk, change.size);
      } else {
        disk = applyPartially(disk, change.position, change.bytes, random);
      }
    }
    return disk;
  }

  /**
   * Appends in place if there is spare capacity. Existing views are not affected, because they end before the new
   * bytes.
   */
  #append(bytes: Uint8Array): void {
    const start = this.#cached.length;
    const end = start + bytes.length;
    if (this.#cached.buffer !== this.#buffer.buffer || this.#usedBytes !== start || end > this.#buffer.length) {
      this.#buffer = resize(this.#cached, Math.max(2 * end, MIN_BUFFER_BYTES));
    }
    this.#buffer.set(bytes, start);
    this.#usedBytes = end;
    this.#cached = this.#buffer.subarray(0, end);
  }
}

/** Writes all, none or some of the sectors to the disk. Gaps before a surviving sector are filled with zeros. */
function applyPartially(disk: Uint8Array<ArrayBuffer>, position: number, bytes: Uint8Array, random: SeededRandom) {
  const outcome = random.below(4);
  if (outcome === 0) return disk;
  if (outcome === 1) return overlay(disk, position, bytes);
  if (outcome === 2) return overlay(disk, position, bytes.subarray(0, random.below(bytes.length + 1)));
  let result = disk;
  for (let start = 0; start < bytes.length;) {
    const end = Math.min(bytes.length, start + SECTOR_BYTES - ((position + start) % SECTOR_BYTES));
    if (random.oneIn(2)) result = overlay(result, position + start, bytes.subarray(start, end));
    start = end;
  }
  return result;
}

function applyChange(disk: Uint8Array<ArrayBuffer>, change: PendingChange): Uint8Array<ArrayBuffer> {
  return change.type === 'write' ? overlay(disk, change.position, change.bytes) : resize(disk, change.size);
}

function overlay(base: Uint8Array, position: number, bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(Math.max(base.length, position + bytes.length));
  result.set(base);
  result.set(bytes, position);
  return result;
}

function resize(base: Uint8Array, size: number): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(size);
  result.set(base.subarray(0, size));
  return result;
}
