/**
 * Reads the first bytes of each Kafka frame in a byte stream, without buffering the rest. The stream must begin at a
 * frame boundary; otherwise the result is meaningless.
 */
const SIZE_BYTES = 4;

export class FrameHeadReader {
  readonly #onHead: (head: Uint8Array, frameEnd: number) => void;
  readonly #size = Buffer.alloc(SIZE_BYTES);
  #sizeFilled = 0;
  #remaining = 0;
  readonly #head: Buffer;
  #headFilled = 0;
  #isReported = true;

  /**
   * `onHead` receives the first `headBytes` bytes after the size, or the whole frame if it is shorter. `frameEnd` is
   * relative to the start of the current chunk, and can be beyond its end. The bytes are valid only during the call.
   */
  constructor(headBytes: number, onHead: (head: Uint8Array, frameEnd: number) => void) {
    this.#head = Buffer.alloc(headBytes);
    this.#onHead = onHead;
  }

  push(chunk: Uint8Array): void {
    let position = 0;
    while (position < chunk.length) {
      if (this.#remaining === 0) position = this.#takeSize(chunk, position);
      else position = this.#takeBody(chunk, position);
    }
  }

  #takeSize(chunk: Uint8Array, position: number): number {
    this.#size[this.#sizeFilled] = chunk[position] ?? 0;
    this.#sizeFilled += 1;
    if (this.#sizeFilled === SIZE_BYTES) {
      this.#remaining = Math.max(0, this.#size.readInt32BE());
      this.#sizeFilled = 0;
      this.#headFilled = 0;
      this.#isReported = false;
    }
    return position + 1;
  }

  #takeBody(chunk: Uint8Array, position: number): number {
    const take = Math.min(this.#remaining, chunk.length - position);
    if (!this.#isReported) {
      const missing = Math.min(take, this.#head.length - this.#headFilled);
      this.#head.set(chunk.subarray(position, position + missing), this.#headFilled);
      this.#headFilled += missing;
    }
    this.#remaining -= take;
    if (!this.#isReported && (this.#headFilled === this.#head.length || this.#remaining === 0)) {
      this.#isReported = true;
      this.#onHead(this.#head.subarray(0, this.#headFilled), position + take + this.#remaining);
    }
    return position + take;
  }
}

export interface RequestHead {
  readonly apiKey: number;
  readonly correlationId: number;
  readonly clientId: string;
}

/** Length of API key, API version, correlation id and the size of the client id. */
const FIXED_BYTES = 10;
const MAX_CLIENT_ID_BYTES = 256;
export const REQUEST_HEAD_BYTES = FIXED_BYTES + MAX_CLIENT_ID_BYTES;
export const RESPONSE_HEAD_BYTES = 4;

const decoder = new TextDecoder();

export function parseRequestHead(head: Uint8Array): RequestHead {
  const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
  if (head.length < FIXED_BYTES) return { apiKey: -1, correlationId: -1, clientId: '' };
  const length = Math.max(0, view.getInt16(8));
  const clientId = decoder.decode(head.subarray(FIXED_BYTES, FIXED_BYTES + length));
  return { apiKey: view.getInt16(0), correlationId: view.getInt32(4), clientId };
}

export function parseCorrelationId(head: Uint8Array): number {
  return head.length < RESPONSE_HEAD_BYTES
    ? -1
    : new DataView(head.buffer, head.byteOffset, head.byteLength).getInt32(0);
}
