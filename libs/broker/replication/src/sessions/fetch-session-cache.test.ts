import { ErrorCode, nextFetchEpoch } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { CONSUMER } from '../fetch-params.ts';
import { FetchSessionCache } from './fetch-session-cache.ts';

const FOLLOWER = 2;
const HOUR_MS = 3_600_000;
const POSITION = {
  currentLeaderEpoch: 0,
  fetchOffset: 0,
  lastFetchedEpoch: -1,
  logStartOffset: 0,
  partitionMaxBytes: 1,
};

/** Its sessions get the lowest free id. */
function cacheOf(maxSessions: number, maxPartitions = 100) {
  const cache = new FetchSessionCache({ maxSessions, maxPartitions }, { fraction: () => 0 });
  const fetch = ({
    id = 0,
    epoch = 0,
    listed = [0],
    forgotten = [] as number[],
    topic = 't',
    byId = false,
    replicaId = CONSUMER,
    nowMs = 0,
    waits = false,
  } = {}) => {
    const request = {
      sessionId: id,
      sessionEpoch: epoch,
      topics: [{ topic, topicId: topic, partitions: listed.map((partition) => ({ partition, ...POSITION })) }],
      forgottenTopicsData: [{ topic, topicId: topic, partitions: forgotten }],
    };
    const params = { replicaId, brokerEpoch: -1, isReadCommitted: false, canReadFromFollower: false };
    const session = cache.beginFetch(request, byId ? 'topicId' : 'topic', params, nowMs);
    if (typeof session === 'number') return { errorCode: session };
    if (!waits) session.endFetch();
    return session.id;
  };
  return { fetch, counts: () => [cache.sessions.size, cache.partitionCount, cache.evictionCount] };
}

describe('a fetch session', () => {
  it.each([
    [{ id: 9, epoch: 1 }, 'FETCH_SESSION_ID_NOT_FOUND'],
    [{ id: 1, epoch: 1, replicaId: FOLLOWER }, 'FETCH_SESSION_ID_NOT_FOUND'],
    [{ id: 1, epoch: 2 }, 'INVALID_FETCH_SESSION_EPOCH'],
    [{ id: 1, epoch: 1, byId: true }, 'FETCH_SESSION_TOPIC_ID_ERROR'],
  ] as const)('rejects %o with %s, and continues', (request, error) => {
    const { fetch } = cacheOf(1);
    expect([fetch(), fetch(request), fetch({ id: 1, epoch: 1 })]).toEqual([1, { errorCode: ErrorCode[error] }, 1]);
  });

  it('serves one request at a time', () => {
    const { fetch } = cacheOf(1);
    fetch({ waits: true });
    expect(fetch({ id: 1, epoch: 1 })).toEqual({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH });
  });

  it.each([{ epoch: -1 }, { epoch: 1, listed: [], forgotten: [0] }])('ends with %o', (request) => {
    const { fetch, counts } = cacheOf(1);
    expect([fetch(), fetch({ id: 1, ...request }), counts()]).toEqual([1, 0, [0, 0, 0]]);
  });

  it('continues with epoch 1 after the largest one', () => {
    expect(nextFetchEpoch(2 ** 31 - 1)).toBe(1);
  });
});

describe('R33: a full cache', () => {
  it('KAFKA-9137: keeps an old session that is in use, and evicts it once it is abandoned', () => {
    const { fetch, counts } = cacheOf(1);
    fetch();
    fetch({ id: 1, epoch: 1, nowMs: HOUR_MS });
    expect(fetch({ listed: [0, 1], nowMs: HOUR_MS + 1000 })).toBe(0);
    expect([fetch({ listed: [0, 1], nowMs: 2 * HOUR_MS }), counts()]).toEqual([1, [1, 2, 1]]);
  });

  it('keeps a session whose fetch is waiting', () => {
    const { fetch } = cacheOf(1);
    expect([fetch({ waits: true }), fetch({ nowMs: HOUR_MS })]).toEqual([1, 0]);
  });

  it('evicts as many consumers as a follower needs, but no follower', () => {
    const { fetch, counts } = cacheOf(5, 3);
    for (const nowMs of [3, 1, 2]) fetch({ nowMs });
    expect(fetch({ replicaId: FOLLOWER, listed: [0, 1] })).toBe(2);
    expect(fetch({ replicaId: FOLLOWER + 1, listed: [0, 1] })).toBe(0);
    expect(counts()).toEqual([2, 3, 2]);
  });

  it('ends a session that outgrows it', () => {
    const { fetch, counts } = cacheOf(5, 2);
    fetch();
    expect(fetch({ id: 1, epoch: 1, listed: [1, 2] })).toEqual({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND });
    expect(counts()).toEqual([0, 0, 1]);
  });

  it('grants no session without slots, or for a name that no topic can have', () => {
    expect(cacheOf(0).fetch({ replicaId: FOLLOWER })).toBe(0);
    expect(cacheOf(1).fetch({ topic: 'x'.repeat(250) })).toBe(0);
  });
});
