/**
 * A TCP relay that can make a server disappear like a crashed machine. Existing connections receive neither data nor
 * an end of the stream, while new connections reach the server as after a failover.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

export class SilentRelay implements AsyncDisposable {
  /** Where new connections go. Open ones stay with their server, as when a DNS name moves. */
  targetPort: number;
  readonly #server = createServer((client) => this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #forwarding = new Set<Socket>();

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
        // Silenced connections stay silent until both sides are closed.
        if (this.#forwarding.delete(socket)) other.destroy();
      });
      socket.pipe(other);
    }
  }
}
