import type { BrokerPorts } from '../broker-ports.ts';
import { parseEndpoint } from '../config/listener.ts';
import type { PeerChannel } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { type ServerLimits, SocketServer } from '../network/socket-server.ts';
import type { BrokerServices } from '../requests/services.ts';
import { ClassicRequests } from './classic-requests.ts';

/** In addition to the connections of the Kafka listeners. */
const MAX_CONNECTIONS = 128;

/**
 * The port for the classic protocol (K20). It is separate from the Kafka listeners, so Metadata never contains it.
 *
 * A second port that shows how little protocol a broker needs: five requests, on the same logs and groups as the Kafka
 * port. `seatlog.classic.listener=127.0.0.1:9090` enables it. Its partitioner differs from that of Kafka's clients, so
 * do not write the same keys through both ports.
 */
export class ClassicListener {
  readonly #services: BrokerServices;
  readonly #peers: PeerChannel;
  readonly #server: SocketServer;

  constructor(services: BrokerServices, ports: BrokerPorts, limits: ServerLimits) {
    const { config, log } = services;
    const key = 'seatlog.classic.listener';
    this.#services = services;
    this.#peers = peerChannel({ ...ports, log, name: 'classic', clientId: 'classic-listener' });
    this.#server = new SocketServer({
      ...ports,
      log,
      listeners: [{ name: 'CLASSIC', ...parseEndpoint(key, config.values[key]) }],
      limits: { ...limits, maxConnections: Math.min(limits.maxConnections, MAX_CONNECTIONS) },
      processor: new ClassicRequests(services, this.#peers),
    });
  }

  /** Binds the port. Connections wait until `serve`. */
  async listen(): Promise<void> {
    for (const { host, port } of await this.#server.listen())
      this.#services.log.info('Classic listener started', { host, port });
  }

  serve(): void {
    this.#server.serve();
  }

  /** Lets the requests in flight complete, and closes. */
  async drain(timeoutMs: number): Promise<void> {
    this.#server.stopAccepting();
    await new Promise<void>((resolve) => this.#server.drain(timeoutMs, resolve));
    this.close();
  }

  close(): void {
    this.#server.stopAccepting();
    this.#server.closeAll();
    this.#peers.close();
  }
}
