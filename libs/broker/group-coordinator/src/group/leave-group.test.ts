import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { stabilize } from '../testing/group-actor.ts';
import { GroupHarness, stablePair } from '../testing/group-harness.ts';

describe('leaving a group', () => {
  it('completes the rebalance when the last missing member leaves', () => {
    const { ada, bob } = stablePair();
    ada.join();
    expect(ada.lastJoin?.response).toBeUndefined();
    bob.leave();
    expect(ada.lastJoin?.response).toMatchObject({ generationId: 2 });
  });

  it('leaves the group empty after the last member, and keeps its generation after a failover', () => {
    const harness = new GroupHarness();
    const ada = harness.member('ada');
    stabilize(harness, ada);
    ada.leave();
    expect(harness.shard.describe('db-writer')).toMatchObject({ groupState: 'Empty', members: [] });
    expect(harness.armedTimers).toBe(0);

    harness.failOver();
    const bob = harness.member('bob');
    bob.join();
    harness.advance(3000);
    expect(bob.acceptGeneration().generationId).toBe(3);
  });

  it('removes a member that sends no request for its session timeout', () => {
    const harness = new GroupHarness();
    const [ada, bob] = [
      harness.member('ada', { sessionTimeoutMs: 10_000 }),
      harness.member('bob', { sessionTimeoutMs: 6000 }),
    ];
    stabilize(harness, ada, bob);
    harness.advance(5999);
    expect(bob.heartbeat()).toBe(ErrorCode.NONE);
    harness.advance(3000);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
    harness.advance(2999);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
    harness.advance(1);
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(bob.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('measures sessions with monotonic time, so that changes of the wall clock have no effect', () => {
    const harness = new GroupHarness();
    const ada = harness.member('ada', { sessionTimeoutMs: 10_000 });
    stabilize(harness, ada);
    harness.clock.jump(3_600_000);
    harness.advance(9999);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
    harness.clock.jump(-7_200_000);
    harness.advance(10_000);
    expect(ada.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('extends the session when a member commits', () => {
    const harness = new GroupHarness();
    const ada = harness.member('ada', { sessionTimeoutMs: 10_000 });
    stabilize(harness, ada);
    harness.advance(9000);
    ada.commit(0, 1);
    harness.advance(9000);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('does not expire the session of a member with a delayed request', () => {
    const harness = new GroupHarness();
    const [ada, bob] = [
      harness.member('ada', { sessionTimeoutMs: 6000, rebalanceTimeoutMs: 60_000 }),
      harness.member('bob', { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 60_000 }),
    ];
    stabilize(harness, ada, bob);
    ada.join();
    harness.advance(25_000);
    expect(ada.lastJoin?.response).toBeUndefined();
    bob.join();
    expect(ada.acceptGeneration().members).toHaveLength(2);
    bob.acceptGeneration();

    const waiting = bob.sync();
    harness.advance(5000);
    ada.heartbeat();
    harness.advance(5000);
    ada.heartbeat();
    harness.advance(5000);
    expect(waiting.response).toBeUndefined();
    ada.sync();
    expect(waiting.response?.errorCode).toBe(ErrorCode.NONE);
    harness.advance(5999);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('removes a new member whose join is delayed for more than five minutes, because its client is gone', () => {
    const harness = new GroupHarness();
    const ada = harness.member('ada', { rebalanceTimeoutMs: 900_000, sessionTimeoutMs: 1_000_000 });
    stabilize(harness, ada);
    const bob = harness.member('bob', { rebalanceTimeoutMs: 900_000 });
    const delayed = bob.join();
    harness.advance(299_999);
    expect(delayed.response).toBeUndefined();
    harness.advance(1);
    expect(delayed.response?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('returns a result for each member in the list, and removes the known ones', () => {
    const harness = new GroupHarness();
    const [ada, bob, till] = [
      harness.member('ada'),
      harness.member('bob'),
      harness.member('till', { instanceId: 'till-1' }),
    ];
    stabilize(harness, ada, bob, till);
    const pending = harness.member('eve').sendJoin().response?.memberId ?? '';
    const sentRequest = harness.sendRequest({
      type: 'leave',
      groupId: 'db-writer',
      members: [
        { memberId: bob.memberId, groupInstanceId: null, reason: 'the consumer is closing' },
        { memberId: 'nobody', groupInstanceId: null, reason: null },
        { memberId: '', groupInstanceId: 'till-1', reason: null },
        { memberId: '', groupInstanceId: 'till-2', reason: null },
        { memberId: ada.memberId, groupInstanceId: 'till-1', reason: null },
        { memberId: pending, groupInstanceId: null, reason: null },
      ],
    });
    expect(sentRequest.response?.errorCode).toBe(ErrorCode.NONE);
    expect(sentRequest.response?.members.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.NONE,
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.NONE,
      ErrorCode.UNKNOWN_MEMBER_ID,
      // `till-1` has already left two lines above.
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.NONE,
    ]);
    ada.join();
    expect(ada.acceptGeneration().members).toHaveLength(1);
  });

  it('F28: fences a member of a previous generation', () => {
    const { ada, bob } = stablePair();
    ada.join();
    bob.join();
    bob.acceptGeneration();
    ada.acceptGeneration();
    ada.generationId = 1;
    expect(ada.heartbeat()).toBe(ErrorCode.ILLEGAL_GENERATION);
    expect(ada.sync().response?.errorCode).toBe(ErrorCode.ILLEGAL_GENERATION);
    expect(ada.commit(0, 1).errorCode).toBe(ErrorCode.ILLEGAL_GENERATION);
  });

  it('F28: fails all delayed requests when the partition moves to another leader', () => {
    const { harness, ada } = stablePair();
    harness.holdAppends();
    const commit = ada.commit(0, 5);
    const join = ada.join();
    harness.send({ type: 'resigned' });
    expect(join.response?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
    expect(commit.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  });

  it('F28: does not wait for a member that has left at the previous coordinator', () => {
    const { harness, ada, bob } = stablePair();
    bob.leave();
    harness.failOver();
    harness.advance(0);
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    ada.join();
    expect(ada.acceptGeneration()).toMatchObject({ generationId: 2, members: [{ memberId: ada.memberId }] });
  });

  it('F28: does not wait again for a member whose session has expired, after any number of failovers', () => {
    const { harness, ada } = stablePair();
    harness.advance(9000);
    ada.heartbeat();
    harness.advance(1000);
    const records = harness.log.length;
    for (let failovers = 0; failovers < 2; failovers++) {
      harness.failOver();
      harness.advance(0);
    }
    expect(harness.log).toHaveLength(records);
    ada.join();
    expect(ada.acceptGeneration().members).toHaveLength(1);
  });

  it('F28: keeps the session of a static member that has restarted during the rebalance', () => {
    const harness = new GroupHarness();
    const [ada, bob, eve] = [harness.member('ada'), harness.member('bob'), harness.member('eve')];
    stabilize(harness, ada, bob, eve, harness.member('till', { instanceId: 'till-1' }));
    bob.leave();
    harness.member('till', { instanceId: 'till-1' }).join();
    eve.leave();
    harness.failOver();
    harness.advance(0);
    const members = harness.shard.describe('db-writer')?.members ?? [];
    expect(members.map(({ groupInstanceId }) => groupInstanceId)).toEqual([null, 'till-1']);
  });

  it('F28: responds to a leave when it is replicated, and sends the member to the next coordinator otherwise', () => {
    const { harness, ada, bob } = stablePair();
    const leave = ({ memberId }: { memberId: string }) =>
      harness.sendRequest({
        type: 'leave',
        groupId: 'db-writer',
        members: [{ memberId, groupInstanceId: null, reason: null }],
      });
    harness.holdAppends();
    const stored = leave(bob);
    expect(stored.response).toBeUndefined();
    harness.releaseAppends();
    expect(stored.response?.errorCode).toBe(ErrorCode.NONE);

    harness.holdAppends();
    const lost = leave(ada);
    harness.send({ type: 'resigned' });
    expect(lost.response?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  });

  it('lets a member leave although too few replicas store that', () => {
    const { harness, ada, bob } = stablePair();
    harness.holdAppends();
    const members = [{ memberId: bob.memberId, groupInstanceId: null, reason: null }];
    const leave = harness.sendRequest({ type: 'leave', groupId: 'db-writer', members });
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(leave.response).toMatchObject({ errorCode: ErrorCode.NONE, members: [{ errorCode: ErrorCode.NONE }] });
  });

  it('F28: keeps the members after a failover, and gives each one session timeout to send a heartbeat', () => {
    const { harness, ada, bob } = stablePair();
    harness.failOver();
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
    expect(ada.sync().response?.assignment).toEqual(ada.lastSync?.response?.assignment);
    harness.advance(9999);
    ada.heartbeat();
    harness.advance(1);
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(bob.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });
});
