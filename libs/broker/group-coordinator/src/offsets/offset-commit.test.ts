import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { commitTo, stabilize } from '../testing/group-actor.ts';
import { GroupHarness, stablePair } from '../testing/group-harness.ts';

const it = test.extend('harness', () => new GroupHarness());

describe('committing offsets', () => {
  it('reports a commit that is not replicated in time as failed, but applies it later', () => {
    const harness = new GroupHarness({ commitTimeoutMs: 5000 });
    const ada = harness.member('ada');
    stabilize(harness, ada);
    harness.holdAppends();
    const commit = ada.commit(0, 5);
    harness.advance(4999);
    expect(commit.errorCode).toBeUndefined();
    harness.advance(1);
    expect(commit.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(ada.committed(0)).toBe(-1);
    harness.releaseAppends();
    expect(ada.committed(0)).toBe(5);
    harness.failOver();
    expect(ada.committed(0)).toBe(5);
  });

  it.each([
    [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_COMMIT_OFFSET_SIZE],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_COORDINATOR],
    [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  ])('discards a commit whose write failed (%i is returned as %i)', (failure, expected) => {
    const harness = new GroupHarness();
    const ada = harness.member('ada');
    stabilize(harness, ada);
    ada.commit(0, 4);
    harness.holdAppends();
    const commit = ada.commit(0, 5);
    harness.releaseAppends(failure);
    expect(commit.errorCode).toBe(expected);
    expect(ada.committed(0)).toBe(4);
  });

  it('keeps a commit with too few replicas, although it is reported as failed', ({ harness }) => {
    const ada = harness.member('ada');
    stabilize(harness, ada);
    harness.holdAppends();
    const commit = ada.commit(0, 5);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    expect(commit.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(ada.committed(0)).toBe(5);
    harness.failOver();
    expect(ada.committed(0)).toBe(5);
  });

  it('rejects metadata that is too long, and commits the other partitions', () => {
    const harness = new GroupHarness({ offsetMetadataMaxLength: 4 });
    const ada = harness.member('ada');
    stabilize(harness, ada);
    const sentRequest = harness.sendRequest({
      type: 'commit-offsets',
      groupId: 'db-writer',
      memberId: ada.memberId,
      generationId: 1,
      groupInstanceId: null,
      retentionTimeMs: -1,
      supportsGroupIdNotFound: true,
      topics: [commitTo('seats', 0, 1, '12345'), commitTo('seats', 1, 2, '1234')],
    });
    expect(sentRequest.response?.topics.map(({ partitions }) => partitions[0]?.errorCode)).toEqual([
      ErrorCode.OFFSET_METADATA_TOO_LARGE,
      ErrorCode.NONE,
    ]);
    expect([ada.committed(0), ada.committed(1)]).toEqual([-1, 2]);
    expect(ada.commit(0, 1, { topics: [commitTo('seats', 0, 1, '12345')] }).errorCode).toBe(
      ErrorCode.OFFSET_METADATA_TOO_LARGE,
    );
  });

  it('accepts commits without a generation if the group has no members or does not exist', ({ harness }) => {
    const tool = harness.member('tool', { groupId: 'reset-me' });
    expect(tool.commit(0, 5).errorCode).toBe(ErrorCode.NONE);
    expect(harness.shard.list()).toEqual([
      { groupId: 'reset-me', protocolType: '', groupState: 'Empty', groupType: 'classic' },
    ]);
    harness.failOver();
    expect(tool.committed(0)).toBe(5);
    expect(harness.shard.list()).toHaveLength(1);
  });

  it('rejects a commit without a generation if the group has members', ({ harness }) => {
    stabilize(harness, harness.member('ada'));
    expect(harness.member('tool').commit(0, 5).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('rejects a commit with a generation if the group does not exist', ({ harness }) => {
    const ada = harness.member('ada');
    const change = { memberId: 'ada-1', generationId: 4 };
    expect(ada.commit(0, 5, change).errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
    expect(ada.commit(0, 5, { ...change, supportsGroupIdNotFound: false }).errorCode).toBe(
      ErrorCode.ILLEGAL_GENERATION,
    );
    expect(harness.shard.list()).toEqual([]);
  });

  it('F28: rejects unknown members and other generations', ({ harness }) => {
    const ada = harness.member('ada');
    stabilize(harness, ada);
    expect(ada.commit(0, 5, { memberId: 'somebody' }).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(ada.commit(0, 5, { generationId: 0 }).errorCode).toBe(ErrorCode.ILLEGAL_GENERATION);
    expect(ada.commit(0, 5, { generationId: -1 }).errorCode).toBe(ErrorCode.ILLEGAL_GENERATION);
  });

  it('accepts commits while members join, but not between the join and the assignment', () => {
    const { ada, bob } = stablePair();
    ada.join();
    expect(bob.commit(1, 5).errorCode).toBe(ErrorCode.NONE);
    bob.join();
    bob.acceptGeneration();
    expect(bob.commit(1, 6).errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  });

  it('ignores offsets that were committed for a deleted topic of the same name', ({ harness }) => {
    const tool = harness.member('tool');
    const [former, current] = ['AAECAwQFBgcICQoLDA0ODw', 'DwECAwQFBgcICQoLDA0ODw'];
    tool.commit(0, 0, { topics: [{ ...commitTo('seats', 0, 9), topicId: former }] });
    const fetch = (topicId: string) =>
      harness.shard.fetchOffsets('db-writer', [{ name: 'seats', topicId, partitionIndexes: [0] }])[0]?.partitions[0]
        ?.committedOffset;
    expect([fetch(former), fetch(current), fetch(ZERO_UUID)]).toEqual([9, -1, 9]);
  });
});

describe('offsets in a transaction', () => {
  const by = (producerId: number) => ({ transaction: { producerId, producerEpoch: 0 } });

  function setUp() {
    const harness = new GroupHarness();
    const end = (producerId: number, outcome: 'commit' | 'abort') =>
      harness.send({ type: 'transaction-ended', producerId, outcome });
    return { harness, ada: harness.member('ada'), end };
  }

  it('X32: are rejected from a member of an earlier generation, and accepted without a membership', () => {
    const { harness, ada } = setUp();
    stabilize(harness, ada);
    const changes = [{}, { generationId: 0 }, { memberId: 'gone' }, { memberId: '', generationId: -1 }];
    expect(changes.map((change) => ada.commit(0, 5, { ...by(1), ...change }).errorCode)).toEqual([
      ErrorCode.NONE,
      ErrorCode.ILLEGAL_GENERATION,
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.NONE,
    ]);
  });

  it('X33: never replace a commit that follows them in the log', () => {
    const { ada, end } = setUp();
    for (const partition of [0, 1, 2]) ada.commit(partition, 10, by(1));
    ada.commit(0, 5);
    ada.commit(1, 6, by(2));
    ada.commit(2, 7, by(3));
    end(2, 'commit');
    end(3, 'abort');
    end(1, 'commit');
    expect([0, 1, 2].map((partition) => ada.committed(partition))).toEqual([5, 6, 10]);
  });

  it('X35: are unstable before they are replicated, and not after a failed write', () => {
    const { harness, ada } = setUp();
    const error = () => harness.shard.fetchOffsets(ada.groupId, null, true)[0]?.partitions[0]?.errorCode;
    ada.commit(0, 4);
    harness.holdAppends();
    ada.commit(0, 5, by(1));
    expect(error()).toBe(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(error()).toBe(ErrorCode.NONE);
  });

  it('X36: are neither deleted nor expired, and keep their group', () => {
    const { harness, ada, end } = setUp();
    ada.commit(0, 4);
    ada.commit(0, 5, by(1));
    harness.advance(365 * 86_400_000);
    harness.send({ type: 'expire-offsets' });
    const deletion = harness.sendRequest({ type: 'delete-group', groupId: ada.groupId });
    expect(deletion.response?.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
    expect(ada.deleteOffsets('seats', 0).response?.topics[0]?.partitions[0]?.errorCode).toBe(
      ErrorCode.UNSTABLE_OFFSET_COMMIT,
    );
    expect(ada.committed(0)).toBe(4);
    end(1, 'commit');
    expect(ada.committed(0)).toBe(5);
  });
});
