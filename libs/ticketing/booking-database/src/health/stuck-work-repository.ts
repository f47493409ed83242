import { repositoryOf } from '../connection/repository-of.ts';
import { correctFutureTimes, readDatabaseTime } from './clocks.ts';
import { announceStalls, readFailing, readStalls, readWrongClocks } from './stuck-work.ts';

/** Loops that have stalled, items that keep failing, and wrong clocks. */
export class StuckWorkRepository extends repositoryOf({
  announceStalls,
  readStalls,
  readFailing,
  readDatabaseTime,
  readWrongClocks,
  correctFutureTimes,
}) {}
