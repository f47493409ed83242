/**
 * Executes the effects of this broker's `ReplicaFetcherManager`. Each fetcher has its own connection to its leader, for one
 * Fetch at a time and for the ListOffsets requests of its partitions.
 */
import { apis, ErrorCode, type RequestInput, type ResponseOf } from '@seatlog/kafka-protocol';
import {
  type FetcherEffect,
  type FetcherIdentity,
  fetcherIdOf,
  fetcherName,
  type FetcherManagerEvent,
  type FetchSettings,
  type FollowerEffect,
  type PartitionFollower,
  type ReplicaFetcher,
  ReplicaFetcherManager,
} from '@seatlog/replication';
import type { Cancel, Clock, Network, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { Peer, PeerChannel } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';
import type { EffectQueue } from './effect-queue.ts';
import type { ImageClusterView } from './image-cluster-view.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from './offset-by-time.ts';

const FETCH_VERSION = 17;
const LIST_OFFSETS_VERSION = 7;

export interface FollowingPartition {
  executeFollowerEffect(effect: FollowerEffect): void;
}

export interface FetcherConnectionsOptions {
  readonly nodeId: number;
  readonly cluster: ImageClusterView;
  readonly effectQueue: EffectQueue;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  /** Name of the listener for connections between brokers. */
  readonly listenerName: string;
  readonly numReplicaFetchers: number;
  readonly settings: FetchSettings;
  /** Value of `replica.socket.timeout.ms`. */
  readonly socketTimeoutMs: number;
}

/** Start and end offset of the leader's log; null if the requests failed. */
export type LeaderOffsets = { readonly logStartOffset: number; readonly logEndOffset: number } | null;

export class FetcherConnections {
  readonly #options: FetcherConnectionsOptions;
  readonly #fetchers: ReplicaFetcherManager;
  readonly #partitions = new WeakMap<PartitionFollower, FollowingPartition>();
  /** Connections by the name of the fetcher. */
  readonly #channels = new Map<string, PeerChannel>();
  readonly #timers = new Map<string, Cancel>();
  #isStopped = false;

  constructor(options: FetcherConnectionsOptions) {
    this.#options = options;
    const { nodeId, cluster, numReplicaFetchers, settings } = options;
    this.#fetchers = new ReplicaFetcherManager({ brokerId: nodeId, cluster, numReplicaFetchers, settings });
  }

  get fetchers(): Iterable<ReplicaFetcher> {
    return this.#fetchers.fetchers;
  }

  get maxLag(): number {
    return this.#fetchers.maxLag;
  }

  /** Passes a follower's `follow`, `unfollow` or `fetch-state-changed` effect to the fetchers. */
  updateFollower(
    type: 'follow' | 'unfollow' | 'fetch-state-changed',
    follower: PartitionFollower,
    partition: FollowingPartition,
  ): void {
    this.#partitions.set(follower, partition);
    this.#step({ type, follower });
  }

  /**
   * Requests the start and end offset of the leader's log, as a replica. `done` is called exactly once, never
   * synchronously.
   */
  fetchLeaderOffsets(
    { identity, leaderEpoch }: PartitionFollower,
    leaderId: number,
    done: (offsets: LeaderOffsets) => void,
  ): void {
    const { numReplicaFetchers, timers } = this.#options;
    const peer = this.#peer(leaderId);
    if (peer === null) {
      timers.schedule(0, () => done(null));
      return;
    }
    const fetcherId = fetcherIdOf(identity.topic, identity.partition, numReplicaFetchers);
    const channel = this.#channelOf({ leaderId, fetcherId, name: fetcherName(fetcherId, leaderId) });
    const offsets: number[] = [];
    let isDone = false;
    // A request may contain a partition only once, so this takes two requests.
    [EARLIEST_TIMESTAMP, LATEST_TIMESTAMP].forEach((timestamp, index) => {
      const request = {
        replicaId: this.#options.nodeId,
        topics: [
          {
            name: identity.topic,
            partitions: [{ partitionIndex: identity.partition, currentLeaderEpoch: leaderEpoch, timestamp }],
          },
        ],
      };
      this.#listOffsets(channel, peer, request, (offset) => {
        if (isDone) return;
        if (offset !== null) offsets[index] = offset;
        const [logStartOffset, logEndOffset] = offsets;
        isDone = offset === null || (logStartOffset !== undefined && logEndOffset !== undefined);
        if (!isDone) return;
        done(logStartOffset === undefined || logEndOffset === undefined ? null : { logStartOffset, logEndOffset });
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers.values()) cancel();
    for (const channel of this.#channels.values()) channel.close();
    this.#timers.clear();
    this.#channels.clear();
  }

  #step(event: FetcherManagerEvent): void {
    if (this.#isStopped) return;
    const { clock } = this.#options;
    const now = { wallClockMs: clock.now(), monotonicMs: clock.monotonic() };
    for (const effect of this.#fetchers.step(event, now)) this.#execute(effect);
  }

  #handleEvent(event: FetcherManagerEvent): void {
    this.#options.effectQueue.run(() => this.#step(event));
  }

  #execute(effect: FetcherEffect): void {
    switch (effect.type) {
      case 'send-fetch':
        this.#fetch(effect.fetcher, effect.requestId, effect.request);
        return;
      case 'arm-timer':
        this.#arm(effect.fetcher, effect.delayMs);
        return;
      case 'follower':
        this.#partitions.get(effect.follower)?.executeFollowerEffect(effect.effect);
        return;
      case 'close-fetcher':
        this.#closeFetcher(effect.fetcher);
        return;
      case 'fetcher-log':
        this.#options.log[effect.line.level](effect.line.message, { fetcher: effect.fetcher.name });
    }
  }

  #fetch(fetcher: FetcherIdentity, requestId: number, request: RequestInput<typeof apis.fetch>): void {
    const { timers, socketTimeoutMs } = this.#options;
    const peer = this.#peer(fetcher.leaderId);
    if (peer === null) {
      const reason = 'the leader has no address on the inter-broker listener';
      timers.schedule(0, () => this.#handleEvent({ type: 'fetch-failed', requestId, reason }));
      return;
    }
    this.#channelOf(fetcher).send(peer, apis.fetch, FETCH_VERSION, request, { timeoutMs: socketTimeoutMs }, (outcome) =>
      this.#handleEvent(
        outcome.type === 'response'
          ? { type: 'fetch-response', requestId, response: outcome.response }
          : { type: 'fetch-failed', requestId, reason: outcome.reason },
      ),
    );
  }

  #listOffsets(
    channel: PeerChannel,
    peer: Peer,
    request: RequestInput<typeof apis.listOffsets>,
    done: (offset: number | null) => void,
  ): void {
    const timeoutMs = this.#options.socketTimeoutMs;
    channel.send(peer, apis.listOffsets, LIST_OFFSETS_VERSION, request, { timeoutMs }, (outcome) =>
      done(outcome.type === 'response' ? offsetFrom(outcome.response) : null),
    );
  }

  #arm(fetcher: FetcherIdentity, delayMs: number): void {
    this.#timers.get(fetcher.name)?.();
    const cancel = this.#options.timers.schedule(delayMs, () => {
      this.#timers.delete(fetcher.name);
      this.#handleEvent({ type: 'timer-fired', fetcher });
    });
    this.#timers.set(fetcher.name, cancel);
  }

  #closeFetcher({ name }: FetcherIdentity): void {
    this.#timers.get(name)?.();
    this.#timers.delete(name);
    this.#channels.get(name)?.close();
    this.#channels.delete(name);
  }

  #channelOf({ name, fetcherId }: FetcherIdentity): PeerChannel {
    return this.#channels.getOrInsertComputed(name, () => {
      const { nodeId, network, clock, timers, log } = this.#options;
      const clientId = `broker-${nodeId}-fetcher-${fetcherId}`;
      // Safe, because the log copies the records before the response callback returns.
      return peerChannel({ name, clientId, network, clock, timers, log, reusesResponseMemory: true });
    });
  }

  #peer(brokerId: number): Peer | null {
    const { cluster, listenerName } = this.#options;
    const endpoints = cluster.image.brokers.get(brokerId)?.endpoints ?? [];
    const endpoint = endpoints.find(({ name }) => name === listenerName);
    return endpoint === undefined ? null : { id: brokerId, host: endpoint.host, port: endpoint.port };
  }
}

function offsetFrom({ topics }: ResponseOf<typeof apis.listOffsets>): number | null {
  const partition = topics[0]?.partitions[0];
  return partition?.errorCode === ErrorCode.NONE ? partition.offset : null;
}
