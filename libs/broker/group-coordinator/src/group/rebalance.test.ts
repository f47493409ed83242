import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { assignmentOf, stabilize } from '../testing/group-actor.ts';
import { GroupHarness, stablePair } from '../testing/group-harness.ts';

/** Ada is the only member of the first generation, and has not sent the assignment yet. */
function beforeAssignment(harness = new GroupHarness()) {
  const ada = harness.member('ada');
  ada.join();
  harness.advance(3000);
  ada.acceptGeneration();
  return { harness, ada };
}

const it = test.extend('harness', () => new GroupHarness());

describe('a rebalance', () => {
  it('K13: assigns each partition to one member', ({ harness }) => {
    const [ada, bob, eve] = [harness.member('ada'), harness.member('bob'), harness.member('eve')];
    stabilize(harness, ada, bob, eve);

    expect([ada, bob, eve].map(({ lastSync }) => lastSync?.response?.assignment)).toEqual([
      assignmentOf(0),
      assignmentOf(1),
      assignmentOf(2),
    ]);
    expect(harness.shard.describe('db-writer')).toMatchObject({ groupState: 'Stable', protocolData: 'range' });
  });

  it('delays the first generation, and extends the delay for new members up to the rebalance timeout', () => {
    const harness = new GroupHarness({ initialRebalanceDelayMs: 3000 });
    const ada = harness.member('ada', { rebalanceTimeoutMs: 7000 });
    ada.join();
    for (const name of ['bob', 'eve', 'kim']) {
      harness.advance(2000);
      harness.member(name, { rebalanceTimeoutMs: 7000 }).join();
    }
    // Delays of 3000 and 3000 ms, and the remaining 1000 of 7000 ms.
    harness.advance(999);
    expect(ada.lastJoin?.response).toBeUndefined();
    harness.advance(1);
    expect(ada.lastJoin?.response?.members).toHaveLength(4);
  });

  it('is reported to members in their heartbeat responses', ({ harness }) => {
    const [ada, bob] = [harness.member('ada'), harness.member('bob')];
    stabilize(harness, ada);
    bob.join();
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(ada.sync().response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    ada.join();
    expect(ada.acceptGeneration()).toMatchObject({ generationId: 2, leader: ada.memberId });
    expect(bob.acceptGeneration().generationId).toBe(2);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('continues without the members that do not rejoin in time', ({ harness }) => {
    const [ada, bob] = [
      harness.member('ada', { rebalanceTimeoutMs: 8000 }),
      harness.member('bob', { rebalanceTimeoutMs: 8000 }),
    ];
    stabilize(harness, ada, bob);
    const eve = harness.member('eve', { rebalanceTimeoutMs: 8000 });
    eve.join();
    ada.join();
    harness.advance(7999);
    expect(ada.lastJoin?.response).toBeUndefined();
    harness.advance(1);
    expect(ada.acceptGeneration().members.map(({ memberId }) => memberId)).toEqual([ada.memberId, eve.memberId]);
    expect(bob.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('elects another leader if the leader does not rejoin', () => {
    const { harness, bob } = stablePair();
    bob.topics = ['refunds'];
    bob.join();
    harness.advance(30_000);
    expect(bob.acceptGeneration()).toMatchObject({ leader: bob.memberId, generationId: 2 });
  });

  it('returns the current generation to a follower that rejoins unchanged', () => {
    const { ada, bob } = stablePair();
    expect(bob.join().response).toMatchObject({ errorCode: ErrorCode.NONE, generationId: 1, members: [] });
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('starts when the leader rejoins, even unchanged', () => {
    const { ada, bob } = stablePair();
    ada.join();
    expect(bob.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  });

  it('starts when a follower rejoins with changed metadata', () => {
    const { ada, bob } = stablePair();
    bob.topics = ['refunds'];
    bob.join();
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  });

  it('repeats a lost join response while the assignment is pending', ({ harness }) => {
    const [ada, bob] = [harness.member('ada'), harness.member('bob')];
    ada.join();
    bob.join();
    harness.advance(6000);
    const repeated = ada.join();
    expect(repeated.response).toMatchObject({ errorCode: ErrorCode.NONE, generationId: 1 });
    expect(repeated.response?.members).toHaveLength(2);
  });

  it('fails delayed syncs with REBALANCE_IN_PROGRESS when another member joins', ({ harness }) => {
    const [ada, bob] = [harness.member('ada'), harness.member('bob')];
    ada.join();
    bob.join();
    harness.advance(6000);
    bob.acceptGeneration();
    const waiting = bob.sync();
    harness.member('eve').join();
    expect(waiting.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  });

  it('removes a leader that never sends the assignment', ({ harness }) => {
    const [ada, bob] = [
      harness.member('ada', { rebalanceTimeoutMs: 9000, sessionTimeoutMs: 6000 }),
      harness.member('bob', { rebalanceTimeoutMs: 9000, sessionTimeoutMs: 6000 }),
    ];
    ada.join();
    bob.join();
    harness.advance(6000);
    ada.acceptGeneration();
    bob.acceptGeneration();
    const waiting = bob.sync();
    harness.advance(5000);
    ada.heartbeat();
    harness.advance(4000);
    expect(waiting.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(ada.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    bob.join();
    expect(bob.acceptGeneration()).toMatchObject({ leader: bob.memberId, generationId: 2 });
  });

  it('selects the protocol with the most votes among those that all members support', ({ harness }) => {
    const actors = [
      harness.member('ada', { protocols: ['sticky', 'range', 'roundrobin'] }),
      harness.member('bob', { protocols: ['roundrobin', 'range'] }),
      harness.member('eve', { protocols: ['range', 'roundrobin'] }),
    ];
    stabilize(harness, ...actors);
    expect(actors.map(({ lastJoin }) => lastJoin?.response?.protocolName)).toEqual(['range', 'range', 'range']);
  });

  it('rejects a sync that names another protocol than the selected one', () => {
    const { harness, ada } = beforeAssignment();
    const sync = (protocolType: string | null, protocolName: string | null) =>
      harness.sendRequest({
        type: 'sync',
        groupId: ada.groupId,
        memberId: ada.memberId,
        generationId: 1,
        groupInstanceId: null,
        protocolType,
        protocolName,
        assignments: [],
      });
    expect(sync('connect', 'range').response?.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    expect(sync('consumer', 'sticky').response?.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    expect(sync('consumer', 'range').response).toMatchObject({
      errorCode: ErrorCode.NONE,
      protocolType: 'consumer',
      protocolName: 'range',
      assignment: new Uint8Array(0),
    });
  });

  it('returns the assignment only after it is replicated', () => {
    const { harness, ada } = beforeAssignment();
    harness.holdAppends();
    const sync = ada.sync({ [ada.memberId]: assignmentOf(0) });
    expect(sync.response).toBeUndefined();
    harness.releaseAppends();
    expect(sync.response?.assignment).toEqual(assignmentOf(0));
  });

  it('accepts one assignment per generation, even if the leader retries', () => {
    const { harness, ada } = beforeAssignment();
    harness.holdAppends();
    const lost = ada.sync({ [ada.memberId]: assignmentOf(0) });
    const repeated = ada.sync({ [ada.memberId]: assignmentOf(1) });
    expect(harness.heldAppends).toBe(1);
    harness.releaseAppends();
    expect(lost.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(repeated.response?.assignment).toEqual(assignmentOf(0));
  });

  it('does not return the assignment of a generation that ended while it was written', ({ harness }) => {
    const [ada, bob] = [harness.member('ada'), harness.member('bob')];
    ada.join();
    harness.advance(3000);
    ada.acceptGeneration();
    harness.holdAppends();
    const overtaken = ada.sync({ [ada.memberId]: assignmentOf(0, 1) });
    bob.join();
    expect(overtaken.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    ada.join();
    bob.acceptGeneration();
    ada.acceptGeneration();
    const waiting = bob.sync();
    harness.releaseAppends();
    expect(waiting.response).toBeUndefined();
    ada.sync({ [ada.memberId]: assignmentOf(0), [bob.memberId]: assignmentOf(1) });
    expect(waiting.response?.assignment).toEqual(assignmentOf(1));
  });

  it.each([
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_COORDINATOR],
    [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE],
    [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.UNKNOWN_SERVER_ERROR],
  ])('starts again if the assignment cannot be stored (%i is returned as %i)', (failure, expected) => {
    const { harness, ada } = beforeAssignment();
    harness.holdAppends();
    const sync = ada.sync({ [ada.memberId]: assignmentOf(0) });
    harness.releaseAppends(failure);
    expect(sync.response?.errorCode).toBe(expected);
    expect(ada.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    ada.join();
    expect(ada.acceptGeneration().generationId).toBe(2);
  });

  it('fails if the assignment is not replicated within the commit timeout', () => {
    const { harness, ada } = beforeAssignment(new GroupHarness({ commitTimeoutMs: 5000 }));
    harness.holdAppends();
    const sync = ada.sync({ [ada.memberId]: assignmentOf(0) });
    harness.advance(5000);
    expect(sync.response?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    harness.releaseAppends();
    expect(harness.shard.describe('db-writer')?.groupState).toBe('PreparingRebalance');
  });

  it('removes excess members after a restart with a lower group.max.size', () => {
    const before = new GroupHarness();
    const actors = ['ada', 'bob', 'eve'].map((name) => before.member(name));
    stabilize(before, ...actors);

    const after = new GroupHarness({ maxSize: 2 }, before.log);
    expect(after.shard.describe('db-writer')?.groupState).toBe('PreparingRebalance');
  });
});
