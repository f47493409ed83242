/**
 * Manages the replica fetchers of a broker and assigns partitions to them (R1):
 *
 *     follow               the partition has a new leader and moves to the fetcher for it
 *     unfollow             this broker became the leader, or no longer has the partition
 *     fetch-state-changed  the partition can be fetched again, or has to wait
 *
 * The caller must send `follow` to the `PartitionFollower` before it sends it here, and must report the result of each
 * request once. Late responses are ignored.
 */
import type { ClusterView } from '../cluster-view.ts';
import { NO_LEADER } from '../cluster-view.ts';
import type { ClockReading } from '@seatlog/runtime';
import { fetcherIdOf, fetcherName } from './fetcher-assignment.ts';
import type { FetcherEffect, FetcherIdentity } from './fetcher-effects.ts';
import type { FetchSettings } from './fetch-request.ts';
import type { PartitionFollower } from './partition-follower.ts';
import { type ReplicaFetchResponse, ReplicaFetcher } from './replica-fetcher.ts';

export type FetcherManagerEvent =
  | { readonly type: 'follow'; readonly follower: PartitionFollower }
  | { readonly type: 'unfollow'; readonly follower: PartitionFollower }
  | { readonly type: 'fetch-state-changed'; readonly follower: PartitionFollower }
  | { readonly type: 'fetch-response'; readonly requestId: number; readonly response: ReplicaFetchResponse }
  | { readonly type: 'fetch-failed'; readonly requestId: number; readonly reason: string }
  | { readonly type: 'timer-fired'; readonly fetcher: FetcherIdentity };

export interface ReplicaFetcherManagerOptions {
  readonly brokerId: number;
  readonly cluster: ClusterView;
  /** `num.replica.fetchers`. */
  readonly numReplicaFetchers: number;
  readonly settings: FetchSettings;
}

export class ReplicaFetcherManager {
  readonly #options: ReplicaFetcherManagerOptions;
  readonly #fetchers = new Map<string, ReplicaFetcher>();
  readonly #fetcherByPartition = new Map<string, ReplicaFetcher>();
  #lastRequestId = 0;
  readonly #nextRequestId = (): number => ++this.#lastRequestId;

  constructor(options: ReplicaFetcherManagerOptions) {
    this.#options = options;
  }

  get fetchers(): Iterable<ReplicaFetcher> {
    return this.#fetchers.values();
  }

  /** R30: largest lag of all followed partitions. */
  get maxLag(): number {
    let max = 0;
    for (const fetcher of this.#fetchers.values()) {
      for (const follower of fetcher.followers) max = Math.max(max, follower.lag);
    }
    return max;
  }

  step(event: FetcherManagerEvent, now: ClockReading): readonly FetcherEffect[] {
    const effects: FetcherEffect[] = [];
    for (const fetcher of this.#handle(event, now, effects)) {
      if (fetcher.isEmpty) this.#close(fetcher, effects);
      else this.#maybeFetch(fetcher, now, effects);
    }
    return effects;
  }

  #handle(event: FetcherManagerEvent, now: ClockReading, effects: FetcherEffect[]): readonly ReplicaFetcher[] {
    switch (event.type) {
      case 'follow':
        return this.#assign(event.follower);
      case 'unfollow':
        return this.#release(event.follower);
      case 'fetch-state-changed': {
        const fetcher = this.#fetcherByPartition.get(event.follower.key);
        fetcher?.updateState(event.follower);
        return fetcher === undefined ? [] : [fetcher];
      }
      case 'fetch-response': {
        const fetcher = this.#fetcherByRequest(event.requestId);
        fetcher?.handleResponse(event.requestId, event.response, now, effects);
        return fetcher === undefined ? [] : [fetcher];
      }
      case 'fetch-failed': {
        const fetcher = this.#fetcherByRequest(event.requestId);
        fetcher?.handleFailure(event.requestId, event.reason, now, effects);
        return fetcher === undefined ? [] : [fetcher];
      }
      case 'timer-fired': {
        const fetcher = this.#fetchers.get(event.fetcher.name);
        fetcher?.timerFired();
        return fetcher === undefined ? [] : [fetcher];
      }
    }
  }

  #assign(follower: PartitionFollower): readonly ReplicaFetcher[] {
    const previousFetchers = this.#release(follower);
    if (follower.leaderId === NO_LEADER) return previousFetchers;
    const newFetcher = this.#fetcherFor(follower);
    newFetcher.add(follower);
    this.#fetcherByPartition.set(follower.key, newFetcher);
    return [...new Set([...previousFetchers, newFetcher])];
  }

  #release(follower: PartitionFollower): readonly ReplicaFetcher[] {
    const fetcher = this.#fetcherByPartition.get(follower.key);
    if (fetcher === undefined) return [];
    fetcher.remove(follower);
    this.#fetcherByPartition.delete(follower.key);
    return [fetcher];
  }

  #fetcherFor({ identity, leaderId }: PartitionFollower): ReplicaFetcher {
    const fetcherId = fetcherIdOf(identity.topic, identity.partition, this.#options.numReplicaFetchers);
    const name = fetcherName(fetcherId, leaderId);
    return this.#fetchers.getOrInsertComputed(
      name,
      () => new ReplicaFetcher({ name, leaderId, fetcherId }, this.#options.settings),
    );
  }

  #fetcherByRequest(requestId: number): ReplicaFetcher | undefined {
    for (const fetcher of this.#fetchers.values()) if (fetcher.inFlightRequestId === requestId) return fetcher;
    return undefined;
  }

  #close(fetcher: ReplicaFetcher, effects: FetcherEffect[]): void {
    this.#fetchers.delete(fetcher.identity.name);
    effects.push({ type: 'close-fetcher', fetcher: fetcher.identity });
  }

  #maybeFetch(fetcher: ReplicaFetcher, now: ClockReading, effects: FetcherEffect[]): void {
    const { brokerId, cluster } = this.#options;
    const replica = { brokerId, brokerEpoch: cluster.brokerEpoch };
    fetcher.maybeFetch(replica, this.#nextRequestId, now, effects);
  }
}
