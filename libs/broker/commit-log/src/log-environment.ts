import type { Clock, FileSystem, Timers, Turns } from '@seatlog/runtime';
import { BackgroundWrites } from './background-writes.ts';
import { PacedWrites } from './paced-writes.ts';
import type { LogLimits, LogListener } from './directory/log-directory.ts';
import { OpenSegmentCache } from './segments/open-segment-cache.ts';
import { BufferPool } from './read/buffer-pool.ts';
import { type PageCache, Prefetcher } from './read/prefetcher.ts';
import { SegmentDeleter } from './retention/segment-deleter.ts';
import { TailCache } from './read/tail-cache.ts';
import { WriteSchedule } from './append/write-schedule.ts';

/** Less than the number of I/O threads of the process, so that other file operations are not blocked. */
const MAX_BACKGROUND_WRITES = 2;

export interface LogEnvironment {
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly limits: LogLimits;
  readonly listener: LogListener;
  readonly tailCache: TailCache;
  readonly openSegments: OpenSegmentCache;
  readonly readBuffers: BufferPool;
  readonly prefetcher: Prefetcher;
  readonly removal: SegmentDeleter;
  readonly schedule: WriteSchedule;
  readonly backgroundWrites: BackgroundWrites;
  readonly pacedWrites: PacedWrites;
}

export interface LogPorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly pageCache?: PageCache | undefined;
  readonly maxInactiveSegments?: () => number;
}

export function createLogEnvironment(ports: LogPorts, limits: LogLimits, listener: LogListener): LogEnvironment {
  return {
    files: ports.fileSystem,
    clock: ports.clock,
    timers: ports.timers,
    limits,
    listener,
    tailCache: new TailCache(limits.tailCacheBytes),
    openSegments: new OpenSegmentCache(
      () => Math.min(limits.openSegments, ports.maxInactiveSegments?.() ?? Infinity),
      limits.indexBytes,
    ),
    readBuffers: new BufferPool(limits.pooledReadBytes),
    prefetcher: new Prefetcher(ports.pageCache ?? null),
    removal: new SegmentDeleter(ports.fileSystem, ports.timers, listener),
    schedule: new WriteSchedule(ports.turns),
    backgroundWrites: new BackgroundWrites(MAX_BACKGROUND_WRITES),
    pacedWrites: new PacedWrites(ports.clock, ports.timers),
  };
}
