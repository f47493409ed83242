/**
 * Splits a byte stream into frames: an int32 size, then that many bytes. No I/O.
 *
 * - A negative or too large size throws before any memory is allocated for the frame. The rest of the stream cannot be
 *   read then.
 * - A frame that is complete in the received memory is passed on as a view of it (`isBorrowed`). Copy it if that memory
 *   is reused.
 * - A frame that spans reads gets its own buffer. The owner can read the rest of it directly into `receiveBuffer`.
 * - A size alone allocates nothing, and buffers grow with the received bytes, so a false size cannot allocate much
 *   memory.
 */
import { DEFAULT_MAX_FRAME_BYTES, EAGER_FRAME_BYTES } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';

export interface FrameSplitterOptions {
  /** Maximum frame size in bytes, like `socket.request.max.bytes` on a broker. Default 100 MiB. */
  readonly maxFrameBytes?: number;
  /** An incomplete frame gets at least this much memory, or what it needs. Default `EAGER_FRAME_BYTES`. */
  readonly eagerBytes?: number;
  /**
   * Returns memory of at least `size` bytes for a frame that spans reads. It must not be used elsewhere until the frame
   * has been passed on. A growing frame calls it again and may get the same memory. Default: new memory for each frame.
   */
  readonly allocate?: (size: number) => Uint8Array;
}

export type OnFrame = (frame: Uint8Array, isBorrowed: boolean) => void;

const SIZE_BYTES = 4;
/** An incomplete frame above `eagerBytes` has memory for up to this many times the bytes received so far. */
const GROWTH_FACTOR = 16;

export class FrameSplitter {
  readonly #onFrame: OnFrame;
  readonly #maxFrameBytes: number;
  readonly #eagerBytes: number;
  readonly #allocate: (size: number) => Uint8Array;
  #isDiscarded = false;
  #sizeBytes = 0;
  #sizeBits = 0;
  /** Size of the incomplete frame, or -1 between frames. */
  #frameSize = -1;
  #frame: Uint8Array | null = null;
  #receivedBytes = 0;

  constructor(onFrame: OnFrame, options: FrameSplitterOptions = {}) {
    this.#onFrame = onFrame;
    this.#maxFrameBytes = options.maxFrameBytes ?? DEFAULT_MAX_FRAME_BYTES;
    this.#eagerBytes = options.eagerBytes ?? EAGER_FRAME_BYTES;
    this.#allocate = options.allocate ?? ((size) => Buffer.allocUnsafeSlow(size));
  }

  /** True while a frame or its size is incomplete. */
  get isInsideFrame(): boolean {
    return this.#sizeBytes > 0 || this.#frameSize >= 0;
  }

  /** Memory for the next bytes of an incomplete frame. Null if they should go into memory of the owner. Never empty. */
  get receiveBuffer(): Uint8Array | null {
    if (this.#frame === null || this.#receivedBytes === this.#frame.length) return null;
    return this.#frame.subarray(this.#receivedBytes);
  }

  /** Processes the first `length` bytes of `memory`, which is the last `receiveBuffer` or other memory. */
  receive(memory: Uint8Array, length = memory.length): void {
    if (this.#isReceiveBuffer(memory)) {
      this.#onReceived(length);
      return;
    }
    let at = 0;
    while (at < length && !this.#isDiscarded) {
      if (this.#frameSize < 0) {
        at = this.#readSize(memory, at, length);
        if (this.#frameSize < 0) return;
      }
      if (this.#frame === null && length - at >= this.#frameSize) {
        const frame = memory.subarray(at, at + this.#frameSize);
        at += this.#frameSize;
        this.#frameSize = -1;
        this.#onFrame(frame, true);
      } else if (at < length) {
        at += this.#fill(memory, at, length);
      }
    }
  }

  /** Drops the incomplete frame and ignores all later bytes. */
  discard(): void {
    this.#isDiscarded = true;
    this.#frame = null;
    this.#frameSize = -1;
    this.#sizeBytes = 0;
  }

  #isReceiveBuffer(memory: Uint8Array): boolean {
    const frame = this.#frame;
    if (frame === null) return false;
    return frame.buffer === memory.buffer && frame.byteOffset + this.#receivedBytes === memory.byteOffset;
  }

  #readSize(memory: Uint8Array, from: number, length: number): number {
    let at = from;
    while (this.#sizeBytes < SIZE_BYTES && at < length) {
      this.#sizeBits = (this.#sizeBits << 8) | (memory[at++] as number);
      this.#sizeBytes++;
    }
    if (this.#sizeBytes === SIZE_BYTES) {
      this.#frameSize = this.#validateSize(this.#sizeBits);
      this.#receivedBytes = 0;
      this.#sizeBytes = 0;
    }
    return at;
  }

  #validateSize(size: number): number {
    if (size < 0) {
      throw new ProtocolError('FRAME_SIZE_NEGATIVE', `frame size ${size} is negative${otherProtocolHint(size)}`);
    }
    if (size > this.#maxFrameBytes) {
      throw new ProtocolError(
        'FRAME_TOO_LARGE',
        `frame size ${size} exceeds the maximum of ${this.#maxFrameBytes}${otherProtocolHint(size)}`,
      );
    }
    return size;
  }

  #fill(memory: Uint8Array, from: number, length: number): number {
    const count = Math.min(length - from, this.#frameSize - this.#receivedBytes);
    this.#ensureCapacity(this.#receivedBytes + count).set(memory.subarray(from, from + count), this.#receivedBytes);
    this.#onReceived(count);
    return count;
  }

  #ensureCapacity(needed: number): Uint8Array {
    const frame = this.#frame;
    if (frame !== null && frame.length >= needed) return frame;
    const size = Math.min(this.#frameSize, Math.max(this.#eagerBytes, needed * GROWTH_FACTOR));
    const memory = this.#allocate(size);
    const larger = memory.length === size ? memory : memory.subarray(0, size);
    if (frame !== null) larger.set(frame);
    this.#frame = larger;
    return larger;
  }

  #onReceived(count: number): void {
    this.#receivedBytes += count;
    const frame = this.#frame;
    if (frame === null || this.#receivedBytes < this.#frameSize) return;
    this.#frame = null;
    this.#frameSize = -1;
    this.#onFrame(frame, false);
  }
}

const HTTP_METHODS: ReadonlySet<string> = new Set([
  'GET ',
  'POST',
  'PUT ',
  'HEAD',
  'OPTI',
  'DELE',
  'PATC',
  'PRI ',
  'CONN',
]);
const TLS_HANDSHAKE = 0x16_03;

/** Detects other protocols by their first four bytes, which were read as the frame size. */
function otherProtocolHint(size: number): string {
  if (size >>> 16 === TLS_HANDSHAKE) return ': this looks like a TLS handshake on a plaintext listener';
  const text = String.fromCharCode(size >>> 24, (size >>> 16) & 0xff, (size >>> 8) & 0xff, size & 0xff);
  return HTTP_METHODS.has(text) ? ': this looks like an HTTP request on a Kafka listener' : '';
}
