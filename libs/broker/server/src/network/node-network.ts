/** Implements the `Network` port with Node's TCP sockets, tuned for many small responses and large reads. */
import { writeSync, writevSync } from 'node:fs';
import {
  type AddressInfo,
  connect as connectSocket,
  createServer,
  type Socket,
  isIP,
  type TcpNetConnectOpts,
} from 'node:net';
import { connect as connectTls, TLSSocket } from 'node:tls';
import {
  type ByteReceiver,
  type ByteStream,
  type ConnectAddress,
  type ConnectingReceiver,
  type IncomingStream,
  type ListenAddress,
  type ListenEvents,
  type Network,
  remainingChunks,
  type StreamListener,
  type TlsSettings,
} from '@seatlog/runtime';
import { sharedLookup } from '@seatlog/runtime/dns';
import { nextTick } from '@seatlog/runtime/real-time';
import { listenOnLocalhost } from './localhost-listener.ts';
import { reachableHostname } from './reachable-hostname.ts';
import { descriptorOf, receiveInto } from './socket-receiver.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

/** Responses up to this total size are concatenated, which is cheaper than a vectored write. */
const MAX_CONCATENATED_BYTES = 16_384;

/** The shortest times that kernels allow. */
const KEEP_ALIVE = { enable: true, initialDelay: 1000, interval: 1000, count: 1 };
/** A connection that times out reports the last ICMP error instead, if there was one. */
const TIMEOUT_CODES: ReadonlySet<string | undefined> = new Set([
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EHOSTDOWN',
]);

const NOTHING = new Uint8Array(0);

type Open = (accepted: Socket, receiver: ByteReceiver) => ByteStream;

export const nodeNetwork: Network = {
  hostname: reachableHostname,
  listen: (address, events) =>
    address.host === 'localhost'
      ? listenOnLocalhost(address.port, events, (host, port) => listen({ ...address, host, port }, events))
      : listen(address, events),
  connect,
};

function connect({ host, port, tls, keepAlive }: ConnectAddress, receiver: ConnectingReceiver): ByteStream {
  const options: TcpNetConnectOpts = {
    host,
    port,
    lookup: sharedLookup,
    noDelay: true,
    onread: {
      buffer: () => receiver.memory(),
      callback: (length, memory) => {
        if (!socket.destroyed) receiver.received(memory, length);
        return true;
      },
    },
  };
  const socket = tls === undefined ? connectSocket(options) : connectTls({ ...options, ...tlsOptions(host, tls) });
  if (keepAlive === true) socket.once('connect', () => socket.setKeepAlive(KEEP_ALIVE));
  return new OutgoingStream(socket, receiver);
}

function tlsOptions(host: string, tls: TlsSettings) {
  return {
    ...tls,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ...(tls.verifiesHostname ? {} : { checkServerIdentity: () => undefined }),
  };
}

function listen({ host, port, backlog, tls }: ListenAddress, events: ListenEvents): Promise<StreamListener> {
  const acceptor = tls === undefined ? null : new TlsAcceptor(tls, (error) => events.failed(error));
  const open: Open = (socket, receiver) =>
    acceptor === null
      ? new SocketStream(receiveInto(socket, receiver), receiver)
      : new IncomingTlsStream(socket, acceptor, receiver);
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) =>
    events.accepted(new IncomingSocket(socket, open)),
  );
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port, backlog, ...(host === '' ? {} : { host }) }, () => {
      server.off('error', reject);
      server.on('error', (error) => events.failed(error));
      // A TCP server's address is an AddressInfo; strings and null belong to pipes and unbound servers.
      const bound = server.address() as AddressInfo;
      resolve({ host: bound.address, port: bound.port, close: () => void server.close() });
    });
  });
}

class IncomingSocket implements IncomingStream {
  readonly #socket: Socket;
  readonly #open: Open;

  constructor(socket: Socket, open: Open) {
    this.#socket = socket;
    this.#open = open;
    socket.on('error', () => socket.destroy());
  }

  get remoteAddress(): string {
    return plainAddress(this.#socket.remoteAddress ?? 'unknown');
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed;
  }

  open(receiver: ByteReceiver): ByteStream {
    return this.#open(this.#socket, receiver);
  }

  destroy(): void {
    this.#socket.destroy();
  }
}

class SocketStream implements ByteStream {
  readonly #socket: Socket;
  #pendingWrites = 0;

  constructor(socket: Socket, receiver: Pick<ByteReceiver, 'ended'>) {
    this.#socket = socket;
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      receiver.ended();
    };
    socket.setNoDelay(true);
    socket.on('end', end);
    socket.on('error', end);
    socket.on('close', end);
  }

  get descriptor(): number | undefined {
    return descriptorOf(this.#socket);
  }

  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress;
  }

  resume(): void {
    this.#socket.resume();
  }

  pause(): void {
    this.#socket.pause();
  }

  /** Node's streams cost several microseconds per write, so they get only what the socket does not take at once. */
  writeNow(parts: readonly Uint8Array[]): readonly Uint8Array[] {
    const { descriptor } = this;
    if (descriptor === undefined || this.#pendingWrites > 0 || this.#socket.connecting) return parts;
    const only = parts.length === 1 ? parts[0] : undefined;
    try {
      return remainingChunks(parts, only === undefined ? writevSync(descriptor, parts) : writeSync(descriptor, only));
    } catch {
      // The socket is full, or has an error that the stream will report.
      return parts;
    }
  }

  write(allParts: readonly Uint8Array[], bytes: number, written: () => void): void {
    const socket = this.#socket;
    const parts = this.writeNow(allParts);
    if (parts.length === 0 && this.#pendingWrites === 0) return nextTick(written);
    this.#pendingWrites += 1;
    const done = (): void => {
      this.#pendingWrites -= 1;
      written();
    };
    if (parts.length > 1 && bytes <= MAX_CONCATENATED_BYTES) return void socket.write(Buffer.concat(parts), done);
    socket.cork();
    const last = parts.length - 1;
    for (let index = 0; index < last; index++) socket.write(parts[index] ?? NOTHING);
    socket.write(parts[last] ?? NOTHING, done);
    return socket.uncork();
  }

  destroy(): void {
    this.#socket.destroy();
  }
}

/** An accepted connection with TLS. Nothing is written before the handshake, because nothing is received before it. */
class IncomingTlsStream implements ByteStream {
  readonly #socket: Socket;
  #secured: SocketStream | null = null;
  #isPaused = true;

  constructor(socket: Socket, acceptor: TlsAcceptor, receiver: ByteReceiver) {
    this.#socket = socket;
    socket.once('close', () => {
      if (this.#secured === null) receiver.ended();
    });
    acceptor.accept(socket, (secured, subject) => {
      secured.on('data', (chunk: Buffer) => receiver.received(chunk, chunk.length));
      this.#secured = new SocketStream(secured, receiver);
      if (this.#isPaused) secured.pause();
      receiver.secured?.(subject);
    });
  }

  resume(): void {
    this.#isPaused = false;
    this.#secured?.resume();
  }

  pause(): void {
    this.#isPaused = true;
    this.#secured?.pause();
  }

  write(parts: readonly Uint8Array[], bytes: number, written: () => void): void {
    if (this.#secured === null) throw new Error('write before the end of the TLS handshake');
    this.#secured.write(parts, bytes, written);
  }

  destroy(): void {
    (this.#secured ?? this.#socket).destroy();
  }
}

/**
 * An outgoing connection. If it ends before it is established, the receiver's `refused` is called instead of `ended`.
 * After `destroy`, the receiver gets no more events.
 */
class OutgoingStream extends SocketStream {
  readonly #status: { isOver: boolean };

  constructor(socket: Socket, receiver: ConnectingReceiver) {
    const status = { isOver: false };
    let hasConnected = false;
    let failure: NodeJS.ErrnoException | undefined;
    socket.on('error', (error) => {
      failure = error;
    });
    socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => {
      hasConnected = true;
      if (!status.isOver) receiver.connected();
    });
    super(socket, {
      ended: () => {
        if (status.isOver) return;
        status.isOver = true;
        socket.destroy();
        if (hasConnected) receiver.ended(TIMEOUT_CODES.has(failure?.code));
        else receiver.refused(failure?.message ?? 'the connection was closed', failure?.code);
      },
    });
    this.#status = status;
  }

  override destroy(): void {
    this.#status.isOver = true;
    super.destroy();
  }
}

/** Dual-stack sockets report IPv4 addresses in IPv6 form. */
function plainAddress(address: string): string {
  return address.startsWith('::ffff:') ? address.slice('::ffff:'.length) : address;
}
