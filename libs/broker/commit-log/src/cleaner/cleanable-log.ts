import type { LogComponents } from '../log-components.ts';
import type { LogError } from '../log-error.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { CleanedSegment } from './cleaned-segment.ts';

/** What the cleaner needs from a log. */
export interface CleanableLog extends PartitionLog {
  readonly components: LogComponents;
  readonly cleaning: CleaningState;
  /** Whether the policy includes `compact`, and the log is open, working and not being truncated. */
  readonly isCleanable: boolean;
  /** Swaps consecutive inactive segments for one, in one step. A failure fences the log and is thrown. */
  replaceSegments(segments: readonly LogSegment[], cleaned: CleanedSegment): void;
  /** Handles corruption as if a read at the offset had found it. */
  reportCorruption(offset: number, error: LogError): void;
}

export interface CleaningState {
  /** The cleaner checkpoint: each key occurs at most once below it. Null if the log was never cleaned. */
  cleanedOffset: number | null;
  /** Set by the cleaner. The log resets it to abort the pass (C13). */
  isInProgress: boolean;
  /** Whether a pass has failed. The cleaner skips the log until it is reopened (C14). */
  isUncleanable: boolean;
  /** Time at which the log is due because its tombstones have expired, or null. */
  deleteHorizon: number | null;
}
