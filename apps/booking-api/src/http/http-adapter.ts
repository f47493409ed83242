/**
 * Listens on one port with several sockets that feed one HTTP server. Node.js accepts only one connection per listening
 * socket and turn of the event loop, and each buyer of a crowd brings a connection.
 *
 * The kernel distributes connections over the sockets (SO_REUSEPORT, Linux only); other systems use one socket.
 * `listen` fails if another process uses the port, even if that process also sets SO_REUSEPORT.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { callbackify } from 'node:util';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { MAX_TOKEN_LENGTH } from '@seatlog/booking';
import { systemClock, systemTurns } from '@seatlog/runtime';
import type { Shutdown } from '@seatlog/service/nest';
import { AcceptQueues, TICK_MS } from './accept-queues.ts';
import { Connections } from './connections.ts';
import { rejectConnection, rejectMethod, rejectUrl } from './rejected-requests.ts';

export const LISTENING_SOCKET_COUNT = 16;
/** The kernel drops a connection above this limit, and its client tries again only after a second. */
const LISTEN_BACKLOG = 4096;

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

interface ListenAddress {
  readonly port: number;
  readonly host: string;
}

export class HttpAdapter extends FastifyAdapter {
  readonly connections = new Connections();
  readonly acceptQueues = new AcceptQueues(systemClock, systemTurns);
  readonly #shutdown: Shutdown;
  /** Methods of each route, by its path. */
  readonly #methods = new Map<string, readonly string[]>();
  /** Sockets in addition to the one of Fastify. */
  readonly #extraServers: Server[] = [];
  /** The socket whose connection is being passed to the HTTP server, or null for the one of Fastify. */
  #acceptingServer: Server | null = null;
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
    const { server } = this.getInstance();
    server.on('connection', (socket: Socket) =>
      this.connections.add(socket, this.acceptQueues.accept(this.#acceptingServer ?? server)),
    );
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
      server.route({ method, url, handler: (_request, reply) => rejectMethod(reply, allowed) });
    }
    return super.setNotFoundHandler(...args);
  }

  /** Nest passes the port, the host and a callback. */
  override listen(port: string | number, ...rest: unknown[]): void {
    const [host, callback] = rest as [string, (error: Error | null) => void];
    callbackify(() => this.#listen({ port: Number(port), host }))(callback);
  }

  /** Stops accepting connections, and resolves when all requests in flight have been served. */
  override close(): Promise<void> {
    const closeAll = () => Promise.all([...this.#extraServers.map(closeServer), super.close()]);
    clearInterval(this.#ticker);
    // A closing server does not check its request timeout, so it would wait for every client that stops sending.
    const timer = setTimeout(() => this.connections.closeIdle(), SEND_GRACE_MS);
    return this.#shutdown.step('HTTP', CLOSE_TIMEOUT_MS, closeAll).finally(() => clearTimeout(timer));
  }

  async #listen(address: ListenAddress): Promise<void> {
    const reusePort = process.platform === 'linux';
    if (reusePort) await assertPortIsFree(address);
    const options = { ...address, reusePort, backlog: LISTEN_BACKLOG };
    await this.getInstance().listen(options);
    this.#ticker = setInterval(() => this.acceptQueues.tick(), TICK_MS).unref();
    if (!reusePort) return;
    const http = this.getHttpServer();
    const { port } = http.address() as AddressInfo;
    while (this.#extraServers.length + 1 < LISTENING_SOCKET_COUNT) {
      // The same options as Node's HTTP server uses.
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        this.#acceptingServer = server;
        http.emit('connection', socket);
        this.#acceptingServer = null;
      });
      server.listen({ ...options, port });
      await once(server, 'listening');
      this.#extraServers.push(server);
    }
  }
}

/** Rejects with EADDRINUSE if another process listens on the port, because this socket does not set SO_REUSEPORT. */
async function assertPortIsFree({ port, host }: ListenAddress): Promise<void> {
  if (port === 0) return;
  const probe = createServer().listen({ port, host });
  await once(probe, 'listening');
  await closeServer(probe);
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}
