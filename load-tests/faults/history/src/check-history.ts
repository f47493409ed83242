import type { Anomaly, History, PartitionName } from './history.ts';
import { offsetsApart, tornTransactions } from './checks/atomicity.ts';
import { duplicates, inconsistentOffsets, invalidReads, lostWrites } from './checks/values.ts';
import { pollOrder, sendOrder } from './checks/order.ts';
import { transactionCycles } from './checks/transaction-cycles.ts';
import { Versions } from './partition-versions.ts';

/**
 * Returns all anomalies of a history. Consumers must have read to the end; otherwise the newest records are reported
 * as `unseen`. `committedOffsets` are the final offsets of a group whose transactions poll and send.
 */
export function checkHistory(
  history: History,
  committedOffsets: ReadonlyMap<PartitionName, number> = new Map(),
): readonly Anomaly[] {
  const versions = new Versions(history);
  const ofValues = [lostWrites, inconsistentOffsets, duplicates, invalidReads].flatMap((check) => check(versions));
  const ofOrder = [...pollOrder(versions, history), ...sendOrder(versions), ...transactionCycles(versions)];
  return [...ofValues, ...ofOrder, ...tornTransactions(versions), ...offsetsApart(versions, committedOffsets)];
}
