/**
 * The fetch sessions of a broker, with limits on their number and on the sum of their partitions (R33).
 *
 * If there is no room, a session evicts abandoned ones. That of a follower also evicts those of consumers. Otherwise
 * a session in use is never evicted (KAFKA-9137), and the newcomer sends full requests.
 */
import {
  ErrorCode,
  INITIAL_FETCH_EPOCH,
  isIncrementalFetch,
  nextFetchEpoch,
  NO_FETCH_SESSION,
} from '@seatlog/kafka-protocol';
import type { Random } from '@seatlog/runtime';
import { CONSUMER, type FetchParams } from '../fetch-params.ts';
import { FetchSession, type SessionRequest, type TopicField } from './fetch-session.ts';

/** A session without a request for this long is abandoned. Kafka has the same value. */
const ABANDONED_AFTER_MS = 120_000;
const MAX_SESSION_ID = 0x7fffffff;
/** No topic has a longer name. Caching longer ones would defeat the limit on memory. */
const MAX_TOPIC_LENGTH = 249;

export interface FetchSessionLimits {
  readonly maxSessions: number;
  readonly maxPartitions: number;
}

export class FetchSessionCache {
  readonly #limits: FetchSessionLimits;
  readonly #random: Pick<Random, 'fraction'>;
  readonly #sessions = new Map<number, FetchSession>();
  #partitionCount = 0;
  #evictionCount = 0;

  constructor(limits: FetchSessionLimits, random: Pick<Random, 'fraction'>) {
    this.#limits = limits;
    this.#random = random;
  }

  get sessions(): ReadonlyMap<number, FetchSession> {
    return this.#sessions;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  get evictionCount(): number {
    return this.#evictionCount;
  }

  /** Returns the session that serves the request, or the error code for the whole response. */
  beginFetch(
    request: SessionRequest,
    topicField: TopicField,
    params: FetchParams,
    nowMs: number,
  ): FetchSession | number {
    const found = this.#sessions.get(request.sessionId);
    // A consumer must neither close the session of a follower nor keep it in sync.
    const known = found?.params.replicaId === params.replicaId ? found : undefined;
    if (!isIncrementalFetch(request)) {
      if (known !== undefined) this.close(known);
      return this.#open({ ...request, forgottenTopicsData: [] }, topicField, params, nowMs);
    }
    if (known === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    if (known.isFetching || request.sessionEpoch !== nextFetchEpoch(known.epoch)) {
      return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    }
    if (known.topicField !== topicField) return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    return this.#continue(known, request, params, nowMs);
  }

  close(session: FetchSession): void {
    if (this.#sessions.get(session.id) !== session) return;
    this.#sessions.delete(session.id);
    this.#partitionCount -= session.size;
    session.close();
  }

  #open(request: SessionRequest, topicField: TopicField, params: FetchParams, nowMs: number): FetchSession {
    const size = request.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const isWanted = request.sessionEpoch === INITIAL_FETCH_EPOCH && size > 0;
    const isCached = isWanted && hasValidNames(request) && this.#makeRoom(1, size, params, nowMs);
    const session = new FetchSession(isCached ? this.#newId() : NO_FETCH_SESSION, topicField, params);
    session.beginFetch(request, params, nowMs);
    if (isCached) {
      this.#sessions.set(session.id, session);
      this.#partitionCount += session.size;
    }
    return session;
  }

  #continue(session: FetchSession, request: SessionRequest, params: FetchParams, nowMs: number): FetchSession | number {
    const sizeBefore = session.size;
    session.beginFetch(request, params, nowMs);
    this.#partitionCount += session.size - sizeBefore;
    if (session.size > 0 && hasValidNames(request) && this.#makeRoom(0, 0, params, nowMs)) return session;
    session.endFetch();
    this.close(session);
    // As in Kafka, a session ends with its last partition.
    if (session.size === 0) return new FetchSession(NO_FETCH_SESSION, session.topicField, params);
    this.#evictionCount += 1;
    return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
  }

  /** Returns whether there is room for so many more sessions and partitions. Evicts nothing if that would not suffice. */
  #makeRoom(sessions: number, partitions: number, params: FetchParams, nowMs: number): boolean {
    const excessSessions = this.#sessions.size + sessions - this.#limits.maxSessions;
    let excessPartitions = this.#partitionCount + partitions - this.#limits.maxPartitions;
    if (excessSessions <= 0 && excessPartitions <= 0) return true;
    const candidates = [...this.#sessions.values()]
      .filter((session) => mayEvict(params, session, nowMs))
      .sort((one, other) => one.lastFetchTimeMs - other.lastFetchTimeMs);
    for (const [index, { size }] of candidates.entries()) {
      excessPartitions -= size;
      // The number of sessions exceeds its limit by one at most, so any eviction corrects it.
      if (excessPartitions > 0) continue;
      for (const evicted of candidates.slice(0, index + 1)) this.close(evicted);
      this.#evictionCount += index + 1;
      return true;
    }
    return false;
  }

  /** Ids are random, so that a client does not continue another one's session after a restart of the broker. */
  #newId(): number {
    let id = 1 + Math.floor(this.#random.fraction() * MAX_SESSION_ID);
    while (this.#sessions.has(id)) id = (id % MAX_SESSION_ID) + 1;
    return id;
  }
}

function mayEvict(newcomer: FetchParams, session: FetchSession, nowMs: number): boolean {
  if (newcomer.replicaId !== CONSUMER && session.params.replicaId === CONSUMER) return true;
  return !session.isFetching && nowMs - session.lastFetchTimeMs > ABANDONED_AFTER_MS;
}

function hasValidNames({ topics }: SessionRequest): boolean {
  return topics.every(({ topic }) => topic.length <= MAX_TOPIC_LENGTH);
}
