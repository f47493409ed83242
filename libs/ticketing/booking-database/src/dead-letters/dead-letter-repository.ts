import { repositoryOf } from '../connection/repository-of.ts';
import { discardForeignRecords, planForeignRecords, resolveDeadLetters } from './dead-letters.ts';
import { hasParkedRecords, isAnyKeyParked, parkedKeys, parkRecords } from './parked-records.ts';
import { readDeadLetterPages, readDeadLetters, summarizeDeadLetters } from './read-dead-letters.ts';

/** Records that cannot be processed, and those with the same key behind them. */
export class DeadLetterRepository extends repositoryOf({
  parkRecords,
  hasParkedRecords,
  isAnyKeyParked,
  parkedKeys,
  readDeadLetters,
  readDeadLetterPages,
  summarizeDeadLetters,
  resolveDeadLetters,
  planForeignRecords,
  discardForeignRecords,
}) {}
