/**
 * Cut and slow links between the endpoints of a network. Proxies query the state of a link and subscribe to changes.
 *
 * A link has a direction. The link from `node-1` to `node-2` carries the requests of `node-1` on connections that it
 * opened, and its responses on connections that `node-2` opened. Bytes on a cut link are queued and delivered in order
 * when it heals, as with TCP. A client can still connect over a cut link, because the proxy accepts the connection,
 * but it receives no response.
 *
 * Nodes are called `node-<id>`, and other clients by the client id of their first request. A client without a request
 * is unknown.
 */
export type NetworkEndpoint = string;

export const nodeEndpoint = (nodeId: number): NetworkEndpoint => `node-${nodeId}`;

/** In a delay, a lost response or a corrupt request, it stands for every endpoint that is not a node. */
export const ANY_CLIENT: NetworkEndpoint = '*';

const NODE_CLIENT = /^(?:broker|raft-client|controller|node)-(\d+)(?:-|$)/;

/** Nodes identify themselves by client ids in Kafka's format: `broker-2-fetcher-0`, `raft-client-2`. */
export function endpointOfClient(clientId: string): NetworkEndpoint {
  const id = NODE_CLIENT.exec(clientId)?.[1];
  return id === undefined ? clientId : nodeEndpoint(Number(id));
}

/** A response to lose: the request arrives, then the connection breaks. */
export interface LostResponse {
  readonly from: NetworkEndpoint;
  readonly to: NetworkEndpoint;
  readonly apiKey: number;
}

export class NetworkFaults {
  /** Delay of every link between two nodes, in addition to `delay`. It is not a fault, so `heal` keeps it. */
  distanceMs = 0;
  readonly #cut = new Set<string>();
  readonly #delays = new Map<string, number>();
  readonly #pendingLosses: { readonly response: LostResponse; readonly onLost: () => void }[] = [];
  /** The API key of the request to corrupt, by link. */
  readonly #pendingCorruptions = new Map<string, number>();
  readonly #listeners = new Set<() => void>();

  /** Cuts one direction. */
  cut(from: NetworkEndpoint, to: NetworkEndpoint): void {
    this.#cut.add(linkKey(from, to));
    this.#notify();
  }

  /** Cuts an endpoint off from others, in both directions or only in one. */
  isolate(
    one: NetworkEndpoint,
    others: readonly NetworkEndpoint[],
    direction: 'both' | 'outgoing' | 'incoming' = 'both',
  ): void {
    for (const other of others) {
      if (other === one) continue;
      if (direction !== 'incoming') this.#cut.add(linkKey(one, other));
      if (direction !== 'outgoing') this.#cut.add(linkKey(other, one));
    }
    this.#notify();
  }

  delay(from: NetworkEndpoint, to: NetworkEndpoint, ms: number): void {
    this.#delays.set(linkKey(from, to), ms);
    this.#notify();
  }

  /** Loses the response to the next matching request. Resolves when that has happened. */
  loseResponse(response: LostResponse): Promise<void> {
    return new Promise((resolve) => this.#pendingLosses.push({ response, onLost: resolve }));
  }

  /** Flips a bit near the end of the next matching request. */
  corruptRequest(from: NetworkEndpoint, to: NetworkEndpoint, apiKey: number): void {
    this.#pendingCorruptions.set(linkKey(from, to), apiKey);
  }

  /** Restores all links and cancels the losses and corruptions that have not happened yet. */
  heal(): void {
    this.#cut.clear();
    this.#delays.clear();
    this.#pendingLosses.length = 0;
    this.#pendingCorruptions.clear();
    this.#notify();
  }

  isCut(from: NetworkEndpoint, to: NetworkEndpoint): boolean {
    return this.#cut.has(linkKey(from, to));
  }

  delayOf(from: NetworkEndpoint, to: NetworkEndpoint): number {
    const isBetweenNodes = from !== to && NODE_CLIENT.test(from) && NODE_CLIENT.test(to);
    const delayMs = this.#delays.get(linkKey(from, to)) ?? this.#delays.get(linkKey(anyOf(from), anyOf(to))) ?? 0;
    return delayMs + (isBetweenNodes ? this.distanceMs : 0);
  }

  /**
   * For proxies: if the response to this request must be lost, returns the callback for it and removes the loss from
   * the list. Otherwise returns null.
   */
  takeLoss(from: NetworkEndpoint, to: NetworkEndpoint, apiKey: number): (() => void) | null {
    const index = this.#pendingLosses.findIndex(
      ({ response }) => response.from === from && [to, anyOf(to)].includes(response.to) && response.apiKey === apiKey,
    );
    return index < 0 ? null : (this.#pendingLosses.splice(index, 1)[0]?.onLost ?? null);
  }

  /** For proxies: returns whether this request must be corrupted, and then removes the corruption from the list. */
  takeCorruption(from: NetworkEndpoint, to: NetworkEndpoint, apiKey: number): boolean {
    return [linkKey(from, to), linkKey(anyOf(from), to)].some(
      (link) => this.#pendingCorruptions.get(link) === apiKey && this.#pendingCorruptions.delete(link),
    );
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

const anyOf = (endpoint: NetworkEndpoint): NetworkEndpoint => (NODE_CLIENT.test(endpoint) ? endpoint : ANY_CLIENT);

function linkKey(from: NetworkEndpoint, to: NetworkEndpoint): string {
  return `${from} > ${to}`;
}
