import { type Cancel, errorMessage } from '@seatlog/runtime';
import type { CleanerConfig, CleanerStats } from '../directory/log-directory.ts';
import type { LogPorts } from '../log-environment.ts';
import { shortageOf } from '../log-error-conversion.ts';
import type { FlushCallback } from '../partition-log.ts';
import type { CleanableLog } from './cleanable-log.ts';
import { type CleanableRange, cleanableRange, shouldRoll } from './cleanable-range.ts';
import { type CleaningResult, cleanLog } from './cleaning-pass.ts';
import { type CleaningOutcome, CleaningRun } from './cleaning-task.ts';

export interface CleanerSource {
  /** Logs that are completely loaded, so that their last stable offset is known (C16). */
  logs(): Iterable<CleanableLog>;
  /** Time for lags and delete horizons, in epoch milliseconds. */
  now(): number;
  readonly saveCheckpoints: (done: FlushCallback) => void;
}

interface LogToClean {
  readonly log: CleanableLog;
  readonly range: CleanableRange;
}

/**
 * Compacts the logs of a directory, one at a time and the dirtiest first. A round ends when no log is due.
 *
 * Compaction keeps the last record of each key. Offsets never change, so the log gets gaps. Each replica compacts its
 * own log, and never changes the active segment. To see it at work, set `max.compaction.lag.ms=1000` on a topic. A pass
 * has three steps:
 * - It stores the last offset of each key of the dirty part (offset-map.ts).
 * - It copies what remains into `.cleaned` files (segment-cleaner.ts).
 * - It renames them to `.swap`, deletes the old segments, and removes the suffix (../recovery/swap-files.ts).
 *
 * As in Kafka, a consumer or replica that is behind by more than `delete.retention.ms` can miss tombstones and markers.
 * Delete the log of such a replica, so that it copies the partition again. Unlike Kafka, expired tombstones make a log
 * due without new records.
 */
export class LogCleaner {
  readonly #config: CleanerConfig;
  readonly #ports: LogPorts;
  readonly #source: CleanerSource;
  /** Logs that lacked disk space or open files. They are retried after the backoff. */
  readonly #postponed = new Set<CleanableLog>();
  readonly #idleCallbacks: (() => void)[] = [];
  #run: CleaningRun<CleaningResult> | null = null;
  #cancelBackoff: Cancel | null = null;
  #isStopped = false;
  #passes = 0;
  #removedBytes = 0;

  constructor(config: CleanerConfig, ports: LogPorts, source: CleanerSource) {
    this.#config = config;
    this.#ports = ports;
    this.#source = source;
    this.#endRound();
  }

  get stats(): CleanerStats {
    const uncleanable = [...this.#source.logs()].filter((log) => log.cleaning.isUncleanable);
    return { passes: this.#passes, removedBytes: this.#removedBytes, uncleanablePartitions: uncleanable.length };
  }

  /** Starts a round unless one is running. `done` is called at its end. */
  clean(done: () => void): void {
    this.#idleCallbacks.push(done);
    if (this.#run === null) this.#cleanNext();
  }

  /** Aborts the pass in progress. `done` is called when the cleaner no longer uses any file. */
  stop(done: () => void): void {
    this.#isStopped = true;
    this.clean(done);
    this.#run?.interrupt();
  }

  #cleanNext(): void {
    this.#cancelBackoff?.();
    const now = Math.floor(this.#source.now());
    const next = this.#isStopped ? null : this.#findDirtiest(now);
    if (next === null) return this.#endRound();
    const { log, range } = next;
    const { clock, timers, turns } = this.#ports;
    const config = this.#config;
    const startedAt = clock.monotonic();
    log.cleaning.isInProgress = true;
    this.#run = new CleaningRun(cleanLog(log, { range, config, now, saveCheckpoints: this.#source.saveCheckpoints }), {
      clock,
      timers,
      turns,
      maxBytesPerSecond: config.maxBytesPerSecond,
      isAborted: () => this.#isStopped || !log.cleaning.isInProgress || !log.isCleanable,
      done: (outcome) => this.#onPassEnded(log, outcome, clock.monotonic() - startedAt),
    });
  }

  #endRound(): void {
    const { backoffMs } = this.#config;
    this.#postponed.clear();
    if (!this.#isStopped && backoffMs !== Number.POSITIVE_INFINITY) {
      this.#cancelBackoff = this.#ports.timers.schedule(backoffMs, () => this.#cleanNext());
    }
    for (const done of this.#idleCallbacks.splice(0)) done();
  }

  #findDirtiest(now: number): LogToClean | null {
    let dirtiest: LogToClean | null = null;
    for (const log of this.#source.logs()) {
      if (!log.isCleanable || log.cleaning.isUncleanable || this.#postponed.has(log)) continue;
      try {
        if (shouldRoll(log, this.#config.isEager(log.topic), now)) log.roll();
        const range = cleanableRange(log, now);
        if (range.isDue && range.dirtyRatio > (dirtiest?.range.dirtyRatio ?? -1)) dirtiest = { log, range };
      } catch (cause) {
        this.#onFailed(log, cause);
      }
    }
    return dirtiest;
  }

  #onPassEnded(log: CleanableLog, outcome: CleaningOutcome<CleaningResult>, elapsedMs: number): void {
    this.#run = null;
    log.cleaning.isInProgress = false;
    if (outcome.type === 'failed') this.#onFailed(log, outcome.cause);
    if (outcome.type === 'completed') this.#onCompleted(log, outcome.result, elapsedMs);
    // Retention skips a log while it is being cleaned, and the next pass may start immediately.
    if (log.isCleanable) log.applyRetention(this.#source.now());
    this.#cleanNext();
  }

  #onCompleted({ components: { local } }: CleanableLog, result: CleaningResult, elapsedMs: number): void {
    const { endOffset, bytesBefore, bytesAfter, keylessRecords } = result;
    this.#passes += 1;
    this.#removedBytes += Math.max(0, bytesBefore - bytesAfter);
    local.report(
      'info',
      `Compacted the log below offset ${endOffset} from ${bytesBefore} to ${bytesAfter} bytes in ${Math.round(elapsedMs)} ms`,
    );
    if (keylessRecords > 0) local.report('warn', `Compaction removed ${keylessRecords} records without a key`);
  }

  #onFailed(log: CleanableLog, cause: unknown): void {
    const { local } = log.components;
    if (shortageOf(cause) !== null) {
      this.#postponed.add(log);
      local.report(
        'warn',
        `Compaction needs open files and free space for one segment, and will be retried: ${errorMessage(cause)}`,
      );
    } else {
      log.cleaning.isUncleanable = true;
      local.report('error', `The partition is uncleanable until the broker restarts: ${errorMessage(cause)}`);
    }
  }
}
