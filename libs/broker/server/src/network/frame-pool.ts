/**
 * A pool of memory for request frames. Fresh memory costs more than copying a frame out of the receive buffer, because
 * of page faults and garbage collection. Small frames share slabs, larger ones get a buffer of the next power of two,
 * and frames above `MAX_POOLED_FRAME_BYTES` are not pooled.
 *
 * Call `release` once, when the bytes are no longer used. A frame that is never released is not a leak: its memory is
 * garbage-collected instead of reused.
 */
import { BufferPool } from '@seatlog/commit-log';

/** Maximum size of a frame that shares a slab. */
const SLAB_FRAME_BYTES = 65_536;
const SLAB_BYTES = 262_144;
const MAX_POOLED_FRAME_BYTES = 4 * 1024 * 1024;

/** Maximum idle memory in the pool, in bytes. The rest is garbage-collected. */
const MAX_IDLE_FRAME_BYTES = 32 * 1024 * 1024;

export interface FrameLease {
  readonly bytes: Uint8Array;
  release(): void;
}

/** A frame in memory that the pool does not own, so `release` does nothing. */
export class BorrowedFrame implements FrameLease {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  release(): void {}
}

interface Slab {
  readonly bytes: Uint8Array;
  used: number;
  leases: number;
}

export class FramePool {
  readonly #buffers = new BufferPool(MAX_IDLE_FRAME_BYTES);
  #current = this.#createSlab();

  /** Pooled bytes that no frame uses. */
  get idleBytes(): number {
    return this.#buffers.pooledBytes;
  }

  lease(size: number): FrameLease {
    if (size <= SLAB_FRAME_BYTES) return this.#leaseFromSlab(size);
    if (size <= MAX_POOLED_FRAME_BYTES) return this.#leaseBuffer(size);
    return { bytes: Buffer.allocUnsafeSlow(size), release: () => {} };
  }

  #leaseFromSlab(size: number): FrameLease {
    if (this.#current.used + size > SLAB_BYTES) this.#current = this.#createSlab();
    const slab = this.#current;
    const bytes = slab.bytes.subarray(slab.used, slab.used + size);
    slab.used += size;
    slab.leases += 1;
    return { bytes, release: () => this.#releaseSlab(slab) };
  }

  #createSlab(): Slab {
    return { bytes: this.#buffers.allocate(SLAB_BYTES), used: 0, leases: 0 };
  }

  #releaseSlab(slab: Slab): void {
    slab.leases -= 1;
    if (slab.leases > 0) return;
    slab.used = 0;
    if (slab !== this.#current) this.#buffers.deallocate(slab.bytes);
  }

  #leaseBuffer(size: number): FrameLease {
    const buffer = this.#buffers.allocate(2 ** Math.ceil(Math.log2(size)));
    return { bytes: buffer.subarray(0, size), release: () => this.#buffers.deallocate(buffer) };
  }
}
