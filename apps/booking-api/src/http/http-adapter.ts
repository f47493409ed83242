/** The HTTP server of the booking API, with its limits and its shutdown. */
import { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { callbackify } from 'node:util';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { MAX_TOKEN_LENGTH } from '@seatlog/booking';
import { systemClock, systemTurns } from '@seatlog/runtime';
import { type ListenAddress, ListeningSockets } from '@seatlog/service';
import type { Shutdown } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { AcceptQueues, TICK_MS } from './accept-queues.ts';
import { acceptBareConnections, type BareConnection } from './bare-connection.ts';
import { Connections } from './connections.ts';
import { rejectConnection, rejectMethod, rejectUrl } from './rejected-requests.ts';

/** The largest order takes less than 3 KiB. */
const MAX_BODY_BYTES = 8 * 1024;
/** How long a request may take to arrive, from its first byte to its last. */
const REQUEST_TIMEOUT_MS = 10_000;
/** How often Node.js looks for requests that have exceeded the timeout. */
const TIMEOUT_CHECK_INTERVAL_MS = 1000;
const KEEP_ALIVE_MS = 65_000;
const CLOSE_TIMEOUT_MS = 6000;
/** At shutdown, a client has this long to finish sending its request. */
const SEND_GRACE_MS = 1000;
/** At shutdown, idle connections stay open until no request has arrived for this long, or until the grace has ended. */
const QUIET_MS = 500;
const CLOSE_POLL_MS = 20;

export class HttpAdapter extends FastifyAdapter {
  readonly connections = new Connections();
  readonly acceptQueues = new AcceptQueues(systemClock, systemTurns);
  /** Gets each new connection, and must serve or close it. */
  onConnection = (connection: BareConnection): void => void connection.serve();
  /** Gets each request before all other hooks, and must let it proceed or respond to it. */
  admit = (_request: FastifyRequest, _reply: FastifyReply, proceed: () => void): void => proceed();
  readonly #shutdown: Shutdown;
  /** Methods of each route, by its path. */
  readonly #methods = new Map<string, readonly string[]>();
  readonly #sockets = new ListeningSockets();
  #ticker: NodeJS.Timeout | undefined;

  constructor(shutdown: Shutdown, requestTimeoutMs = REQUEST_TIMEOUT_MS) {
    super({
      logger: false,
      bodyLimit: MAX_BODY_BYTES,
      requestTimeout: requestTimeoutMs,
      http: {
        // Node.js swaps the two timeouts if this one is longer, and its default of 60 s would then apply to the whole request.
        headersTimeout: requestTimeoutMs,
        connectionsCheckingInterval: TIMEOUT_CHECK_INTERVAL_MS,
      },
      keepAliveTimeout: KEEP_ALIVE_MS,
      // Closes connections whose client does not read its response. Handling a request takes far less.
      connectionTimeout: KEEP_ALIVE_MS,
      routerOptions: { maxParamLength: MAX_TOKEN_LENGTH },
      // During shutdown, requests on open connections get our own problem response instead of Fastify's.
      return503OnClosing: false,
      forceCloseConnections: 'idle',
      frameworkErrors: rejectUrl,
      clientErrorHandler: rejectConnection,
    });
    this.#shutdown = shutdown;
    this.getInstance().addHook('onRequest', (request, reply, done) => this.admit(request, reply, done));
    this.getInstance().addHook('onRoute', (route) => {
      const { url, method, config } = route;
      if (config?.rawBodyLimit !== undefined) route.bodyLimit = config.rawBodyLimit;
      const methods = this.#methods.get(url) ?? [];
      this.#methods.set(url, methods.concat(method));
    });
  }

  /** Nest calls this when all routes exist. */
  override setNotFoundHandler(
    ...args: Parameters<FastifyAdapter['setNotFoundHandler']>
  ): ReturnType<FastifyAdapter['setNotFoundHandler']> {
    const server = this.getInstance();
    for (const [url, allowed] of [...this.#methods]) {
      const method = server.supportedMethods.filter((each) => !allowed.includes(each));
      server.route({
        method,
        url,
        config: { lane: 'express' },
        handler: (_request, reply) => rejectMethod(reply, allowed),
      });
    }
    return super.setNotFoundHandler(...args);
  }

  /** Nest passes the port, the host and a callback. */
  override listen(port: string | number, ...rest: unknown[]): void {
    const [host, callback] = rest as [string, (error: Error | null) => void];
    callbackify(() => this.#listen({ port: Number(port), host }))(callback);
  }

  /** Also listens on a port that other processes listen on. */
  share(address: ListenAddress): Promise<void> {
    return this.#sockets.share(this.getInstance(), address, (server) => acceptBareConnections(server, this));
  }

  /** Stops accepting connections, and resolves when all requests in flight have been served. */
  override close(): Promise<void> {
    clearInterval(this.#ticker);
    // A closing server does not check its request timeout, so it would wait for every client that stops sending.
    const timer = setTimeout(() => this.connections.closeIdle(), SEND_GRACE_MS);
    return this.#shutdown.step('HTTP', CLOSE_TIMEOUT_MS, () => this.#drain()).finally(() => clearTimeout(timer));
  }

  /**
   * A proxy may be sending an order on a connection that looks idle. If that connection were closed, the proxy could not
   * know whether the order has arrived, and would not repeat it. So each connection can end with a response instead.
   */
  async #drain(): Promise<void> {
    const { connections } = this;
    // The HTTP server does not wait for these, because it does not know them.
    while (connections.bareCount > 0) await sleep(CLOSE_POLL_MS);
    const closed = this.#sockets.close();
    // The method of the HTTP server would also close its idle connections.
    Server.prototype.close.call(this.getInstance().server);
    while (connections.count > 0 && performance.now() - connections.usedAt < QUIET_MS) await sleep(CLOSE_POLL_MS);
    await Promise.all([closed, super.close()]);
  }

  async #listen(address: ListenAddress): Promise<void> {
    await this.#sockets.listen(this.getInstance(), address, (server) => acceptBareConnections(server, this));
    this.#ticker = setInterval(() => this.acceptQueues.tick(), TICK_MS).unref();
  }
}
