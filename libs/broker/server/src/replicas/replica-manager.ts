/**
 * The replica manager of one broker: its partitions, replica fetchers and ISR proposals, and appends that may wait for
 * replication. `BrokerMetadataPublisher` decides which replicas exist; this class adds and removes them.
 *
 * The broker creates it before it opens its logs, because they report their events here. `connect` connects it to the
 * cluster. `stop` completes all waiting requests and closes all connections.
 */
import {
  type AppendOptions,
  type LogError,
  type PartitionLog,
  readProducerSequence,
  shortageOf,
} from '@seatlog/commit-log';
import { batchIsTransactional, batchRecordCount, ErrorCode } from '@seatlog/kafka-protocol';
import {
  type MetadataImage,
  hasOtherInSyncReplicas,
  isReplicaOffline,
  type PartitionImage,
  type TopicImage,
} from '@seatlog/metadata-quorum';
import { DelayedProduce, type ProduceOutcome } from '@seatlog/replication';
import type { Cancel } from '@seatlog/runtime';
import type { TopicConfig } from '../config/topic-config.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import { DiskWatch } from '../resources/disk-watch.ts';
import { inTopicCodec, validateClientBatch, validateLeader } from './append-validation.ts';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import { Partition } from './partition.ts';
import type { PartitionContext } from './partition-context.ts';
import type { PartitionObserver } from './partition-observer.ts';
import type {
  FetcherDescription,
  LeadershipChange,
  LeaderPartition,
  ProduceRequest,
  ReplicaService,
} from './replica-service.ts';
import { describeFetchers, createPartitionContext, type ReplicationOptions } from './replication.ts';

const NO_BATCH = { topic: '', partition: -1, batch: new Uint8Array(0) };
const FROM_CLIENT: AppendOptions = { origin: 'client' };
/** The followers learn of a new leader at slightly different times, and those that are too early retry after a backoff. */
const WAKE_AFTER_TAKEOVER_MS = [20, 80, 200];

export interface ClusterServices {
  /** Used to look up partitions that have no replica on this broker. */
  readonly metadata: MetadataService;
  /** Receives the ISR proposals; null if there are no followers. */
  readonly controller: ControllerRequests | null;
  /**
   * Returns the broker epoch of this process's own registration. If undefined, the epoch in the applied image is used.
   */
  readonly brokerEpoch?: () => number;
}

export class ReplicaManager implements ReplicaService {
  readonly disk: DiskWatch;
  /** Called when the log of a replica rejects all appends until it is reopened. */
  onFenced: (partition: Partition) => void = () => {};
  readonly #options: ReplicationOptions;
  readonly #partitionContext: PartitionContext;
  readonly #byTopic = new Map<string, (Partition | undefined)[]>();
  readonly #byLog = new Map<PartitionLog, Partition>();
  readonly #listeners = new Set<(change: LeadershipChange) => void>();
  #metadata: MetadataService | null = null;
  #cancelLagCheck: Cancel | null = null;
  #nextLagCheckMs = 0;
  #cancelWakes: readonly Cancel[] = [];

  constructor(options: ReplicationOptions) {
    this.#options = options;
    this.disk = new DiskWatch(options);
    this.#partitionContext = createPartitionContext(
      options,
      (topicId, index) => this.#byId(topicId, index),
      (change) => this.#notifyListeners(change),
    );
  }

  connect({ metadata, controller, brokerEpoch }: ClusterServices): void {
    this.#metadata = metadata;
    if (controller !== null) {
      this.#partitionContext.alterPartitionSender.setController(controller);
      this.#partitionContext.assignmentsSender.setController(controller);
    }
    this.#partitionContext.cluster.registeredEpoch = brokerEpoch;
    this.#scheduleLagCheck();
  }

  /** Updates the brokers of the cluster. Must be called before the partitions of the same image are applied. */
  updateBrokers(image: MetadataImage): void {
    const { cluster } = this.#partitionContext;
    const haveBrokersChanged = cluster.image.brokers !== image.brokers;
    cluster.image = image;
    if (haveBrokersChanged) this.#notifyLeaders({ type: 'brokers-changed' });
  }

  get fetchers(): readonly FetcherDescription[] {
    return describeFetchers(this.#partitionContext.fetchers);
  }

  get nextLagCheckMs(): number {
    return this.#nextLagCheckMs;
  }

  observe(observer: PartitionObserver | null): void {
    this.#partitionContext.observer = observer;
  }

  get maxLag(): number {
    return this.#partitionContext.fetchers.maxLag;
  }

  partition(topic: string, partition: number): Partition | undefined {
    return this.#byTopic.get(topic)?.[partition];
  }

  *partitions(): Iterable<Partition> {
    for (const partitions of this.#byTopic.values()) {
      for (const partition of partitions) if (partition !== undefined) yield partition;
    }
  }

  leaderPartition(topic: string, index: number, currentLeaderEpoch = -1): LeaderPartition {
    const partition = this.partition(topic, index);
    if (partition === undefined) return { partition, errorCode: this.#missingPartitionError(topic, index) };
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== partition.leaderEpoch) {
      const isOld = currentLeaderEpoch < partition.leaderEpoch;
      return { partition, errorCode: isOld ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH };
    }
    if (!partition.isLeader) return { partition, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    return { partition, errorCode: ErrorCode.NONE };
  }

  produce(request: ProduceRequest, done: (outcomes: readonly ProduceOutcome[]) => void): void {
    const produce = new DelayedProduce(this.#options.timers, request, done);
    produce.start((index) => this.#append(request, index, produce));
  }

  deleteRecords(
    topic: string,
    index: number,
    beforeOffset: number,
    timeoutMs: number,
    done: (errorCode: number, lowWatermark: number) => void,
  ): void {
    const partition = this.partition(topic, index);
    if (!partition?.isLeader) {
      done(this.#missingPartitionError(topic, index), -1);
      return;
    }
    if (!partition.config['cleanup.policy'].includes('delete')) {
      done(ErrorCode.POLICY_VIOLATION, -1);
      return;
    }
    const target = beforeOffset === -1 ? partition.highWatermark : beforeOffset;
    if (target < 0 || target > partition.highWatermark) {
      done(ErrorCode.OFFSET_OUT_OF_RANGE, -1);
      return;
    }
    try {
      partition.log.deleteRecordsBefore(target);
    } catch (error) {
      this.#options.log.error('Failed to delete records', { topic, partition: index, error });
      done(ErrorCode.KAFKA_STORAGE_ERROR, -1);
      return;
    }
    let cancelTimeout: Cancel = () => {};
    const token = partition.awaitDeletion(target, (errorCode, lowWatermark) => {
      cancelTimeout();
      done(errorCode, lowWatermark);
    });
    if (!partition.isWaiting(token)) return;
    cancelTimeout = this.#options.timers.schedule(Math.max(0, timeoutMs), () => partition.expireWait(token));
  }

  onLeadershipChange(listener: (change: LeadershipChange) => void): () => void {
    this.#listeners.add(listener);
    for (const partition of this.partitions()) {
      if (!partition.isLeader) continue;
      const { topic, index, leaderEpoch } = partition;
      listener({ type: 'elected', topic, partition: index, leaderEpoch });
    }
    return () => this.#listeners.delete(listener);
  }

  /** Adds a replica. It has no role until its metadata is applied. */
  open(topicId: string, log: PartitionLog, config: TopicConfig): Partition {
    const partition = new Partition(topicId, log, config, this.#partitionContext);
    const partitions = this.#byTopic.getOrInsert(partition.topic, []);
    partitions[partition.index] = partition;
    this.#byLog.set(log, partition);
    return partition;
  }

  /** Reports a replica that the metadata assigns to this broker, but whose log could not be opened. */
  reportUnopened(topic: TopicImage, partition: PartitionImage): void {
    const { nodeId } = this.#partitionContext;
    const replica = {
      topic: topic.name,
      topicId: topic.id,
      index: partition.index,
      isFailing: true,
      isFenced: true,
      isInSync: hasOtherInSyncReplicas(partition, nodeId),
      isOffline: isReplicaOffline(partition, nodeId),
      isRepairable: false,
      checkFreeSpace: (done: () => void) => done(),
    };
    this.#partitionContext.assignmentsSender.onReplicaChanged(replica);
  }

  /** Removes a replica and completes the requests that wait on it. */
  remove(partition: Partition): void {
    const partitions = this.#byTopic.get(partition.topic);
    if (partitions?.[partition.index] !== partition) return;
    partitions[partition.index] = undefined;
    if (partitions.every((other) => other === undefined)) this.#byTopic.delete(partition.topic);
    this.#byLog.delete(partition.log);
    this.#partitionContext.assignmentsSender.removeReplica(partition);
    partition.stop();
    this.#notifyListeners({ type: 'deleted', topic: partition.topic, partition: partition.index });
  }

  /** Events of the log directory. */
  logEndOffsetAdvanced(log: PartitionLog): void {
    this.#byLog.get(log)?.logEndAdvanced();
  }

  failed(log: PartitionLog, error: LogError): void {
    if (shortageOf(error) === 'LOG_OUT_OF_SPACE') this.disk.reportFull();
    const partition = this.#byLog.get(log);
    partition?.logFailed();
    if (partition?.isFenced) this.onFenced(partition);
  }

  isReplaceable(log: PartitionLog): boolean {
    return this.#byLog.get(log)?.isInSync === true;
  }

  get isDiskFull(): boolean {
    return this.disk.isFull;
  }

  logStartOffsetRaised(log: PartitionLog): void {
    this.#byLog.get(log)?.logStartRaised();
  }

  /** Completes all delayed fetches with the available data. */
  completeDelayedFetches(): void {
    for (const partition of this.partitions()) partition.delayedFetches.wake('all');
  }

  /** Stops all appends, fetches and ISR proposals, and completes all waiting requests. */
  stop(): void {
    this.#cancelLagCheck?.();
    this.#cancelLagCheck = null;
    for (const cancel of this.#cancelWakes) cancel();
    this.disk.stop();
    for (const partition of this.partitions()) partition.stop();
    this.#partitionContext.fetchers.stop();
    this.#partitionContext.alterPartitionSender.stop();
    this.#partitionContext.assignmentsSender.stop();
  }

  #notifyListeners(change: LeadershipChange): void {
    if (change.type === 'elected' && change.leaderEpoch > 0) this.#wakeFollowers();
    for (const listener of this.#listeners) listener(change);
  }

  /**
   * A follower adds a partition only to its next fetch, and nothing is committed before that. Its current fetch would
   * wait here for `replica.fetch.wait.max.ms` if the other partitions are quiet.
   */
  #wakeFollowers(): void {
    for (const cancel of this.#cancelWakes) cancel();
    this.#cancelWakes = WAKE_AFTER_TAKEOVER_MS.map((delayMs) =>
      this.#options.timers.schedule(delayMs, () => this.completeDelayedFetches()),
    );
  }

  #byId(topicId: string, index: number): Partition | undefined {
    const name = this.#partitionContext.cluster.image.topicNamesById.get(topicId);
    const partition = name === undefined ? undefined : this.partition(name, index);
    return partition?.topicId === topicId ? partition : undefined;
  }

  #notifyLeaders(event: { readonly type: 'brokers-changed' | 'lag-check' }): void {
    for (const partition of this.partitions()) if (partition.isLeader) partition.notifyLeader(event);
  }

  /** Checks regularly for followers that have fallen behind (R11). */
  #scheduleLagCheck(): void {
    const intervalMs = this.#partitionContext.replicaLagTimeMaxMs / 2;
    this.#nextLagCheckMs = this.#options.clock.monotonic() + intervalMs;
    this.#cancelLagCheck = this.#options.timers.schedule(intervalMs, () => {
      this.#notifyLeaders({ type: 'lag-check' });
      this.#scheduleLagCheck();
    });
  }

  /** Like Kafka, distinguishes a partition on other brokers from one that does not exist. */
  #missingPartitionError(topic: string, partition: number): number {
    return this.#metadata?.image.topics.get(topic)?.partitions[partition] !== undefined
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  #append(request: ProduceRequest, batchIndex: number, produce: DelayedProduce): void {
    const { acks, origin, allowZstd, batches, appendOptions } = request;
    const { topic, partition: index, batch: sent } = batches[batchIndex] ?? NO_BATCH;
    const partition = this.partition(topic, index);
    if (partition === undefined) {
      produce.rejected(batchIndex, this.#missingPartitionError(topic, index), null);
      return;
    }
    const batch =
      (partition.isLeader && origin === 'client'
        ? validateClientBatch(partition, sent, allowZstd, this.#options.clock.now())
        : null) ??
      validateLeader(partition, acks) ??
      (origin === 'client' ? inTopicCodec(partition, sent) : sent);
    if (!(batch instanceof Uint8Array)) {
      this.#partitionContext.observer?.onRefused(partition, batch.errorCode, acks);
      produce.rejected(batchIndex, batch.errorCode, batch.reason, batch.recordErrors);
      return;
    }
    if (origin !== 'client') this.#write(partition, batch, { ...appendOptions, origin: 'broker' }, batchIndex, produce);
    else if (batchIsTransactional(batch)) this.#verifyAndWrite(partition, batch, request, batchIndex, produce);
    else this.#write(partition, batch, FROM_CLIENT, batchIndex, produce);
  }

  #verifyAndWrite(
    partition: Partition,
    batch: Uint8Array,
    { verify, acks }: ProduceRequest,
    batchIndex: number,
    produce: DelayedProduce,
  ): void {
    if (verify === undefined) {
      const reason = 'A request with a transactional batch must have a transactional id.';
      produce.rejected(batchIndex, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, reason);
      return;
    }
    let bytes = batch;
    let isDelayed = true;
    verify(partition.log, readProducerSequence(batch, 0), (verification) => {
      isDelayed = false;
      const result = validateLeader(partition, acks) ?? verification;
      if ('errorCode' in result) produce.rejected(batchIndex, result.errorCode, result.reason);
      else this.#write(partition, bytes, result.options, batchIndex, produce);
    });
    // The caller reuses the memory of the request.
    if (isDelayed) bytes = new Uint8Array(batch);
  }

  #write(
    partition: Partition,
    batch: Uint8Array,
    options: AppendOptions,
    batchIndex: number,
    produce: DelayedProduce,
  ): void {
    const records = batchRecordCount(batch);
    const size = batch.length;
    const result = partition.append(batch, options, (error) => {
      if (error === null) {
        const { firstOffset, lastOffset, logAppendTime } = appended;
        const { logStartOffset } = partition;
        produce.written(batchIndex, partition, { baseOffset: firstOffset, lastOffset, logAppendTime, logStartOffset });
      } else {
        partition.writeFailed();
        produce.rejected(batchIndex, error.kafkaErrorCode, error.message);
      }
    });
    if (!result.accepted) {
      produce.rejected(batchIndex, result.error.kafkaErrorCode, result.error.message);
      return;
    }
    // `append` never calls back before it returns, so the callback always finds this set.
    const appended = result;
    if (result.isDuplicate) return;
    this.#options.metrics.messagesIn += records;
    this.#options.metrics.bytesIn += size;
  }
}
