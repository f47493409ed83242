/** Reassignment of partitions between whole nodes (KIP-455). */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { beforeEach, describe, expect, it } from 'vitest';
import { SeatsCluster } from '../testing/seats-cluster.ts';

/**
 * Starts brokers 1 to 4 with a separate controller, and a topic with one partition on brokers 1 and 2 that has some
 * records.
 */
let cluster: SeatsCluster;

/** Four brokers, of which the first two have the partition with some records. */
beforeEach(async () => {
  cluster = await new SeatsCluster({ brokers: [1, 2, 3, 4] }).startAll([1, 2]);
  for (const value of ['a', 'b', 'c']) expect(await append(1, value)).toBe(ErrorCode.NONE);
  return () => cluster[Symbol.asyncDispose]();
});

const partition = () => cluster.partition();
const append = async (id: number, value: string): Promise<number> => (await cluster.produce(id, value)).errorCode;
const move = (replicas: readonly number[] | null) => cluster.move(2, replicas);
const moves = async () => (await cluster.request(3, apis.listPartitionReassignments, 0, { topics: null })).topics;
const holds = (id: number): boolean => cluster.node(id).files.stat('/logs/seats-0') !== null;

describe('a partition that is reassigned', () => {
  it('R20: keeps its records, gets a new leader, and leaves the old brokers', async () => {
    const records = cluster.logOf(1);
    const { leaderEpoch } = partition();
    expect(await move([3, 4])).toBe(ErrorCode.NONE);
    await cluster.wholeIsr();
    expect(partition()).toMatchObject({ replicas: [3, 4], isr: [3, 4], leader: 3 });
    expect(partition().leaderEpoch).toBeGreaterThan(leaderEpoch);
    expect(await moves()).toEqual([]);
    for (const id of [3, 4]) expect(Buffer.compare(cluster.logOf(id), records)).toBe(0);
    await cluster.until(() => !holds(1) && !holds(2), 'brokers 1 and 2 have deleted it');
    await cluster.until(() => cluster.partition(3).leader === 3, 'broker 3 has applied its leadership');
    expect(await append(3, 'd')).toBe(ErrorCode.NONE);
    expect(await append(1, 'e')).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('R20: fences removed replicas by epoch while its leader stays', async () => {
    const { leaderEpoch } = partition();
    expect(await move([1, 3])).toBe(ErrorCode.NONE);
    await cluster.wholeIsr();
    expect(partition()).toMatchObject({
      replicas: [1, 3],
      isr: [1, 3],
      leader: 1,
      leaderEpoch: leaderEpoch + 1,
    });
    await cluster.until(() => !holds(2), 'broker 2 has deleted it');
    expect(await append(1, 'd')).toBe(ErrorCode.NONE);
    expect(partition()).toMatchObject({ isr: [1, 3] });
  });

  it('is listed while an added replica is offline, serves requests meanwhile, and completes when the replica returns', async () => {
    cluster.kill(4);
    expect(await move([2, 4])).toBe(ErrorCode.NONE);
    expect(await moves()).toEqual([
      {
        name: 'seats',
        partitions: [{ partitionIndex: 0, replicas: [2, 4, 1], addingReplicas: [4], removingReplicas: [1] }],
      },
    ]);
    expect(await append(1, 'd')).toBe(ErrorCode.NONE);
    await cluster.start([4]);
    await cluster.wholeIsr();
    expect(partition()).toMatchObject({ replicas: [2, 4], leader: 2 });
  });

  it('returns to its old replicas if the reassignment is cancelled', async () => {
    cluster.kill(4);
    expect(await move([3, 4])).toBe(ErrorCode.NONE);
    await cluster.until(() => partition().isr.includes(3), 'broker 3 is in sync');
    expect(await move(null)).toBe(ErrorCode.NONE);
    expect(partition()).toMatchObject({ addingReplicas: [], removingReplicas: [], leader: 1, isr: [1, 2] });
    expect(await moves()).toEqual([]);
    await cluster.until(() => !holds(3), 'broker 3 has deleted it');
    expect(await append(1, 'd')).toBe(ErrorCode.NONE);
    expect(await move(null)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  });

  it('R20: gets its preferred leader through an election that any broker forwards', async () => {
    cluster.kill(1);
    await cluster.until(() => partition().leader === 2, 'broker 2 leads');
    await cluster.start([1]);
    await cluster.until(() => partition().isr.includes(1), 'broker 1 is in sync');
    expect(await cluster.elect(3)).toBe(ErrorCode.NONE);
    expect(partition().leader).toBe(1);
    await cluster.until(() => cluster.partition(1).leader === 1, 'broker 1 has applied its leadership');
    expect(await append(1, 'd')).toBe(ErrorCode.NONE);
  });
});
