/** Implements the client's ports with Node's clock, timers, random numbers and sockets. No other file uses them. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect, isIP, type OnReadOpts, type Socket } from 'node:net';
import {
  type ConnectionOptions,
  connect as connectTls,
  createSecureContext,
  type SecureContextOptions,
} from 'node:tls';
import { normalizePem } from '@seatlog/kafka-protocol';
import { sharedLookup } from '@seatlog/runtime/dns';
import {
  clearImmediate,
  clearTimeout,
  realClock,
  realTurns,
  setImmediate,
  setTimeout,
} from '@seatlog/runtime/real-time';
import type { KafkaClientError } from './errors.ts';
import type { Connector, Link, LinkEvents, Ports } from './ports.ts';

/** Smaller frames are concatenated before they are written, because one small write costs less than a vectored one. */
const JOIN_BELOW_BYTES = 4096;
/** Idle time before TCP's probes. Node.js sends ten, one per second, and then closes a connection that is silent. */
const KEEP_ALIVE_MS = 5000;
const MAX_NODE_DELAY_MS = 2 ** 31 - 1;

/** Options of `tls.connect`, without those that select the address. */
export type TlsOptions = SecureContextOptions &
  Pick<ConnectionOptions, 'checkServerIdentity' | 'rejectUnauthorized' | 'secureContext' | 'servername'>;

export const nodeConnector: Connector = {
  open: (host, port, events) =>
    linkOf(connect({ host, port, lookup: sharedLookup, onread: readInto(events) }), 'connect', events),
};

/** Throws if a certificate or key is invalid. */
export function tlsConnector(given: TlsOptions): Connector {
  const options =
    given.ca === undefined || given.ca === null ? given : { ...given, ca: [given.ca].flat().map(readableAuthority) };
  const secureContext = options.secureContext ?? createSecureContext(options);
  return {
    open(host, port, events) {
      // Managed services route by the server name (SNI), which must not be an IP address.
      const name = isIP(host) === 0 ? { servername: host } : {};
      const socketOptions = {
        ...name,
        ...options,
        secureContext,
        host,
        port,
        lookup: sharedLookup,
        onread: readInto(events),
      };
      return linkOf(connectTls(socketOptions), 'secureConnect', events);
    },
  };
}

/** Node ignores an authority that it cannot parse, and every handshake would fail. */
function readableAuthority(ca: string | Buffer): string {
  const result = normalizePem(ca.toString());
  if ('pem' in result) return result.pem;
  throw new Error(`ca is not in PEM format: it ${result.problem}`);
}

function linkOf(socket: Socket, connectEvent: 'connect' | 'secureConnect', events: LinkEvents): Link {
  socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
  let failure: Error | null = null;
  socket.on(connectEvent, () => events.connected());
  socket.on('drain', () => events.drained());
  socket.on('error', (error) => {
    failure = error;
  });
  socket.on('close', () => events.closed(failure));
  return {
    write(parts) {
      let bytes = 0;
      for (const part of parts) bytes += part.length;
      if (bytes < JOIN_BELOW_BYTES && parts.length > 1) {
        socket.write(Buffer.concat(parts, bytes));
        return;
      }
      socket.cork();
      for (const part of parts) socket.write(part);
      socket.uncork();
    },
    get pendingBytes() {
      return socket.writableLength;
    },
    destroy: () => void socket.destroy(),
  };
}

function readInto(events: LinkEvents): OnReadOpts {
  return {
    buffer: () => events.target(),
    callback(length) {
      events.received(length);
      return true;
    },
  };
}

/** For nonces and salts. It is not a port, because a seeded replacement would make them predictable. */
export function secureRandomText(): string {
  return randomBytes(16).toString('hex');
}

export const processEnvironment: Readonly<Record<string, string | undefined>> = process.env;

export function emitWarning({ message, hint, code }: KafkaClientError): void {
  process.emitWarning(`${message}; ${hint}`, { type: 'KafkaClientWarning', code });
}

export const readFile = (path: string): Buffer => readFileSync(path);

/** A timer that fires later than this has waited for a stall of the process. */
const MAX_LATENESS_MS = 50;

/**
 * Node.js runs timers before it reads sockets. After a stall, a timeout therefore waits for one more turn, because it would
 * otherwise blame a broker whose response has arrived.
 */
function schedule(delayMs: number, action: () => void): () => void {
  const ms = Math.min(Math.max(delayMs, 0), MAX_NODE_DELAY_MS);
  const lateAt = realClock.monotonic() + ms + MAX_LATENESS_MS;
  let deferred: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => {
    if (realClock.monotonic() < lateAt) action();
    else deferred = setImmediate(action);
  }, ms);
  return () => {
    clearTimeout(timer);
    clearImmediate(deferred);
  };
}

export const nodePorts: Ports = {
  clock: realClock,
  timers: { schedule },
  turns: realTurns,
  random: { fraction: () => Math.random() },
  connector: nodeConnector,
};
