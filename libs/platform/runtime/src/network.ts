/**
 * Network port: servers listen and accept, clients connect, and both provide the memory that they receive into.
 *
 * No promise is created per read or write. Nothing is read from an accepted stream before `resume`. `written` is
 * called in the order of the writes; it is not called if the stream ends first. `ended` is called at most once, and no
 * other callback follows it.
 */
export interface Network {
  /** Rejects if the address is not available. */
  listen(address: ListenAddress, events: ListenEvents): Promise<StreamListener>;
  /** Returns a name under which other machines reach this one. */
  hostname(): Promise<string>;
  /**
   * Opens a connection. Data written before it is established is sent afterwards. Reading starts without `resume`. The
   * receiver is not called before this method returns.
   */
  connect(address: ConnectAddress, receiver: ConnectingReceiver): ByteStream;
}

/** Certificates and keys are in PEM format. */
export interface TlsSettings {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly passphrase: string | undefined;
  /** Trusted authorities. Default: those of the runtime. */
  readonly ca: string | undefined;
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion: 'TLSv1.2' | 'TLSv1.3';
  /** Whether a listener asks for client certificates. */
  readonly clientAuth: 'none' | 'requested' | 'required';
  /** Whether a client checks that the server's certificate contains the host name. */
  readonly verifiesHostname: boolean;
}

export interface ConnectAddress {
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsSettings | undefined;
  /**
   * Whether the kernel sends a keepalive probe after each second of silence. The connection times out if a probe gets no
   * response within a second.
   */
  readonly keepAlive?: boolean;
}

export interface ListenAddress {
  /** Empty means all interfaces. */
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  readonly backlog: number;
  readonly tls?: TlsSettings | undefined;
}

export interface ListenEvents {
  accepted(stream: IncomingStream): void;
  /** An error occurred, but the listener continues. */
  failed(error: Error): void;
}

export interface StreamListener {
  readonly host: string;
  readonly port: number;
  /** Stops accepting connections. Accepted streams stay open. */
  close(): void;
}

/** An accepted connection that is not served yet. Call either `open` or `destroy`, once. */
export interface IncomingStream {
  readonly remoteAddress: string;
  readonly isDestroyed: boolean;
  open(receiver: ByteReceiver): ByteStream;
  destroy(): void;
}

export interface ByteReceiver {
  /** Returns the memory for the next read. It must stay valid until `received` is called with it. */
  memory(): Uint8Array;
  /** `length` bytes are at the start of `memory`, which is either the result of `memory()` or a separate chunk. */
  received(memory: Uint8Array, length: number): void;
  /**
   * The TLS handshake of an accepted stream is complete; called before `received`. `subject` is the distinguished name
   * (RFC 2253) in the verified client certificate, or null if the client sent none.
   */
  secured?(subject: string | null): void;
  /** The peer closed the stream, or the connection failed. `hasTimedOut` if the peer's machine stopped responding. */
  ended(hasTimedOut?: boolean): void;
}

/**
 * `connected` or `refused` is called first. No callback follows `refused`, `ended` or a call of the stream's
 * `destroy`.
 */
export interface ConnectingReceiver extends ByteReceiver {
  connected(): void;
  /** `code` is the error of the operating system, such as ECONNREFUSED. */
  refused(reason: string, code?: string): void;
}

export interface ByteStream {
  /** Only set for an open socket of the operating system that sends bytes unchanged, so never with TLS. */
  readonly descriptor?: number | undefined;
  /** The IP address of the peer, while a socket of the operating system is connected. */
  readonly remoteAddress?: string | undefined;
  resume(): void;
  pause(): void;
  /** `bytes` is the total length of `parts`. Do not modify them until `written` is called. */
  write(parts: readonly Uint8Array[], bytes: number, written: () => void): void;
  /**
   * Writes what the socket takes at once, and returns the parts that remain. It takes nothing while an earlier write
   * is waiting. Only a stream with a `descriptor` has it.
   */
  writeNow?(parts: readonly Uint8Array[]): readonly Uint8Array[];
  destroy(): void;
}
