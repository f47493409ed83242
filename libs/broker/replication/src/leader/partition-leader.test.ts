import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { LeaderHarness } from '../testing/leader-harness.ts';

const isrOf = (harness: LeaderHarness): readonly (readonly number[])[] => [
  harness.leader.isr,
  harness.leader.maximalIsr,
];

/** Follower 3 lags behind, and the leader has proposed to remove it. */
function lagging(): LeaderHarness {
  const harness = new LeaderHarness();
  harness.append(5);
  harness.fetch(2, 5);
  harness.advance(31_000);
  harness.fetch(2, 5);
  harness.step({ type: 'lag-check' });
  return harness;
}

const it = test.extend('harness', () => lagging());

describe('R13: a leader proposes', () => {
  it('one ISR change at a time', ({ harness }) => {
    harness.fetch(3, 5);
    harness.step({ type: 'lag-check' });
    expect(harness.proposals).toHaveLength(1);
  });

  it('a change based on the latest partition epoch', ({ harness }) => {
    expect(harness.proposals[0]).toMatchObject({ leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 0 });
    harness.accept();
    harness.fetch(3, 5);
    expect(harness.proposals[1]).toMatchObject({ leaderEpoch: 0, partitionEpoch: 1 });
  });
});

describe('R13, R20: a leader from outside the ISR', () => {
  const recovering = (): LeaderHarness => new LeaderHarness({ metadata: { isr: [1], leaderRecoveryState: 1 } });

  it('proposes that it has recovered, and expands the ISR only after the confirmation', () => {
    const harness = recovering();
    expect(harness.proposals).toMatchObject([{ isr: [{ brokerId: 1 }], leaderRecoveryState: 0, proposalId: 1 }]);
    harness.fetch(2, 0);
    expect(harness.proposals).toHaveLength(1);
    harness.accept();
    harness.fetch(2, 0);
    expect(harness.proposals[1]?.isr.map((member) => member.brokerId)).toEqual([1, 2]);
    expect(harness.effects.filter((effect) => effect.type === 'count')).toEqual([]);
  });

  it('proposes it again when it is unfenced', () => {
    const harness = recovering();
    harness.reject(ErrorCode.INELIGIBLE_REPLICA);
    expect(harness.proposals).toHaveLength(1);
    harness.setBroker(1, { fenced: false });
    expect(harness.proposals).toHaveLength(2);
  });

  it('proposes it again after newer metadata without the recovery', () => {
    const harness = recovering();
    harness.applyMetadata({ replicas: [1, 2, 3, 4] });
    expect(harness.proposals.map(({ partitionEpoch }) => partitionEpoch)).toEqual([0, 1]);
    expect(harness.effects.filter((effect) => effect.type === 'withdraw-isr')).toHaveLength(1);
    harness.applyMetadata({ leaderRecoveryState: 0 });
    expect(harness.proposals).toHaveLength(2);
    expect(harness.leader.isrState.type).toBe('committed');
  });
});

describe('R14: newer metadata', () => {
  it('replaces a pending proposal, advances the high watermark and completes delayed requests', async ({ harness }) => {
    harness.step({ type: 'await-replication', token: 7, requiredOffset: 5 });
    harness.setBroker(3, { fenced: true });
    harness.applyMetadata({ isr: [1, 2] });
    expect(isrOf(harness)).toEqual([
      [1, 2],
      [1, 2],
    ]);
    expect(harness.leader.highWatermark).toBe(5);
    expect(harness.ended).toEqual({ 7: ErrorCode.NONE });
    expect(harness.effects.filter((effect) => effect.type === 'withdraw-isr')).toHaveLength(1);
  });

  it('invalidates a late response to the replaced proposal', ({ harness }) => {
    harness.applyMetadata({ isr: [1, 2, 3], replicas: [1, 2, 3, 4] });
    expect(harness.respond({ type: 'accepted', leaderEpoch: 0, partitionEpoch: 1, isr: [1, 2] })).toEqual([]);
    expect(harness.leader.isr).toEqual([1, 2, 3]);
  });

  it('leaves a later proposal pending if it has the same epoch as the last response', ({ harness }) => {
    harness.accept();
    harness.fetch(3, 5);
    expect(harness.leader.maximalIsr).toEqual([1, 2, 3]);
    harness.step({ type: 'metadata', metadata: { ...harness.metadata, isr: [1, 2], partitionEpoch: 1 } });
    expect(isrOf(harness)).toEqual([
      [1, 2],
      [1, 2, 3],
    ]);
  });

  it('adds and removes replicas', () => {
    const harness = new LeaderHarness();
    harness.applyMetadata({ replicas: [1, 2, 4], isr: [1, 2] });
    expect([...harness.leader.followers].map((follower) => follower.brokerId)).toEqual([2, 4]);
  });

  it('confirms a pending proposal if it contains the proposed ISR', ({ harness }) => {
    harness.applyMetadata({ isr: [1, 2] });
    expect(harness.effects).toContainEqual({ type: 'count', metric: 'IsrShrinksPerSec' });
  });
});

describe('R15: the response to a proposal', () => {
  it('applies the ISR, advances the high watermark and completes delayed requests', async ({ harness }) => {
    harness.step({ type: 'await-replication', token: 7, requiredOffset: 5 });
    expect(harness.ended).toEqual({});
    harness.accept();
    expect(harness.leader.isr).toEqual([1, 2]);
    expect(harness.leader.partitionEpoch).toBe(1);
    expect(harness.ended).toEqual({ 7: ErrorCode.NONE });
  });

  it.each(['INELIGIBLE_REPLICA', 'OPERATION_NOT_ATTEMPTED'] as const)('%s reverts the proposal', (name) => {
    const harness = lagging();
    harness.reject(ErrorCode[name]);
    expect(harness.leader.isrState.type).toBe('committed');
    harness.step({ type: 'lag-check' });
    expect(harness.proposals).toHaveLength(2);
  });

  it.each([
    'FENCED_LEADER_EPOCH',
    'INVALID_UPDATE_VERSION',
    'INVALID_REQUEST',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'NEW_LEADER_ELECTED',
  ] as const)('%s leaves the proposal pending until newer metadata arrives', (name) => {
    const harness = new LeaderHarness({ metadata: { isr: [1, 2] } });
    harness.fetch(3, 0);
    harness.reject(ErrorCode[name]);
    harness.fetch(3, 0);
    expect(harness.proposals).toHaveLength(1);
    expect(harness.leader.maximalIsr).toEqual([1, 2, 3]);
    harness.applyMetadata({ isr: [1, 2] });
    expect(harness.leader.maximalIsr).toEqual([1, 2]);
  });

  it.each(['REQUEST_TIMED_OUT', 'NOT_CONTROLLER', 'UNKNOWN_SERVER_ERROR'] as const)(
    '%s repeats the proposal, because it may have been applied',
    (name) => {
      const harness = lagging();
      harness.reject(ErrorCode[name]);
      expect(harness.leader.maximalIsr).toEqual([1, 2, 3]);
      expect(harness.proposals.map(({ attempt, proposalId }) => [attempt, proposalId])).toEqual([
        [1, 1],
        [2, 1],
      ]);
    },
  );

  it('F23: only counts for its own proposal', ({ harness }) => {
    const [first] = harness.proposals;
    harness.reject(ErrorCode.INELIGIBLE_REPLICA);
    harness.step({ type: 'lag-check' });
    harness.respond({ type: 'accepted', leaderEpoch: 0, partitionEpoch: 1, isr: [1, 2] }, first);
    expect(harness.leader.isr).toEqual([1, 2, 3]);
    expect(harness.leader.isrState.type).toBe('pending-shrink');
  });
});

describe('R16, R18, R19: a produce with acks=all', () => {
  it('completes when the high watermark reaches its end', () => {
    const harness = new LeaderHarness();
    harness.append(3);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 3 });
    harness.fetch(2, 3);
    harness.fetch(3, 2);
    expect(harness.ended).toEqual({});
    harness.fetch(3, 3);
    expect(harness.ended).toEqual({ 1: ErrorCode.NONE });
  });

  it('completes immediately if the high watermark is already there', () => {
    const harness = new LeaderHarness({ metadata: { replicas: [1], isr: [1] } });
    harness.append(3);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 3 });
    expect(harness.ended).toEqual({ 1: ErrorCode.NONE });
  });

  it('completes once with REQUEST_TIMED_OUT after its timeout', () => {
    const harness = new LeaderHarness();
    harness.append(3);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 3 });
    harness.step({ type: 'wait-expired', token: 1 });
    expect(harness.ended).toEqual({ 1: ErrorCode.REQUEST_TIMED_OUT });
    harness.fetchAll(3);
    harness.step({ type: 'wait-expired', token: 1 });
    expect(harness.effects.filter((effect) => effect.type === 'end-wait')).toHaveLength(1);
    expect(harness.log.logEndOffset).toBe(3);
  });

  it('completes in order of offsets, regardless of the order of arrival', () => {
    const harness = new LeaderHarness();
    harness.append(6);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 6 });
    harness.step({ type: 'await-replication', token: 2, requiredOffset: 2 });
    harness.fetchAll(3);
    expect(harness.ended).toEqual({ 2: ErrorCode.NONE });
    expect(harness.leader.delayedOperationCount).toBe(1);
  });
});

describe('R17: the minimum ISR', () => {
  it('rejects acks=all before the write, but not acks=1', () => {
    const harness = new LeaderHarness({ metadata: { isr: [1, 2] }, config: { minInsyncReplicas: 3 } });
    expect(harness.leader.appendError(-1)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(harness.leader.appendError(1)).toBe(ErrorCode.NONE);
    harness.configure({ minInsyncReplicas: 2 });
    expect(harness.leader.appendError(-1)).toBe(ErrorCode.NONE);
  });

  it('is compared with the committed ISR', () => {
    const harness = new LeaderHarness({ metadata: { isr: [1, 2] }, config: { minInsyncReplicas: 3 } });
    harness.fetch(3, 0);
    expect(harness.leader.maximalIsr).toHaveLength(3);
    expect(harness.leader.appendError(-1)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  });

  it('blocks the high watermark, so that delayed requests time out', () => {
    const harness = new LeaderHarness({ config: { minInsyncReplicas: 3 } });
    harness.append(2);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 2 });
    harness.setBroker(3, { fenced: true });
    harness.applyMetadata({ isr: [1, 2] });
    harness.fetch(2, 2);
    expect(harness.ended).toEqual({});
    harness.step({ type: 'wait-expired', token: 1 });
    expect(harness.ended).toEqual({ 1: ErrorCode.REQUEST_TIMED_OUT });
  });

  it('causes NOT_ENOUGH_REPLICAS_AFTER_APPEND if the maximal ISR is too small when the offset is reached', () => {
    const harness = new LeaderHarness({ config: { minInsyncReplicas: 2 } });
    harness.append(2);
    harness.fetchAll(2);
    harness.setBroker(2, { fenced: true });
    harness.setBroker(3, { fenced: true });
    harness.applyMetadata({ isr: [1] });
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 2 });
    expect(harness.ended).toEqual({ 1: ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND });
  });

  it('counts a pending expansion for that check', () => {
    const harness = new LeaderHarness({ config: { minInsyncReplicas: 2 } });
    harness.append(2);
    harness.fetchAll(2);
    harness.applyMetadata({ isr: [1] });
    harness.fetch(2, 2);
    expect(harness.leader.maximalIsr).toEqual([1, 2]);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 2 });
    expect(harness.ended).toEqual({ 1: ErrorCode.NONE });
  });
});

describe('R27: the deletion of records', () => {
  it('completes when the log start offsets of all live replicas have passed the offset', () => {
    const harness = new LeaderHarness();
    harness.append(5);
    harness.fetchAll(5);
    harness.log.raiseLogStart(4);
    harness.step({ type: 'await-deletion', token: 1, requiredOffset: 4 });
    harness.fetch(2, 5, { logStartOffset: 4 });
    expect(harness.ended).toEqual({});
    harness.fetch(3, 5, { logStartOffset: 4 });
    expect(harness.effects).toContainEqual({ type: 'end-wait', token: 1, errorCode: 0, lowWatermark: 4 });
  });

  it('does not wait for a fenced replica', () => {
    const harness = new LeaderHarness();
    harness.append(5);
    harness.fetchAll(5);
    harness.log.raiseLogStart(4);
    harness.step({ type: 'await-deletion', token: 1, requiredOffset: 4 });
    harness.fetch(2, 5, { logStartOffset: 4 });
    harness.setBroker(3, { fenced: true });
    expect(harness.ended).toEqual({ 1: ErrorCode.NONE });
  });
});

describe('R29: a leader that resigns', () => {
  it('completes all delayed requests with NOT_LEADER_OR_FOLLOWER, and wakes delayed fetches', () => {
    const harness = new LeaderHarness();
    harness.append(2);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 2 });
    harness.step({ type: 'await-deletion', token: 2, requiredOffset: 1 });
    const effects = harness.step({ type: 'resigned' });
    expect(harness.ended).toEqual({
      1: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      2: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    });
    expect(effects).toContainEqual({ type: 'wake-fetches', scope: 'all' });
  });

  it('ignores later events, and completes later requests with an error', () => {
    const harness = new LeaderHarness();
    harness.append(2);
    harness.step({ type: 'resigned' });
    expect(harness.fetch(2, 2)).toEqual([]);
    harness.step({ type: 'await-replication', token: 1, requiredOffset: 2 });
    expect(harness.ended).toEqual({ 1: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    expect(harness.leader.appendError(1)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('withdraws its pending proposal', ({ harness }) => {
    harness.step({ type: 'resigned' });
    expect(harness.effects).toContainEqual({ type: 'withdraw-isr', proposal: harness.proposals[0] });
  });
});

describe('R30: a leader reports', () => {
  it('why it shrinks the ISR', ({ harness }) => {
    expect(harness.lines).toEqual([
      'Shrinking ISR from 1,2,3 to 1,2. Leader: (highWatermark: 0, endOffset: 5). ' +
        'Out of sync replicas: (brokerId: 3, endOffset: unknown, lastCaughtUpTimeMs: 1700000100000).',
    ]);
  });

  it('the new ISR, and whether it is below the minimum', ({ harness }) => {
    harness.accept();
    expect(harness.lines.at(-1)).toBe('ISR updated to 1,2 and version updated to 1');
    harness.configure({ minInsyncReplicas: 2 });
    harness.applyMetadata({ isr: [1] });
    expect(harness.lines.at(-1)).toBe('ISR updated to 1 (under-min-isr) and version updated to 2');
    expect(harness.leader.isUnderMinIsr).toBe(true);
  });

  it('the number of ISR shrinks, expansions and failed updates', ({ harness }) => {
    harness.accept();
    harness.fetch(3, 5);
    harness.reject(ErrorCode.INELIGIBLE_REPLICA);
    harness.fetch(3, 5);
    harness.accept();
    const counted = harness.effects.flatMap((effect) => (effect.type === 'count' ? [effect.metric] : []));
    expect(counted).toEqual(['IsrShrinksPerSec', 'FailedIsrUpdatesPerSec', 'IsrExpandsPerSec']);
  });
});
