/**
 * A TCP relay that can make a server disappear like a crashed machine. Existing connections receive neither data nor
 * an end of the stream, while new connections reach the server as after a failover. It can also fail all
 * connections for a while, including new ones.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

/**
 * - `refused`: each connection is reset.
 * - `frozen`: all bytes are held, and are passed on afterwards.
 * - `silent`: the connections of that time never carry anything again, and only their server sees them end.
 */
export type RelayFault = 'refused' | 'frozen' | 'silent';

export class SilentRelay implements AsyncDisposable {
  /** Where new connections go. Open ones stay with their server, as when a DNS name moves. */
  targetPort: number;
  readonly #server = createServer((client) => this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #forwarding = new Set<Socket>();
  /** The server's socket, by that of its client. */
  readonly #targets = new Map<Socket, Socket>();
  #fault: RelayFault | null = null;

  private constructor(targetPort: number) {
    this.targetPort = targetPort;
  }

  static async listen(targetPort: number): Promise<SilentRelay> {
    const relay = new SilentRelay(targetPort);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === 'string') throw new Error('the relay is closed');
    return address.port;
  }

  /** Stops forwarding on the existing connections without closing them. */
  silence(): void {
    for (const socket of this.#forwarding) {
      socket.unpipe();
      socket.pause();
    }
    this.#forwarding.clear();
  }

  /** Applies to the existing connections, and to all that are opened before `recover`. */
  fail(fault: RelayFault): void {
    this.#fault = fault;
    for (const [client, target] of this.#targets) this.#harm(client, target);
  }

  recover(): void {
    if (this.#fault === 'frozen') for (const socket of this.#forwarding) socket.uncork();
    this.#fault = null;
  }

  /** Closes the existing connections. */
  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.disconnect();
    await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #accept(client: Socket): void {
    const target = connect(this.targetPort, '127.0.0.1');
    for (const [socket, other] of [
      [client, target],
      [target, client],
    ] as const) {
      this.#sockets.add(socket);
      this.#forwarding.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        this.#sockets.delete(socket);
        this.#targets.delete(client);
        // Silenced connections stay silent until both sides are closed.
        if (this.#forwarding.delete(socket)) other.destroy();
      });
      socket.pipe(other);
    }
    this.#targets.set(client, target);
    this.#harm(client, target);
  }

  #harm(client: Socket, target: Socket): void {
    if (this.#fault === 'refused') client.resetAndDestroy();
    if (this.#fault === 'frozen') for (const socket of [client, target]) socket.cork();
    if (this.#fault !== 'silent') return;
    for (const socket of [client, target]) this.#forwarding.delete(socket.unpipe());
    target.destroy();
  }
}
