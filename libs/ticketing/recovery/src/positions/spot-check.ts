/**
 * A spot check compares only the first partitions with the database, so its cost does not grow with their number. Pure.
 *
 * Restoring a database takes time. If a process has found the database current a moment ago, a spot check is therefore
 * enough. It can only confirm that nothing has changed: any doubt leads to a comparison of all partitions, which the
 * background loops also make every few seconds.
 */
import type { TopicLog } from './gaps.ts';
import type { Evidence } from './recovery-machine.ts';

/** With up to this many partitions, a spot check is complete. */
export const SPOT_PARTITIONS = 16;

/** The positions to read. */
export interface Scope {
  readonly consumers: readonly string[];
  readonly isSpotCheck: boolean;
}

export function spotsOf(log: TopicLog): TopicLog {
  return { ...log, partitions: log.partitions.filter(({ partition }) => partition < SPOT_PARTITIONS) };
}

/** Returns the part of the evidence that a check uses, and the positions with which it must be compared. */
export function planCheck(all: Evidence, isSpotCheck: boolean): { readonly evidence: Evidence; readonly scope: Scope } {
  const logs = isSpotCheck ? new Map(Array.from(all.logs, ([consumer, log]) => [consumer, spotsOf(log)])) : all.logs;
  return { evidence: { ...all, logs }, scope: { consumers: [...logs.keys()], isSpotCheck } };
}
