import type { TopicPartition, TopicPartitionOffset } from '../consumer/types.ts';
import type { FeatureDescription, FeatureUpdate } from './feature-types.ts';
import type {
  AclBinding,
  AclFilter,
  NewAcl,
  ScramCredentialAlteration,
  UserScramCredentials,
} from './security-types.ts';

export interface RequestOptions {
  /** Rejects the call with `ABORTED` before its next attempt. A request that was already sent can still take effect. */
  readonly signal?: AbortSignal;
  /** Time limit of the call in milliseconds, including retries. Default: the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number;
}

export interface NewTopic {
  readonly name: string;
  /** Number of partitions. Default: the broker's `num.partitions`. */
  readonly partitions?: number;
  /** Number of replicas per partition. Default: the broker's `default.replication.factor`. */
  readonly replicationFactor?: number;
  /**
   * Broker ids of the replicas of each partition, indexed by partition. If set, `partitions` and `replicationFactor`
   * are ignored.
   */
  readonly replicaAssignment?: readonly (readonly number[])[];
  /** Topic configs by name, such as `retention.ms`. Default: the broker's defaults. */
  readonly configs?: Readonly<Record<string, string>>;
}

export interface CreateTopicsOptions extends RequestOptions {
  /** Whether to check the request without creating topics. Default false. */
  readonly validateOnly?: boolean;
  /** Whether to succeed if the topic exists already. The result then has `created: false`. Default false. */
  readonly ifNotExists?: boolean;
}

export interface CreatedTopic {
  readonly name: string;
  readonly topicId: string | null;
  readonly partitions: number | null;
  readonly replicationFactor: number | null;
  /** False if the topic existed already (see `ifNotExists`). */
  readonly created: boolean;
}

export interface PartitionDescription {
  readonly partition: number;
  /** Broker id of the leader; null if the partition has no leader. */
  readonly leader: number | null;
  readonly leaderEpoch: number | null;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offlineReplicas: readonly number[];
  /** Replicas that may lead when the ISR is empty (KIP-966). Only with `includeEligibleLeaders`, since Kafka 3.8. */
  readonly eligibleLeaderReplicas?: readonly number[];
  readonly lastKnownElr?: readonly number[];
}

export interface TopicDescription {
  readonly name: string;
  readonly topicId: string | null;
  readonly internal: boolean;
  readonly partitions: readonly PartitionDescription[];
}

export interface TopicListing {
  readonly name: string;
  readonly topicId: string | null;
  readonly internal: boolean;
  readonly partitionCount: number;
}

export interface NodeDescription {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

export interface ClusterDescription {
  readonly clusterId: string | null;
  readonly controller: NodeDescription | null;
  readonly brokers: readonly NodeDescription[];
}

export interface LogDirDescription {
  readonly brokerId: number;
  readonly path: string;
  /** Name of the error if the directory is offline. */
  readonly error: string | null;
  /** Size of the volume and its free space; null if the broker does not report them. */
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
  readonly replicas: readonly (TopicPartition & {
    readonly sizeBytes: number;
    /** Distance of the log end from the high watermark, or for a future replica from the current one. */
    readonly offsetLag: number;
    /** Whether the replica is being moved to this directory. */
    readonly isFuture: boolean;
  })[];
}

export interface ConfigResource {
  readonly type: 'topic' | 'broker';
  /** Topic name, or broker id as a string. */
  readonly name: string;
}

export interface ConfigEntry {
  readonly name: string;
  /** null if the config is sensitive. */
  readonly value: string | null;
  readonly source: string;
  readonly readOnly: boolean;
  readonly sensitive: boolean;
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source: string;
  }[];
}

export interface ConfigDescription {
  readonly resource: ConfigResource;
  readonly entries: readonly ConfigEntry[];
}

export interface ConfigAlteration {
  readonly resource: ConfigResource;
  /** Configs to set. null resets a config to its default. */
  readonly set?: Readonly<Record<string, string | null>>;
  /** Values to add to configs that are lists, such as `cleanup.policy`. */
  readonly append?: Readonly<Record<string, string>>;
  /** Values to remove from configs that are lists. */
  readonly subtract?: Readonly<Record<string, string>>;
}

export interface GroupListing {
  readonly groupId: string;
  /** `classic`, `consumer` (KIP-848), or another type of the broker, such as `share`. */
  readonly type: string;
  readonly protocolType: string;
  readonly state: string | null;
}

export interface MemberDescription {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Assigned partitions; null if the assignment cannot be decoded. */
  readonly assignment: readonly TopicPartition[] | null;
}

export interface GroupDescription {
  readonly groupId: string;
  readonly type: 'classic' | 'consumer';
  readonly state: string;
  readonly protocolType: string;
  readonly protocol: string;
  readonly coordinator: NodeDescription;
  readonly members: readonly MemberDescription[];
}

export interface CommittedOffset extends TopicPartition {
  /** Offset of the next record to read; null if none is committed. */
  readonly offset: number | null;
  readonly leaderEpoch: number | null;
  readonly metadata: string;
}

/**
 * Offset to look up: the start of the log, its end, or the first record at or after a timestamp in milliseconds since
 * the epoch.
 */
export type OffsetSpec = 'earliest' | 'latest' | number;

export interface DescribeLogDirsOptions extends RequestOptions {
  /** Lists only the replicas of these partitions. The default is all. */
  readonly partitions?: readonly TopicPartition[];
}

export interface ListOffsetsOptions extends RequestOptions {
  /**
   * With `read_committed`, `latest` is the last stable offset instead of the high watermark. Default
   * `read_uncommitted`.
   */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed';
}

export interface FetchBatchesOptions extends RequestOptions {
  /** Maximum size of the result in bytes. The first batch is returned even if it is larger. Default 1048576 (1 MiB). */
  readonly maxBytes?: number;
}

export interface ListedOffset extends TopicPartition {
  /** null if no record has the requested timestamp or a later one. */
  readonly offset: number | null;
  readonly timestamp: number | null;
  readonly leaderEpoch: number | null;
}

export interface DeletedRecords extends TopicPartition {
  /** Lowest offset that remains in the partition. */
  readonly lowWatermark: number;
}

/**
 * Administrative client. Calls retry transient failures until `timeoutMs`. If some items of a call fail, the promise
 * rejects with an `AdminError` whose `failures` lists them; all other items succeeded.
 */
export interface Admin extends AsyncDisposable {
  /**
   * Creates topics. Fails with `TOPIC_ALREADY_EXISTS` if a topic exists, which can be the result of a retry after a
   * lost response; set `ifNotExists` to accept it.
   */
  createTopics(topics: readonly NewTopic[], options?: CreateTopicsOptions): Promise<readonly CreatedTopic[]>;
  /**
   * Deletes topics with their records. Fails with `UNKNOWN_TOPIC_OR_PARTITION` if a topic does not exist, which can be
   * the result of a retry after a lost response.
   */
  deleteTopics(names: readonly string[], options?: RequestOptions): Promise<void>;
  /** Returns all topics, sorted by name. */
  listTopics(options?: RequestOptions): Promise<readonly TopicListing[]>;
  /** Returns the partitions, leaders and replicas of topics. Does not create topics. */
  describeTopics(
    names: readonly string[],
    options?: RequestOptions & { readonly includeEligibleLeaders?: boolean },
  ): Promise<readonly TopicDescription[]>;
  /**
   * Increases the number of partitions of each topic to the given total. Fails with `INVALID_PARTITIONS` if a topic
   * has that many already, for example after a lost response.
   */
  createPartitions(partitionCounts: Readonly<Record<string, number>>, options?: RequestOptions): Promise<void>;
  /**
   * Returns the log end offsets of one broker's replicas, which can be above the high watermark. Omits partitions for
   * which the broker reports none.
   */
  listLogEndOffsets(
    brokerId: number,
    partitions: readonly TopicPartition[],
    options?: RequestOptions,
  ): Promise<readonly TopicPartitionOffset[]>;
  /**
   * Returns record batches as the leader stores them, from the one with the offset up to the high watermark, for tools
   * that inspect a log. Includes aborted transactions and their markers. Fails with `OFFSET_OUT_OF_RANGE`.
   */
  fetchBatches(from: TopicPartitionOffset, options?: FetchBatchesOptions): Promise<readonly Uint8Array[]>;
  /** Deletes all records before the given offset of each partition. Safe to retry. */
  deleteRecords(
    beforeOffsets: readonly TopicPartitionOffset[],
    options?: RequestOptions,
  ): Promise<readonly DeletedRecords[]>;
  /** Returns the configs of topics and brokers: all of them, or those in `names`. */
  describeConfigs(
    resources: readonly (ConfigResource & { readonly names?: readonly string[] })[],
    options?: RequestOptions,
  ): Promise<readonly ConfigDescription[]>;
  /** Changes the given configs and keeps all others. With `validateOnly` nothing is changed. */
  alterConfigs(
    alterations: readonly ConfigAlteration[],
    options?: RequestOptions & { readonly validateOnly?: boolean },
  ): Promise<void>;
  /** Creates ACLs. Safe to retry. Fails with `SECURITY_DISABLED` if the cluster has no authorizer. */
  createAcls(acls: readonly NewAcl[], options?: RequestOptions): Promise<void>;
  /** Returns the ACLs that match the filter, by default all. */
  describeAcls(filter?: AclFilter, options?: RequestOptions): Promise<readonly AclBinding[]>;
  /** Deletes the ACLs that match any of the filters, and returns them. The filter `{}` matches all ACLs. */
  deleteAcls(filters: readonly AclFilter[], options?: RequestOptions): Promise<readonly AclBinding[]>;
  /** Creates, replaces or deletes SCRAM credentials (KIP-554). Passwords are salted and hashed before they are sent. */
  alterUserScramCredentials(alterations: readonly ScramCredentialAlteration[], options?: RequestOptions): Promise<void>;
  /** Returns the SCRAM mechanisms of `users`, by default of all. Fails with `RESOURCE_NOT_FOUND` for an unknown user. */
  describeUserScramCredentials(
    options?: RequestOptions & { readonly users?: readonly string[] },
  ): Promise<readonly UserScramCredentials[]>;
  /** Returns the groups of all brokers, sorted by id. */
  listGroups(options?: RequestOptions): Promise<readonly GroupListing[]>;
  /** Returns state, coordinator and members of groups. */
  describeGroups(groupIds: readonly string[], options?: RequestOptions): Promise<readonly GroupDescription[]>;
  /** Deletes groups with their committed offsets. Fails with `NON_EMPTY_GROUP` if a group has members. */
  deleteGroups(groupIds: readonly string[], options?: RequestOptions): Promise<void>;
  /** Returns the committed offsets of a group, by default for all partitions that have one. */
  fetchOffsets(
    groupId: string,
    options?: RequestOptions & { readonly partitions?: readonly TopicPartition[] },
  ): Promise<readonly CommittedOffset[]>;
  /** Sets the committed offsets of a group. The group must not have active members. */
  commitOffsets(groupId: string, offsets: readonly TopicPartitionOffset[], options?: RequestOptions): Promise<void>;
  /** Deletes committed offsets. Fails with `GROUP_SUBSCRIBED_TO_TOPIC` if the group is consuming the topic. */
  deleteOffsets(groupId: string, partitions: readonly TopicPartition[], options?: RequestOptions): Promise<void>;
  /** Returns the log directories of brokers, with the size of each replica. */
  describeLogDirs(
    brokerIds: readonly number[],
    options?: DescribeLogDirsOptions,
  ): Promise<readonly LogDirDescription[]>;
  /** Returns one offset per partition, in the order of `partitions`. */
  listOffsets(
    partitions: readonly TopicPartition[],
    spec: OffsetSpec,
    options?: ListOffsetsOptions,
  ): Promise<readonly ListedOffset[]>;
  /** Returns the cluster id, the controller and all brokers. */
  describeCluster(options?: RequestOptions): Promise<ClusterDescription>;
  /** Returns the features that a broker supports, with the cluster's level of each, sorted by name. */
  describeFeatures(options?: RequestOptions): Promise<readonly FeatureDescription[]>;
  /**
   * Changes the levels of features (KIP-584). Safe to retry. Fails with `INVALID_UPDATE_VERSION` if a node does not
   * support a level. With `validateOnly` nothing is changed.
   */
  updateFeatures(
    updates: readonly FeatureUpdate[],
    options?: RequestOptions & { readonly validateOnly?: boolean },
  ): Promise<void>;
  /** Raises every feature to its `maxLevel`, and returns the updates. Older releases cannot join the cluster afterwards. */
  upgradeFeatures(options?: RequestOptions & { readonly validateOnly?: boolean }): Promise<readonly FeatureUpdate[]>;
  /** Does nothing, because the client owns the connections. */
  close(): Promise<void>;
}
