/** Test harness for the fetchers of broker 3, with in-memory logs. Records all effects. */
import type { FetcherEffect, FetcherIdentity } from '../follower/fetcher-effects.ts';
import { DEFAULT_FETCH_SETTINGS, type ReplicaFetchRequest } from '../follower/fetch-request.ts';
import type { FetchedPartition, FetchPosition } from '../follower/follower-events.ts';
import { PartitionFollower } from '../follower/partition-follower.ts';
import { type FetcherManagerEvent, ReplicaFetcherManager } from '../follower/replica-fetcher-manager.ts';
import type { ClockReading } from '@seatlog/runtime';
import { partitionName } from '../topic-id-partition.ts';
import { MemoryLog } from './memory-log.ts';
import { fetchedPartition } from './samples.ts';

const BACKOFF_MS = 1000;
const EMPTY_POSITION: FetchPosition = {
  currentLeaderEpoch: 0,
  fetchOffset: 0,
  lastFetchedEpoch: -1,
  logStartOffset: 0,
};

interface SentFetch {
  readonly fetcher: FetcherIdentity;
  readonly requestId: number;
  readonly request: ReplicaFetchRequest;
}

/** Response per partition, by `<topic>-<partition>`. */
type Responses = Readonly<Record<string, Partial<FetchedPartition>>>;

export class FetchersHarness {
  readonly fetchers: ReplicaFetcherManager;
  readonly sent: SentFetch[] = [];
  readonly timers: number[] = [];
  readonly closed: string[] = [];
  /** The session that responses grant. */
  sessionId = 0;
  readonly #followers = new Map<string, PartitionFollower>();
  readonly #logs = new Map<string, MemoryLog>();
  readonly #pendingWrites = new Map<string, Uint8Array>();
  #lastTimer: FetcherIdentity | null = null;
  #monotonic = 0;

  constructor({ numReplicaFetchers = 1, brokerEpoch = 31 } = {}) {
    this.fetchers = new ReplicaFetcherManager({
      brokerId: 3,
      cluster: { brokerEpoch, broker: () => undefined },
      numReplicaFetchers,
      settings: DEFAULT_FETCH_SETTINGS,
    });
  }

  get now(): ClockReading {
    return { wallClockMs: this.#monotonic, monotonicMs: this.#monotonic };
  }

  get names(): readonly string[] {
    return Array.from(this.fetchers.fetchers, (fetcher) => fetcher.identity.name);
  }

  /** Uses the topic name as topic id. */
  follow(topic: string, partition: number, leaderId: number, topicId: string = topic): PartitionFollower {
    const log = new MemoryLog();
    const identity = { topic, topicId, partition };
    const follower = new PartitionFollower({ identity, log, fetchBackoffMs: BACKOFF_MS });
    this.#followers.set(partitionName(identity), follower);
    this.#logs.set(partitionName(identity), log);
    this.changeLeader(follower, leaderId, 0);
    return follower;
  }

  /** Adds partitions that broker 1 leads. All but the first must wait for the second fetch. */
  addWhileInFlight(...partitions: readonly (readonly [string, number])[]): void {
    for (const [topic, partition] of partitions) this.follow(topic, partition, 1);
  }

  changeLeader(follower: PartitionFollower, leaderId: number, leaderEpoch: number): void {
    follower.step({ type: 'follow', leaderId, leaderEpoch }, this.now);
    this.step({ type: 'follow', follower });
  }

  advance(milliseconds: number): void {
    this.#monotonic += milliseconds;
  }

  step(event: FetcherManagerEvent): void {
    for (const effect of this.fetchers.step(event, this.now)) this.#record(effect);
  }

  partitions(): readonly string[] {
    const topics = this.sent.at(-1)?.request.topics ?? [];
    return topics.flatMap(({ topicId, partitions }) => partitions.map(({ partition }) => `${topicId}-${partition}`));
  }

  partitionRequest(partition: number): object {
    return { partition, ...EMPTY_POSITION, partitionMaxBytes: 1024 * 1024 };
  }

  /** Responds to a fetch, by default the last one, without records except for those in `responseByPartition`. */
  respondToAll(
    responseByPartition: Responses = {},
    errorCode = 0,
    requestId: number = this.sent.at(-1)?.requestId ?? 0,
  ): void {
    const sent = this.sent.find((fetch) => fetch.requestId === requestId);
    this.#respond(requestId, sent?.request.topics ?? [], responseByPartition, errorCode);
  }

  respondTo(names: readonly string[]): void {
    const sent = this.sent.at(-1);
    const topics = (sent?.request.topics ?? []).map((topic) => ({
      ...topic,
      partitions: topic.partitions.filter(({ partition }) => names.includes(`${topic.topicId}-${partition}`)),
    }));
    this.#respond(sent?.requestId ?? 0, topics, {}, 0);
  }

  fail(reason: string, requestId: number = this.sent.at(-1)?.requestId ?? 0): void {
    this.step({ type: 'fetch-failed', requestId, reason });
  }

  fireTimer(): void {
    if (this.#lastTimer !== null) this.step({ type: 'timer-fired', fetcher: this.#lastTimer });
  }

  logOf(name: string): MemoryLog {
    const log = this.#logs.get(name);
    if (log === undefined) throw new Error(`${name} is not followed`);
    return log;
  }

  completeWrite(name: string): void {
    const follower = this.#followers.get(name);
    const records = this.#pendingWrites.get(name);
    if (follower === undefined || records === undefined) throw new Error(`${name} has no pending write`);
    this.logOf(name).appendAsFollower(records);
    follower.step({ type: 'appended', outcome: 'done' }, this.now);
    this.step({ type: 'fetch-state-changed', follower });
  }

  #respond(
    requestId: number,
    topics: ReplicaFetchRequest['topics'],
    responseByPartition: Responses,
    errorCode: number,
  ): void {
    const responses = topics.map(({ topicId = '', partitions }) => ({
      topic: '',
      topicId,
      partitions: partitions.map(({ partition }) => ({
        ...fetchedPartition({
          highWatermark: 0,
          logStartOffset: 0,
          ...responseByPartition[`${topicId}-${partition}`],
        }),
        partitionIndex: partition,
      })),
    }));
    const response = { throttleTimeMs: 0, errorCode, sessionId: this.sessionId, responses, nodeEndpoints: [] };
    this.step({ type: 'fetch-response', requestId, response });
  }

  #record(effect: FetcherEffect): void {
    switch (effect.type) {
      case 'send-fetch':
        this.sent.push(effect);
        return;
      case 'arm-timer':
        this.timers.push(effect.delayMs);
        this.#lastTimer = effect.fetcher;
        return;
      case 'close-fetcher':
        this.closed.push(effect.fetcher.name);
        return;
      case 'follower':
        if (effect.effect.type === 'append') {
          this.#pendingWrites.set(partitionName(effect.follower.identity), effect.effect.records);
        }
        return;
      case 'fetcher-log':
    }
  }
}
