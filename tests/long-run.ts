/** Whether this is `npm run test:long`, which runs the sweeps in full. Other runs have a fixed sample of each. */
export const isLongRun: boolean = process.env['LONG_TESTS'] === 'true';

/**
 * The tests that an npm script runs: the `quick` ones, which lack the tag `long`, the `rest`, or `all`. It is unset if the
 * caller selects files, or starts Vitest directly. All tests of the selected files run then.
 */
export const testPart = process.env['TEST_PART'] as 'quick' | 'rest' | 'all' | undefined;

/** The options of a test or suite that `npm test` runs only if it is in the sample of its variations. */
export const longUnless = (isInSample: boolean): { tags: string[] } => ({ tags: isInSample ? [] : ['long'] });

const LONG_SWEEPS = {
  CANCELLED_ORDERS: '5000',
  COMPACTION_RUNS: '1000',
  CONSUMER_SEEDS: '300',
  CRASH_STATES: '10000',
  FLIPPED_BITS: '1000',
  HISTORY_SEEDS: '4',
  KILL_POINTS: '1-40',
  MOVED_ORDERS: '5000',
  MUTATED_FRAMES: '20000',
  POWER_CUT_SEEDS: '100',
  RESTORE_SEEDS: '500',
  TRANSACTION_ROUNDS: '10',
};

/** The variables that set the sizes of sweeps in the long run, except those that the caller has set. */
export const sweepSizes: Record<string, string> = Object.fromEntries(
  Object.entries(LONG_SWEEPS).filter(([name]) => isLongRun && !(name in process.env)),
);
