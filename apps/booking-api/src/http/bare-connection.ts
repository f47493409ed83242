/**
 * A connection that is accepted, but has no `net.Socket` yet. A socket, with its streams and events, is more than half of
 * the cost of refusing a request, and a heavy overload is mostly refusals.
 *
 * Node.js has no documented way to accept a connection without a socket. This file replaces the callback `onconnection` of
 * the listening handle, as Node's own module `cluster` does. No other file knows about handles.
 */
import { readSync, writeSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import type { AcceptQueues } from './accept-queues.ts';
import type { Connections } from './connections.ts';

interface ConnectionHandle {
  readonly fd: number;
  close(): void;
}

interface ListeningHandle {
  /** Creates the socket, and emits it. There is no handle if accepting has failed. */
  onconnection(status: number, handle?: ConnectionHandle): void;
}

interface Owner {
  readonly connections: Connections;
  createSocket(handle: ConnectionHandle): Socket;
}

/** All connections share it, because each read copies its bytes. */
const readBuffer = Buffer.alloc(16 * 1024);

export class BareConnection {
  /** When the client began to wait, which can be before its connection was accepted. */
  readonly since: number;
  /** The bytes that have been read, as Latin-1. */
  received = '';
  readonly #handle: ConnectionHandle;
  readonly #owner: Owner;

  constructor(handle: ConnectionHandle, since: number, owner: Owner) {
    this.#handle = handle;
    this.since = since;
    this.#owner = owner;
    owner.connections.bareCount += 1;
  }

  /** Reads what has arrived, without waiting. Returns false if the client has closed or reset the connection. */
  read(): boolean {
    // A read that finds nothing throws, and the stack trace would cost more than the rest of a refusal.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      const length = readSync(this.#handle.fd, readBuffer);
      this.received += readBuffer.toString('latin1', 0, length);
      return length > 0;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EAGAIN';
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  /** The kernel takes a short response at once, and still sends it after the close. Returns false if the client has left. */
  write(response: Buffer): boolean {
    try {
      return writeSync(this.#handle.fd, response) === response.length;
    } catch {
      return false;
    }
  }

  close(): void {
    this.#handle.close();
    this.#owner.connections.bareCount -= 1;
  }

  /** Passes the connection to the HTTP server, which gets the received bytes after this call has returned. */
  serve(): Socket {
    const { connections, createSocket } = this.#owner;
    const socket = createSocket(this.#handle);
    connections.bareCount -= 1;
    connections.add(socket, this.since);
    if (this.received !== '') queueMicrotask(() => socket.unshift(this.received, 'latin1'));
    return socket;
  }
}

interface Acceptor {
  readonly connections: Connections;
  readonly acceptQueues: AcceptQueues;
  /** Must serve or close the connection. */
  onConnection(connection: BareConnection): void;
}

/** The server must be listening. */
export function acceptBareConnections(server: Server, acceptor: Acceptor): void {
  const { connections, acceptQueues } = acceptor;
  const accept = (): number => performance.now() - acceptQueues.accept(server);
  const listener = (server as Server & { readonly _handle: ListeningHandle })._handle;
  const emitSocket = listener.onconnection.bind(listener);
  let latest: Socket;
  server.on('connection', (socket: Socket) => (latest = socket));
  const createSocket = (handle: ConnectionHandle): Socket => {
    emitSocket(0, handle);
    return latest;
  };
  const owner = { connections, createSocket };
  listener.onconnection = (status, handle) => {
    if (handle === undefined) emitSocket(status);
    else acceptor.onConnection(new BareConnection(handle, accept(), owner));
  };
}
