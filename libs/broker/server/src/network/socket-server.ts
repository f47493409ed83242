/**
 * Accepts the connections of all listeners of a node, enforces limits and idle timeouts, and drains connections on
 * shutdown.
 */
import type { Cancel, Clock, IncomingStream, Network, StreamListener, Timers, TlsSettings } from '@seatlog/runtime';
import type { Listener } from '../config/listener.ts';
import type { Logger } from '../logger.ts';
import { Connection, type ConnectionLimits, type ConnectionOwner, type RequestProcessor } from './connection.ts';
import type { Authenticator } from './exchange.ts';
import { FramePool } from './frame-pool.ts';
import { RateLimitedLog } from './rate-limited-log.ts';

export interface ServerLimits extends ConnectionLimits {
  readonly maxConnections: number;
  /** Returns how many connections the limit of open files allows. Default: any number. */
  readonly maxConnectionsByFiles?: () => number;
  readonly maxConnectionsPerHost: number;
  readonly backlog: number;
}

export interface ServerListener extends Listener {
  readonly tls?: TlsSettings | undefined;
  readonly createAuthenticator?: () => Authenticator;
}

export interface SocketServerOptions {
  readonly listeners: readonly ServerListener[];
  readonly limits: ServerLimits;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly processor: RequestProcessor;
  readonly network: Network;
}

export interface BoundListener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** Size of the shared receive buffer in bytes. The kernel buffers at most a few times this much per socket. */
const RECEIVE_BYTES = 65_536;
const MAX_SWEEP_INTERVAL_MS = 1000;
/** When files are lacking, connections that have been idle this long make room for this many new ones (F10). */
const MIN_IDLE_MS_OF_EVICTED = 5000;
const PLACES_PER_EVICTION = 8;

export class SocketServer implements ConnectionOwner {
  readonly #options: SocketServerOptions;
  readonly #servers: StreamListener[] = [];
  readonly #connections = new Set<Connection>();
  readonly #perHost = new Map<string, number>();
  readonly #warnings: RateLimitedLog;
  #cancelSweep: Cancel | null = null;
  #unsentBytes = 0;
  /** Whether a connection has been refused for lack of files since the last sweep. */
  #lacksFiles = false;
  /** Connections that were accepted before the broker can serve them; null after `serve`. */
  #waiting: { readonly listener: ServerListener; readonly accepted: IncomingStream }[] | null = [];
  #onDrained: (() => void) | null = null;

  readonly clock: Clock;
  readonly limits: ServerLimits;
  readonly processor: RequestProcessor;
  readonly memory = new FramePool();
  readonly sharedReceiveMemory: Uint8Array = Buffer.allocUnsafeSlow(RECEIVE_BYTES);

  constructor(options: SocketServerOptions) {
    this.#options = options;
    this.clock = options.clock;
    this.limits = options.limits;
    this.processor = options.processor;
    this.#warnings = new RateLimitedLog(options.clock, options.log);
  }

  /** Unsent response bytes of all connections. */
  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /**
   * Binds all listeners. Connections wait until `serve`. If one listener cannot be bound, the promise rejects and none
   * stays bound.
   */
  async listen(): Promise<readonly BoundListener[]> {
    try {
      const bound: BoundListener[] = [];
      for (const listener of this.#options.listeners) bound.push(await this.#bind(listener));
      this.#scheduleSweep();
      return bound;
    } catch (error) {
      this.stopAccepting();
      throw error;
    }
  }

  /** Starts to read from connections, including those that are already waiting. */
  serve(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = null;
    for (const { listener, accepted } of waiting) this.#open(listener, accepted);
  }

  stopAccepting(): void {
    for (const { accepted } of this.#waiting?.splice(0) ?? []) accepted.destroy();
    for (const server of this.#servers.splice(0)) server.close();
    this.#cancelSweep?.();
    this.#cancelSweep = null;
  }

  /**
   * Lets in-flight requests complete. Calls `done` when all connections are closed; those that are still open after
   * `timeoutMs` are closed then.
   */
  drain(timeoutMs: number, done: () => void): void {
    const cancel = this.#options.timers.schedule(timeoutMs, () => this.closeAll());
    this.#onDrained = () => {
      this.#onDrained = null;
      cancel();
      done();
    };
    // Connections remove themselves from the set while it is iterated, which is safe.
    for (const connection of this.#connections) connection.drain();
    if (this.#connections.size === 0) this.#onDrained?.();
  }

  closeAll(): void {
    for (const connection of this.#connections) connection.close();
  }

  onViolation(connection: Connection, reason: string): void {
    this.#warnings.warn('Closing connection', {
      client: connection.clientHost,
      listener: connection.listenerName,
      reason,
    });
  }

  onUnsentBytesChanged(bytes: number): void {
    this.#unsentBytes += bytes;
  }

  closed(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    const remaining = (this.#perHost.get(connection.clientHost) ?? 1) - 1;
    if (remaining === 0) this.#perHost.delete(connection.clientHost);
    else this.#perHost.set(connection.clientHost, remaining);
    if (this.#connections.size === 0) this.#onDrained?.();
  }

  async #bind(listener: ServerListener): Promise<BoundListener> {
    const server = await this.#options.network.listen(
      { host: listener.host, port: listener.port, backlog: this.limits.backlog, tls: listener.tls },
      {
        accepted: (stream) => this.#accept(listener, stream),
        failed: (error) => this.#warnings.warn('Listener error', { listener: listener.name, reason: error.message }),
      },
    );
    this.#servers.push(server);
    return { name: listener.name, host: server.host, port: server.port };
  }

  #accept(listener: ServerListener, accepted: IncomingStream): void {
    if (this.#waiting === null) {
      this.#open(listener, accepted);
    } else if (this.#waiting.length < Math.min(this.limits.maxConnections, this.#maxConnectionsByFiles)) {
      this.#waiting.push({ listener, accepted });
    } else {
      accepted.destroy();
    }
  }

  #open(listener: ServerListener, accepted: IncomingStream): void {
    if (accepted.isDestroyed) return;
    const host = accepted.remoteAddress;
    const reason = this.#refusalReason(host);
    if (reason !== null) {
      this.#warnings.warn('Refusing connection', { client: host, reason: reason });
      accepted.destroy();
      return;
    }
    const connection = new Connection(this, listener.name, host, listener.createAuthenticator?.());
    this.#connections.add(connection);
    this.#perHost.set(host, (this.#perHost.get(host) ?? 0) + 1);
    connection.open(accepted.open(connection));
  }

  #refusalReason(host: string): string | null {
    const { maxConnections, maxConnectionsPerHost } = this.limits;
    if (this.#connections.size >= maxConnections) {
      return `${maxConnections} connections are already open (max.connections)`;
    }
    if (this.#connections.size >= this.#maxConnectionsByFiles) {
      this.#lacksFiles = true;
      return `${this.#connections.size} connections are already open, and the limit of open files allows no more`;
    }
    if ((this.#perHost.get(host) ?? 0) >= maxConnectionsPerHost) {
      return `${maxConnectionsPerHost} connections from this address are already open (max.connections.per.ip)`;
    }
    return null;
  }

  get #maxConnectionsByFiles(): number {
    return this.limits.maxConnectionsByFiles?.() ?? Number.POSITIVE_INFINITY;
  }

  /** Clients connect again when they need to, so idle ones must not keep an operator out. */
  #evictIdleConnections(now: number): void {
    this.#lacksFiles = false;
    const count = this.#connections.size - this.#maxConnectionsByFiles + PLACES_PER_EVICTION;
    const idle = [...this.#connections].filter((connection) => connection.idleMs(now) >= MIN_IDLE_MS_OF_EVICTED);
    idle.sort((one, other) => other.idleMs(now) - one.idleMs(now));
    for (const connection of idle.slice(0, Math.max(0, count))) connection.close();
  }

  #scheduleSweep(): void {
    const { maxIdleMs, frameTimeoutMs } = this.limits;
    const interval = Math.max(1, Math.min(MAX_SWEEP_INTERVAL_MS, maxIdleMs / 2, frameTimeoutMs / 2));
    this.#cancelSweep = this.#options.timers.schedule(interval, () => {
      const now = this.clock.monotonic();
      for (const connection of this.#connections) connection.sweep(now);
      if (this.#lacksFiles) this.#evictIdleConnections(now);
      this.#scheduleSweep();
    });
  }
}
