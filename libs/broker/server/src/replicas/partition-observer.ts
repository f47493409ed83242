import type { ReadablePartition } from './readable-partition.ts';

/** Is notified of what replicas have done. It must not change them. */
export interface PartitionObserver {
  /** Effects have been executed, so offsets, the leader or the ISR may have changed. */
  onEffects(partition: ReadablePartition): void;
  onRefused(partition: ReadablePartition, errorCode: number, acks: number): void;
}
