import type { LogConfig } from '../log-config.ts';
import type { LogSegment } from '../segments/log-segment.ts';

/** Limits of a retention run. Only segments that are completely below the high watermark are deleted. */
export interface RetentionLimits {
  readonly config: LogConfig;
  readonly now: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
}

/**
 * Returns how many of the oldest segments can be deleted. The first segment that must be kept also keeps all later
 * ones. The active segment is counted as well; the caller must roll before deleting it.
 */
export function countDeletableSegments(segments: readonly LogSegment[], limits: RetentionLimits): number {
  let size = segments.reduce((total, segment) => total + segment.sizeBytes, 0);
  let count = 0;
  for (const segment of segments) {
    if (segment.sizeBytes === 0 || segment.nextOffset > limits.highWatermark) break;
    const isBelowStart = segment.nextOffset <= limits.logStartOffset;
    if (
      !isBelowStart &&
      !isExpired(segment, limits) &&
      !isRetentionSizeBreached(size - segment.sizeBytes, limits.config)
    )
      break;
    size -= segment.sizeBytes;
    count += 1;
  }
  return count;
}

function isExpired(segment: LogSegment, { config, now }: RetentionLimits): boolean {
  if (!isDeletionEnabled(config) || config.retentionMs < 0) return false;
  return now - segment.largestTimestamp() > config.retentionMs;
}

function isRetentionSizeBreached(remainingSize: number, config: LogConfig): boolean {
  return isDeletionEnabled(config) && config.retentionBytes >= 0 && remainingSize >= config.retentionBytes;
}

function isDeletionEnabled(config: LogConfig): boolean {
  return config.cleanupPolicy !== 'compact';
}
