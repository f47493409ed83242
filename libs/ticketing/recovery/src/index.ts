/**
 * Keeps the database in step with the log. `positions/` stores the position of each consumer with its results, and replays
 * the records that a restored database lacks. Backups, restores and `recover` are exported by operations.ts.
 */
export { GroupOffsets, listPartitions, type Offsets } from './group-offsets.ts';
export { databaseConsumers, servicesOf, workersOf } from './positions/consumers.ts';
export { countDeleted, countRecords, hasLostRecords, type TopicLog } from './positions/gaps.ts';
export { PositionRepository } from './positions/position-repository.ts';
export { MESSAGE_ID_HEADER } from './positions/published-records.ts';
export { readGaps } from './positions/read-gaps.ts';
export { compareWithLog } from './positions/record-ids.ts';
export { gapsOf, WORKERS } from './positions/recovery-machine.ts';
export type { ParkingRules, Transaction } from './positions/parking.ts';
export { RestoreWatch, type Verdict } from './positions/restore-watch.ts';
export { StoredPosition } from './positions/stored-position.ts';
export {
  type ConsumerPosition,
  type ConsumerPositions,
  databaseHandlerOptions,
  StoredPositions,
} from './positions/stored-positions.ts';
