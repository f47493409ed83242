import type { Anomaly } from './anomaly.ts';
import { offsetsApart, tornTransactions } from './checks/atomicity.ts';
import { lostWrites } from './checks/lost-writes.ts';
import { inconsistentOffsets } from './checks/inconsistent-offsets.ts';
import { duplicates } from './checks/duplicates.ts';
import { invalidReads } from './checks/invalid-reads.ts';
import { pollOrder } from './checks/poll-order.ts';
import { sendOrder } from './checks/send-order.ts';
import { transactionCycles } from './checks/transaction-cycles.ts';
import type { History, PartitionName } from './history.ts';
import { Versions } from './partition-versions.ts';

type Check = (versions: Versions, history: History) => readonly Anomaly[];

const checks: readonly Check[] = [
  lostWrites,
  inconsistentOffsets,
  duplicates,
  invalidReads,
  pollOrder,
  sendOrder,
  transactionCycles,
  tornTransactions,
];

/**
 * Returns all anomalies of a history. Consumers must have read to the end; otherwise the newest records are reported
 * as `unseen`. `committedOffsets` are the final offsets of a group whose transactions poll and send.
 */
export function checkHistory(
  history: History,
  committedOffsets: ReadonlyMap<PartitionName, number> = new Map(),
): readonly Anomaly[] {
  const versions = new Versions(history);
  return [...checks.flatMap((check) => check(versions, history)), ...offsetsApart(versions, history, committedOffsets)];
}
