/**
 * Brokers, topics and leaders from metadata responses. A leader with an older epoch than the known one is ignored,
 * because it comes from a broker with stale metadata. A leader without an epoch comes from a broker that does not report
 * epochs, and is always accepted.
 */
import { ErrorCode, ZERO_UUID, type apis, type ResponseOf } from '@seatlog/kafka-protocol';

export type MetadataResponse = ResponseOf<typeof apis.metadata>;

export interface BrokerNode {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

export interface PartitionMetadata {
  /** Broker id; -1 if the partition has no leader. */
  readonly leader: number;
  /** -1 if the broker does not report it. */
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
}

export interface TopicMetadata {
  readonly name: string;
  /** null if the broker does not support topic ids. */
  readonly topicId: string | null;
  /** Error code of the last response for this topic. Known partitions are kept if it is an error. */
  readonly errorCode: number;
  /** Indexed by partition. */
  readonly partitions: readonly PartitionMetadata[];
  /** Partitions that have a leader, in ascending order. */
  readonly available: readonly number[];
}

/** Errors that mean that the topic does not exist. With any other error its known partitions remain valid. */
const MISSING_TOPIC_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);

/**
 * A leader from an error response is given up when this many metadata responses have an older epoch. It may belong to a
 * deleted topic of the same name, whose epoch the new topic would never reach.
 */
const MAX_CONTRADICTIONS = 3;

const NO_PARTITION: PartitionMetadata = {
  leader: -1,
  leaderEpoch: -1,
  replicas: [],
};

export class MetadataCache {
  #brokers: ReadonlyMap<number, BrokerNode> = new Map();
  readonly #topics = new Map<string, TopicMetadata>();
  /** For each leader that only an error response has reported: the metadata responses that have contradicted it. */
  readonly #contradictions = new WeakMap<PartitionMetadata, number>();
  #clusterId: string | null = null;
  #controllerId = -1;

  get brokers(): ReadonlyMap<number, BrokerNode> {
    return this.#brokers;
  }

  get clusterId(): string | null {
    return this.#clusterId;
  }

  get controllerId(): number {
    return this.#controllerId;
  }

  topic(name: string): TopicMetadata | undefined {
    return this.#topics.get(name);
  }

  /** Returns false if the topic has never had partitions, or if the last response has called it unknown. */
  exists(name: string): boolean {
    const topic = this.#topics.get(name);
    return topic !== undefined && topic.partitions.length > 0 && !MISSING_TOPIC_ERRORS.has(topic.errorCode);
  }

  forget(name: string): void {
    this.#topics.delete(name);
  }

  /** Returns -1 if the partition is unknown or has no leader. */
  leaderOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions[partition]?.leader ?? -1;
  }

  /** Returns -1 if the partition or its epoch is unknown. */
  leaderEpochOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1;
  }

  nameOf(topicId: string): string | null {
    for (const topic of this.#topics.values()) if (topic.topicId === topicId) return topic.name;
    return null;
  }

  /** Returns whether a response has a newer leader for a known partition. A deleted topic of the same name has none. */
  isBehind(response: MetadataResponse): boolean {
    return response.topics.some(({ name, topicId, partitions }) => {
      const known = this.#topics.get(name ?? '');
      if (known === undefined || (known.topicId ?? ZERO_UUID) !== topicId) return false;
      return partitions.some(
        ({ partitionIndex, leaderEpoch }) => leaderEpoch > (known.partitions[partitionIndex]?.leaderEpoch ?? Infinity),
      );
    });
  }

  apply(response: MetadataResponse): void {
    this.#brokers = new Map(
      response.brokers.map(({ nodeId, host, port, rack }) => [nodeId, { id: nodeId, host, port, rack }]),
    );
    this.#clusterId = response.clusterId ?? this.#clusterId;
    this.#controllerId = response.controllerId;
    for (const topic of response.topics) if (topic.name !== null) this.#applyTopic(topic.name, topic);
  }

  /** Applies a leader that an error response reported. Returns false if that leader is unknown or not newer. */
  updateLeader(topic: string, partition: number, leader: number, leaderEpoch: number): boolean {
    const known = this.#topics.get(topic);
    const old = known?.partitions[partition];
    if (known === undefined || old === undefined || leader < 0 || leaderEpoch <= old.leaderEpoch) return false;
    if (!this.#brokers.has(leader)) return false;
    const reported = { ...old, leader, leaderEpoch };
    this.#contradictions.set(reported, 0);
    const partitions = known.partitions.with(partition, reported);
    this.#topics.set(topic, { ...known, partitions, available: partitionsWithLeader(partitions) });
    return true;
  }

  /** Applies a broker address from a response other than Metadata. */
  updateBroker(node: BrokerNode): void {
    this.#brokers = new Map([...this.#brokers, [node.id, node]]);
  }

  /** Returns whether the known leader stays, given the epoch in a metadata response. Counts a contradiction. */
  #outranks(known: PartitionMetadata, leaderEpoch: number): boolean {
    if (leaderEpoch < 0 || leaderEpoch >= known.leaderEpoch) return false;
    const before = this.#contradictions.get(known);
    if (before === undefined) return true;
    this.#contradictions.set(known, before + 1);
    return before + 1 < MAX_CONTRADICTIONS;
  }

  #applyTopic(name: string, topic: MetadataResponse['topics'][number]): void {
    const topicId = topic.topicId === ZERO_UUID ? null : topic.topicId;
    const known = this.#topics.get(name);
    if (topic.errorCode !== ErrorCode.NONE && topic.partitions.length === 0 && known !== undefined) {
      this.#topics.set(name, { ...known, errorCode: topic.errorCode });
      return;
    }
    const sameTopic = known !== undefined && (known.topicId === topicId || topicId === null) ? known : null;
    const partitions: PartitionMetadata[] = [];
    for (const partition of topic.partitions) {
      while (partitions.length <= partition.partitionIndex) partitions.push(NO_PARTITION);
      const old = sameTopic?.partitions[partition.partitionIndex];
      partitions[partition.partitionIndex] =
        old !== undefined && this.#outranks(old, partition.leaderEpoch)
          ? old
          : {
              leader: partition.leaderId,
              leaderEpoch: partition.leaderEpoch,
              replicas: partition.replicaNodes,
            };
    }
    this.#topics.set(name, {
      name,
      topicId,
      errorCode: topic.errorCode,
      partitions,
      available: partitionsWithLeader(partitions),
    });
  }
}

function partitionsWithLeader(partitions: readonly PartitionMetadata[]): number[] {
  return partitions.flatMap((partition, index) => (partition.leader >= 0 ? [index] : []));
}
