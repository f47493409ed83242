import type { FileRegion } from '@seatlog/commit-log';
import { type ByteStream, errorMessage } from '@seatlog/runtime';
import type { Sendfile } from './sendfile.ts';

/** Size of the part that is copied when the socket is full. */
const COPIED_BYTES = 4096;

/**
 * Lets a file region take the place of its bytes in a response. The encoders use only the length of a large chunk of
 * records, and pass it on. Only a `ZeroCopyStream` can send such a response.
 */
export function regionAsChunk(region: FileRegion): Uint8Array {
  return region as unknown as Uint8Array;
}

type Output = Uint8Array[] | FileRegion;

/** A stream that sends file regions with sendfile, in order with all other bytes (Z4). */
export class ZeroCopyStream implements ByteStream {
  readonly #stream: ByteStream;
  readonly #sendfile: Sendfile;
  readonly #fail: (reason: string) => void;
  /** The outputs of each write, followed by its callback. */
  readonly #queue: (Output | (() => void))[] = [];
  #isSending = false;

  /** Earlier writes to `stream` may still be in flight, so the first write must begin with bytes and not with a region. */
  constructor(stream: ByteStream, sendfile: Sendfile, fail: (reason: string) => void) {
    this.#stream = stream;
    this.#sendfile = sendfile;
    this.#fail = fail;
  }

  resume(): void {
    this.#stream.resume();
  }

  pause(): void {
    this.#stream.pause();
  }

  write(parts: readonly (Uint8Array | FileRegion)[], _bytes: number, written: () => void): void {
    for (const part of parts) {
      const last = this.#queue.at(-1);
      if (!(part instanceof Uint8Array)) this.#queue.push(part);
      else if (Array.isArray(last)) last.push(part);
      else this.#queue.push([part]);
    }
    this.#queue.push(written);
    if (!this.#isSending) this.#send();
  }

  destroy(): void {
    this.#queue.length = 0;
    this.#stream.destroy();
  }

  readonly #send = (): void => {
    this.#isSending = true;
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      if (Array.isArray(next))
        return this.#stream.write(
          next,
          next.reduce((bytes, { length }) => bytes + length, 0),
          this.#send,
        );
      if (typeof next === 'function') next();
      else this.#queue.unshift(...this.#transfer(next));
    }
    this.#isSending = false;
  };

  /**
   * Returns what remains to be sent. It begins with copied bytes, because only the callback of a write shows when the
   * socket accepts more. The copy also reveals the cause if sendfile has failed for another reason.
   */
  #transfer({ file, position, length }: FileRegion): Output[] {
    const end = position + length;
    const from =
      position + Math.max(0, this.#sendfile(this.#stream.descriptor ?? -1, file.descriptor ?? -1, position, length));
    if (from === end) return [];
    const copy = Buffer.allocUnsafe(Math.min(COPIED_BYTES, end - from));
    try {
      if (file.read(copy, from) < copy.length) throw new Error('the file was truncated');
    } catch (error) {
      this.#fail(`cannot send ${file.path}: ${errorMessage(error)}`);
      return [];
    }
    const next = from + copy.length;
    return [[copy], { file, position: next, length: end - next }];
  }
}
