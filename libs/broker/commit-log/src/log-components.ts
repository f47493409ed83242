import type { LeaderEpochFileCache } from './indexes/leader-epoch-file-cache.ts';
import type { LocalLog } from './segments/local-log.ts';
import type { LogConfig } from './log-config.ts';
import type { LogEnvironment } from './log-environment.ts';
import type { ProducerSnapshots } from './producers/producer-snapshots.ts';
import type { ProducerStateManager } from './producers/producer-state-manager.ts';
import type { PartitionTail } from './read/tail-cache.ts';

export interface LogComponents {
  readonly environment: LogEnvironment;
  readonly local: LocalLog;
  readonly tail: PartitionTail;
  readonly producers: ProducerStateManager;
  readonly snapshots: ProducerSnapshots;
  readonly epochs: LeaderEpochFileCache;
  readonly hadDamagedEnd: boolean;
  config: LogConfig;
}
