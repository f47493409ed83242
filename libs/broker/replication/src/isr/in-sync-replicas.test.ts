import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { TOPIC_ID } from '../testing/samples.ts';
import { InSyncReplicas } from './in-sync-replicas.ts';

const unknownEpoch = (): number => -1;
const isrOf = (isr: readonly number[], leaderRecoveryState = 0): InSyncReplicas =>
  new InSyncReplicas(TOPIC_ID, 0, { isr, partitionEpoch: 4, leaderRecoveryState });

describe('R7, R13: the in-sync replicas of a leader', () => {
  it('have at most one pending change', () => {
    const isr = isrOf([1, 2]);
    expect(isr.prepareIsrShrink([2], 0, unknownEpoch)).not.toBeNull();
    expect(isr.prepareIsrExpand(3, 0, unknownEpoch)).toBeNull();
    expect(isr.prepareIsrShrink([2], 0, unknownEpoch)).toBeNull();
    expect(isr.pendingProposal?.isr.map((member) => member.brokerId)).toEqual([1]);
  });

  it('are those that the controller accepted, even if they differ from the proposal', () => {
    const isr = isrOf([1, 2]);
    const proposal = isr.prepareIsrExpand(3, 0, unknownEpoch);
    if (proposal === null) throw new Error('no pending proposal');
    const accepted = { type: 'accepted', leaderEpoch: 0, partitionEpoch: 6, isr: [1, 3] } as const;
    expect(isr.completeProposal(proposal, accepted)).toEqual({ type: 'committed', previousType: 'pending-expand' });
    expect([isr.committed, isr.partitionEpoch]).toEqual([[1, 3], 6]);
  });
});

describe('R13, R20: a recovering leader', () => {
  it('only proposes that it has recovered until that is confirmed', () => {
    const isr = isrOf([1], 1);
    expect(isr.prepareIsrExpand(2, 3, unknownEpoch)).toBeNull();
    const proposal = isr.confirmRecovery(3, () => 11);
    expect(proposal).toMatchObject({
      isr: [{ brokerId: 1, brokerEpoch: 11 }],
      leaderRecoveryState: 0,
      partitionEpoch: 4,
    });
    if (proposal === null) throw new Error('no pending proposal');
    expect(isr.confirmRecovery(3, unknownEpoch)).toBeNull();
    const accepted = { type: 'accepted', leaderEpoch: 3, partitionEpoch: 5, isr: [1] } as const;
    expect(isr.completeProposal(proposal, accepted)).toEqual({ type: 'committed', previousType: 'pending-recovery' });
    expect(isr.isRecovering).toBe(false);
    expect(isr.confirmRecovery(3, unknownEpoch)).toBeNull();
    expect(isr.prepareIsrExpand(2, 3, unknownEpoch)).not.toBeNull();
  });

  it('enters and leaves the recovering state with newer metadata', () => {
    const isr = isrOf([1]);
    expect(isr.confirmRecovery(0, unknownEpoch)).toBeNull();
    isr.applyMetadata({ isr: [1], partitionEpoch: 5, leaderRecoveryState: 1 });
    expect(isr.confirmRecovery(1, unknownEpoch)).not.toBeNull();
    isr.applyMetadata({ isr: [1], partitionEpoch: 6, leaderRecoveryState: 0 });
    expect([isr.isRecovering, isr.pendingProposal]).toEqual([false, null]);
  });

  it.each([
    ['INELIGIBLE_REPLICA', 'reverted'],
    ['INVALID_UPDATE_VERSION', 'pending'],
    ['NOT_CONTROLLER', 'retried'],
  ] as const)('R15: after %s the proposal is %s', (name, type) => {
    const isr = isrOf([1], 1);
    const proposal = isr.confirmRecovery(3, unknownEpoch);
    if (proposal === null) throw new Error('no pending proposal');
    expect(isr.completeProposal(proposal, { type: 'rejected', errorCode: ErrorCode[name] })).toMatchObject({
      type,
    });
    expect(isr.isRecovering).toBe(true);
    expect(isr.pendingProposal === null).toBe(type === 'reverted');
  });
});

describe('F23: a response', () => {
  it('is ignored if it has another leader epoch or is outdated', () => {
    const isr = isrOf([1, 2]);
    const proposal = isr.prepareIsrExpand(3, 7, unknownEpoch);
    if (proposal === null) throw new Error('no pending proposal');
    const response = { type: 'accepted', leaderEpoch: 7, partitionEpoch: 5, isr: [1, 2, 3] } as const;
    expect(isr.completeProposal(proposal, { ...response, leaderEpoch: 8 })).toEqual({ type: 'ignored' });
    expect(isr.completeProposal(proposal, { ...response, partitionEpoch: 3 })).toEqual({ type: 'ignored' });
    expect(isr.completeProposal({ ...proposal, leaderEpoch: 6 }, response)).toEqual({ type: 'ignored' });
    expect(isr.completeProposal({ ...proposal, proposalId: 99 }, response)).toEqual({ type: 'ignored' });
    expect(isr.completeProposal(proposal, response).type).toBe('committed');
    expect(isr.completeProposal(proposal, response)).toEqual({ type: 'ignored' });
  });

  it('to an earlier attempt counts for the repeated proposal', () => {
    const isr = isrOf([1, 2]);
    const first = isr.prepareIsrShrink([2], 0, unknownEpoch);
    if (first === null) throw new Error('no pending proposal');
    const again = isr.completeProposal(first, { type: 'rejected', errorCode: ErrorCode.REQUEST_TIMED_OUT });
    expect(again).toMatchObject({ type: 'retried', proposal: { attempt: 2, proposalId: 1 } });
    const accepted = { type: 'accepted', leaderEpoch: 0, partitionEpoch: 5, isr: [1] } as const;
    expect(isr.completeProposal(first, accepted).type).toBe('committed');
  });
});
