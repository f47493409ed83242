/**
 * Verifies the checksums and headers of all stored batches in the background (Z3). Zero-copy reads verify only their
 * first header, and most old records have no reader at all.
 *
 * A pass reads one log after another at a limited rate. The pause after it is ten times as long as the pass, so that an
 * idle broker stays nearly idle whatever its size.
 */
import type { Cancel } from '@seatlog/runtime';
import type { CooperativeTask } from '../cooperative-task.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { LogError } from '../log-error.ts';
import { shortageOf, toLogError } from '../log-error-conversion.ts';
import { SLICE_BYTES, walkBatchesCooperatively, type WalkEnd } from '../segments/batch-walk.ts';
import { HeaderVerifier } from '../segments/header-verifier.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import type { UnifiedLog } from '../unified-log.ts';

export interface ScrubberConfig {
  /** 0 disables the scrubber. */
  readonly bytesPerSecond: number;
  /** Time before the first pass, and minimum pause between two. */
  readonly backoffMs: number;
}

/** Counted since the directory was opened. */
export interface ScrubberStats {
  readonly verifiedBytes: number;
  readonly corruptions: number;
}

const PAUSE_PER_PASS_TIME = 10;
const MAX_PAUSE_MS = 86_400_000;
/** A small segment counts as this many bytes, because it costs a timer and perhaps an open file. */
const MIN_STEP_BYTES = 256 * 1024;

/** The bytes that a step has read, or `loading` if the next step must wait for the page cache. */
type Step = number | 'loading';

export class LogScrubber {
  readonly stats = { verifiedBytes: 0, corruptions: 0 };
  readonly #config: ScrubberConfig;
  readonly #environment: LogEnvironment;
  readonly #logs: () => Iterable<UnifiedLog>;
  #pass: Generator<Step, void> | null = null;
  #passMs = 0;
  #cancel: Cancel | null = null;

  constructor(config: ScrubberConfig, environment: LogEnvironment, logs: () => Iterable<UnifiedLog>) {
    this.#config = config;
    this.#environment = environment;
    this.#logs = logs;
    if (config.bytesPerSecond > 0) this.#schedulePass();
  }

  stop(): void {
    this.#cancel?.();
    this.#pass?.return();
    this.#pass = null;
  }

  /** Runs the next step. */
  loaded(): void {
    const step = this.#pass?.next();
    if (step === undefined || step.value === 'loading') return;
    if (step.done === true) return this.#schedulePass();
    const delayMs = (1000 * Math.max(step.value, MIN_STEP_BYTES)) / this.#config.bytesPerSecond;
    this.#passMs += delayMs;
    this.#cancel = this.#environment.timers.schedule(delayMs, () => this.loaded());
    return undefined;
  }

  #schedulePass(): void {
    const pauseMs = Math.max(this.#config.backoffMs, Math.min(MAX_PAUSE_MS, PAUSE_PER_PASS_TIME * this.#passMs));
    this.#passMs = 0;
    this.#cancel = this.#environment.timers.schedule(pauseMs, () => {
      this.#pass = this.#scrubLogs();
      this.loaded();
    });
  }

  /** Begins with any log, so that frequent restarts do not leave the same ones out. */
  *#scrubLogs(): Generator<Step, void> {
    const logs = [...this.#logs()];
    const first = Math.floor(this.#environment.clock.now()) % Math.max(1, logs.length);
    for (const log of [...logs.slice(first), ...logs.slice(0, first)]) {
      for (const segment of [...log.components.local.segments.all]) {
        if (log.failure !== null || segment.isClosed || segment.sizeBytes === 0) continue;
        const error = yield* this.#scrubSegment(log, segment);
        if (error === null) continue;
        this.stats.corruptions += 1;
        log.onScrubFailed(segment.baseOffset, error);
      }
    }
  }

  /** Gives up without an error if the segment is deleted, replaced or truncated meanwhile. */
  *#scrubSegment(log: UnifiedLog, segment: LogSegment): Generator<Step, LogError | null> {
    const { prefetcher, openSegments } = this.#environment;
    const { baseOffset, sizeBytes, truncations } = segment;
    let position = 0;
    segment.pin();
    try {
      if (!prefetcher.canOpen(segment, this)) yield 'loading';
      if (segment.isClosed) return null;
      const verifier = new HeaderVerifier(segment, segment.indexes.offsets, log.leaderEpochs);
      const walk: CooperativeTask<WalkEnd> = walkBatchesCooperatively(
        segment.file,
        { from: 0, to: sizeBytes, expectedOffset: baseOffset, depth: 'bodies', verifier },
        () => true,
      );
      for (;;) {
        if (!prefetcher.isReady(segment, position, 2 * SLICE_BYTES, this)) yield 'loading';
        if (segment.isClosed || segment.truncations !== truncations) return null;
        const step = walk.next();
        const bytes = Math.min(SLICE_BYTES, sizeBytes - position);
        position += bytes;
        this.stats.verifiedBytes += bytes;
        if (step.done === true && step.value.corruption !== null) {
          return segment.corruptionError(step.value.position, step.value.corruption);
        }
        yield bytes;
        if (step.done === true || segment.isClosed) return null;
      }
    } catch (cause) {
      // The batches of an open log all have a known format, so a newer one is damage too.
      return shortageOf(cause) === null ? new LogError('LOG_CORRUPT', toLogError(cause).message, { cause }) : null;
    } finally {
      segment.unpin();
      if (!segment.isClosed && !log.components.local.segments.isActive(segment)) openSegments.touch(segment);
    }
  }
}
