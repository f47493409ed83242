/**
 * Listens on one port with several sockets that feed one HTTP server. Node.js accepts only one connection per listening
 * socket and turn of the event loop, so a busy server with one socket would leave a burst of connections in the kernel.
 *
 * The kernel distributes connections over the sockets (SO_REUSEPORT, Linux only); other systems use one socket.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { FastifyInstance } from 'fastify';

export const LISTENING_SOCKET_COUNT = 16;
/** The kernel drops a connection above this limit, and its client tries again only after a second. */
const LISTEN_BACKLOG = 4096;

export interface ListenAddress {
  readonly port: number;
  readonly host: string;
}

export class ListeningSockets {
  /** Sockets in addition to the one of Fastify. */
  readonly #extraServers: Server[] = [];

  /**
   * Returns the URL. Rejects if another process uses the port, even if that process also sets SO_REUSEPORT. `onListening` is
   * called for each socket before it accepts a connection.
   */
  async listen(
    fastify: Pick<FastifyInstance, 'listen' | 'server'>,
    address: ListenAddress,
    onListening: (server: Server) => void = () => {},
  ): Promise<string> {
    const reusePort = process.platform === 'linux';
    if (reusePort) await assertPortIsFree(address);
    const options = { ...address, reusePort, backlog: LISTEN_BACKLOG };
    fastify.server.once('listening', () => onListening(fastify.server));
    const url = await fastify.listen(options);
    if (!reusePort) return url;
    const { port } = fastify.server.address() as AddressInfo;
    await this.share(fastify, { ...address, port }, onListening, LISTENING_SOCKET_COUNT - 1);
    return url;
  }

  /** Adds sockets on a port that others may listen on too, also in other processes. */
  async share(
    fastify: Pick<FastifyInstance, 'server'>,
    address: ListenAddress,
    onListening: (server: Server) => void,
    count = LISTENING_SOCKET_COUNT,
  ): Promise<void> {
    for (let added = 0; added < count; added += 1) {
      // The same options as Node's HTTP server uses.
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket: Socket) =>
        fastify.server.emit('connection', socket),
      );
      server.listen({ ...address, reusePort: true, backlog: LISTEN_BACKLOG });
      await once(server, 'listening');
      onListening(server);
      this.#extraServers.push(server);
    }
  }

  /** Closes all sockets but the one of Fastify, and resolves when their connections have ended. */
  async close(): Promise<void> {
    await Promise.all(this.#extraServers.map((server) => server[Symbol.asyncDispose]()));
  }
}

/** Rejects with EADDRINUSE if another process listens on the port, because this socket does not set SO_REUSEPORT. */
async function assertPortIsFree({ port, host }: ListenAddress): Promise<void> {
  if (port === 0) return;
  const probe = createServer().listen({ port, host });
  await once(probe, 'listening');
  await probe[Symbol.asyncDispose]();
}
