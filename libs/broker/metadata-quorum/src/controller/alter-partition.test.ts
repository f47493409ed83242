import { describe, expect, it } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import type { AlterPartitionData } from './alter-partition.ts';
import { alterPartitions } from './alter-partition.ts';

const withoutEpochs = (...ids: number[]) => ids.map((brokerId) => ({ brokerId, brokerEpoch: -1 }));

function threeBrokers() {
  const cluster = TestCluster.withBrokers(1, 2, 3);
  const topicId = cluster.create('a', { assignments: [{ partitionIndex: 0, brokerIds: [1, 2, 3] }] });
  const propose = (change: Partial<AlterPartitionData> = {}, brokerId = 1) => {
    const usual = { topicId, partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 0 };
    const partitions = [{ ...usual, isr: members(1, 2), ...change }];
    return alterPartitions(cluster.image, { brokerId, brokerEpoch: cluster.epochOf(brokerId), partitions }, testSchema);
  };
  const members = (...ids: readonly number[]) => ids.map((id) => ({ brokerId: id, brokerEpoch: cluster.epochOf(id) }));
  return { cluster, propose, members };
}

describe('alterPartitions', () => {
  it('R13: shrinks and expands the ISR, and only increments the partition epoch', () => {
    const { cluster, propose, members } = threeBrokers();
    expect(cluster.decide(propose()).partitions[0]?.partition).toMatchObject({
      isr: [1, 2],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 1,
    });
    cluster.decide(propose({ partitionEpoch: 1, isr: members(1, 2, 3) }));
    expect(cluster.partition('a')).toMatchObject({ isr: [1, 2, 3], leaderEpoch: 0, partitionEpoch: 2 });
  });

  it('R13: accepts a proposal of the current ISR without a change', () => {
    const { propose, members } = threeBrokers();
    const { records, response } = propose({ isr: members(1, 2, 3) });
    expect(records).toEqual([]);
    expect(response.partitions[0]).toMatchObject({ errorCode: 0, partition: { partitionEpoch: 0 } });
  });

  it('R20: keeps a replica that leaves an ISR below the minimum as an eligible leader', () => {
    const { cluster, propose, members } = threeBrokers();
    cluster.append([
      { type: 'ConfigRecord', resourceType: 2, resourceName: 'a', name: 'min.insync.replicas', value: '3' },
    ]);
    cluster.decide(propose({ isr: members(1, 2) }));
    expect(cluster.partition('a').elr).toEqual([3]);
  });

  it.each<[string, Partial<AlterPartitionData>, number, number]>([
    ['an unknown topic', { topicId: 'AAECAwQFBgcICQoLDA0ODw' }, 1, ErrorCode.UNKNOWN_TOPIC_ID],
    ['an unknown partition', { partitionIndex: 5 }, 1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['a future leader epoch', { leaderEpoch: 1 }, 1, ErrorCode.NOT_CONTROLLER],
    ['a future partition epoch', { partitionEpoch: 1 }, 1, ErrorCode.NOT_CONTROLLER],
    ['a sender that is not the leader', {}, 2, ErrorCode.INVALID_REQUEST],
    ['a stranger', { isr: withoutEpochs(1, 9) }, 1, ErrorCode.INVALID_REQUEST],
    ['a duplicate member', { isr: withoutEpochs(1, 1) }, 1, ErrorCode.INVALID_REQUEST],
    ['an ISR without the leader', { isr: withoutEpochs(2) }, 1, ErrorCode.INVALID_REQUEST],
    ['a return to RECOVERING', { isr: withoutEpochs(1), leaderRecoveryState: 1 }, 1, ErrorCode.INVALID_REQUEST],
    [
      'a member with a different broker epoch',
      { isr: [...withoutEpochs(1), { brokerId: 2, brokerEpoch: 0 }] },
      1,
      ErrorCode.INELIGIBLE_REPLICA,
    ],
  ])('R13: rejects %s', (_what, change, sender, errorCode) => {
    const { records, response } = threeBrokers().propose(change, sender);
    expect(records).toEqual([]);
    expect(response.partitions).toMatchObject([{ errorCode, partition: null }]);
  });

  it('R13: rejects outdated epochs', () => {
    const { cluster, propose } = threeBrokers();
    cluster.decide(propose());
    expect(propose().response.partitions[0]?.errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION);
    cluster.fence(1);
    expect(propose({ partitionEpoch: 2 }).response.partitions[0]?.errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  });

  it('R13: rejects a fenced member', () => {
    const { cluster, propose, members } = threeBrokers();
    cluster.fence(3);
    const { response } = propose({ partitionEpoch: 1, isr: members(1, 2, 3) });
    expect(response.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
  });

  it('R13: rejects the whole request of an earlier incarnation', () => {
    const { cluster } = threeBrokers();
    const request = { brokerId: 1, brokerEpoch: cluster.epochOf(1), partitions: [] };
    cluster.start(1);
    expect(alterPartitions(cluster.image, request, testSchema).response.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
  });

  it('R20: accepts that a recovering leader has recovered', () => {
    const { cluster, propose, members } = threeBrokers();
    for (const id of [3, 2]) cluster.fence(id);
    for (const id of [1, 2, 3]) cluster.start(id);
    cluster.recover();
    const { leaderEpoch, partitionEpoch, leaderRecoveryState } = cluster.partition('a');
    expect(leaderRecoveryState).toBe(1);
    cluster.decide(propose({ leaderEpoch, partitionEpoch, isr: members(1) }));
    expect(cluster.partition('a')).toMatchObject({ leaderRecoveryState: 0, leaderEpoch, isr: [1] });
  });
});
