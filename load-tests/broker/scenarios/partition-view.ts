import type { PartitionStateResponse } from '@seatlog/local-stack';

export interface PartitionView {
  /** Null if the partition has no leader. */
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
}

export function viewOf(state: PartitionStateResponse): PartitionView {
  const { leader, leaderEpoch, partitionEpoch, replicas, isr, elr = [], lastKnownElr = [] } = state;
  return {
    leader: leader < 0 ? null : leader,
    leaderEpoch,
    partitionEpoch,
    replicas,
    isr: sorted(isr),
    elr: sorted(elr),
    lastKnownElr: sorted(lastKnownElr),
  };
}

const sorted = (ids: readonly number[]): readonly number[] => ids.toSorted((a, b) => a - b);

export function describeLine(topic: string, partition: number, view: PartitionView): string {
  const { leader, replicas, isr, elr, lastKnownElr } = view;
  return [
    `Topic: ${topic}`,
    `Partition: ${partition}`,
    `Leader: ${leader ?? 'none'}`,
    `Replicas: ${replicas.join(',')}`,
    `Isr: ${isr.join(',')}`,
    `Elr: ${elr.join(',')}`,
    `LastKnownElr: ${lastKnownElr.join(',')}`,
    `(partition epoch ${view.partitionEpoch}, leader epoch ${view.leaderEpoch})`,
  ].join('  ');
}
