/**
 * Ends the wait for a broker that has gone silent. A machine that loses power closes no connection, so its requests
 * would stay in flight until their timeouts, long after other brokers have taken over.
 *
 * A silent broker looks like a slow one, so the client does not decide by time alone. While a response is overdue, it
 * requests the metadata from another broker. If the cluster no longer lists the broker, the client closes its connections.
 * Producers, consumers and admins then retry as they do after a crash.
 */
import type { BrokerConnection } from '../network/broker-connection.ts';
import { brokerReplaced } from '../network/connection-errors.ts';
import type { Cancel, Ports } from '../ports.ts';
import type { BrokerAddress } from './broker-addresses.ts';
import type { MetadataCache } from './metadata-cache.ts';

/** The pause between two refreshes is a share of the wait, because a JoinGroup may be delayed for minutes. */
const PAUSE = { minMs: 200, maxMs: 5000, shareOfWait: 0.1 };
/** How long a broker is avoided after a response was overdue. It covers the time between a timeout and the retry. */
const SUSPICION_MS = 10_000;

export interface WatchedCluster {
  readonly metadata: MetadataCache;
  readonly bootstrapCount: number;
  /** Includes those that are still connecting. */
  connections(): readonly BrokerConnection[];
  isRefreshing(): boolean;
  requestRefresh(): void;
}

export class SilenceWatch {
  readonly #cluster: WatchedCluster;
  readonly #ports: Ports;
  /** The end of each suspicion, by address. */
  readonly #suspects = new Map<string, number>();
  /** The most that the metadata has listed. Bootstrap addresses do not count, because several can name one broker. */
  #maxBrokers = 0;
  #checkAt = Infinity;
  #nextRefreshAt = -Infinity;
  #cancelCheck: Cancel | null = null;

  constructor(cluster: WatchedCluster, ports: Ports) {
    this.#cluster = cluster;
    this.#ports = ports;
  }

  /** Checks the connections at this time. One timer serves all of them. A single broker needs none: it has no successor. */
  expect(overdueAt: number): void {
    const checkAt = Math.max(overdueAt, this.#nextRefreshAt);
    if (checkAt >= this.#checkAt || Math.max(this.#maxBrokers, this.#cluster.bootstrapCount) < 2) return;
    const { clock, timers } = this.#ports;
    this.#cancelCheck?.();
    this.#checkAt = checkAt;
    this.#cancelCheck = timers.schedule(checkAt - clock.monotonic(), () => this.#check());
  }

  /** Whether a request that any broker can handle should avoid this address. */
  isSuspect(address: BrokerAddress | null): boolean {
    if (this.#suspects.size === 0 || address === null) return false;
    const now = this.#ports.clock.monotonic();
    for (const [key, endsAt] of this.#suspects) if (endsAt <= now) this.#suspects.delete(key);
    // A bootstrap address can be another name of the silent broker.
    const mayBeAlias = this.#cluster.metadata.brokers.size > 0 && !this.isListed(address);
    return this.#suspects.has(keyOf(address)) || (mayBeAlias && this.#suspects.size > 0);
  }

  isListed(address: BrokerAddress | null): boolean {
    return (
      address !== null && this.#cluster.metadata.brokers.values().some((broker) => keyOf(broker) === keyOf(address))
    );
  }

  /** Whether any connection to this address waits for an overdue response. */
  isOverdue(address: BrokerAddress | null): boolean {
    if (this.#suspects.size === 0 || address === null) return false;
    const now = this.#ports.clock.monotonic();
    return this.#cluster.connections().some((each) => each.overdueAt <= now && keyOf(each) === keyOf(address));
  }

  /** Call it after each successful refresh. */
  onMetadata(): void {
    const { size } = this.#cluster.metadata.brokers;
    this.#maxBrokers = Math.max(this.#maxBrokers, size);
    const now = this.#ports.clock.monotonic();
    const connections = this.#cluster.connections();
    const overdue = connections.filter(({ overdueAt }) => overdueAt <= now);
    // While no broker is missing, an address that is not listed is another name of a live one.
    const lost = size < this.#maxBrokers ? overdue.filter((each) => !this.isListed(each)).map(keyOf) : [];
    for (const connection of connections) {
      const isReplaced = lost.includes(keyOf(connection)) || (overdue.includes(connection) && connection.isMisdirected);
      if (isReplaced) connection.close(brokerReplaced(connection));
      else this.expect(connection.overdueAt);
    }
  }

  /**
   * Closes the connections to the same broker that were idle while a request waited in vain. They are probably silent
   * too, and each would cost its next request another timeout.
   */
  onTimeout(address: BrokerAddress, waitedMs: number): void {
    for (const connection of this.#cluster.connections()) {
      const isIdle = connection.isReady && connection.idleMs >= waitedMs && connection.pendingBytes === 0;
      if (isIdle && keyOf(connection) === keyOf(address)) connection.close();
    }
  }

  close(): void {
    this.#cancelCheck?.();
    this.#checkAt = -Infinity;
  }

  #check(): void {
    this.#checkAt = Infinity;
    const now = this.#ports.clock.monotonic();
    let earliest = Infinity;
    let shortestWaitMs = Infinity;
    let needsRefresh = false;
    for (const connection of this.#cluster.connections()) {
      const { overdueAt } = connection;
      earliest = Math.min(earliest, overdueAt);
      if (overdueAt > now) continue;
      shortestWaitMs = Math.min(shortestWaitMs, now - overdueAt);
      this.#suspects.set(keyOf(connection), now + SUSPICION_MS);
      // On a slow link, the refresh itself is overdue, and each one would cause the next.
      needsRefresh ||= !connection.awaitsOnlyRefresh;
    }
    if (earliest <= now) {
      this.#nextRefreshAt = now + Math.min(Math.max(shortestWaitMs * PAUSE.shareOfWait, PAUSE.minMs), PAUSE.maxMs);
      if (needsRefresh && !this.#cluster.isRefreshing()) this.#cluster.requestRefresh();
    }
    this.expect(earliest);
  }
}

function keyOf({ host, port }: BrokerAddress): string {
  return `${host}:${port}`;
}
