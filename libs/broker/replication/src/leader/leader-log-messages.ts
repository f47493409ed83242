/** R30: these messages have Kafka's wording, because operators search for it. */
import { errorByCode } from '@seatlog/kafka-protocol';
import { type ReplicaState, lastCaughtUpTime, NEVER } from './replica-state.ts';
import type { LeaderPosition } from './isr-membership.ts';
import type { ClockReading } from '@seatlog/runtime';
import { UNKNOWN_OFFSET } from '../replica-log.ts';

export function isrShrinkMessage(
  from: readonly number[],
  outOfSync: readonly ReplicaState[],
  { highWatermark, logEndOffset }: LeaderPosition,
  now: ClockReading,
): string {
  const leaving = new Set(outOfSync.map((follower) => follower.brokerId));
  const to = from.filter((id) => !leaving.has(id));
  const lagging = outOfSync.map((follower) => {
    const end = follower.logEndOffset === UNKNOWN_OFFSET ? 'unknown' : follower.logEndOffset;
    return `(brokerId: ${follower.brokerId}, endOffset: ${end}, lastCaughtUpTimeMs: ${wallTime(follower, now)})`;
  });
  return (
    `Shrinking ISR from ${from.join(',')} to ${to.join(',')}. ` +
    `Leader: (highWatermark: ${highWatermark}, endOffset: ${logEndOffset}). ` +
    `Out of sync replicas: ${lagging.join(' ')}.`
  );
}

export function isrUpdateMessage(isr: readonly number[], partitionEpoch: number, isUnderMinIsr: boolean): string {
  return `ISR updated to ${isr.join(',')}${isUnderMinIsr ? ' (under-min-isr)' : ''} and version updated to ${partitionEpoch}`;
}

export function isrUpdateFailedMessage(errorCode: number, outcome: 'reverted' | 'pending'): string {
  const consequence = outcome === 'reverted' ? 'reverting to the committed ISR' : 'waiting for newer metadata';
  return `ISR update failed with ${errorByCode(errorCode).name}; ${consequence}`;
}

/** Converts the monotonic time to wall-clock time, so that it can be compared with other log lines. */
function wallTime(follower: ReplicaState, now: ClockReading): number {
  const caughtUpMs = lastCaughtUpTime(follower);
  if (caughtUpMs === NEVER) return 0;
  return Math.round(now.wallClockMs - (now.monotonicMs - caughtUpMs));
}
