/**
 * Fetches all partitions that have the same leader and fetcher id, with at most one request in flight.
 *
 * A partition stays in the fetch session, in the state `fetching`, until a response mentions it or its state changes.
 * After a failed request, each partition waits for its own backoff.
 *
 * No request is sent while a partition's log is being written. The leader may delay the next fetch, and the new
 * records could not be acknowledged before it returns.
 */
import { type apis, errorByCode, FetchSessionHandler, type ResponseOf } from '@seatlog/kafka-protocol';
import { logLine } from '../replica-effects.ts';
import type { ClockReading } from '@seatlog/runtime';
import type { FetchSettings } from './fetch-request.ts';
import type { FetcherEffect, FetcherIdentity } from './fetcher-effects.ts';
import type { FollowerEvent } from './follower-events.ts';
import type { PartitionFollower } from './partition-follower.ts';

export type ReplicaFetchResponse = ResponseOf<typeof apis.fetch>;

export class ReplicaFetcher {
  readonly identity: FetcherIdentity;
  readonly #settings: FetchSettings;
  readonly #followers = new Map<string, PartitionFollower>();
  readonly #writing = new Set<PartitionFollower>();
  readonly #session = new FetchSessionHandler<PartitionFollower>();
  /** The followers that the next request may have to add, update or remove, including those in a backoff. */
  readonly #changed = new Set<PartitionFollower>();
  #inFlightRequestId: number | null = null;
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
    return this.#inFlightRequestId;
  }

  add(follower: PartitionFollower): void {
    // With a new epoch, the follower discards offsets that the session would not send again.
    if (this.#session.has(follower)) this.#session.restart();
    this.#followers.set(follower.key, follower);
    this.updateState(follower);
  }

  remove(follower: PartitionFollower): void {
    this.#changed.add(follower);
    this.#writing.delete(follower);
    if (this.#isOwn(follower)) this.#followers.delete(follower.key);
  }

  updateState(follower: PartitionFollower): void {
    this.#changed.add(follower);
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
    if (this.#inFlightRequestId !== null || this.#writing.size > 0) return;
    const { due, nextDueAtMs } = this.#takeDueFollowers(now);
    if (due.length === 0 && this.#session.size === 0) {
      this.#armTimer(nextDueAtMs, now, effects);
      return;
    }
    const requestId = nextRequestId();
    const { waitMaxMs, minBytes, maxBytes, responseMaxBytes } = this.#settings;
    // The fields are listed, because a spread into a larger object is slow, and this runs for each fetch.
    for (const follower of due) {
      const { topicId, partition } = follower.identity;
      const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset } = follower.startFetch(requestId);
      this.#session.set(follower, topicId, {
        partition,
        partitionMaxBytes: maxBytes,
        currentLeaderEpoch,
        fetchOffset,
        lastFetchedEpoch,
        logStartOffset,
      });
    }
    const { sessionId, sessionEpoch, topics, forgottenTopicsData } = this.#session.nextRequest('topicId');
    const request = {
      replicaState: { replicaId: replica.brokerId, replicaEpoch: replica.brokerEpoch },
      maxWaitMs: waitMaxMs,
      minBytes,
      maxBytes: responseMaxBytes,
      sessionId,
      sessionEpoch,
      topics,
      forgottenTopicsData,
    };
    this.#inFlightRequestId = requestId;
    effects.push({ type: 'send-fetch', fetcher: this.identity, requestId, request });
  }

  /** `requestId` must be that of the request in flight, here and in `handleFailure`. */
  handleResponse(requestId: number, response: ReplicaFetchResponse, now: ClockReading, effects: FetcherEffect[]): void {
    if (!this.#session.handleResponse(response)) {
      this.handleFailure(requestId, errorByCode(response.errorCode).name, now, effects);
      return;
    }
    this.#inFlightRequestId = null;
    for (const { topicId, partitions } of response.responses) {
      for (const response of partitions) {
        const follower = this.#session.readerOf(topicId, response.partitionIndex);
        if (follower === undefined) continue;
        if (this.#isOwn(follower) && !follower.awaitsResponse(requestId)) this.#session.restart();
        this.#notifyFollower(follower, { type: 'fetched', requestId, response }, now, effects);
      }
    }
    // A full response must contain every partition.
    if (this.#session.isFull) this.#failWaitingFollowers(requestId, now, effects);
  }

  handleFailure(requestId: number, reason: string, now: ClockReading, effects: FetcherEffect[]): void {
    this.#inFlightRequestId = null;
    this.#session.restart();
    effects.push({
      type: 'fetcher-log',
      fetcher: this.identity,
      line: logLine('warn', `Fetch from broker ${this.identity.leaderId} failed: ${reason}`),
    });
    this.#failWaitingFollowers(requestId, now, effects);
  }

  #failWaitingFollowers(requestId: number, now: ClockReading, effects: FetcherEffect[]): void {
    for (const follower of this.#session.readers) {
      if (follower.state.type === 'fetching')
        this.#notifyFollower(follower, { type: 'fetch-failed', requestId }, now, effects);
    }
  }

  /** Returns the changed followers that can be fetched now, and takes the others out of the session. */
  #takeDueFollowers(now: ClockReading): { readonly due: readonly PartitionFollower[]; readonly nextDueAtMs: number } {
    const due: PartitionFollower[] = [];
    let nextDueAtMs = Number.POSITIVE_INFINITY;
    for (const follower of this.#changed) {
      const dueAtMs = this.#dueAtMs(follower);
      const isDue = dueAtMs <= now.monotonicMs;
      if (isDue) due.push(follower);
      else this.#session.delete(follower);
      if (isDue || dueAtMs === Number.POSITIVE_INFINITY) this.#changed.delete(follower);
      else nextDueAtMs = Math.min(nextDueAtMs, dueAtMs);
    }
    return { due, nextDueAtMs };
  }

  /** A partition with a different leader is about to move to another fetcher. */
  #dueAtMs(follower: PartitionFollower): number {
    const isFetchedHere = this.#isOwn(follower) && follower.leaderId === this.identity.leaderId;
    return isFetchedHere ? follower.dueAtMs : Number.POSITIVE_INFINITY;
  }

  #isOwn(follower: PartitionFollower): boolean {
    return this.#followers.get(follower.key) === follower;
  }

  #notifyFollower(
    follower: PartitionFollower,
    event: FollowerEvent,
    now: ClockReading,
    effects: FetcherEffect[],
  ): void {
    const isOwn = this.#isOwn(follower);
    for (const effect of follower.step(event, now)) {
      // This fetcher reads the new state itself, which saves an event for each partition.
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
