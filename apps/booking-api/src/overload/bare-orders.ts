/**
 * Holds the orders of a crowd back from the HTTP server until they may start. The server's parser and objects cost as much
 * as the rest of a refusal, and a large crowd is mostly refusals.
 *
 * This file does not interpret HTTP. It only recognises a new connection whose first bytes are exactly one order. All other
 * connections go to the server unchanged, and their requests wait in the same lines.
 */
import type { Server } from 'node:http';
import type { Socket } from 'node:net';

/** A connection that is silent for longer goes to the HTTP server, which has the timeouts. */
const FIRST_BYTES_TIMEOUT_MS = 100;
const END_OF_HEAD = '\r\n\r\n';
const CONTENT_LENGTH = /^content-length: (\d+)$/im;

export interface BareOrder {
  readonly socket: Socket;
  /** Passes the connection and its order to the HTTP server. */
  start(): void;
}

export interface BareOrderOptions {
  readonly isCrowded: () => boolean;
  /** Must start the order, or close its socket. */
  readonly onOrder: (order: BareOrder) => void;
}

export function holdBareOrders(server: Server, { isCrowded, onOrder }: BareOrderOptions): void {
  // Node.js adds its own listener when it creates the server, so that one is the first.
  const [serveHttp] = server.listeners('connection') as [(socket: Socket) => void];
  server.off('connection', serveHttp).prependListener('connection', (socket: Socket) => {
    if (!isCrowded()) return serveHttp.call(server, socket);
    readFirstBytes(socket, (bytes) => {
      const start = (): void => {
        serveHttp.call(server, socket);
        if (bytes !== null) socket.unshift(bytes);
        socket.resume();
      };
      if (bytes !== null && isOneOrder(bytes)) onOrder({ socket, start });
      else start();
    });
  });
}

/** Pauses the socket, and calls `done` with its first bytes, or with null after the timeout. */
function readFirstBytes(socket: Socket, done: (bytes: Buffer | null) => void): void {
  const finish = (bytes: Buffer | null): void => {
    clearTimeout(timer);
    socket.off('data', finish).pause();
    if (socket.readable) done(bytes);
    else socket.destroy();
  };
  const timer = setTimeout(finish, FIRST_BYTES_TIMEOUT_MS, null);
  socket.on('data', finish).on('error', ignore);
}

/** An order must be complete, because the kernel resets a closed connection that gets more bytes, and the refusal is lost. */
function isOneOrder(bytes: Buffer): boolean {
  const text = bytes.toString('latin1');
  const headLength = text.indexOf(END_OF_HEAD);
  if (headLength < 0 || !text.startsWith('POST /events/')) return false;
  const bodyLength = Number(CONTENT_LENGTH.exec(text.slice(0, headLength))?.[1]);
  return text.length === headLength + END_OF_HEAD.length + bodyLength;
}

/** A socket with an error is destroyed, and that is how the line sees that its buyer has left. */
function ignore(): void {}
