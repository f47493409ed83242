import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { MetadataCache, type MetadataResponse } from './metadata-cache.ts';

const ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const OTHER_ID = 'AAAAAAAAAAAAAAAAAAAAAg';

function response(
  leaders: readonly (readonly [leader: number, epoch: number])[],
  more: { readonly errorCode?: number; readonly topicId?: string } = {},
): MetadataResponse {
  return {
    throttleTimeMs: 0,
    clusterId: 'c',
    controllerId: 1,
    clusterAuthorizedOperations: 0,
    brokers: [1, 2].map((nodeId) => ({ nodeId, host: `b${nodeId}`, port: 9092, rack: null })),
    topics: [
      {
        errorCode: more.errorCode ?? 0,
        name: 't',
        topicId: more.topicId ?? ID,
        isInternal: false,
        topicAuthorizedOperations: 0,
        partitions: leaders.map(([leaderId, leaderEpoch], partitionIndex) => ({
          errorCode: 0,
          partitionIndex,
          leaderId,
          leaderEpoch,
          replicaNodes: [1, 2],
          isrNodes: [1, 2],
          offlineReplicas: [],
        })),
      },
    ],
  };
}

const it = test.extend('cache', () => new MetadataCache());

describe('metadata cache', () => {
  it('accepts broker 0 as the leader that an error response reports', ({ cache }) => {
    cache.apply({ ...response([[1, 0]]), brokers: [{ nodeId: 0, host: 'b0', port: 9092, rack: null }] });
    expect(cache.updateLeader('t', 0, 0, 1)).toBe(true);
    expect(cache.leaderOf('t', 0)).toBe(0);
  });

  it('returns the leaders and the partitions that have one', ({ cache }) => {
    cache.apply(
      response([
        [1, 0],
        [-1, 1],
        [2, 0],
      ]),
    );
    expect([0, 1, 2, 3].map((partition) => cache.leaderOf('t', partition))).toEqual([1, -1, 2, -1]);
    expect(cache.topic('t')?.available).toEqual([0, 2]);
    expect(cache.nameOf(ID)).toBe('t');
    expect(cache.leaderOf('u', 0)).toBe(-1);
  });

  it('ignores a leader with an older epoch', ({ cache }) => {
    cache.apply(response([[2, 5]]));
    cache.apply(response([[1, 4]]));
    expect(cache.leaderOf('t', 0)).toBe(2);
    cache.apply(response([[1, 6]]));
    expect(cache.leaderOf('t', 0)).toBe(1);
  });

  it('gives up a leader from an error response if the metadata keeps contradicting it', ({ cache }) => {
    cache.apply(response([[1, 0]]));
    cache.updateLeader('t', 0, 2, 7);
    const leaders = [1, 2, 3].map(() => {
      cache.apply(response([[1, 0]]));
      return cache.leaderOf('t', 0);
    });
    expect(leaders).toEqual([2, 2, 1]);
  });

  it('accepts every leader from a broker that reports no leader epochs', ({ cache }) => {
    for (const epoch of [-1, 5]) {
      cache.apply(response([[2, epoch]]));
      cache.apply(response([[1, -1]]));
      expect(cache.leaderOf('t', 0)).toBe(1);
    }
  });

  it('resets a topic that was recreated under the same name', ({ cache }) => {
    cache.apply(
      response([
        [2, 5],
        [2, 5],
      ]),
    );
    cache.apply(response([[1, 0]], { topicId: OTHER_ID }));
    expect(cache.leaderOf('t', 0)).toBe(1);
    expect(cache.topic('t')?.partitions.length).toBe(1);
  });

  it('applies a leader from an error response if it is newer and known', ({ cache }) => {
    cache.apply(response([[1, 3]]));
    expect(cache.updateLeader('t', 0, 2, 3)).toBe(false);
    expect(cache.updateLeader('t', 0, 9, 4)).toBe(false);
    expect(cache.updateLeader('t', 0, 2, 4)).toBe(true);
    expect(cache.leaderOf('t', 0)).toBe(2);
  });

  it('keeps the partitions of a topic that is temporarily unavailable, and reports the error', ({ cache }) => {
    cache.apply(response([[1, 0]]));
    cache.apply(response([], { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, topicId: ZERO_UUID }));
    expect(cache.topic('t')).toMatchObject({ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    expect(cache.leaderOf('t', 0)).toBe(1);
  });
});
