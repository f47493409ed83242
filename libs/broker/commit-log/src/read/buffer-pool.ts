const BUFFER_STEP_BYTES = 128 * 1024;
/** Larger buffers are allocated for one use and not pooled. */
const MAX_BUFFER_BYTES = 5 * 1024 * 1024;

/**
 * Pool of large buffers. Allocating a new buffer of a megabyte would double the cost of a file read, and a stream of new
 * buffers makes V8 run one full collection after another. A full pool drops the sizes that were requested longest ago,
 * so that buffers which nobody needs cannot keep the others out.
 */
export class BufferPool {
  readonly maxBytes: number;
  #pooledBytes = 0;
  /** By size. The size of the latest request comes last. */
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
    const buffer = rounded > MAX_BUFFER_BYTES ? undefined : this.#request(rounded).pop();
    if (buffer === undefined) return new Uint8Array(rounded);
    this.#pooledBytes -= buffer.length;
    return buffer;
  }

  shrinkTo(bytes: number): void {
    if (this.#pooledBytes <= bytes) return;
    for (const buffers of this.#free.values()) {
      while (this.#pooledBytes > bytes) {
        const buffer = buffers.pop();
        if (buffer === undefined) break;
        this.#pooledBytes -= buffer.length;
      }
    }
  }

  /** Ignores a buffer of a size that the pool does not hand out. */
  deallocate(buffer: Uint8Array): void {
    const free = this.#free.get(buffer.length);
    if (free === undefined) return;
    free.push(buffer);
    this.#pooledBytes += buffer.length;
    this.shrinkTo(this.maxBytes);
  }

  #request(size: number): Uint8Array[] {
    const free = this.#free.get(size) ?? [];
    this.#free.delete(size);
    this.#free.set(size, free);
    return free;
  }
}

function roundUp(size: number): number {
  return size > MAX_BUFFER_BYTES ? size : Math.ceil(size / BUFFER_STEP_BYTES) * BUFFER_STEP_BYTES;
}
