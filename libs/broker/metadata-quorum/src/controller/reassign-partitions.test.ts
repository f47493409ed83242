import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { PartitionImage } from '../image/metadata-image.ts';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import { ongoingReassignments, reassignPartitions } from './reassign-partitions.ts';

class MovingCluster extends TestCluster {
  constructor(configs: Readonly<Record<string, string>> = {}) {
    super();
    for (const id of [1, 2, 3, 4, 5]) this.start(id);
    this.create('a', {
      assignments: [{ partitionIndex: 0, brokerIds: [1, 2, 3] }],
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    });
  }

  move(replicas: readonly number[] | null, allowReplicationFactorChange = true): number {
    const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, replicas }] }];
    const request = { allowReplicationFactorChange, topics };
    const [topic] = this.decide(reassignPartitions(this.image, request, testSchema));
    return topic?.partitions[0]?.errorCode ?? -1;
  }

  propose(...isr: readonly number[]): number {
    return this.proposeIsr('a', isr);
  }

  get moved(): PartitionImage {
    return this.partition('a');
  }
}

const settled = { addingReplicas: [], removingReplicas: [] };

const it = test.extend('cluster', () => new MovingCluster());

describe('reassigning a partition', () => {
  it('R20: first adds the new replicas and keeps the leader and its epoch', ({ cluster }) => {
    expect(cluster.move([3, 4, 5])).toBe(0);
    expect(cluster.moved).toMatchObject({
      replicas: [3, 4, 5, 1, 2],
      addingReplicas: [4, 5],
      removingReplicas: [1, 2],
      isr: [1, 2, 3],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 1,
    });
    expect(cluster.moved.directories).toHaveLength(5);
  });

  it('R13: completes when the last adding replica joins the ISR', ({ cluster }) => {
    cluster.move([1, 4, 5]);
    expect(cluster.propose(1, 2, 3, 4)).toBe(0);
    expect(cluster.moved).toMatchObject({ addingReplicas: [4, 5], isr: [1, 2, 3, 4], leaderEpoch: 0 });
    expect(cluster.propose(1, 2, 3, 4, 5)).toBe(0);
    expect(cluster.moved).toMatchObject({ ...settled, replicas: [1, 4, 5], isr: [1, 4, 5], leader: 1 });
  });

  it('R20: increments the leader epoch when replicas leave, even if the leader stays', ({ cluster }) => {
    expect(cluster.move([1, 2])).toBe(0);
    expect(cluster.moved).toMatchObject({
      ...settled,
      replicas: [1, 2],
      isr: [1, 2],
      leader: 1,
      leaderEpoch: 1,
    });
  });

  it('R13: returns NEW_LEADER_ELECTED to a leader whose own proposal removes it', ({ cluster }) => {
    cluster.move([4, 5]);
    expect(cluster.propose(1, 2, 3, 4, 5)).toBe(ErrorCode.NEW_LEADER_ELECTED);
    expect(cluster.moved).toMatchObject({
      ...settled,
      replicas: [4, 5],
      isr: [4, 5],
      leader: 4,
      leaderEpoch: 1,
    });
  });

  it('R20: completes when the eligible replica that it waits for is elected', () => {
    const cluster = new MovingCluster({ 'min.insync.replicas': '3' });
    cluster.fence(1);
    cluster.unfence(1);
    cluster.move([1]);
    expect(cluster.moved).toMatchObject({ removingReplicas: [2, 3], isr: [2, 3], elr: [1] });
    cluster.fence(2);
    cluster.fence(3);
    expect(cluster.moved).toMatchObject({ ...settled, replicas: [1], isr: [1], elr: [], leader: 1 });
  });

  it('R20: removes no replica in an unclean election', () => {
    const cluster = new MovingCluster({ 'unclean.leader.election.enable': 'true' });
    cluster.fence(1);
    cluster.unfence(1);
    cluster.move([1]);
    cluster.fence(2);
    cluster.fence(3);
    cluster.recover();
    const recovering = { isr: [1], leader: 1, leaderRecoveryState: 1 };
    expect(cluster.moved).toMatchObject({ ...recovering, replicas: [1, 2, 3], removingReplicas: [2, 3] });
  });

  it('waits while none of the remaining replicas is in sync', ({ cluster }) => {
    cluster.propose(1, 2);
    expect(cluster.move([3])).toBe(0);
    expect(cluster.moved).toMatchObject({ replicas: [3, 1, 2], removingReplicas: [1, 2], leader: 1 });
    cluster.propose(1, 2, 3);
    expect(cluster.moved).toMatchObject({ ...settled, replicas: [3], isr: [3], leader: 3 });
  });

  it('changes the replica order immediately', ({ cluster }) => {
    expect(cluster.move([3, 1, 2])).toBe(0);
    expect(cluster.moved).toMatchObject({ ...settled, replicas: [3, 1, 2], leader: 1, leaderEpoch: 0 });
  });

  it('accepts a new target during a reassignment and starts from the original replicas', ({ cluster }) => {
    cluster.move([3, 4, 5]);
    cluster.propose(1, 2, 3, 5);
    expect(cluster.move([1, 2, 4])).toBe(0);
    expect(cluster.moved).toMatchObject({
      replicas: [1, 2, 4, 3],
      addingReplicas: [4],
      removingReplicas: [3],
      isr: [1, 2, 3],
      leaderEpoch: 1,
    });
  });

  it('stays in progress while a replica of the first target has not caught up', ({ cluster }) => {
    cluster.move([3, 4, 5]);
    cluster.move([3, 4]);
    expect(cluster.moved).toMatchObject({ replicas: [3, 4, 1, 2], addingReplicas: [4] });
  });

  it('R20: keeps only remaining replicas as eligible leaders', () => {
    const cluster = new MovingCluster({ 'min.insync.replicas': '3' });
    cluster.fence(3);
    expect(cluster.moved.elr).toEqual([3]);
    cluster.move([1, 2, 4]);
    expect(cluster.moved).toMatchObject({ replicas: [1, 2, 4, 3], elr: [3] });
    cluster.propose(1, 2, 4);
    expect(cluster.moved).toMatchObject({ ...settled, replicas: [1, 2, 4], isr: [1, 2, 4], elr: [] });
  });
});

describe('cancelling a reassignment', () => {
  it('restores the original replicas and increments the leader epoch', ({ cluster }) => {
    cluster.move([3, 4, 5]);
    cluster.propose(1, 2, 3, 4);
    expect(cluster.move(null)).toBe(0);
    expect(cluster.moved).toMatchObject({ ...settled, isr: [1, 2, 3], leader: 1, leaderEpoch: 1 });
    expect(cluster.moved.replicas.toSorted((a, b) => a - b)).toEqual([1, 2, 3]);
  });

  it.each([
    ['false', ErrorCode.INVALID_REPLICA_ASSIGNMENT, { leader: 4, isr: [4] }],
    ['true', 0, { leader: 2, isr: [2], leaderRecoveryState: 1, replicas: [1, 2, 3] }],
  ])('R20: elects a leader uncleanly only if the topic allows it (%s)', (allowed, code, after) => {
    const cluster = new MovingCluster({ 'unclean.leader.election.enable': allowed });
    cluster.move([1, 2, 3, 4, 5]);
    cluster.propose(1, 2, 3, 4);
    for (const id of [2, 3, 1]) cluster.fence(id);
    cluster.unfence(2);
    expect(cluster.move(null)).toBe(code);
    expect(cluster.moved).toMatchObject(after);
  });
});

describe('rejections', () => {
  it('R20: a target without any electable replica of a leaderless partition', () => {
    const cluster = new MovingCluster({ 'min.insync.replicas': '1' });
    cluster.move([4, 5]);
    cluster.propose(1, 2, 3, 4);
    for (const id of [1, 2, 3, 4]) cluster.fence(id);
    expect(cluster.moved).toMatchObject({ leader: -1, isr: [], elr: [4], lastKnownElr: [4] });
    expect(cluster.move([1, 5])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(cluster.moved).toMatchObject({ elr: [4], lastKnownElr: [4] });
    expect(cluster.move([4, 5])).toBe(0);
  });

  it('R20: a target without the last known leader, if no other replica is eligible', () => {
    const cluster = new MovingCluster({ 'min.insync.replicas': '1' });
    cluster.move([4, 5]);
    cluster.propose(1, 2, 3, 4);
    for (const id of [1, 2, 3, 4]) cluster.fence(id);
    cluster.register(4);
    expect(cluster.moved).toMatchObject({ leader: -1, isr: [], elr: [], lastKnownElr: [4] });
    expect(cluster.move([1, 5])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  });

  it.each([
    ['an unknown broker', [1, 9], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a duplicate broker', [1, 1], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['no replicas', [], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['fewer replicas, if the replication factor must not change', [1, 2], false, ErrorCode.INVALID_REPLICATION_FACTOR],
    [
      'more replicas, if the replication factor must not change',
      [1, 2, 3, 4],
      false,
      ErrorCode.INVALID_REPLICATION_FACTOR,
    ],
  ])('%s', (_what, replicas, allowed, code) => {
    const cluster = new MovingCluster();
    expect(cluster.move(replicas, allowed)).toBe(code);
    expect(cluster.moved.partitionEpoch).toBe(0);
  });

  it('compares the replication factor with the target replicas, without the removing ones', ({ cluster }) => {
    cluster.move([3, 4, 5], false);
    expect(cluster.move([1, 2, 4], false)).toBe(0);
  });

  it('unknown or duplicate topics and partitions, while the others are processed', ({ cluster }) => {
    cluster.create('b', { assignments: [{ partitionIndex: 0, brokerIds: [1] }] });
    const to = (partitionIndex: number, replicas: readonly number[]) => ({ partitionIndex, replicas });
    const topics = [
      { name: 'none', partitions: [to(0, [1])] },
      { name: 'a', partitions: [to(0, [1]), to(0, [2]), to(7, [1])] },
      { name: 'b', partitions: [to(0, [2])] },
    ];
    const request = { allowReplicationFactorChange: true, topics };
    const { records, response } = reassignPartitions(cluster.image, request, testSchema);
    expect(response.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode))).toEqual([
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      [ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      [0],
    ]);
    expect(records).toHaveLength(1);
  });
});

describe('ongoingReassignments', () => {
  it('lists the ongoing reassignments of all or of the requested topics', ({ cluster }) => {
    cluster.create('b');
    expect(ongoingReassignments(cluster.image, null)).toEqual([]);
    cluster.move([1, 4]);
    const { replicas, addingReplicas, removingReplicas } = cluster.moved;
    const ongoing = [{ name: 'a', partitions: [{ partitionIndex: 0, replicas, addingReplicas, removingReplicas }] }];
    expect(ongoingReassignments(cluster.image, null)).toEqual(ongoing);
    expect(ongoingReassignments(cluster.image, [{ name: 'a', partitionIndexes: [0, 4] }])).toEqual(ongoing);
    expect(ongoingReassignments(cluster.image, [{ name: 'b', partitionIndexes: [0] }])).toEqual([]);
    expect(ongoingReassignments(cluster.image, [{ name: 'none', partitionIndexes: [0] }])).toEqual([]);
  });
});
