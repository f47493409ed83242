/**
 * Applies metadata images to this broker's replicas: opens or creates logs, deletes the logs of deleted topics and of
 * replicas that moved to other brokers, updates leaders and followers, and applies changed topic configs. Logs that
 * are not in the metadata at startup are quarantined as stray logs, not deleted.
 */
import {
  type LogConfig,
  type LogDirectory,
  LogError,
  type PartitionLog,
  type Shortage,
  shortageOf,
} from '@seatlog/commit-log';
import {
  computeDelta,
  type MetadataImage,
  configsOf,
  emptyImage,
  METADATA_TOPIC,
  ResourceType,
  type TopicImage,
} from '@seatlog/metadata-quorum';
import type { Clock, Timers, Turns } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { dynamicConfigsOf } from '../config/dynamic-config.ts';
import { logConfigOf } from '../config/log-config.ts';
import { type TopicConfig, topicConfigOf } from '../config/topic-config.ts';
import type { Logger } from '../logger.ts';
import { LogReopener, type ReplicaId } from './log-reopener.ts';
import type { ReplicaManager } from './replica-manager.ts';

export interface BrokerMetadataPublisherOptions {
  readonly nodeId: number;
  readonly directory: LogDirectory;
  readonly replicas: ReplicaManager;
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly log: Logger;
}

/** Number of partitions on disk, and how many of them are loaded. */
export interface LoadProgress {
  readonly partitions: number;
  readonly loaded: number;
}

/** A log to delete, create, or first delete and then create for a new topic of the same name. */
interface LogChange extends ReplicaId {
  readonly isDeleted: boolean;
}

/** Time after which log changes continue in the next turn of the event loop, but at least a few are made per turn. */
const MAX_TURN_MS = 10;
const MIN_CHANGES_PER_TURN = 16;

/** Interval between progress messages during a long startup. */
const PROGRESS_INTERVAL_MS = 5000;

export class BrokerMetadataPublisher {
  readonly #options: BrokerMetadataPublisherOptions;
  readonly #reopener: LogReopener;

  /** The last image that was applied to the replicas. */
  #appliedImage: MetadataImage = emptyImage;
  /** The image that the logs were loaded with. */
  #loadedImage: MetadataImage = emptyImage;
  /** Configs of the topics in `#appliedImage`, computed on demand. */
  readonly #topicConfigs = new Map<string, TopicConfig>();
  /** Scheduled changes, keyed by partition, in the order of execution. */
  readonly #logChanges = new Map<string, LogChange>();
  #isScheduled = false;
  #isStopped = false;
  /** Total number of partitions to load; null unless loading is in progress. */
  #partitionsToLoad: number | null = null;

  constructor(options: BrokerMetadataPublisherOptions) {
    this.#options = options;
    this.#reopener = new LogReopener(options, {
      configOf: (topic) => this.#logConfig(topic),
      createLog: (replica) => this.#createLog(replica),
      attach: (replica, partitionLog, formerEndOffset) => this.#attach(replica, partitionLog, formerEndOffset),
    });
    options.replicas.onFenced = (partition) => this.#reopener.onFenced(partition, partition.log.failure);
  }

  /** What keeps logs from being opened. */
  get shortages(): readonly (Shortage | null)[] {
    return this.#reopener.shortages;
  }

  /**
   * Loads the logs on disk and quarantines those that are not in the image. Must be called once, before `apply`. Loads
   * over several turns of the event loop, so that the node stays responsive. Does not resolve if the directory is
   * closed first.
   */
  async load(image: MetadataImage): Promise<void> {
    const { directory, log, clock } = this.#options;
    this.#loadedImage = image;
    this.#quarantineStrayLogs(image);
    this.#partitionsToLoad = directory.unloadedPartitions().length;
    const startedAt = clock.monotonic();
    let lastProgressAt = startedAt;
    await new Promise<void>((resolve) => {
      directory.loadAllCooperatively(({ topic }) => {
        if (clock.monotonic() - lastProgressAt >= PROGRESS_INTERVAL_MS) {
          lastProgressAt = clock.monotonic();
          log.info('Loading partitions', { ...this.progress });
        }
        return logConfigOf(this.#topicConfig(image, topic));
      }, resolve);
    });
    if (this.#partitionsToLoad > 0) {
      const ms = Math.round(clock.monotonic() - startedAt);
      log.info('Loaded partitions', {
        partitions: this.#partitionsToLoad,
        failed: directory.failures.size,
        ms,
      });
    }
    this.#partitionsToLoad = null;
    for (const [name, error] of directory.failures) {
      if (shortageOf(error) !== null) continue;
      log.error('Cannot load partition; it stays offline', {
        partition: name,
        code: error.code,
        hint: error.hint,
        error,
      });
    }
  }

  /** Null unless loading is in progress. */
  get progress(): LoadProgress | null {
    const partitions = this.#partitionsToLoad;
    if (partitions === null) return null;
    return { partitions, loaded: partitions - this.#options.directory.unloadedPartitions().length };
  }

  #quarantineStrayLogs(image: MetadataImage): void {
    const { directory, log } = this.#options;
    for (const found of directory.unloadedPartitions()) {
      const topic = image.topics.get(found.topic);
      const isAssigned =
        topic?.partitions[found.partition]?.replicas.includes(this.#options.nodeId) === true &&
        (found.topicId === null || found.topicId === topic.id);
      if (found.topic === METADATA_TOPIC || isAssigned) continue;
      log.warn('Quarantining stray log: the partition is not in the metadata', {
        topic: found.topic,
        partition: found.partition,
      });
      directory.markStray(found.topic, found.partition);
    }
  }

  /**
   * Changes of existing replicas take effect before this returns, and so do those of a few new or deleted ones. The rest
   * follows in the next turns of the event loop, because each one costs several file operations.
   */
  readonly apply = (image: MetadataImage): void => {
    // The controller of the node outlives its broker, and a change would start a stopped replica again.
    if (this.#isStopped) return;
    const { replicas, nodeId } = this.#options;
    const changes = computeDelta(this.#appliedImage, image);
    this.#appliedImage = image;
    this.#topicConfigs.clear();
    replicas.updateBrokers(image);
    // Topics that were deleted while their logs were loading.
    for (const topic of computeDelta(this.#loadedImage, image).deletedTopics) this.#deleteTopic(topic);
    this.#loadedImage = emptyImage;
    for (const topic of changes.deletedTopics) this.#deleteTopic(topic);
    for (const { topic, after } of changes.partitions) {
      const partition = replicas.partition(topic.name, after.index);
      if (!after.replicas.includes(nodeId)) this.#deletePartition(topic.name, after.index);
      else if (partition === undefined) this.#scheduleLogChange(topic.name, after.index, false);
      else partition.applyMetadata(after, this.#topicConfig(image, topic.name));
    }
    const haveDefaultsChanged = changes.configs.some(({ resourceType }) => resourceType === ResourceType.BROKER);
    const reconfigured = haveDefaultsChanged
      ? image.topics.keys()
      : changes.configs.flatMap(({ resourceType, resourceName }) =>
          resourceType === ResourceType.TOPIC ? [resourceName] : [],
        );
    for (const name of reconfigured) {
      for (const { index } of image.topics.get(name)?.partitions ?? []) {
        replicas.partition(name, index)?.updateConfig(this.#topicConfig(image, name));
      }
    }
    this.#changeLogs();
  };

  /**
   * Stops the changes that are still scheduled, and ignores further ones. The next start creates missing logs and
   * quarantines deleted ones.
   */
  stop(): void {
    this.#isStopped = true;
    this.#reopener.stop();
  }

  #scheduleLogChange(topic: string, index: number, isDeleted: boolean): void {
    const key = `${topic}-${index}`;
    const wasDeleted = this.#logChanges.get(key)?.isDeleted === true;
    this.#logChanges.set(key, { topic, index, isDeleted: isDeleted || wasDeleted });
  }

  #changeLogs(): void {
    if (this.#isStopped) return;
    const { clock, turns } = this.#options;
    const deadline = clock.monotonic() + MAX_TURN_MS;
    let count = 0;
    for (const [key, change] of this.#logChanges) {
      if (count >= MIN_CHANGES_PER_TURN && clock.monotonic() >= deadline) {
        if (!this.#isScheduled) turns.defer(this.#continueLogChanges);
        this.#isScheduled = true;
        return;
      }
      this.#logChanges.delete(key);
      this.#changeLog(change);
      count += 1;
    }
  }

  readonly #continueLogChanges = (): void => {
    this.#isScheduled = false;
    this.#changeLogs();
  };

  /**
   * Deletes the log if necessary, and opens or creates one if the latest image assigns the partition to this broker. If
   * that fails, only this partition is offline.
   */
  #changeLog(change: LogChange): void {
    const { directory, nodeId, log } = this.#options;
    const { topic, index, isDeleted } = change;
    // It gets the latest metadata when it is open.
    if (this.#reopener.has(change)) return this.#attach(change, undefined);
    const isAssigned = this.#appliedImage.topics.get(topic)?.partitions[index]?.replicas.includes(nodeId) === true;
    let partitionLog: PartitionLog | undefined;
    try {
      if (isDeleted) directory.delete(topic, index);
      if (!isAssigned) return;
      const failure = directory.failures.get(`${topic}-${index}`);
      if (failure === undefined) partitionLog = directory.get(topic, index) ?? this.#createLog(change);
      else this.#reopener.onUnopened(change, failure);
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      if (!isAssigned || !this.#reopener.onUnopened(change, error)) {
        const action = isAssigned ? 'create' : 'delete';
        log.error(`Cannot ${action} partition`, { topic, partition: index, hint: error.hint, error });
      }
    }
    this.#attach(change, partitionLog);
  }

  #createLog({ topic, index }: ReplicaId): PartitionLog {
    const topicId = this.#appliedImage.topics.get(topic)?.id ?? null;
    return this.#options.directory.create(topic, index, { topicId, config: this.#logConfig(topic) });
  }

  #attach({ topic: name, index }: ReplicaId, partitionLog: PartitionLog | undefined, formerEndOffset = 0): void {
    const { replicas, nodeId } = this.#options;
    const topic = this.#appliedImage.topics.get(name);
    const partitionImage = topic?.partitions[index];
    if (topic === undefined || partitionImage?.replicas.includes(nodeId) !== true) return;
    if (partitionLog === undefined) return replicas.reportUnopened(topic, partitionImage);
    const config = this.#topicConfig(this.#appliedImage, name);
    // The config may have changed while the log was loading.
    partitionLog.updateConfig(logConfigOf(config));
    const partition = replicas.open(topic.id, partitionLog, config);
    partition.formerEndOffset = formerEndOffset;
    return partition.applyMetadata(partitionImage, config);
  }

  #logConfig(topic: string): LogConfig {
    return logConfigOf(this.#topicConfig(this.#appliedImage, topic));
  }

  #deleteTopic(topic: TopicImage): void {
    for (const { index, replicas: assigned } of topic.partitions) {
      if (assigned.includes(this.#options.nodeId)) this.#deletePartition(topic.name, index);
    }
  }

  /** Called if the topic was deleted, or if the replica moved to another broker. */
  #deletePartition(topic: string, index: number): void {
    const { directory, replicas } = this.#options;
    const partition = replicas.partition(topic, index);
    if (partition !== undefined) replicas.remove(partition);
    const hasLog =
      directory.get(topic, index) !== undefined ||
      directory.failures.has(`${topic}-${index}`) ||
      this.#reopener.has({ topic, index });
    this.#reopener.remove({ topic, index });
    if (hasLog) this.#scheduleLogChange(topic, index, true);
  }

  #topicConfig(image: MetadataImage, topic: string): TopicConfig {
    return this.#topicConfigs.getOrInsertComputed(topic, () =>
      topicConfigOf(
        this.#options.config,
        configsOf(image, ResourceType.TOPIC, topic),
        dynamicConfigsOf(image, this.#options.nodeId),
      ),
    );
  }
}
