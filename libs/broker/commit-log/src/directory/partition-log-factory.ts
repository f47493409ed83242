import { LocalLog, type LogIdentity } from '../segments/local-log.ts';
import { LeaderEpochFileCache } from '../indexes/leader-epoch-file-cache.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { catchLogError } from '../log-error-conversion.ts';
import { loadLog, type LoadOptions } from '../recovery/log-loader.ts';
import type { LogComponents } from '../log-components.ts';
import { type SaveRecoveryPoints, UnifiedLog } from '../unified-log.ts';
import type { CooperativeTask } from '../cooperative-task.ts';
import { PartitionTail } from '../read/tail-cache.ts';

export interface InitialLogState extends Omit<LoadOptions, 'config'> {
  readonly highWatermark: number;
}

export function* openPartitionLog(
  identity: LogIdentity,
  config: LogConfig,
  initialState: InitialLogState,
  environment: LogEnvironment,
  saveRecoveryPoints: SaveRecoveryPoints,
): CooperativeTask<UnifiedLog> {
  const loaded = yield* loadLog(identity, environment, { config, ...initialState });
  const local = new LocalLog(identity, environment, loaded.segments, initialState.mayHaveGaps ?? false);
  const epochs = new LeaderEpochFileCache(environment, identity.directory, loaded.epochs, (error) => {
    if (error === null) log.onEpochsSaved();
    else local.report('warn', `Cannot write leader-epoch-checkpoint: ${error.message}`);
  });
  const components: LogComponents = {
    environment,
    local,
    tail: new PartitionTail(environment.tailCache, () => local.endOffset),
    producers: loaded.producers,
    snapshots: loaded.snapshots,
    epochs,
    hadDamagedEnd: loaded.hadDamagedEnd,
    config,
  };
  const { logStartOffset } = loaded;
  const highWatermark = Math.max(logStartOffset, Math.min(initialState.highWatermark, local.endOffset));
  let { cleanedOffset } = initialState;
  // A checkpoint beyond the trusted data may describe records that have been replaced since (C1).
  if (cleanedOffset !== null && cleanedOffset > Math.min(local.endOffset, initialState.recoveryPoint))
    cleanedOffset = logStartOffset;
  const failure = loaded.hasChangedEpochs ? catchLogError(() => epochs.save()) : null;
  // A full disk must not keep the records from being read.
  if (failure !== null && failure.code !== 'LOG_OUT_OF_SPACE') {
    local.closeFiles();
    throw failure;
  }
  if (failure !== null || (loaded.hasRemovedEmptyEpoch && !loaded.hasChangedEpochs)) epochs.markUnsaved();
  // Everything is synced: by the recovery, or by the clean shutdown. But the recovery point waits for the epochs.
  const recoveryPoint = failure === null ? local.endOffset : Math.min(local.endOffset, initialState.recoveryPoint);
  const log: UnifiedLog = new UnifiedLog(
    components,
    { logStartOffset, highWatermark, recoveryPoint, cleanedOffset },
    saveRecoveryPoints,
  );
  return log;
}
