/**
 * Divides the limit of open files, so that neither partitions nor connections can take all of them (F10). A part stays
 * with the process itself, for its listeners, its peers and files that are open for a moment. Another part is for
 * inactive segments, and one for a minimum of connections, so that an operator can connect and delete a topic. Each
 * open log takes one file of the rest, and connections may use what the logs leave.
 */
import type { Clock } from '@seatlog/runtime';

/** The limit is read again after this time, because `prlimit` can change it. */
const LIMIT_MAX_AGE_MS = 1000;
/** Connections leave this many files, or half of a low limit, so that new partitions can be opened. */
const MAX_FILES_BESIDE_CONNECTIONS = 1024;

/** Returns the soft limit of open files; null if there is none. It may throw, because it needs a file itself. */
export type ReadOpenFilesLimit = () => number | null;

export class OpenFilesBudget {
  readonly #readLimit: ReadOpenFilesLimit;
  readonly #clock: Clock;
  #lastLimit = Number.POSITIVE_INFINITY;
  #readAt = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, readLimit: ReadOpenFilesLimit = () => null) {
    this.#clock = clock;
    this.#readLimit = readLimit;
  }

  get maxInactiveSegments(): number {
    return this.#share(16, 4, 512);
  }

  /** Returns how many logs can be open beside these connections; Infinity without a limit. */
  maxLogs(connections = 0): number {
    // The metadata log must always be opened.
    return Math.max(1, this.#sharedFiles - Math.max(connections, this.#minConnections));
  }

  maxConnections(openLogs: number): number {
    const limit = this.#limit;
    const besideLogs = Math.min(this.#sharedFiles - openLogs, limit - this.#share(2, 0, MAX_FILES_BESIDE_CONNECTIONS));
    return Math.max(this.#minConnections, besideLogs);
  }

  get #sharedFiles(): number {
    return this.#limit - this.#share(8, 48, 256) - this.maxInactiveSegments;
  }

  get #minConnections(): number {
    return this.#share(8, 8, 1024);
  }

  #share(divisor: number, min: number, max: number): number {
    return Math.min(max, Math.max(min, Math.ceil(this.#limit / divisor)));
  }

  get #limit(): number {
    const now = this.#clock.monotonic();
    if (now - this.#readAt < LIMIT_MAX_AGE_MS) return this.#lastLimit;
    this.#readAt = now;
    try {
      this.#lastLimit = this.#readLimit() ?? Number.POSITIVE_INFINITY;
    } catch {
      // No file is left to read it, so the last value stays.
    }
    return this.#lastLimit;
  }
}

/** Parses the soft limit from the text of `/proc/self/limits`. Returns null if it is unlimited or missing. */
export function parseOpenFilesLimit(limits: string): number | null {
  const match = /^Max open files\s+(\d+)/m.exec(limits);
  return match?.[1] === undefined ? null : Number(match[1]);
}
