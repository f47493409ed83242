/**
 * Fetches all partitions that have the same leader and fetcher id, with at most one request in flight.
 *
 * Partitions that received records move to the end of the request, so that all are served (R2). After a failed
 * request, each partition waits for its own backoff.
 *
 * No request is sent while a partition's log is being written. The leader may delay the next fetch, and the new
 * records could not be acknowledged before it returns.
 */
import { type apis, ErrorCode, errorByCode, type ResponseOf } from '@seatlog/kafka-protocol';
import { logLine } from '../replica-effects.ts';
import type { ClockReading } from '@seatlog/runtime';
import {
  type ReplicaFetchRequest,
  fetchRequest,
  type FetchSettings,
  type FetchRequestPartition,
} from './fetch-request.ts';
import type { FetcherEffect, FetcherIdentity } from './fetcher-effects.ts';
import type { FollowerEvent } from './follower-events.ts';
import type { PartitionFollower } from './partition-follower.ts';

export type ReplicaFetchResponse = ResponseOf<typeof apis.fetch>;

interface InFlightFetch {
  readonly requestId: number;
  /** In request order. */
  readonly followers: readonly PartitionFollower[];
}

export class ReplicaFetcher {
  readonly identity: FetcherIdentity;
  readonly #settings: FetchSettings;
  /** In request order, which is the order in which the leader fills the response. */
  readonly #followers = new Map<string, PartitionFollower>();
  readonly #writing = new Set<PartitionFollower>();
  #inFlight: InFlightFetch | null = null;
  #timerDueAtMs = Number.POSITIVE_INFINITY;

  constructor(identity: FetcherIdentity, settings: FetchSettings) {
    this.identity = identity;
    this.#settings = settings;
  }

  get followers(): Iterable<PartitionFollower> {
    return this.#followers.values();
  }

  get isEmpty(): boolean {
    return this.#followers.size === 0;
  }

  get inFlightRequestId(): number | null {
    return this.#inFlight?.requestId ?? null;
  }

  add(follower: PartitionFollower): void {
    this.#followers.set(follower.key, follower);
    this.updateState(follower);
  }

  remove(follower: PartitionFollower): void {
    this.#writing.delete(follower);
    if (this.#followers.get(follower.key) === follower) this.#followers.delete(follower.key);
  }

  updateState(follower: PartitionFollower): void {
    if (follower.isWriting) this.#writing.add(follower);
    else this.#writing.delete(follower);
  }

  timerFired(): void {
    this.#timerDueAtMs = Number.POSITIVE_INFINITY;
  }

  maybeFetch(
    replica: { readonly brokerId: number; readonly brokerEpoch: number },
    nextRequestId: () => number,
    now: ClockReading,
    effects: FetcherEffect[],
  ): void {
    if (this.#inFlight !== null || this.#writing.size > 0) return;
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const follower of this.#followers.values()) dueAtMs = Math.min(dueAtMs, this.#dueAtMs(follower));
    if (dueAtMs > now.monotonicMs) {
      this.#armTimer(dueAtMs, now, effects);
      return;
    }
    const requestId = nextRequestId();
    const request = this.#buildFetch(requestId, replica, now);
    effects.push({ type: 'send-fetch', fetcher: this.identity, requestId, request });
  }

  handleResponse(
    requestId: number,
    response: ReplicaFetchResponse,
    now: ClockReading,
    effects: FetcherEffect[],
  ): boolean {
    if (response.errorCode !== ErrorCode.NONE) {
      return this.handleFailure(requestId, errorByCode(response.errorCode).name, now, effects);
    }
    const pendingFollowers = this.#endRequest(requestId)?.toReversed();
    if (pendingFollowers === undefined) return false;
    for (const { topicId, partitions } of response.responses) {
      for (const response of partitions) {
        const follower = takeFollower(pendingFollowers, topicId, response.partitionIndex);
        if (follower === undefined) continue;
        if ((response.records?.length ?? 0) > 0) this.#moveToEnd(follower);
        this.#notifyFollower(follower, { type: 'fetched', requestId, response }, now, effects);
      }
    }
    for (const follower of pendingFollowers.toReversed()) {
      this.#notifyFollower(follower, { type: 'fetch-failed', requestId }, now, effects);
    }
    return true;
  }

  handleFailure(requestId: number, reason: string, now: ClockReading, effects: FetcherEffect[]): boolean {
    const pendingFollowers = this.#endRequest(requestId);
    if (pendingFollowers === null) return false;
    effects.push({
      type: 'fetcher-log',
      fetcher: this.identity,
      line: logLine('warn', `Fetch from broker ${this.identity.leaderId} failed: ${reason}`),
    });
    for (const follower of pendingFollowers) {
      this.#notifyFollower(follower, { type: 'fetch-failed', requestId }, now, effects);
    }
    return true;
  }

  #buildFetch(
    requestId: number,
    replica: { readonly brokerId: number; readonly brokerEpoch: number },
    now: ClockReading,
  ): ReplicaFetchRequest {
    const followers: PartitionFollower[] = [];
    const fetchPartitions: FetchRequestPartition[] = [];
    for (const follower of this.#followers.values()) {
      if (this.#dueAtMs(follower) > now.monotonicMs) continue;
      const position = follower.startFetch(requestId);
      followers.push(follower);
      fetchPartitions.push({ identity: follower.identity, position });
    }
    this.#inFlight = { requestId, followers };
    return fetchRequest(replica, fetchPartitions, this.#settings);
  }

  /** A partition with a different leader is about to move to another fetcher. */
  #dueAtMs(follower: PartitionFollower): number {
    return follower.leaderId === this.identity.leaderId ? follower.dueAtMs : Number.POSITIVE_INFINITY;
  }

  #endRequest(requestId: number): readonly PartitionFollower[] | null {
    const inFlight = this.#inFlight;
    if (inFlight?.requestId !== requestId) return null;
    this.#inFlight = null;
    return inFlight.followers;
  }

  #moveToEnd(follower: PartitionFollower): void {
    const { key } = follower;
    if (this.#followers.get(key) !== follower) return;
    this.#followers.delete(key);
    this.#followers.set(key, follower);
  }

  #notifyFollower(
    follower: PartitionFollower,
    event: FollowerEvent,
    now: ClockReading,
    effects: FetcherEffect[],
  ): void {
    const isOwn = this.#followers.get(follower.key) === follower;
    for (const effect of follower.step(event, now)) {
      // This fetcher reads the new state itself, which saves an event for each idle partition.
      if (!isOwn || effect.type !== 'fetch-state-changed') effects.push({ type: 'follower', follower, effect });
    }
    if (isOwn) this.updateState(follower);
  }

  #armTimer(dueAtMs: number, now: ClockReading, effects: FetcherEffect[]): void {
    if (dueAtMs >= this.#timerDueAtMs || dueAtMs === Number.POSITIVE_INFINITY) return;
    this.#timerDueAtMs = dueAtMs;
    effects.push({ type: 'arm-timer', fetcher: this.identity, delayMs: dueAtMs - now.monotonicMs });
  }
}

/** Removes a follower from a list. The search starts at the end, where it is if the response has the request's order. */
function takeFollower(
  reversed: PartitionFollower[],
  topicId: string,
  partition: number,
): PartitionFollower | undefined {
  const index = reversed.findLastIndex(
    ({ identity }) => identity.partition === partition && identity.topicId === topicId,
  );
  if (index < 0) return undefined;
  return index === reversed.length - 1 ? reversed.pop() : reversed.splice(index, 1)[0];
}
