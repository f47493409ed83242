import { ZERO_UUID, type CoordinatorRecord } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { OffsetAndMetadata } from '../offsets/offset-and-metadata.ts';
import { groupMetadataRecord, groupTombstone } from '../records/group-metadata-record.ts';
import { offsetCommitRecord, offsetTombstone } from '../records/offset-commit-record.ts';
import { ReplayedState } from './replayed-state.ts';

const at = (offset: number): OffsetAndMetadata => ({
  offset,
  leaderEpoch: -1,
  metadata: '',
  commitTimestamp: 1,
  expireTimestamp: null,
  topicId: ZERO_UUID,
});

const replay = (...records: readonly CoordinatorRecord[]): ReplayedState => {
  const contents = new ReplayedState();
  for (const { key, value } of records) contents.replay(key, value);
  return contents;
};

const emptyGroup = (generationId: number) => ({
  protocolType: 'consumer',
  generationId,
  protocolName: null,
  leaderId: null,
  stateTimestamp: 1,
  members: [],
});

describe('replaying a partition of __consumer_offsets', () => {
  it('K11: counts five commits for two keys, and keeps the last one of each', () => {
    const contents = replay(
      offsetCommitRecord('db-writer', 'seats', 0, at(1)),
      offsetCommitRecord('db-writer', 'seats', 1, at(10)),
      offsetCommitRecord('db-writer', 'seats', 0, at(2)),
      offsetCommitRecord('db-writer', 'seats', 0, at(3)),
      offsetCommitRecord('db-writer', 'seats', 1, at(11)),
    );
    expect(contents.summary()).toMatchObject({ records: 5, commits: 5, uniqueKeys: 2, offsets: 2 });
    expect(contents.offsets.get('db-writer', 'seats', 0)?.offset).toBe(3);
    expect(contents.offsets.get('db-writer', 'seats', 1)?.offset).toBe(11);
  });

  it('distinguishes keys whose concatenated texts are equal', () => {
    const contents = replay(
      offsetCommitRecord('a', 'b:c', 0, at(1)),
      offsetCommitRecord('a:b', 'c', 0, at(2)),
      offsetCommitRecord('1:a', 'b', 1, at(3)),
    );
    expect(contents.summary()).toMatchObject({ commits: 3, uniqueKeys: 3, offsets: 3 });
  });

  it('deletes the key of a tombstone, and keeps later commits', () => {
    const contents = replay(
      offsetCommitRecord('g', 't', 0, at(1)),
      offsetCommitRecord('g', 't', 1, at(1)),
      offsetTombstone('g', 't', 0),
      offsetTombstone('g', 't', 1),
      offsetCommitRecord('g', 't', 1, at(9)),
      groupMetadataRecord('g', emptyGroup(1)),
      groupTombstone('g'),
      groupMetadataRecord('h', emptyGroup(4)),
    );
    expect(contents.offsets.get('g', 't', 0)).toBeUndefined();
    expect(contents.offsets.get('g', 't', 1)?.offset).toBe(9);
    expect([...contents.groups.keys()]).toEqual(['h']);
  });

  it('reads offsets with the key type of old brokers', () => {
    const { key, value } = offsetCommitRecord('g', 't', 0, at(5));
    const oldKey = new Uint8Array(key);
    oldKey[1] = 0;
    const contents = new ReplayedState();
    contents.replay(oldKey, value);
    expect(contents.offsets.get('g', 't', 0)?.offset).toBe(5);
  });

  it('skips records of other types, and counts malformed ones', () => {
    const contents = replay(
      { key: Uint8Array.of(0, 11, 0, 1, 103), value: Uint8Array.of(0, 0) },
      { key: Uint8Array.of(0, 2, 0, 1, 103), value: Uint8Array.of(0, 3) },
      { key: Uint8Array.of(0), value: null },
      offsetCommitRecord('g', 't', 0, at(5)),
    );
    contents.replay(null, Uint8Array.of(1));
    expect(contents.summary()).toMatchObject({ records: 5, commits: 1, skipped: 2, unreadable: 2 });
    expect(contents.summary().firstProblem).not.toBeNull();
  });

  it('refuses records of a newer version or type', () => {
    const { key } = offsetCommitRecord('g', 't', 0, at(5));
    expect(() => replay({ key, value: Uint8Array.of(0, 9) })).toThrow(/newer release.*OffsetCommitValue/);
    expect(() => replay({ key: Uint8Array.of(0, 99), value: Uint8Array.of(0, 0) })).toThrow('type 99');
  });

  it('keeps no views of the bytes that it reads', () => {
    const { key, value } = groupMetadataRecord('g', {
      ...emptyGroup(1),
      members: [
        {
          memberId: 'm',
          groupInstanceId: null,
          clientId: 'c',
          clientHost: '/h',
          rebalanceTimeoutMs: 1,
          sessionTimeoutMs: 1,
          subscription: Uint8Array.of(1, 2),
          assignment: Uint8Array.of(3, 4),
        },
      ],
    });
    const contents = replay({ key, value });
    value?.fill(0);
    expect(contents.groups.get('g')?.members[0]).toMatchObject({
      subscription: Uint8Array.of(1, 2),
      assignment: Uint8Array.of(3, 4),
    });
  });
});
