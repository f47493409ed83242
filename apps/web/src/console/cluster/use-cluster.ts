import type { ClusterView, GroupView, PartitionSummary } from '@seatlog/view-contracts';
import { useRef } from 'preact/hooks';
import { useSubject } from '../../stream/use-subject.ts';
import { useNow } from './live.tsx';
import { partitionPath } from './paths.ts';

const SAMPLE_MS = 1000;
const RATE_SAMPLES = 5;

export interface LiveCluster {
  readonly cluster: ClusterView | null;
  readonly groups: readonly GroupView[];
  readonly error: string | null;
  /** Offsets that the high watermarks pass per second, over the last five seconds. */
  readonly rateOf: (partitions: readonly PartitionSummary[]) => number;
}

export function useCluster(): LiveCluster {
  const { value: cluster, error } = useSubject<ClusterView>('cluster');
  const groups = useSubject<readonly GroupView[]>('groups');
  const now = useNow(SAMPLE_MS);
  const samples = useRef<{ at: number; offsets: ReadonlyMap<string, number> }[]>([]).current;
  if (cluster !== null && now - (samples.at(-1)?.at ?? 0) >= SAMPLE_MS) {
    samples.push({
      at: now,
      offsets: new Map(cluster.partitions.map((one) => [partitionPath(one), one.highWatermark])),
    });
    if (samples.length > RATE_SAMPLES) samples.shift();
  }
  const [oldest] = samples;
  const added = (one: PartitionSummary) =>
    Math.max(0, one.highWatermark - (oldest?.offsets.get(partitionPath(one)) ?? Infinity));
  const seconds = Math.max(SAMPLE_MS, now - (oldest?.at ?? now)) / 1000;
  return {
    cluster,
    groups: groups.value ?? [],
    error: error ?? (groups.error && `Consumer groups cannot be read: ${groups.error}`),
    rateOf: (partitions) => sumOf(partitions, added) / seconds,
  };
}

export const sumOf = <T>(items: readonly T[], valueOf: (item: T) => number): number =>
  items.reduce((sum, item) => sum + valueOf(item), 0);

/** Returns the groups that read a topic, with their lag in it. */
export function readersOf(groups: readonly GroupView[], topic: string): readonly GroupView[] {
  return groups.flatMap((group) => {
    const partitions = group.partitions.filter((one) => one.topic === topic);
    return partitions.length === 0 ? [] : [{ ...group, partitions, lag: sumOf(partitions, ({ lag }) => lag) }];
  });
}

/** Not every offset has a record, because compaction removes some, and the markers of transactions take others. */
export const offsetsIn = (partitions: readonly PartitionSummary[]): number =>
  sumOf(partitions, ({ highWatermark, logStartOffset }) => highWatermark - logStartOffset);
