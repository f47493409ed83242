/**
 * In-memory replicas of the offsets topic. Appended batches are replicated immediately, or when the test decides. The
 * test also controls the leadership.
 */
import type { LogRead } from '@seatlog/commit-log';
import { batchLastOffset, ErrorCode, setBaseOffset } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import { DelayedFetches, type ProduceOutcome } from '@seatlog/replication';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { topicConfigOf } from '../../config/topic-config.ts';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import type {
  LeadershipChange,
  LeaderPartition,
  ProduceRequest,
  ReplicaService,
} from '../../replicas/replica-service.ts';

const outcome = (errorCode: number, baseOffset = -1): ProduceOutcome => ({
  errorCode,
  errorMessage: null,
  recordErrors: [],
  baseOffset,
  logAppendTime: -1,
  logStartOffset: 0,
});

type PartitionParts = Pick<
  ReadablePartition,
  | 'topic'
  | 'index'
  | 'config'
  | 'isLeader'
  | 'leaderEpoch'
  | 'logStartOffset'
  | 'logEndOffset'
  | 'highWatermark'
  | 'delayedFetches'
  | 'read'
>;

export class MemoryPartition implements PartitionParts {
  readonly topic: string;
  readonly index: number;
  readonly config: ReadablePartition['config'];
  readonly delayedFetches = new DelayedFetches();
  readonly batches: Uint8Array[] = [];
  readonly logStartOffset = 0;
  leaderEpoch = 0;
  isLeader = true;
  logEndOffset = 0;
  highWatermark = 0;
  /** If true, the batches cannot be read. */
  isBroken = false;
  #waiting: { readonly end: number; readonly done: (outcome: ProduceOutcome) => void }[] = [];

  constructor(topic: string, index: number, config: BrokerConfig) {
    this.topic = topic;
    this.index = index;
    this.config = topicConfigOf(config, new Map());
  }

  read(offset: number): LogRead {
    if (this.isBroken) throw new Error('the disk has failed');
    const next = this.batches.find((batch) => batchLastOffset(batch, 0) >= offset);
    return {
      records: next === undefined ? [] : [next],
      sizeBytes: next?.length ?? 0,
      nextOffset: next === undefined ? offset : batchLastOffset(next, 0) + 1,
      cachedBytes: 0,
      release: () => {},
    };
  }

  append(batch: Uint8Array, isReplicated: boolean, done: (outcome: ProduceOutcome) => void): void {
    setBaseOffset(batch, 0, this.logEndOffset);
    this.batches.push(batch);
    this.logEndOffset = batchLastOffset(batch, 0) + 1;
    this.#waiting.push({ end: this.logEndOffset, done });
    if (isReplicated) this.replicate();
  }

  replicate(): void {
    this.highWatermark = this.logEndOffset;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { end, done } of waiting) done(outcome(ErrorCode.NONE, end - 1));
    this.delayedFetches.wake('high-watermark');
  }

  loseLeadership(): void {
    this.isLeader = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { done } of waiting) done(outcome(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }
}

export class MemoryReplicas implements ReplicaService {
  readonly isDiskFull = false;
  /** If true, appends are replicated immediately. */
  replicates = true;
  readonly #config: BrokerConfig;
  readonly #partitions = new Map<string, MemoryPartition>();
  readonly #listeners = new Set<(change: LeadershipChange) => void>();

  constructor(config: BrokerConfig) {
    this.#config = config;
  }

  /** Opens the partitions of the image and leads all of them. */
  apply(image: MetadataImage): void {
    for (const { name, partitions } of image.topics.values()) {
      for (const { index } of partitions) {
        if (this.#partitions.has(`${name}-${index}`)) continue;
        this.#partitions.set(`${name}-${index}`, new MemoryPartition(name, index, this.#config));
        this.elect(name, index);
      }
    }
  }

  memory(topic: string, index: number): MemoryPartition {
    const partition = this.#partitions.get(`${topic}-${index}`);
    if (partition === undefined) throw new Error(`there is no ${topic}-${index}`);
    return partition;
  }

  elect(topic: string, index: number, leaderEpoch = 0): void {
    const partition = this.memory(topic, index);
    partition.isLeader = true;
    partition.leaderEpoch = leaderEpoch;
    this.#notify({ type: 'elected', topic, partition: index, leaderEpoch });
  }

  resign(topic: string, index: number): void {
    const partition = this.memory(topic, index);
    partition.loseLeadership();
    this.#notify({ type: 'resigned', topic, partition: index, leaderEpoch: partition.leaderEpoch });
  }

  delete(topic: string, index: number): void {
    this.memory(topic, index).loseLeadership();
    this.#partitions.delete(`${topic}-${index}`);
    this.#notify({ type: 'deleted', topic, partition: index });
  }

  partition(topic: string, index: number): ReadablePartition | undefined {
    // Coordinators use only these members of a partition.
    return this.#partitions.get(`${topic}-${index}`) as ReadablePartition | undefined;
  }

  *partitions(): Iterable<ReadablePartition> {
    for (const { topic, index } of this.#partitions.values()) {
      const partition = this.partition(topic, index);
      if (partition !== undefined) yield partition;
    }
  }

  leaderPartition(topic: string, index: number): LeaderPartition {
    const partition = this.partition(topic, index);
    return partition === undefined
      ? { partition, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
      : { partition, errorCode: 0 };
  }

  produce({ batches }: ProduceRequest, done: (outcomes: readonly ProduceOutcome[]) => void): void {
    const [request] = batches;
    if (request === undefined || batches.length > 1) throw new Error('coordinators append one batch at a time');
    const partition = this.#partitions.get(`${request.topic}-${request.partition}`);
    if (partition?.isLeader !== true) done([outcome(ErrorCode.NOT_LEADER_OR_FOLLOWER)]);
    else partition.append(request.batch, this.replicates, (result) => done([result]));
  }

  readonly fetchers = [];
  readonly maxLag = 0;
  readonly nextLagCheckMs = 0;
  readonly observe = (): void => {};

  deleteRecords(): void {
    throw new Error('coordinators do not delete records');
  }

  onLeadershipChange(listener: (change: LeadershipChange) => void): () => void {
    this.#listeners.add(listener);
    for (const { topic, index, isLeader, leaderEpoch } of this.#partitions.values()) {
      if (isLeader) listener({ type: 'elected', topic, partition: index, leaderEpoch });
    }
    return () => this.#listeners.delete(listener);
  }

  #notify(change: LeadershipChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}
