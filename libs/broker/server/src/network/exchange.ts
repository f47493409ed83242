/**
 * One request and its response on a connection. The request processor responds exactly once, synchronously or later.
 * The connection sends the responses in the order of the requests.
 */
import type { ByteWriter } from '@seatlog/kafka-protocol';
import type { FrameLease } from './frame-pool.ts';
import type { SystemCalls } from './system-calls.ts';

export const ANONYMOUS = 'User:ANONYMOUS';

/** Establishes the principal of one connection. Connections of PLAINTEXT listeners have none. */
export interface Authenticator {
  readonly principal: string;
  /** True once the first authentication has succeeded. */
  readonly isComplete: boolean;
  readonly maxFrameBytes: number;
  /** Called after the TLS handshake. Returns false if the subject has no principal. */
  acceptCertificate?(subject: string | null): boolean;
  /** Called for each request. Returns true if it has taken the request, which must then not reach a handler. */
  intercept?(exchange: Exchange, apiKey: number, frame: Uint8Array): boolean;
}

export interface ExchangeOwner {
  readonly authenticator?: Authenticator | undefined;
  readonly listenerName: string;
  readonly clientHost: string;
  readonly isOpen: boolean;
  responded(): void;
  enableZeroCopy?(calls: SystemCalls): boolean;
  closeWithReason(reason: string): void;
}

/** Encodes a response into the connection's output buffer when it is sent. Must not throw. */
export type DirectResponse = (output: ByteWriter) => void;

export class Exchange {
  readonly #owner: ExchangeOwner;
  readonly frame: FrameLease;
  readonly pipelined: boolean;
  #hasResponse = false;
  #chunks: readonly Uint8Array[] | null = null;
  #directResponse: DirectResponse | null = null;
  #onDisconnect: (() => void) | null = null;
  #onSent: (() => void) | null = null;

  constructor(owner: ExchangeOwner, frame: FrameLease, pipelined: boolean) {
    this.#owner = owner;
    this.frame = frame;
    this.pipelined = pipelined;
  }

  get authenticator(): Authenticator | undefined {
    return this.#owner.authenticator;
  }

  get listenerName(): string {
    return this.#owner.listenerName;
  }

  get clientHost(): string {
    return this.#owner.clientHost;
  }

  get isConnected(): boolean {
    return this.#owner.isOpen;
  }

  get hasResponse(): boolean {
    return this.#hasResponse;
  }

  /** Sets the response; null sends nothing. Throws if there already is one, which is a bug in the handler. */
  respond(chunks: readonly Uint8Array[] | null): void {
    this.#markResponded();
    this.#chunks = chunks;
    this.#owner.responded();
  }

  respondDirectly(response: DirectResponse): void {
    this.#markResponded();
    this.#directResponse = response;
    this.#owner.responded();
  }

  /** Called by the connection when this response is next in order. */
  writeTo(output: ByteWriter): void {
    if (this.#directResponse !== null) this.#directResponse(output);
    else if (this.#chunks !== null) for (const chunk of this.#chunks) output.passThrough(chunk);
  }

  #markResponded(): void {
    if (this.#hasResponse) throw new Error('the handler responded twice to a request');
    this.#hasResponse = true;
    this.#onDisconnect = null;
  }

  /** Calls `action` if the connection closes before the response. */
  onDisconnect(action: () => void): void {
    if (!this.#owner.isOpen) action();
    else if (!this.#hasResponse) this.#onDisconnect = action;
  }

  /** Calls `action` once the response's bytes are no longer needed: they were sent, or never will be. */
  onSent(action: () => void): void {
    if (this.#owner.isOpen) this.#onSent = action;
    else action();
  }

  enableZeroCopy(calls: SystemCalls): boolean {
    return this.#owner.enableZeroCopy?.(calls) ?? false;
  }

  closeConnection(reason: string): void {
    this.#owner.closeWithReason(reason);
  }

  /** Called by the connection when it has closed. */
  disconnected(): void {
    const action = this.#onDisconnect;
    this.#onDisconnect = null;
    action?.();
  }

  /** Called by the connection when the response's bytes have been sent. */
  finished(): void {
    const action = this.#onSent;
    this.#onSent = null;
    action?.();
  }
}
