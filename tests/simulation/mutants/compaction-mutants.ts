import type { Mutant } from './mutants.ts';

const CLEANER = 'libs/broker/commit-log/src/cleaner';

export const compactionMutants: readonly Mutant[] = [
  {
    id: 'clean-beyond-stable-offset',
    rule: 'C1: the cleaner stops at the last stable offset',
    file: `${CLEANER}/cleanable-range.ts`,
    find: 'log.lastStableOffset',
    replace: 'log.highWatermark',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'clean-beyond-high-watermark',
    rule: 'C1: the cleaner stops at the high watermark',
    file: `${CLEANER}/cleanable-range.ts`,
    find: 'log.lastStableOffset',
    replace: 'log.logEndOffset',
  },
  {
    id: 'map-aborted-records',
    rule: 'C3: an aborted record does not replace a committed one',
    file: `${CLEANER}/segment-cleaner.ts`,
    find: 'if (transactions.abortedTransactionOf(batch) !== null) continue;',
    replace: '',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'remove-new-tombstones',
    rule: 'C7: a tombstone stays until its delete horizon',
    file: `${CLEANER}/batch-cleaner.ts`,
    find: '(isTombstone && isExpired)',
    replace: 'isTombstone',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'remove-markers-with-data',
    rule: 'C8: a marker stays as long as its data',
    file: `${CLEANER}/batch-cleaner.ts`,
    find: 'if (this.#transactions.onMarker(batch)) return batch;',
    replace: '',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'remove-last-producer-batch',
    rule: "C9: a producer's last batch stays",
    file: `${CLEANER}/batch-cleaner.ts`,
    find: 'lastOffset === batchLastOffset(batch)',
    replace: 'lastOffset < 0',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'remove-epoch-starts',
    rule: 'C9: the first batch of a leader epoch stays',
    file: `${CLEANER}/batch-cleaner.ts`,
    find: 'batchPartitionLeaderEpoch(batch) !== this.#leaderEpoch',
    replace: 'false',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'index-only-cleaned-transactions',
    rule: 'C10: the transaction index covers the part that was not cleaned',
    file: `${CLEANER}/batch-cleaner.ts`,
    find: 'return !this.#emptyTransactions',
    replace: 'return transaction.lastOffset < this.#options.endOffset && !this.#emptyTransactions',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'swap-without-sync',
    rule: 'C11: cleaned files are synced before they are renamed',
    file: `${CLEANER}/cleaned-segment.ts`,
    find: 'file.sync(done)',
    replace: 'done(null)',
    test: 'has the last committed value of each key and the same producers',
  },
  {
    id: 'accept-unsynced-gaps',
    rule: 'F2: a compacted log ends at an unsynced segment that has lost its last batches',
    file: 'libs/broker/commit-log/src/recovery/log-loader.ts',
    find: 'if (!mayHaveGaps) return false;',
    replace: 'if (mayHaveGaps) return true;',
  },
];
