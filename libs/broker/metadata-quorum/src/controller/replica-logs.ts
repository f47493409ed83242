/** Compares the logs of the replicas of a partition, to find the log with the most committed records. */

/** The end of a replica's log, as its broker reports it while the partition has no leader. */
export interface ReplicaLog {
  readonly logEndOffset: number;
  /** The latest leader epochs that have records, in ascending order. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** Whether the broker syncs each record before it counts, and has found the end of this log undamaged. */
  readonly isSynced: boolean;
}

const NO_EPOCH = -1;

/** The leader epoch of the last record; -1 if there are no records. */
export function lastEpochOf({ epochs }: ReplicaLog): number {
  return epochs.at(-1)?.epoch ?? NO_EPOCH;
}

/**
 * Returns the brokers whose logs have the latest leader epoch and, among those, the highest end offset (KIP-966).
 *
 * A leader can commit records of an earlier epoch, while another replica still has uncommitted records of an epoch in
 * between. The log of the last leader contradicts no committed record, even if it has lost its end. A log that has
 * diverged from it therefore cannot win.
 */
export function mostCompleteLogs(
  logs: ReadonlyMap<number, ReplicaLog>,
  lastLeaderLog: ReplicaLog | undefined,
): readonly number[] {
  const candidates = [...logs].filter(([, log]) => lastLeaderLog === undefined || continues(log, lastLeaderLog));
  const latestEpoch = Math.max(...candidates.map(([, log]) => lastEpochOf(log)));
  // A log without records has no epoch, but ends at a later offset if retention has deleted its records.
  const latest = candidates.filter(([, log]) => [latestEpoch, NO_EPOCH].includes(lastEpochOf(log)));
  const end = Math.max(...latest.map(([, log]) => log.logEndOffset));
  return latest.filter(([, log]) => log.logEndOffset === end).map(([id]) => id);
}

/** Whether `log` has the last record of `prefix`, and therefore all records before it. */
function continues(log: ReplicaLog, prefix: ReplicaLog): boolean {
  if (log.logEndOffset < prefix.logEndOffset) return false;
  const epoch = lastEpochOf(prefix);
  const [first] = log.epochs;
  if (epoch === NO_EPOCH || first === undefined) return true;
  const entry = log.epochs.findLast(({ startOffset }) => startOffset < prefix.logEndOffset);
  // Without an entry, the record is deleted or older than the reported epochs.
  return entry === undefined ? first.epoch >= epoch : entry.epoch === epoch;
}
