import { callbackify } from 'node:util';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { ListeningSockets } from '@seatlog/service';

/** Closes connections whose client has stopped reading. The others get a heartbeat every 10 s. */
const CONNECTION_TIMEOUT_MS = 60_000;

/** The HTTP server of the seat maps. It listens with several sockets, because every shopper brings new connections. */
export class HttpAdapter extends FastifyAdapter {
  readonly #sockets = new ListeningSockets();

  constructor() {
    super({ logger: false, connectionTimeout: CONNECTION_TIMEOUT_MS, forceCloseConnections: true });
  }

  /** Nest passes the port, the host and a callback. */
  override listen(port: string | number, ...rest: unknown[]): void {
    const [host, callback] = rest as [string, (error: Error | null) => void];
    callbackify(() => this.#sockets.listen(this.getInstance(), { port: Number(port), host }))(callback);
  }

  override async close(): Promise<void> {
    await Promise.all([this.#sockets.close(), super.close()]);
  }
}
