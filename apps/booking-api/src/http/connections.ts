/**
 * The open connections of the HTTP server, and their limit. Each costs memory and a file, so above the limit a new
 * connection replaces the one that has been idle for the longest time. If all are in use, it is closed after one response,
 * and the request of a program is refused.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Logger } from '@seatlog/service';

/** A connection that has been idle for less time probably has a request that is not read yet. */
const MIN_IDLE_MS = 1000;
/** Above the limit, this share of further connections can be open for their refusal. Others are closed at once. */
const REFUSING_SHARE = 0.25;
const NEAR_LIMIT_SHARE = 0.8;
/** The other files are for refusals, and for the connections to the stores and the payment provider. */
const SHARE_OF_FILES = 0.6;
const LIMITS_FILE = '/proc/self/limits';

interface Connection {
  /** How long it waited for the HTTP server. That counts only for its first request. */
  delayMs: number;
  /** When the HTTP server got it, or when its latest request arrived. */
  usedAt: number;
  response: ServerResponse | null;
}

export class Connections {
  limit = Infinity;
  /** How many connections are accepted, but have no socket yet. */
  bareCount = 0;
  /** When the latest request arrived on any connection. */
  usedAt = -Infinity;
  /** In the order of `usedAt`. */
  readonly #open = new Map<Socket, Connection>();

  get count(): number {
    return this.#open.size + this.bareCount;
  }

  get isOverLimit(): boolean {
    return this.count > this.limit;
  }

  get isNearLimit(): boolean {
    return this.count > NEAR_LIMIT_SHARE * this.limit;
  }

  /** `since` is when its client began to wait. */
  add(socket: Socket, since: number): void {
    const now = performance.now();
    if (this.count >= this.limit) this.#closeOldestIdle(now);
    if (this.count > this.limit * (1 + REFUSING_SHARE)) return void socket.destroy();
    this.#open.set(socket, { delayMs: now - since, usedAt: now, response: null });
    socket.on('close', () => this.#open.delete(socket));
  }

  /** Notes a request. Returns when its client began to wait, which can be before the connection was accepted. */
  use(socket: Socket, response: ServerResponse): number {
    const now = performance.now();
    const connection = this.#open.get(socket);
    if (connection === undefined) return now;
    this.usedAt = now;
    this.#open.delete(socket);
    const used: Connection = { delayMs: 0, usedAt: now, response };
    this.#open.set(socket, used);
    // Thousands of idle connections would otherwise keep their last requests in memory.
    response.on('finish', () => (used.response = null));
    return now - connection.delayMs;
  }

  /** Closes all connections that wait for no response. */
  closeIdle(): void {
    for (const [socket, connection] of this.#open) if (isIdle(connection)) socket.destroy();
  }

  #closeOldestIdle(now: number): void {
    for (const [socket, connection] of this.#open) {
      if (now - connection.usedAt < MIN_IDLE_MS) return;
      this.#open.delete(socket);
      if (isIdle(connection)) return void socket.destroy();
      // It goes to the end, so that the next search does not pass it again.
      connection.usedAt = now;
      this.#open.set(socket, connection);
    }
  }
}

/** This includes a connection whose client has not finished sending its request. */
function isIdle({ response }: Connection): boolean {
  return response === null || response.writableFinished || !response.req.complete;
}

/** Returns `wanted`, or less if the process may not open that many files. */
export function connectionLimit(wanted: number, logger: Pick<Logger, 'warn'>): number {
  const maxFiles = maxOpenFiles();
  const limit = Math.min(wanted, Math.floor(maxFiles * SHARE_OF_FILES));
  if (limit < wanted) logger.warn({ maxFiles, limit }, 'MAX_CONNECTIONS is lowered to fit the limit of open files');
  return limit;
}

function maxOpenFiles(): number {
  if (process.platform === 'darwin')
    return (
      Number(spawnSync('/usr/sbin/sysctl', ['-n', 'kern.maxfilesperproc'], { encoding: 'utf8' }).stdout) || Infinity
    );
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'utf8') : '';
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
}
