import type { LogSegment } from '../segments/log-segment.ts';
import type { CleanableLog } from './cleanable-log.ts';

/** About 7,500 offset commits. Kafka waits for `segment.bytes`, so its coordinator may load 100 MiB of old ones. */
const MIN_EAGER_ROLL_BYTES = 512 * 1024;

export interface CleanableRange {
  readonly firstDirtyOffset: number;
  readonly firstUncleanableOffset: number;
  /** Dirty bytes divided by clean plus dirty bytes, counted in whole segments. */
  readonly dirtyRatio: number;
  readonly isDue: boolean;
}

/** Returns which offsets can be cleaned (C1) and whether the log is due (C2). */
export function cleanableRange(log: CleanableLog, now: number): CleanableRange {
  const { cleanedOffset, deleteHorizon } = log.cleaning;
  const segments = log.components.local.segments.all;
  const firstDirtyOffset = Math.max(cleanedOffset ?? 0, log.logStartOffset);
  const firstUncleanableOffset = Math.min(
    log.lastStableOffset,
    firstUncleanableSegment(log, firstDirtyOffset, now).baseOffset,
  );
  const cleanable = segments.filter(({ baseOffset }) => baseOffset < firstUncleanableOffset);
  const hasDirtyOffsets = firstDirtyOffset < firstUncleanableOffset;
  const dirty = hasDirtyOffsets ? cleanable.filter(({ nextOffset }) => nextOffset > firstDirtyOffset) : [];
  const dirtyRatio = sizeOf(dirty) / Math.max(1, sizeOf(cleanable));
  const isOverdue = dirty[0] !== undefined && exceedsMaxLag(log, dirty[0], now);
  const hasExpiredTombstones =
    deleteHorizon !== null && deleteHorizon <= now && firstDirtyOffset <= firstUncleanableOffset;
  const isDue = dirtyRatio > log.config.minCleanableDirtyRatio || isOverdue || hasExpiredTombstones;
  return { firstDirtyOffset, firstUncleanableOffset, dirtyRatio, isDue };
}

/** Returns whether the active segment should be closed, so that it can be cleaned. */
export function shouldRoll(log: CleanableLog, isEager: boolean, now: number): boolean {
  const { active } = log.components.local.segments;
  if (isEager && active.sizeBytes > Math.max(MIN_EAGER_ROLL_BYTES, log.sizeBytes - active.sizeBytes)) return true;
  return exceedsMaxLag(log, active, now);
}

/** Segments above the recovery point are not cleaned, because a recovery would replay them (C12). */
function firstUncleanableSegment(log: CleanableLog, firstDirtyOffset: number, now: number): LogSegment {
  const { all, active } = log.components.local.segments;
  const lagMs = log.config.minCompactionLagMs;
  const isTooRecent = (segment: LogSegment): boolean =>
    lagMs > 0 && segment.nextOffset > firstDirtyOffset && segment.largestTimestamp() > now - lagMs;
  return (
    all.find((segment, index) => (all[index + 1] ?? active).baseOffset > log.recoveryPoint || isTooRecent(segment)) ??
    active
  );
}

function exceedsMaxLag({ config, components }: CleanableLog, segment: LogSegment, now: number): boolean {
  if (config.maxCompactionLagMs === Number.POSITIVE_INFINITY || segment.sizeBytes === 0) return false;
  const timestamp = segment.loadFirstTimestamp();
  if (!components.local.segments.isActive(segment)) components.environment.openSegments.touch(segment);
  return now - (timestamp < 0 ? segment.largestTimestamp() : timestamp) > config.maxCompactionLagMs;
}

export function sizeOf(segments: readonly LogSegment[]): number {
  return segments.reduce((total, segment) => total + segment.sizeBytes, 0);
}
