/**
 * One client connection: reads request frames and writes responses in order, with limits in both directions.
 *
 * Requests start one at a time, as in Kafka: later ones wait until the current one has its response. Consecutive
 * pipelined requests (Produce) all start without waiting, so that their appends share a write. The queue of waiting
 * requests is limited by count and bytes; at the limit, the connection stops reading. While the client does not read
 * its responses, no further request starts (F47).
 */
import { ByteWriter, FrameSplitter, ProtocolError } from '@seatlog/kafka-protocol';
import { type ByteReceiver, type ByteStream, type Clock, totalLength } from '@seatlog/runtime';
import { nextTick } from '@seatlog/runtime/real-time';
import { type Authenticator, Exchange } from './exchange.ts';
import { BorrowedFrame, type FrameLease, type FramePool } from './frame-pool.ts';
import type { SystemCalls } from './system-calls.ts';
import { ZeroCopyStream } from './zero-copy-stream.ts';

export interface ConnectionLimits {
  readonly maxFrameBytes: number;
  readonly maxIdleMs: number;
  readonly frameTimeoutMs: number;
  /** Reading stops at this number of waiting requests, or at this many bytes in waiting and in-flight requests. */
  readonly maxWaitingRequests: number;
  readonly maxRequestBytes: number;
  /** Unsent response bytes above which no further request starts. */
  readonly maxUnsentBytes: number;
}

/**
 * Size in bytes at which collected responses become a separate write. One write of several MiB costs the kernel more
 * than several writes of 1 MiB, because everything that the client sends meanwhile has to wait for it.
 */
const LARGE_OUTPUT_BYTES = 262_144;

/** Initial memory of an incomplete frame in bytes. It is small, because clients are not trusted (F41). */
const EAGER_FRAME_BYTES = 1024;

/** Maximum number of pipelined requests in flight per connection. */
const MAX_PIPELINED = 1024;

export interface RequestProcessor {
  /** Returns true if the request may start while earlier pipelined requests are in flight. */
  isPipelined(frame: Uint8Array): boolean;
  /** Starts a request. It responds through the exchange and must not throw. */
  begin(exchange: Exchange): void;
}

export interface ConnectionOwner {
  readonly clock: Clock;
  readonly memory: FramePool;
  readonly limits: ConnectionLimits;
  readonly processor: RequestProcessor;
  /** Memory that all connections receive into. Data that is needed after the call must be copied. */
  readonly sharedReceiveMemory: Uint8Array;
  /** Called before the connection is closed because it violates the protocol or a limit. */
  onViolation(connection: Connection, reason: string): void;
  /** Called when the number of unsent response bytes changes; `bytes` is negative after a write. */
  onUnsentBytesChanged(bytes: number): void;
  closed(connection: Connection): void;
}

/** One write to the stream, and the exchanges that end with it. */
interface ResponseWrite {
  readonly output: ByteWriter;
  readonly bytes: number;
  readonly exchanges: readonly Exchange[];
}

/** Initial and maximum buffer size for collected responses, in bytes. Many small responses share a write. */
const INITIAL_OUTPUT_BYTES = 256;
const MAX_OUTPUT_BYTES = 16_384;

export class Connection implements ByteReceiver {
  readonly listenerName: string;
  readonly clientHost: string;
  readonly authenticator: Authenticator | undefined;
  readonly #openedAt: number;
  readonly #owner: ConnectionOwner;
  readonly #splitter: FrameSplitter;
  /** Memory of the incomplete frame. */
  #partialFrame: FrameLease | null = null;
  #stream: ByteStream | null = null;
  #isOpen = true;
  #isDraining = false;

  readonly #waiting: FrameLease[] = [];
  readonly #inFlight: Exchange[] = [];
  #waitingBytes = 0;
  #inFlightBytes = 0;
  #isStarting = false;
  #isReceiving = false;
  #isPaused = false;

  /** Responses that are not yet part of a write. */
  #output: ByteWriter | null = null;
  #nextOutputBytes = INITIAL_OUTPUT_BYTES;
  #unsentBytes = 0;
  #outputExchanges: Exchange[] = [];
  /** Writes that are ready to flush, and writes that the stream has; oldest first. */
  #outgoing: ResponseWrite[] = [];
  readonly #writes: ResponseWrite[] = [];
  #isFlushScheduled = false;

  #lastActivity: number;
  /** Time since which the current frame has been incomplete; -1 if there is none. */
  #frameStartedAt = -1;
  #framesDelivered = 0;

  constructor(owner: ConnectionOwner, listenerName: string, clientHost: string, authenticator?: Authenticator) {
    this.#owner = owner;
    this.listenerName = listenerName;
    this.clientHost = clientHost;
    this.authenticator = authenticator;
    this.#openedAt = owner.clock.monotonic();
    this.#lastActivity = this.#openedAt;
    this.#splitter = new FrameSplitter((bytes, isBorrowed) => this.#onFrame(bytes, isBorrowed), {
      maxFrameBytes: owner.limits.maxFrameBytes,
      eagerBytes: EAGER_FRAME_BYTES,
      allocate: (size) => this.#leasePartialFrame(size),
    });
  }

  /** Starts reading. The stream must have this connection as its receiver. */
  open(stream: ByteStream): void {
    this.#stream = stream;
    stream.resume();
  }

  secured(subject: string | null): void {
    if (this.authenticator?.acceptCertificate?.(subject) === false) {
      this.closeWithReason(`no rule in ssl.principal.mapping.rules matches ${subject}`);
    }
  }

  ended(): void {
    this.close();
  }

  enableZeroCopy(calls: SystemCalls): boolean {
    if (this.#stream?.descriptor !== undefined) {
      this.#stream = new ZeroCopyStream(this.#stream, calls, this.#owner.clock, (reason) =>
        this.closeWithReason(reason),
      );
    }
    return this.#stream instanceof ZeroCopyStream;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get unsentBytes(): number {
    return this.#unsentBytes + this.#outputBytes;
  }

  get #outputBytes(): number {
    return this.#output?.length ?? 0;
  }

  memory(): Uint8Array {
    return this.#splitter.receiveBuffer ?? this.#owner.sharedReceiveMemory;
  }

  received(memory: Uint8Array, length: number): void {
    if (!this.#isOpen) return;
    const delivered = this.#framesDelivered;
    this.#lastActivity = this.#owner.clock.monotonic();
    this.#isReceiving = true;
    try {
      this.#splitter.receive(memory, length);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.closeWithReason(error.message);
      return;
    } finally {
      this.#isReceiving = false;
    }
    if (!this.#splitter.isInsideFrame) this.#frameStartedAt = -1;
    else if (this.#frameStartedAt < 0 || this.#framesDelivered !== delivered) this.#frameStartedAt = this.#lastActivity;
    this.#startWaiting();
    this.#flush();
  }

  /** Returns the time since the last byte in either direction; 0 while a request waits for its response. */
  idleMs(now: number): number {
    return this.#inFlight.length > 0 ? 0 : now - this.#lastActivity;
  }

  /** Closes the connection if it has exceeded a timeout. The owner calls this periodically. */
  sweep(now: number): void {
    const { maxIdleMs, frameTimeoutMs } = this.#owner.limits;
    if (this.#frameStartedAt >= 0 && !this.#isPaused && now - this.#frameStartedAt > frameTimeoutMs) {
      this.closeWithReason('timed out waiting for the rest of a request frame');
    } else if (this.authenticator?.isComplete === false && now - this.#openedAt > frameTimeoutMs) {
      this.closeWithReason('timed out waiting for authentication');
    } else if (now - this.#lastActivity > maxIdleMs && (this.#inFlight.length === 0 || this.#unsentBytes > 0)) {
      this.close();
    }
  }

  /** Starts no further requests, and closes the connection when all responses are sent. */
  drain(): void {
    this.#isDraining = true;
    this.#pause();
    for (const frame of this.#waiting.splice(0)) frame.release();
    this.#waitingBytes = 0;
    this.#closeIfDrained();
  }

  closeWithReason(reason: string): void {
    if (!this.#isOpen) return;
    this.#owner.onViolation(this, reason);
    this.close();
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#splitter.discard();
    this.#partialFrame?.release();
    for (const frame of this.#waiting.splice(0)) frame.release();
    this.#stream?.destroy();
    for (const exchange of this.#inFlight.splice(0)) {
      exchange.disconnected();
      exchange.finished();
    }
    for (const exchange of this.#outputExchanges.splice(0)) exchange.finished();
    for (const { exchanges } of [...this.#writes.splice(0), ...this.#outgoing.splice(0)]) {
      for (const exchange of exchanges) exchange.finished();
    }
    this.#output = null;
    this.#owner.onUnsentBytesChanged(-this.#unsentBytes);
    this.#owner.closed(this);
  }

  /** Called by an exchange when it has its response. */
  responded(): void {
    if (!this.#isOpen) return;
    let head = this.#inFlight[0];
    while (head?.hasResponse) {
      this.#inFlight.shift();
      this.#inFlightBytes -= head.frame.bytes.length;
      this.#output ??= new ByteWriter(this.#nextOutputBytes);
      head.writeTo(this.#output);
      this.#outputExchanges.push(head);
      if (this.#outputBytes >= LARGE_OUTPUT_BYTES) this.#sealOutput();
      head = this.#inFlight[0];
    }
    // A small response waits only if a further one could share its write.
    const isLast = head === undefined && this.#waiting.length === 0;
    if ((isLast || this.#outgoing.length > 0) && !this.#isStarting && !this.#isReceiving) this.#flush();
    if (isLast) return;
    this.#startWaiting();
    this.#scheduleFlush();
  }

  /** Returns memory for an incomplete frame. The splitter copies the previous memory before it is reused. */
  #leasePartialFrame(size: number): Uint8Array {
    if (this.authenticator !== undefined && size > this.authenticator.maxFrameBytes) {
      throw new ProtocolError('FRAME_TOO_LARGE', 'request before authentication exceeds sasl.server.max.receive.size');
    }
    const previous = this.#partialFrame;
    this.#partialFrame = this.#owner.memory.lease(size);
    previous?.release();
    return this.#partialFrame.bytes;
  }

  /**
   * If a request in shared memory can start immediately, its frame is not copied; the handler copies what it keeps.
   */
  #onFrame(bytes: Uint8Array, isShared: boolean): void {
    if (isShared && !this.#isDraining && this.#waiting.length === 0 && !this.#isStarting) {
      const frame = new BorrowedFrame(bytes);
      const pipelined = this.#owner.processor.isPipelined(bytes);
      if (this.#canStart(frame, pipelined)) {
        this.#framesDelivered += 1;
        this.#start(frame, pipelined);
        return;
      }
    }
    const frame = (isShared ? null : this.#partialFrame) ?? this.#owner.memory.lease(bytes.length);
    if (isShared) frame.bytes.set(bytes);
    else this.#partialFrame = null;
    this.#framesDelivered += 1;
    if (this.#isDraining) {
      frame.release();
      return;
    }
    this.#waitingBytes += frame.bytes.length;
    this.#waiting.push(frame);
  }

  #start(frame: FrameLease, pipelined: boolean): void {
    this.#inFlightBytes += frame.bytes.length;
    const exchange = new Exchange(this, frame, pipelined);
    this.#inFlight.push(exchange);
    this.#owner.processor.begin(exchange);
  }

  /**
   * Starts all waiting requests that may start. A synchronous response re-enters through `responded`, hence the guard.
   */
  #startWaiting(): void {
    if (this.#isStarting || this.#isReceiving) return;
    this.#isStarting = true;
    let frame = this.#waiting[0];
    while (frame !== undefined && this.#isOpen) {
      const pipelined = this.#owner.processor.isPipelined(frame.bytes);
      if (!this.#canStart(frame, pipelined)) break;
      this.#waiting.shift();
      this.#waitingBytes -= frame.bytes.length;
      this.#start(frame, pipelined);
      frame = this.#waiting[0];
    }
    this.#isStarting = false;
    this.#applyBackpressure();
  }

  #canStart(frame: FrameLease, pipelined: boolean): boolean {
    const { maxUnsentBytes, maxRequestBytes } = this.#owner.limits;
    if (this.unsentBytes > maxUnsentBytes) return false;
    const last = this.#inFlight.at(-1);
    if (last === undefined) return true;
    // Only pipelined requests can be in flight together, so it is enough to check the last one.
    if (!pipelined || !last.pipelined || this.#inFlight.length >= MAX_PIPELINED) return false;
    return this.#inFlightBytes + frame.bytes.length <= maxRequestBytes;
  }

  #applyBackpressure(): void {
    if (!this.#isOpen || this.#isDraining) return;
    const { maxWaitingRequests, maxRequestBytes } = this.#owner.limits;
    const bytes = this.#waitingBytes + this.#inFlightBytes;
    const isOverLimit = this.#waiting.length >= maxWaitingRequests || bytes >= maxRequestBytes;
    if (isOverLimit && this.#waiting.length > 0) this.#pause();
    else if (this.#isPaused) this.#resume();
  }

  #pause(): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    this.#stream?.pause();
  }

  #resume(): void {
    this.#isPaused = false;
    // The time during which reading was paused does not count against the client.
    if (this.#frameStartedAt >= 0) this.#frameStartedAt = this.#owner.clock.monotonic();
    this.#stream?.resume();
  }

  /**
   * Flushes once per turn of the event loop, so that responses share a write. After a read event, `received` flushes.
   */
  #scheduleFlush(): void {
    if (this.#isFlushScheduled || this.#isStarting || this.#isReceiving) return;
    this.#isFlushScheduled = true;
    nextTick(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  /** Turns the collected responses into one write. */
  #sealOutput(): void {
    const output = this.#output;
    const bytes = this.#outputBytes;
    const exchanges = this.#outputExchanges;
    this.#output = null;
    this.#outputExchanges = [];
    if (output === null || bytes === 0) {
      for (const exchange of exchanges) exchange.finished();
      return;
    }
    this.#nextOutputBytes = Math.min(MAX_OUTPUT_BYTES, Math.max(INITIAL_OUTPUT_BYTES, output.position));
    this.#unsentBytes += bytes;
    this.#owner.onUnsentBytesChanged(bytes);
    this.#outgoing.push({ output, bytes, exchanges });
  }

  #flush(): void {
    const stream = this.#stream;
    if (!this.#isOpen || stream === null) return;
    if (this.#outputExchanges.length > 0) this.#sealOutput();
    if (this.#outgoing.length === 0) {
      this.#closeIfDrained();
      return;
    }
    this.#lastActivity = this.#owner.clock.monotonic();
    const outgoing = this.#outgoing;
    this.#outgoing = [];
    for (const write of outgoing) this.#send(stream, write);
    this.#closeIfDrained();
  }

  /** The socket usually takes a small write at once. It then needs no callback, unless requests wait for its end. */
  #send(stream: ByteStream, write: ResponseWrite): void {
    const chunks = write.output.toChunks();
    const mayEndNow = write.bytes <= MAX_OUTPUT_BYTES && this.#writes.length === 0 && this.#waiting.length === 0;
    const rest = mayEndNow ? (stream.writeNow?.(chunks) ?? chunks) : chunks;
    if (rest.length === 0) return this.#finish(write);
    this.#writes.push(write);
    return stream.write(rest, totalLength(rest), this.#written);
  }

  #finish({ bytes, exchanges }: ResponseWrite): void {
    this.#unsentBytes -= bytes;
    this.#owner.onUnsentBytesChanged(-bytes);
    for (const exchange of exchanges) exchange.finished();
  }

  readonly #written = (): void => {
    const write = this.#writes.shift();
    if (write === undefined) return;
    this.#lastActivity = this.#owner.clock.monotonic();
    this.#finish(write);
    if (!this.#isOpen) return;
    this.#startWaiting();
    this.#flush();
    this.#closeIfDrained();
  };

  #closeIfDrained(): void {
    if (!this.#isDraining || this.#inFlight.length > 0 || this.#outputExchanges.length > 0) return;
    if (this.#outgoing.length === 0 && this.#writes.length === 0) this.close();
  }
}
