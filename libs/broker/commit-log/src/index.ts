/** Partition logs on disk in Kafka's format: append, read, recovery, retention and compaction. */
export {
  type CleanerCallback,
  type CleanerRequest,
  type CleanerResponse,
  CleanerServer,
  type CleanerThread,
} from './cleaner/remote-segment-cleaner.ts';
export { type CleanupPolicy, DEFAULT_LOG_CONFIG, type LogConfig } from './log-config.ts';
export { type CleanerStats, type LogDirectory, type LogListener } from './directory/log-directory.ts';
export { openLogDirectory } from './directory/disk-log-directory.ts';
export { readMetaProperties } from './directory/meta-properties.ts';
export { LogError } from './log-error.ts';
export { type Shortage, shortageOf } from './log-error-conversion.ts';
export type {
  AbortedTransaction,
  AppendCallback,
  AppendOptions,
  AppendResult,
  LocatedBatch,
  EpochEndOffset,
  FileRegion,
  LogRead,
  PartitionLog,
  ProducerSequence,
  ReadOptions,
} from './partition-log.ts';
export { BufferPool } from './read/buffer-pool.ts';
export type { ScrubberStats } from './read/log-scrubber.ts';
export type { LoadListener, PageCache } from './read/prefetcher.ts';
export { readProducerSequence } from './producers/producer-state-manager.ts';
