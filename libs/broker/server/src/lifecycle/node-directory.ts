import { type LogDirectory, LogError, type LogListener, openLogDirectory } from '@seatlog/commit-log';
import { isInternalTopic } from '@seatlog/metadata-quorum';
import { type BrokerPorts, nodePorts } from '../broker-ports.ts';
import { resolveClusterId } from '../config/cluster-id.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { NodeOptions } from '../node-options.ts';
import type { Logger } from '../logger.ts';
import { DiskReserve } from '../resources/disk-reserve.ts';
import { OpenFilesBudget } from '../resources/open-files-budget.ts';

const MAX_LISTED_PARTITIONS = 10;

export type ReplicaLogListener = Required<
  Pick<LogListener, 'logEndOffsetAdvanced' | 'logStartOffsetRaised' | 'failed' | 'isReplaceable'>
>;

export const ignoreLogEvents: ReplicaLogListener = {
  logEndOffsetAdvanced: () => {},
  logStartOffsetRaised: () => {},
  failed: () => {},
  isReplaceable: () => false,
};

/** The log directory of a node, and what protects it against a lack of resources. */
export interface NodeStorage {
  readonly directory: LogDirectory;
  /** With the file system through which the directory must be written. */
  readonly ports: BrokerPorts;
  readonly openFiles: OpenFilesBudget;
}

/** `onDiskFull` is called when a write has needed the reserved space. */
export function openNodeStorage(
  options: NodeOptions,
  listener: ReplicaLogListener,
  onDiskFull: () => void,
): NodeStorage {
  const { config, log, ports: given = nodePorts } = options;
  const reserve = options.reservesDiskSpace === true ? new DiskReserve(logDirectoryOf(config.values), given) : null;
  const ports = { ...given, fileSystem: reserve?.fileSystem ?? given.fileSystem };
  const openFiles = new OpenFilesBudget(ports.clock, options.readOpenFilesLimit);
  const directory = openNodeDirectory(config, ports, listener, log, openFiles);
  reserve?.open(onDiskFull);
  return { directory, ports, openFiles };
}

function logDirectoryOf(values: BrokerConfig['values']): string {
  return values['log.dirs'] ?? values['log.dir'];
}

export function openNodeDirectory(
  { values }: BrokerConfig,
  { fileSystem, random, clock, timers, turns, cleanerThread, systemCalls }: BrokerPorts,
  replicaListener: ReplicaLogListener,
  log: Logger,
  openFiles = new OpenFilesBudget(clock),
): LogDirectory {
  const path = logDirectoryOf(values);
  return openLogDirectory({
    path,
    clusterId: resolveClusterId(values, path, fileSystem, random),
    nodeId: values['node.id'],
    fileSystem,
    clock,
    timers,
    turns,
    random,
    listener: {
      logEndOffsetAdvanced: (partitionLog) => replicaListener.logEndOffsetAdvanced(partitionLog),
      logStartOffsetRaised: (partitionLog) => replicaListener.logStartOffsetRaised(partitionLog),
      failed: (partitionLog, error) => {
        const { topic, partition } = partitionLog;
        const { code, hint } = error;
        log.error('Log failed and rejects appends', { topic, partition, code, hint, error });
        replicaListener.failed(partitionLog, error);
      },
      isReplaceable: (partitionLog) => replicaListener.isReplaceable(partitionLog),
      report: ({ level, message, partition }) => log[level](message, partition === undefined ? {} : { partition }),
    },
    maxLogs: () => openFiles.maxLogs(),
    maxInactiveSegments: () => openFiles.maxInactiveSegments,
    limits: { tailCacheBytes: values['seatlog.log.tail.cache.bytes'] },
    pageCache: typeof systemCalls === 'object' ? systemCalls.pageCache : undefined,
    scrubber: {
      bytesPerSecond: values['seatlog.log.scrub.bytes.per.second'],
      backoffMs: values['seatlog.log.scrub.backoff.ms'],
    },
    cleaner: {
      backoffMs: values['log.cleaner.enable'] ? values['log.cleaner.backoff.ms'] : Number.POSITIVE_INFINITY,
      dedupeBufferBytes: values['log.cleaner.dedupe.buffer.size'],
      loadFactor: values['log.cleaner.io.buffer.load.factor'],
      maxBytesPerSecond: values['log.cleaner.io.max.bytes.per.second'],
      thread: cleanerThread ?? null,
      isEager: isInternalTopic,
    },
    intervals: {
      retentionCheckMs: values['log.retention.check.interval.ms'],
      recoveryPointCheckpointMs: values['log.flush.offset.checkpoint.interval.ms'],
      logStartOffsetCheckpointMs: values['log.flush.start.offset.checkpoint.interval.ms'],
      highWatermarkCheckpointMs: values['replica.high.watermark.checkpoint.interval.ms'],
      producerIdExpirationMs: values['producer.id.expiration.ms'],
    },
  });
}

/**
 * Throws if recovery shortened a log although the last shutdown was clean. The broker registered with the epoch of
 * that shutdown, which promises complete logs (F24), so it must not be unfenced. The next start finds no
 * clean-shutdown marker and registers as a broker that may have lost records.
 */
export function assertCompleteLogs({ shortened }: LogDirectory): void {
  if (shortened.size === 0) return;
  const names = [...shortened].slice(0, MAX_LISTED_PARTITIONS).join(', ');
  const message = `${shortened.size} partitions are shorter than at the last clean shutdown (${names}); restart the broker to fetch the missing records`;
  throw new LogError('LOG_CORRUPT', message);
}

/** Never rejects. If closing fails, there is no clean-shutdown marker, and the next start recovers the logs. */
export function closeDirectory(directory: LogDirectory, brokerEpoch: number, log: Logger): Promise<void> {
  return new Promise((resolve) => {
    directory.close({ brokerEpoch }, (error) => {
      if (error !== null) log.warn('Could not close the logs cleanly; the next start will recover them', { error });
      resolve();
    });
  });
}
