/** Test utilities: batches without a record codec, and a log directory on an in-memory disk. */
export { LeaderEpochCache } from './indexes/leader-epoch-cache.ts';
export { CompactionModel } from './testing/compaction-model.ts';
