import type { Api } from '@seatlog/kafka-protocol';
import type { Network } from '@seatlog/runtime';
import type { CoordinatorOptions } from '../coordination/coordinator-runtime.ts';
import type { PeerChannel } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { interBrokerListener } from '../config/security-protocol.ts';
import { leaderEndpoints } from '../metadata/leader-endpoints.ts';

/** Longer than the time for which the receiver waits for replication. */
const REQUEST_TIMEOUT_MS = 10_000;

export interface InterBrokerOptions extends CoordinatorOptions {
  readonly network: Network;
}

export interface BatchedApi<Item, Request, Response> {
  readonly api: Api<unknown, Response, Request, never>;
  /** Builds the request for the items, and the function that handles its response; null means that there is none. */
  prepare(items: readonly Item[]): { readonly request: Request; onResponse(response: Response | null): void };
  /** Serves a request to this broker itself. */
  serve(request: Request, respond: (response: Response) => void): void;
}

/**
 * Collects items during one turn of the event loop, and sends one request to each broker (X17, X26). Each batcher has
 * its own connections, because a request to add partitions may wait for markers.
 */
export class BrokerBatcher<Item, Request, Response> {
  readonly #options: InterBrokerOptions;
  readonly #batched: BatchedApi<Item, Request, Response>;
  readonly #channel: PeerChannel;
  readonly #listenerName: string;
  #queued = new Map<number, Item[]>();

  constructor(options: InterBrokerOptions, batched: BatchedApi<Item, Request, Response>) {
    const { name } = batched.api;
    this.#options = options;
    this.#batched = batched;
    this.#listenerName = interBrokerListener(options.config.values);
    this.#channel = peerChannel({ ...options, name, clientId: `broker-${options.metadata.nodeId}-${name}` });
  }

  /** The request fails if the broker is unknown, for example -1. */
  add(brokerId: number, item: Item): void {
    if (this.#queued.size === 0) this.#options.turns.defer(() => this.#flush());
    this.#queued.getOrInsert(brokerId, []).push(item);
  }

  close(): void {
    this.#channel.close();
  }

  #flush(): void {
    const queued = this.#queued;
    this.#queued = new Map();
    for (const [brokerId, items] of queued) this.#send(brokerId, items);
  }

  #send(id: number, items: readonly Item[]): void {
    const { image, nodeId } = this.#options.metadata;
    const { api } = this.#batched;
    const { request, onResponse } = this.#batched.prepare(items);
    const [endpoint] = leaderEndpoints(image, this.#listenerName, [id]);
    if (id === nodeId) this.#batched.serve(request, onResponse);
    else if (endpoint === undefined) onResponse(null);
    else {
      this.#channel.send(
        { ...endpoint, id },
        api,
        api.maxVersion,
        request,
        { timeoutMs: REQUEST_TIMEOUT_MS },
        (outcome) => onResponse(outcome.type === 'response' ? outcome.response : null),
      );
    }
  }
}
