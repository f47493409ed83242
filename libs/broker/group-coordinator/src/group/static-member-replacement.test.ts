import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { assignmentOf, type GroupActor, stabilize } from '../testing/group-actor.ts';
import { GroupHarness } from '../testing/group-harness.ts';

/** Client process after a restart: the same instance id, but no member id. */
const restarted = (harness: GroupHarness, actor: GroupActor, version = 9): GroupActor =>
  harness.member(actor.name, { instanceId: actor.instanceId ?? '', version });

function twoStaticMembers(harness: GroupHarness): [GroupActor, GroupActor] {
  const tills: [GroupActor, GroupActor] = [
    harness.member('north', { instanceId: 'till-north' }),
    harness.member('south', { instanceId: 'till-south' }),
  ];
  stabilize(harness, ...tills);
  return tills;
}

const it = test.extend('harness', () => new GroupHarness());

describe('static members', () => {
  it('rejoin a stable group without a rebalance, and keep their assignment', ({ harness }) => {
    const [north, south] = twoStaticMembers(harness);
    const again = restarted(harness, south);
    expect(again.join().response).toMatchObject({
      errorCode: ErrorCode.NONE,
      generationId: 1,
      leader: north.memberId,
      skipAssignment: false,
      members: [],
    });
    again.acceptGeneration();
    expect(again.memberId).not.toBe(south.memberId);
    expect(again.sync().response?.assignment).toEqual(assignmentOf(1));
    expect(north.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('F28: fence requests with the previous member id', ({ harness }) => {
    const [, south] = twoStaticMembers(harness);
    restarted(harness, south).join();
    expect(south.heartbeat()).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(south.sync().response?.errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(south.commit(1, 5).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(south.leave()).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(south.join().response?.errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
  });

  it('receive skipAssignment when they rejoin as the leader (JoinGroup 9)', ({ harness }) => {
    const [north, south] = twoStaticMembers(harness);
    const again = restarted(harness, north);
    const response = again.join().response;
    expect(response).toMatchObject({ skipAssignment: true, leader: response?.memberId, generationId: 1 });
    expect(response?.members.map(({ groupInstanceId }) => groupInstanceId).sort()).toEqual([
      'till-north',
      'till-south',
    ]);
    expect(south.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('receive the previous id of the leader if the version has no skipAssignment (JoinGroup 8)', ({ harness }) => {
    const [north] = twoStaticMembers(harness);
    expect(restarted(harness, north, 8).join().response).toMatchObject({
      skipAssignment: false,
      leader: north.memberId,
      members: [],
    });
  });

  it('receive the response after their new id is replicated', ({ harness }) => {
    const [, south] = twoStaticMembers(harness);
    harness.holdAppends();
    const join = restarted(harness, south).join();
    expect(join.response).toBeUndefined();
    harness.releaseAppends();
    expect(join.response?.errorCode).toBe(ErrorCode.NONE);
  });

  it('keep their previous id if the new one cannot be stored', ({ harness }) => {
    const [, south] = twoStaticMembers(harness);
    harness.holdAppends();
    const join = restarted(harness, south).join();
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(join.response?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(south.heartbeat()).toBe(ErrorCode.NONE);
    harness.advance(9999);
    expect(south.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('cause a rebalance if they change the selected protocol', ({ harness }) => {
    const north = harness.member('north', { instanceId: 'till-north', protocols: ['range', 'sticky'] });
    stabilize(harness, north);
    const again = harness.member('north', { instanceId: 'till-north', protocols: ['sticky', 'range'] });
    expect(again.join().response).toMatchObject({ generationId: 2, protocolName: 'sticky' });
  });

  it('cause a rebalance if they rejoin while the assignment is pending', ({ harness }) => {
    const [north, south] = [
      harness.member('north', { instanceId: 'till-north' }),
      harness.member('south', { instanceId: 'till-south' }),
    ];
    north.join();
    south.join();
    harness.advance(6000);
    const waiting = south.acceptGeneration() && south.sync();
    const again = restarted(harness, south);
    again.join();
    expect(waiting?.response?.errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    north.join();
    expect(again.lastJoin?.response).toMatchObject({ generationId: 2 });
  });

  it('stay in the group without taking part in a rebalance, until their session expires', ({ harness }) => {
    const [north, south] = [
      harness.member('north', { instanceId: 'till-north', rebalanceTimeoutMs: 8000 }),
      harness.member('south', { instanceId: 'till-south', rebalanceTimeoutMs: 8000, sessionTimeoutMs: 60_000 }),
    ];
    stabilize(harness, north, south);
    north.join();
    harness.advance(8000);
    expect(north.acceptGeneration().members).toHaveLength(2);
  });

  it('delay a rebalance that none of them joins, until their sessions expire', ({ harness }) => {
    const options = { rebalanceTimeoutMs: 8000, sessionTimeoutMs: 20_000 };
    const north = harness.member('north', { ...options, instanceId: 'till-north' });
    const south = harness.member('south', { ...options, instanceId: 'till-south' });
    stabilize(harness, north, south);
    const eve = harness.member('eve', options);
    eve.join();
    eve.leave();
    harness.advance(16_000);
    expect(harness.logLines.filter((line) => line.startsWith('no member rejoined'))).toHaveLength(2);
    harness.advance(4000);
    expect(harness.shard.describe('db-writer')).toMatchObject({ groupState: 'Empty', members: [] });
    expect([north.heartbeat(), south.heartbeat()]).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.UNKNOWN_MEMBER_ID]);
  });

  it('can rejoin a full group', () => {
    const harness = new GroupHarness({ maxSize: 2 });
    const [, south] = twoStaticMembers(harness);
    expect(restarted(harness, south).join().response?.errorCode).toBe(ErrorCode.NONE);
  });

  it('have their latest id after a failover', ({ harness }) => {
    const [, south] = twoStaticMembers(harness);
    const again = restarted(harness, south);
    again.join();
    again.acceptGeneration();
    harness.failOver();
    expect(again.heartbeat()).toBe(ErrorCode.NONE);
    expect(south.heartbeat()).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(again.sync().response?.assignment).toEqual(assignmentOf(1));
  });
});
