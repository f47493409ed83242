import type { SimulationName } from '../libraries.ts';
import { compactionMutants } from './compaction-mutants.ts';
import { controllerMutants } from './controller-mutants.ts';
import { crashMutants } from './crash-mutants.ts';
import { diskMutants } from './disk-mutants.ts';
import { groupMutants } from './group-mutants.ts';
import { nodeMutants } from './node-mutants.ts';
import { quorumMutants } from './quorum-mutants.ts';
import { replicationMutants } from './replication-mutants.ts';
import { sessionMutants } from './session-mutants.ts';
import { transactionMutants } from './transaction-mutants.ts';

export interface Mutant {
  readonly id: string;
  /** The disabled rule, with its id or source. */
  readonly rule: string;
  /** Path from the root of the repository. */
  readonly file: string;
  /** Source code that occurs exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** Part of the title of a test in `libs/broker` that kills the mutant, if seeds are unlikely to. */
  readonly test?: string;
  /** Default `nodes`. */
  readonly simulation?: SimulationName;
}

export const mutants: readonly Mutant[] = [
  ...nodeMutants,
  ...replicationMutants,
  ...controllerMutants,
  ...crashMutants,
  ...compactionMutants,
  ...quorumMutants,
  ...diskMutants,
  ...transactionMutants,
  ...groupMutants,
  ...sessionMutants,
];
