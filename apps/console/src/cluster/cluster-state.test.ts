import type { BrokerChange, NodeReport, ReplicaReport, StageProcess } from '@seatlog/view-contracts';
import { describe, expect, it } from 'vitest';
import { ClusterState } from './cluster-state.ts';

const name = { topic: 'seats', partition: 0 };
const replica: ReplicaReport = {
  ...name,
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  isr: [1, 2],
  replicas: [1, 2],
  minIsr: 1,
  logStartOffset: 0,
  logEndOffset: 10,
  highWatermark: 10,
  sizeBytes: 0,
  epochs: [{ epoch: 0, startOffset: 0 }],
  lastTruncation: null,
  followers: [],
};
const node: NodeReport = {
  nodeId: 1,
  state: 'serving',
  address: 'host:1',
  servesRecords: false,
  controllerId: 1,
  controllerEpoch: 1,
  sessions: [{ brokerId: 2, lastContactAt: 0 }],
  sessionTimeoutMs: 9000,
  nextLagCheckAt: 3500,
  lagTimeMaxMs: 4000,
};

function twoBrokers() {
  const state = new ClusterState();
  const apply = (brokerId: number, change: BrokerChange, now = 0) => state.apply(brokerId, { at: now, ...change }, now);
  for (const nodeId of [1, 2]) apply(nodeId, { type: 'snapshot', node: { ...node, nodeId }, reports: [replica] });
  return {
    state,
    apply,
    move: (brokerId: number, report: Partial<ReplicaReport>) =>
      apply(brokerId, { type: 'moved', reports: [{ ...replica, ...report }] }),
    view: (now = 0) => state.partitionView(state.summary(name)!, now),
  };
}

describe('ClusterState', () => {
  it.each([
    ['lacks records', 12, 4000, { cause: 'lag', at: 5500 }],
    ['has all records', 10, 4000, { cause: 'fenced', at: 9000 }],
    ['may lag for longer than its session', 12, 30_000, { cause: 'fenced', at: 9000 }],
  ])('W21: predicts when a silent follower that %s leaves the ISR', (_, logEndOffset, lagTimeMaxMs, deadline) => {
    const { apply, move, view } = twoBrokers();
    move(1, { logEndOffset, followers: [{ brokerId: 2, logEndOffset: 10, lastCaughtUpTimeMs: 100 }] });
    apply(1, { type: 'node', node: { ...node, lagTimeMaxMs } }, 3000);
    expect(view(3000).replicas).toMatchObject([{ deadline: null }, { status: 'silent', deadline }]);
  });

  it('ignores the leadership in a late report of the old leader, but keeps its log', () => {
    const { state, move, view } = twoBrokers();
    move(2, { leader: 2, leaderEpoch: 1, partitionEpoch: 1, isr: [2] });
    move(1, { logEndOffset: 15 });
    state.brokers.lost(1);
    expect(view()).toMatchObject({
      leader: 2,
      isr: [2],
      controller: 'none',
      replicas: [{ status: 'down', logEndOffset: 15 }, { logEndOffset: 10 }],
    });
  });

  it('does not call a broker down whose process runs', () => {
    const { brokers } = twoBrokers().state;
    brokers.processes = [{ name: 'broker-1', state: 'running' } as StageProcess];
    brokers.lost(1);
    expect(brokers.view(1, 0).status).toBe('silent');
  });

  it('never shows a follower ahead of its leader or below the high watermark, whichever reports first', () => {
    const { move, view } = twoBrokers();
    move(2, { logEndOffset: 11 });
    expect(view().replicas.map(({ logEndOffset }) => logEndOffset)).toEqual([11, 11]);
    move(1, {
      logEndOffset: 13,
      highWatermark: 12,
      followers: [{ brokerId: 2, logEndOffset: 12, lastCaughtUpTimeMs: 0 }],
    });
    expect(view().replicas.map(({ logEndOffset }) => logEndOffset)).toEqual([13, 12]);
  });

  it('lists a change once although it is reported repeatedly, and forgets a deleted partition', () => {
    const { state, apply, move } = twoBrokers();
    for (const brokerId of [1, 2]) {
      apply(brokerId, { ...name, type: 'isr', from: [1, 2], to: [1], cause: 'lag', partitionEpoch: 1 });
      move(2, { lastTruncation: { at: 1, from: 12, to: 10, epoch: 0 } });
    }
    expect(state.timeline.of(name).map(({ type }) => type)).toEqual(['isr', 'truncated']);
    for (const brokerId of [1, 2]) apply(brokerId, { ...name, type: 'removed' });
    expect([state.summaries(), state.timeline.of(name)]).toEqual([[], []]);
  });
});
