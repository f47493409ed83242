/**
 * Follows the failover after a broker has closed a connection. A cluster replaces a crashed broker within a fraction of
 * a second, so the first refresh still names it, and a growing backoff would miss the moment. For a short time, the
 * client therefore refreshes its metadata again and again, from another broker.
 *
 * The address of a removed container is silent. When the cluster no longer lists the broker, the attempts to connect to
 * it are given up.
 */
import { brokerReplaced } from '../network/connection-errors.ts';
import type { Ports } from '../ports.ts';
import type { BrokerAddress } from './broker-addresses.ts';
import type { WatchedCluster } from './silence-watch.ts';

/** After this time, the cluster is probably waiting for the broker's session to expire. */
const FAILOVER_MS = 2000;

export class FailoverWatch {
  readonly #cluster: WatchedCluster;
  readonly #clock: Ports['clock'];
  /** The brokers that may have crashed, with the time until which they are watched. */
  readonly #lost = new Map<number, { readonly address: BrokerAddress; readonly untilMs: number }>();
  #failoverEndsAt = -Infinity;

  constructor(cluster: WatchedCluster, clock: Ports['clock']) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Lasts beyond the change of the metadata, because a new leader or coordinator needs a moment too. */
  get isFailingOver(): boolean {
    return this.#clock.monotonic() < this.#failoverEndsAt;
  }

  /** Whether a request that any broker can handle should avoid this address. */
  isSuspect(address: BrokerAddress | null): boolean {
    return address !== null && this.#lost.values().some((lost) => isSame(lost.address, address));
  }

  /** Call it when the other side has closed a working connection. */
  onLost(address: BrokerAddress): void {
    const { brokers } = this.#cluster.metadata;
    const broker = brokers.values().find((candidate) => isSame(candidate, address));
    if (broker === undefined || brokers.size < 2 || this.#lost.has(broker.id)) return;
    this.#failoverEndsAt = this.#clock.monotonic() + FAILOVER_MS;
    this.#lost.set(broker.id, { address: broker, untilMs: this.#failoverEndsAt });
    this.#cluster.requestRefresh();
  }

  /** Call it after each successful refresh. */
  onMetadata(): void {
    for (const [id, { address, untilMs }] of this.#lost) {
      const connections = this.#cluster.connections().filter((connection) => isSame(connection, address));
      if (connections.some(({ isReady }) => isReady) || this.#clock.monotonic() >= untilMs) this.#lost.delete(id);
      else if (this.#cluster.metadata.brokers.has(id)) this.#cluster.requestRefresh();
      else {
        this.#lost.delete(id);
        for (const connection of connections) connection.close(brokerReplaced(connection));
      }
    }
  }
}

function isSame(one: BrokerAddress, other: BrokerAddress): boolean {
  return one.host === other.host && one.port === other.port;
}
