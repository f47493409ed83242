import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { commitTo, stabilize } from '../testing/group-actor.ts';
import { GroupHarness } from '../testing/group-harness.ts';

const deleteGroup = (harness: GroupHarness, groupId = 'db-writer') =>
  harness.sendRequest({ type: 'delete-group', groupId });

const offsetsAfterFailover = (harness: GroupHarness): number => {
  harness.failOver();
  return harness.contents().summary().offsets;
};

const it = test.extend('harness', () => new GroupHarness());

describe('deleting groups', () => {
  it('permanently deletes a group without members, and its offsets', ({ harness }) => {
    const ada = harness.member('ada');
    stabilize(harness, ada);
    ada.commit(0, 5);
    ada.commit(1, 6);
    ada.leave();
    expect(deleteGroup(harness).response?.errorCode).toBe(ErrorCode.NONE);
    expect(ada.committed(0)).toBe(-1);
    expect(harness.shard.list()).toEqual([]);
    expect(offsetsAfterFailover(harness)).toBe(0);
    expect(harness.shard.list()).toEqual([]);
  });

  it('rejects a group with members', ({ harness }) => {
    const ada = harness.member('ada');
    ada.join();
    expect(deleteGroup(harness).response?.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
    harness.advance(3000);
    expect(deleteGroup(harness).response?.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
    stabilize(harness, ada);
    expect(deleteGroup(harness).response?.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
  });

  it('rejects requests while the group is being deleted, and accepts them afterwards', ({ harness }) => {
    const tool = harness.member('tool');
    tool.commit(0, 5);
    harness.holdAppends();
    const deletion = deleteGroup(harness);
    expect(tool.commit(0, 6).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(tool.sendJoin().response?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(deleteGroup(harness).response?.errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
    harness.releaseAppends();
    expect(deletion.response?.errorCode).toBe(ErrorCode.NONE);
    expect(tool.commit(0, 6).errorCode).toBe(ErrorCode.NONE);
    expect(tool.committed(0)).toBe(6);
  });

  it('deletes an offset whose commit was in flight', ({ harness }) => {
    const tool = harness.member('tool');
    harness.holdAppends();
    tool.commit(0, 5);
    deleteGroup(harness);
    harness.releaseAppends();
    expect(tool.committed(0)).toBe(-1);
    expect(offsetsAfterFailover(harness)).toBe(0);
  });

  it('keeps the group if the tombstone cannot be written', ({ harness }) => {
    const tool = harness.member('tool');
    tool.commit(0, 5);
    harness.holdAppends();
    const deletion = deleteGroup(harness);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(deletion.response?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(tool.committed(0)).toBe(5);
    expect(tool.commit(0, 6).errorCode).toBe(ErrorCode.NONE);
  });

  it('deletes more offsets than fit into one batch of tombstones', ({ harness }) => {
    const tool = harness.member('tool');
    tool.commit(0, 0, { topics: Array.from({ length: 2500 }, (_, index) => commitTo('seats', index, 1)) });
    expect(harness.contents().summary().offsets).toBe(2500);
    deleteGroup(harness);
    expect(offsetsAfterFailover(harness)).toBe(0);
  });
});

describe('deleting offsets', () => {
  it('permanently deletes the requested offsets, and ignores unknown ones', ({ harness }) => {
    const tool = harness.member('tool');
    tool.commit(0, 5);
    tool.commit(1, 6);
    expect(tool.deleteOffsets('seats', 0, 9).response).toMatchObject({
      errorCode: ErrorCode.NONE,
      topics: [
        {
          name: 'seats',
          partitions: [
            { partitionIndex: 0, errorCode: ErrorCode.NONE },
            { partitionIndex: 9, errorCode: ErrorCode.NONE },
          ],
        },
      ],
    });
    expect([tool.committed(0), tool.committed(1)]).toEqual([-1, 6]);
    expect(offsetsAfterFailover(harness)).toBe(1);
  });

  it('rejects active groups with another protocol type, and unknown groups', ({ harness }) => {
    const connect = harness.member('worker', { protocolType: 'connect' });
    stabilize(harness, connect);
    expect(connect.deleteOffsets('seats', 0).response?.errorCode).toBe(ErrorCode.NON_EMPTY_GROUP);
    expect(harness.member('tool', { groupId: 'none' }).deleteOffsets('seats', 0).response?.errorCode).toBe(
      ErrorCode.GROUP_ID_NOT_FOUND,
    );
  });

  it('happens when a topic is deleted, but not for a newer topic with the same name', ({ harness }) => {
    const tool = harness.member('tool');
    const [former, current] = ['AAECAwQFBgcICQoLDA0ODw', 'DwECAwQFBgcICQoLDA0ODw'];
    tool.commit(0, 0, { topics: [{ ...commitTo('seats', 0, 9), topicId: former }] });
    tool.commit(0, 0, { topics: [{ ...commitTo('seats', 1, 9), topicId: current }] });
    tool.commit(0, 0, { topics: [commitTo('refunds', 0, 9)] });
    harness.send({ type: 'topics-deleted', topics: [{ name: 'seats', topicId: former }] });
    expect([tool.committed(0), tool.committed(1), tool.committed(0, 'refunds')]).toEqual([-1, 9, 9]);
    expect(offsetsAfterFailover(harness)).toBe(2);
  });
});

describe('offset retention', () => {
  const retention = 60_000;
  const sweep = (harness: GroupHarness): void => harness.send({ type: 'expire-offsets' });

  it('starts when the last member leaves, and removes the group with its last offset', () => {
    const harness = new GroupHarness({ offsetsRetentionMs: retention });
    const ada = harness.member('ada', { sessionTimeoutMs: 1_000_000 });
    stabilize(harness, ada);
    ada.commit(0, 5);
    harness.advance(retention * 2);
    sweep(harness);
    expect(ada.committed(0)).toBe(5);

    ada.leave();
    harness.advance(retention - 1);
    sweep(harness);
    expect(ada.committed(0)).toBe(5);
    harness.advance(1);
    sweep(harness);
    expect(ada.committed(0)).toBe(-1);
    expect(harness.shard.list()).toEqual([]);
    expect(offsetsAfterFailover(harness)).toBe(0);
  });

  it('starts at the commit for clients without a membership', () => {
    const harness = new GroupHarness({ offsetsRetentionMs: retention });
    const tool = harness.member('tool');
    tool.commit(0, 5);
    harness.advance(retention / 2);
    tool.commit(1, 6);
    harness.advance(retention / 2);
    sweep(harness);
    expect([tool.committed(0), tool.committed(1)]).toEqual([-1, 6]);
    expect(harness.shard.list()).toHaveLength(1);
  });

  it('starts at the commit for topics without subscribers', () => {
    const harness = new GroupHarness({ offsetsRetentionMs: retention });
    const ada = harness.member('ada', { sessionTimeoutMs: 1_000_000, topics: ['seats'] });
    stabilize(harness, ada);
    ada.commit(0, 5);
    ada.commit(0, 0, { topics: [commitTo('refunds', 0, 8)] });
    harness.advance(retention);
    sweep(harness);
    expect([ada.committed(0), ada.committed(0, 'refunds')]).toEqual([5, -1]);
  });

  it('uses the expiration time of the commit', () => {
    const harness = new GroupHarness({ offsetsRetentionMs: retention });
    const tool = harness.member('tool');
    tool.commit(0, 5, { retentionTimeMs: 1000 });
    tool.commit(1, 6, { retentionTimeMs: retention * 10 });
    harness.failOver();
    harness.advance(1000);
    sweep(harness);
    expect([tool.committed(0), tool.committed(1)]).toEqual([-1, 6]);
    harness.advance(retention * 2);
    sweep(harness);
    expect(tool.committed(1)).toBe(6);
  });

  it('does not expire an offset with a commit in flight', () => {
    const harness = new GroupHarness({ offsetsRetentionMs: retention });
    const tool = harness.member('tool');
    tool.commit(0, 5);
    harness.advance(retention);
    harness.holdAppends();
    tool.commit(0, 6);
    sweep(harness);
    harness.releaseAppends();
    expect(tool.committed(0)).toBe(6);
    expect(offsetsAfterFailover(harness)).toBe(1);
  });

  it('removes groups without members and offsets in the next run', ({ harness }) => {
    const ada = harness.member('ada');
    stabilize(harness, ada);
    ada.leave();
    sweep(harness);
    expect(harness.shard.list()).toEqual([]);
  });
});
