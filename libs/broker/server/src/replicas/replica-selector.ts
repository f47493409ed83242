/**
 * Selects the replica that a consumer should read from (KIP-392). With `RackAwareReplicaSelector`, that is a replica
 * in the consumer's own rack: the leader if it is there, otherwise the most caught-up follower. Pure.
 */
import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { ReadablePartition } from './readable-partition.ts';

export interface ClientMetadata {
  readonly rack: string;
  /** The selected replica must have an endpoint on this listener. */
  readonly listenerName: string;
}

/** Returns null for the leader, which already has the request. */
export function selectReplica(
  { rack, listenerName }: ClientMetadata,
  partition: ReadablePartition,
  fetchOffset: number,
  image: MetadataImage,
): number | null {
  const isInRack = (brokerId: number): boolean => {
    const broker = image.brokers.get(brokerId);
    return broker?.rack === rack && !broker.fenced && broker.endpoints.some(({ name }) => name === listenerName);
  };
  if (isInRack(partition.leaderId)) return null;
  let selected: number | null = null;
  let selectedEndOffset = -1;
  for (const { brokerId, logStartOffset, logEndOffset } of partition.describeReplication().followers) {
    const containsOffset = logStartOffset <= fetchOffset && logEndOffset >= fetchOffset;
    if (!containsOffset || logEndOffset <= selectedEndOffset || !isInRack(brokerId)) continue;
    selected = brokerId;
    selectedEndOffset = logEndOffset;
  }
  return selected;
}
