import type { FileRegion } from '@seatlog/commit-log';
import { type ByteStream, type Clock, errorMessage, totalLength } from '@seatlog/runtime';
import { nextTick } from '@seatlog/runtime/real-time';
import type { SystemCalls } from './system-calls.ts';

/** Size of the part that is copied when the socket is full. */
const COPIED_BYTES = 4096;
/** Time for which a region is assumed to stay in the page cache. */
const STAYS_CACHED_MS = 1000;

/**
 * Lets a file region take the place of its bytes in a response. The encoders use only the length of a large chunk of
 * records, and pass it on. Only a `ZeroCopyStream` can send such a response.
 */
export function regionAsChunk(region: FileRegion): Uint8Array {
  return region as unknown as Uint8Array;
}

/** The part of a region from `position` on that is not sent yet. */
interface Transfer {
  readonly region: FileRegion;
  position: number;
  /** When the region was last known to be in the page cache. */
  cachedAt: number;
}

type Output = Uint8Array[] | Transfer | (() => void);

/** A stream that sends file regions with sendfile, in order with all other bytes (Z4). */
export class ZeroCopyStream implements ByteStream {
  readonly #stream: ByteStream;
  readonly #calls: SystemCalls;
  readonly #clock: Clock;
  readonly #fail: (reason: string) => void;
  /** The outputs of each write, followed by its callback. */
  readonly #queue: Output[] = [];
  #isSending = false;

  /** Earlier writes to `stream` may still be in flight, so each write must begin with bytes and not with a region. */
  constructor(stream: ByteStream, calls: SystemCalls, clock: Clock, fail: (reason: string) => void) {
    this.#stream = stream;
    this.#calls = calls;
    this.#clock = clock;
    this.#fail = fail;
  }

  resume(): void {
    this.#stream.resume();
  }

  pause(): void {
    this.#stream.pause();
  }

  write(parts: readonly (Uint8Array | FileRegion)[], bytes: number, written: () => void): void {
    if (!this.#isSending && parts.every(isBytes)) return this.#stream.write(parts, bytes, written);
    for (const part of parts) {
      const last = this.#queue.at(-1);
      if (!isBytes(part))
        this.#queue.push({ region: part, position: part.position, cachedAt: this.#clock.monotonic() });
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

  /** Without the cork, each header between two regions would be a packet of its own, and wake the reader. */
  readonly #send = (): void => {
    this.#isSending = true;
    this.#setCorked(true);
    const isWaiting = this.#sendQueued();
    this.#setCorked(false);
    this.#isSending = isWaiting;
  };

  #setCorked(isCorked: boolean): void {
    const { descriptor } = this.#stream;
    if (descriptor !== undefined) this.#calls.setCorked(descriptor, isCorked);
  }

  /** Returns true if `#send` will be called again, because the socket is full or a region is being loaded. */
  #sendQueued(): boolean {
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      if (typeof next === 'function') nextTick(next);
      else if (Array.isArray(next)) {
        const rest = this.#stream.writeNow?.(next) ?? next;
        if (rest.length > 0) return this.#writeAndWait(rest);
      } else if (!this.#isCached(next)) {
        this.#queue.unshift(next);
        return true;
      } else if (!this.#transfer(next)) return true;
    }
    return false;
  }

  #writeAndWait(parts: readonly Uint8Array[]): true {
    this.#stream.write(parts, totalLength(parts), this.#send);
    return true;
  }

  /** The kernel may evict a region while it waits for a slow reader. If so, sending continues after it is loaded. */
  #isCached(transfer: Transfer): boolean {
    const clock = this.#clock;
    if (clock.monotonic() - transfer.cachedAt < STAYS_CACHED_MS) return true;
    transfer.cachedAt = clock.monotonic();
    const loaded = (): void => {
      transfer.cachedAt = clock.monotonic();
      this.#send();
    };
    return transfer.region.isCachedFrom(transfer.position, { loaded });
  }

  /**
   * Returns whether the region has been sent. If not, a few bytes are copied, because only the callback of a write shows
   * when the socket accepts more. The copy also reveals the cause if sendfile has failed for another reason.
   */
  #transfer(transfer: Transfer): boolean {
    const { file, position, length } = transfer.region;
    const end = position + length;
    const socket = this.#stream.descriptor ?? -1;
    transfer.position += Math.max(
      0,
      this.#calls.sendfile(socket, file.descriptor ?? -1, transfer.position, end - transfer.position),
    );
    if (transfer.position === end) return true;
    const copy = Buffer.allocUnsafe(Math.min(COPIED_BYTES, end - transfer.position));
    try {
      if (file.read(copy, transfer.position) < copy.length) throw new Error('the file was truncated');
    } catch (error) {
      this.#fail(`cannot send ${file.path}: ${errorMessage(error)}`);
      return false;
    }
    transfer.position += copy.length;
    if (transfer.position < end) this.#queue.unshift(transfer);
    this.#writeAndWait([copy]);
    return false;
  }
}

function isBytes(part: Uint8Array | FileRegion): part is Uint8Array {
  return part instanceof Uint8Array;
}
