/**
 * Finds free loopback ports. They are below the kernel's range for outgoing connections, so that no connection can
 * take a port between the check and its use. Two processes may still select the same port, but this is rare.
 */
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { availableParallelism } from 'node:os';
import { randomInt } from 'node:crypto';
import { LocalStackError } from './local-stack-error.ts';

export const FIRST_PORT = 20_000;
const LAST_PORT = 32_000;
const MAX_TRIES = 200;
const CONNECT_TIMEOUT_MS = 1000;

/** Test workers select from separate sets of ports, because a port is not in use while its server restarts. */
const SHARDS = Math.min(16, Math.max(4, availableParallelism() + 2));
const shard = Number(process.env['VITEST_POOL_ID'] ?? 0) % SHARDS;

const assigned = new Set<number>();

export async function freePort(): Promise<number> {
  for (let tries = 0; tries < MAX_TRIES; tries += 1) {
    const port = FIRST_PORT + SHARDS * randomInt(Math.floor((LAST_PORT - FIRST_PORT) / SHARDS)) + shard;
    if (assigned.has(port)) continue;
    // Services start at the same time, so another call could select this port during the check.
    assigned.add(port);
    if (await isPortFree(port)) return port;
  }
  throw new LocalStackError('PORT_IN_USE', `No free port found between ${FIRST_PORT} and ${LAST_PORT}`, {
    hint: 'Stop other servers on this machine, or specify the ports.',
  });
}

/** Returns the requested port, or a free one if none was requested. Throws if the requested port is in use. */
export async function portOrFree(requested: number | undefined, server: string): Promise<number> {
  if (requested === undefined) return freePort();
  if (await isPortFree(requested)) return requested;
  throw new LocalStackError('PORT_IN_USE', `Port ${requested} for ${server} is already in use`, {
    hint: 'Stop the process that uses it, or specify another port.',
  });
}

/**
 * Claims a usual port, such as 9092, until this process ends. Returns false if it is in use or claimed already.
 *
 * A port looks free while its server starts or restarts, so two demos could both select it. The claim is the UDP port
 * with the same number, which only one process can bind, and which the kernel releases even after a crash.
 */
export async function claimPort(port: number): Promise<boolean> {
  const claim = createSocket('udp4').unref();
  const isBound = await new Promise<boolean>((resolve) => {
    claim.on('error', () => resolve(false)).bind(port, '127.0.0.1', () => resolve(true));
  });
  if (isBound && (await isPortFree(port))) return true;
  claim.close();
  return false;
}

/**
 * Binding is no proof. On macOS, it succeeds beside a server that listens on all addresses, and takes its local clients.
 * On any system, a server on ::1 would get the clients that connect to `localhost`.
 */
export async function isPortFree(port: number): Promise<boolean> {
  const responses = await Promise.all(['127.0.0.1', '::1'].map((host) => acceptsConnections(host, port)));
  return !responses.includes(true) && (await canListen(port));
}

function acceptsConnections(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
    // A firewall can drop the attempt. A busy process runs its timers before it notices a connection.
    socket.on('timeout', () => setImmediate(resolve, false));
  }).finally(() => socket.destroy());
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)));
  });
}
