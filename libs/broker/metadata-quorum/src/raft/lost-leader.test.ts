import { describe, expect, it } from 'vitest';
import { MemoryQuorumLog } from './testing/memory-quorum-log.ts';
import { type ReplicaHarnessOptions, ReplicaHarness } from './testing/replica-harness.ts';

const storedState = { leaderId: 2, leaderEpoch: 3, votedId: -1 };
const end = { epoch: 2, offset: 3 };

/** Voter 1 follows voter 2 in epoch 3. The last contact was 100 ms ago. */
function follower(options: ReplicaHarnessOptions = {}): ReplicaHarness {
  const harness = new ReplicaHarness({ storedState, log: MemoryQuorumLog.of([1, 1, 2]), ...options });
  harness.respondToFetch(harness.sent('fetch')[0]?.requestId ?? -1, { epoch: 3, leaderId: 2 });
  harness.now += 100;
  return harness;
}

function failFetches(harness: ReplicaHarness, times: number, closed: boolean): void {
  for (let failures = 0; failures < times; failures += 1) {
    if (harness.sent('fetch').length === 0) harness.advanceUntil('send', 100);
    harness.step({ type: 'request-failed', requestId: harness.sent('fetch')[0]?.requestId ?? -1, closed });
  }
}

describe('F20: a leader that closes every connection', () => {
  it('is abandoned by the first remaining voter after three consecutive failures', () => {
    const harness = follower();
    failFetches(harness, 2, true);
    expect(harness.role).toBe('follower');
    failFetches(harness, 1, true);
    expect(harness.role).toBe('prospective');
    expect(harness.now).toBeLessThan(1000 + 300);
    expect(harness.sent('vote').map(({ to }) => to)).toEqual([2, 3]);
  });

  it('is abandoned later by the other voters, in case the first one is not elected', () => {
    const harness = follower({ storedState: { ...storedState, leaderId: 2 }, voters: [0, 1, 2] });
    failFetches(harness, 3, true);
    expect(harness.role).toBe('follower');
    expect(harness.replica.nextDueAtMs).toBeLessThanOrEqual(harness.now + 20);
    harness.advance(374);
    expect(harness.role).toBe('follower');
    harness.advance(1);
    expect(harness.role).toBe('prospective');
  });

  it('does not prevent a pre-vote for another voter', () => {
    const harness = follower({ voters: [0, 1, 2] });
    const [fetch] = harness.sent('fetch');
    expect(harness.vote(0, 3, end, true).granted).toBe(false);
    harness.step({ type: 'request-failed', requestId: fetch?.requestId ?? -1, closed: true });
    failFetches(harness, 2, true);
    expect(harness.vote(0, 3, end, true).granted).toBe(true);
    expect(harness.role).toBe('follower');
  });

  it('must close consecutive connections without a response in between', () => {
    const harness = follower();
    failFetches(harness, 2, true);
    failFetches(harness, 5, false);
    failFetches(harness, 2, true);
    expect(harness.role).toBe('follower');
    harness.advanceUntil('send', 100);
    harness.respondToFetch(harness.sent('fetch')[0]?.requestId ?? -1, { epoch: 3, leaderId: 2 });
    failFetches(harness, 2, true);
    expect(harness.role).toBe('follower');
  });

  it('is followed again if it responds before the election starts', () => {
    const harness = follower({ voters: [0, 1, 2] });
    failFetches(harness, 3, true);
    harness.advanceUntil('send', 100);
    harness.respondToFetch(harness.sent('fetch')[0]?.requestId ?? -1, { epoch: 3, leaderId: 2 });
    harness.advance(1000);
    expect(harness.role).toBe('follower');
    expect(harness.vote(0, 3, end, true).granted).toBe(false);
  });

  it('KIP-996: is followed again if the other voters still reach it, with a backoff before the next election', () => {
    const harness = follower();
    failFetches(harness, 3, true);
    const [toSecond, toThird] = harness.sent('vote');
    harness.step({ type: 'request-failed', requestId: toSecond?.requestId ?? -1, closed: true });
    harness.respondToVote(toThird?.requestId ?? -1, 3, false, 2);
    expect([harness.role, harness.replica.leaderAndEpoch]).toEqual(['follower', { leaderId: 2, epoch: 3 }]);
    const pausedUntil = harness.now + 100;
    failFetches(harness, 3, true);
    expect([harness.role, harness.now < pausedUntil]).toEqual(['follower', true]);
    harness.advance(pausedUntil - harness.now);
    expect(harness.role).toBe('prospective');
  });

  it('makes an observer search for another leader, even if it was the only voter', () => {
    for (const voters of [[2], [2, 3]]) {
      const observer = follower({ nodeId: 11, voters });
      failFetches(observer, 3, true);
      expect(Number.isFinite(observer.replica.nextDueAtMs)).toBe(true);
      if (observer.role === 'follower') observer.advanceUntil('leader-changed', 1000);
      expect([observer.role, observer.replica.leaderAndEpoch]).toEqual(['unattached', { leaderId: -1, epoch: 3 }]);
      expect(observer.now).toBeLessThan(1000 + 1000);
    }
  });

  it('is remembered with the time of its last contact until this node becomes leader', () => {
    const harness = follower();
    const lastContactMs = harness.now - 100;
    failFetches(harness, 3, true);
    const [toSecond, toThird] = harness.sent('vote');
    harness.step({ type: 'request-failed', requestId: toSecond?.requestId ?? -1, closed: true });
    harness.respondToVote(toThird?.requestId ?? -1, 3, false, 2);
    failFetches(harness, 3, true);
    harness.advance(100);
    expect(harness.role).toBe('prospective');
    harness.respondToVote(harness.sent('vote')[1]?.requestId ?? -1, 3, true);
    harness.respondToVote(harness.sent('vote')[1]?.requestId ?? -1, 4, true);
    expect(harness.role).toBe('leader');
    expect(harness.replica.previousLeader).toEqual({ leaderId: 2, epoch: 3, lastContactMs });
    harness.step({ type: 'resign' });
    expect(harness.replica.previousLeader).toBe(null);
  });
});

describe('F20: the followers of a silent leader, which time out together,', () => {
  function prospective(voters: readonly number[]) {
    const harness = follower({ voters });
    harness.advance(1900);
    expect(harness.role).toBe('prospective');
    return { harness, requestId: harness.sent('vote').find(({ to }) => to !== 2)?.requestId ?? -1 };
  }

  it.each([
    [0, 'follower'],
    [3, 'candidate'],
  ])('leave the election to the lowest id: beside voter %i, voter 1 ends as %s', (rival, role) => {
    const { harness, requestId } = prospective([1, 2, rival]);
    expect(harness.vote(rival, 3, end, true).granted).toBe(true);
    harness.respondToVote(requestId, 3, true);
    expect(harness.role).toBe(role);
  });

  it('ask a voter with a shorter log again, which has rejected them before its own timeout', () => {
    const { harness, requestId } = prospective([1, 2, 3]);
    harness.respondToVote(requestId, 3, false, 2);
    expect(harness.vote(3, 3, { epoch: 1, offset: 2 }, true).granted).toBe(false);
    expect(harness.sent('vote').map(({ to }) => to)).toEqual([3]);
  });
});
