/**
 * R34: the invariants that protect the records of a replica. They stay on in production, and the caller stops the
 * replica instead of executing an effect that breaks one.
 *
 * - The high watermark is never beyond the end of the log.
 * - The high watermark of a leader never falls.
 * - A truncation never removes committed records after a clean election.
 *
 * An unclean election may lose committed records, and the metadata shows it only until the new leader has recovered.
 * The last invariant therefore covers only records whose commit this process has seen, and only as long as it sees
 * each later election and knows that it is clean.
 */
import type { PartitionRegistration } from './cluster-view.ts';
import type { ReplicaEffect } from './partition-replica.ts';
import type { ReplicaLog } from './replica-log.ts';

export class ReplicaInvariants {
  readonly #log: ReplicaLog;
  #metadata: PartitionRegistration | null = null;
  /** The current leader must have all records below this offset. */
  #committedOffset = 0;

  constructor(log: ReplicaLog) {
    this.#log = log;
  }

  /** Call it before the replica gets the same metadata. */
  onMetadata(metadata: PartitionRegistration): void {
    const known = this.#metadata;
    if (known !== null && metadata.partitionEpoch < known.partitionEpoch) return;
    this.#metadata = metadata;
    if (known === null || metadata.leaderEpoch === known.leaderEpoch) return;
    if (!isCleanElection(known, metadata)) this.#committedOffset = 0;
  }

  /** Returns how the effect would break an invariant, or null if it can be executed. */
  check(effect: ReplicaEffect, isLeader: boolean): string | null {
    switch (effect.type) {
      case 'update-high-watermark':
        return this.#checkHighWatermark(effect.highWatermark, isLeader);
      case 'truncate':
      case 'reset-log':
        return this.#checkTruncation(effect.offset);
      default:
        return null;
    }
  }

  #checkHighWatermark(offset: number, isLeader: boolean): string | null {
    const { logStartOffset, logEndOffset, highWatermark } = this.#log;
    if (offset > logEndOffset && offset > logStartOffset)
      return `the high watermark ${offset} would be beyond the end of the log at ${logEndOffset}`;
    // A deletion of segments can raise the high watermark to the start of the log, without the leader.
    if (isLeader && offset < highWatermark && highWatermark > logStartOffset)
      return `the high watermark of the leader would fall from ${highWatermark} to ${offset}`;
    this.#committedOffset = offset;
    return null;
  }

  #checkTruncation(offset: number): string | null {
    const committed = this.#committedOffset;
    if (offset < committed && this.#log.logStartOffset < committed)
      return `a truncation to offset ${offset} would remove committed records below ${committed} after a clean election`;
    this.#committedOffset = Math.min(committed, offset);
    return null;
  }
}

/**
 * Whether `next` directly follows `known`, and its leader comes from that ISR. The only member of an ISR does not count,
 * because without eligible leader replicas it stays a member even if it loses records.
 */
function isCleanElection(known: PartitionRegistration, next: PartitionRegistration): boolean {
  return (
    next.partitionEpoch === known.partitionEpoch + 1 &&
    next.leaderRecoveryState === 0 &&
    known.isr.length > 1 &&
    known.isr.includes(next.leader)
  );
}
