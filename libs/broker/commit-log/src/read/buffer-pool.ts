const BUFFER_STEP_BYTES = 128 * 1024;
/** Larger buffers are allocated for one use and not pooled. */
const MAX_BUFFER_BYTES = 5 * 1024 * 1024;

/** Pool of large buffers. Allocating a new buffer of a megabyte would double the cost of a file read. */
export class BufferPool {
  readonly maxBytes: number;
  #pooledBytes = 0;
  readonly #free = new Map<number, Uint8Array[]>();

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  get pooledBytes(): number {
    return this.#pooledBytes;
  }

  /** Returns a buffer of at least `size` bytes with arbitrary contents. */
  allocate(size: number): Uint8Array {
    const rounded = roundUp(size);
    const buffer = this.#free.get(rounded)?.pop();
    if (buffer === undefined) return new Uint8Array(rounded);
    this.#pooledBytes -= buffer.length;
    return buffer;
  }

  shrinkTo(bytes: number): void {
    for (const buffers of this.#free.values()) {
      while (this.#pooledBytes > bytes) {
        const buffer = buffers.pop();
        if (buffer === undefined) break;
        this.#pooledBytes -= buffer.length;
      }
    }
  }

  deallocate(buffer: Uint8Array): void {
    if (buffer.length > MAX_BUFFER_BYTES || this.#pooledBytes + buffer.length > this.maxBytes) return;
    const free = this.#free.get(buffer.length);
    if (free === undefined) this.#free.set(buffer.length, [buffer]);
    else free.push(buffer);
    this.#pooledBytes += buffer.length;
  }
}

function roundUp(size: number): number {
  return size > MAX_BUFFER_BYTES ? size : Math.ceil(size / BUFFER_STEP_BYTES) * BUFFER_STEP_BYTES;
}
