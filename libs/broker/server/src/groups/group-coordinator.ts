/**
 * Coordinates the groups of this broker, with one `GroupPartition` for each `__consumer_offsets` partition that it
 * leads. It serves the group APIs, the broker's startup and shutdown, and the HTTP endpoints.
 *
 * A group belongs to one partition of `__consumer_offsets`, and that partition's leader coordinates it. Requests for
 * other groups fail with NOT_COORDINATOR, or with COORDINATOR_LOAD_IN_PROGRESS while the partition is loading.
 *
 * Unlike Kafka:
 * - A new coordinator returns COORDINATOR_LOAD_IN_PROGRESS until the high watermark has passed everything that it
 *   loaded. So does a classic group that must become stable before it changes its protocol.
 * - A second JoinGroup or SyncGroup of a member completes its delayed first one with REBALANCE_IN_PROGRESS.
 * - A heartbeat for a missing group gets UNKNOWN_MEMBER_ID, so that its sender rejoins.
 * - Assignments and regular expressions are updated at the next heartbeat, without a minimum interval.
 */
import type { AppendOptions } from '@seatlog/commit-log';
import {
  type ClassicGroupDescription,
  type ConsumerGroupDescription,
  type FetchedTopic,
  type GroupConfig,
  type GroupListing,
  type GroupRequest,
  type GroupRequestBody,
  type GroupRequestType,
  type GroupResponseTo,
  type GroupCoordinatorShard,
  type MemberEpoch,
  type MemberLiveness,
  type OffsetFetchTopic,
  type RegexSubscriber,
  type WatchedMember,
  errorResponseTo,
  validateRequest,
} from '@seatlog/group-coordinator';
import { ErrorCode, type TransactionMarker } from '@seatlog/kafka-protocol';
import { computeDelta, type MetadataImage, GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { type CoordinatorOptions, CoordinatorRuntime } from '../coordination/coordinator-runtime.ts';
import type { FindCoordinatorResult } from '../coordination/coordinator-topic.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import type { VerifyBatch } from '../replicas/replica-service.ts';
import { GroupPartition } from './group-partition.ts';
import { groupSettings } from './group-settings.ts';
import { isOfType } from './delayed-requests.ts';

export interface GroupSummary {
  readonly groupId: string;
  readonly state: string;
  readonly members: number;
  readonly committed: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  }[];
}

export interface FetchedOffsets {
  readonly errorCode: number;
  readonly topics: readonly FetchedTopic[];
}

export interface DescribeGroupResult<Description = ClassicGroupDescription> {
  readonly errorCode: number;
  /** Null if this broker coordinates the group's partition, but has no such group of the requested type. */
  readonly group: Description | null;
}

export interface ListGroupsResult {
  readonly errorCode: number;
  readonly groups: readonly GroupListing[];
}

export interface TransactionalCommit extends GroupRequestBody<'commit-offsets'> {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export class GroupCoordinator {
  readonly #metadata: MetadataService;
  readonly #groupConfig: GroupConfig;
  readonly #runtime: CoordinatorRuntime<GroupPartition>;
  #unsubscribe = (): void => {};
  #onWatchedMemberLoaded: (member: WatchedMember) => void = () => {};

  constructor(options: CoordinatorOptions) {
    this.#metadata = options.metadata;
    this.#groupConfig = groupSettings(options.config);
    this.#runtime = new CoordinatorRuntime(options, {
      topic: GROUP_OFFSETS_TOPIC,
      replicationFactorConfig: 'offsets.topic.replication.factor',
      expirationIntervalMs: options.config.values['offsets.retention.check.interval.ms'],
      create: (partition, leaderEpoch) =>
        new GroupPartition(partition, leaderEpoch, options, (member) => this.#onWatchedMemberLoaded(member)),
      expire: (partition) => partition.handleEvent({ type: 'expire-offsets' }),
    });
  }

  /** Subscribes to the leadership of `__consumer_offsets` partitions (see `ReplicaManager.onLeadershipChange`). */
  start(): void {
    this.#runtime.start();
    this.#unsubscribe = this.#metadata.subscribe((image, previous) => this.#onMetadataChange(image, previous));
  }

  /** Fails all delayed requests with NOT_COORDINATOR and cancels all timers. */
  stop(): void {
    this.#unsubscribe();
    this.#runtime.stop();
  }

  /** Passes a request to the group's coordinator. `respond` is called exactly once, possibly synchronously. */
  handleRequest<T extends GroupRequestType>(
    type: T,
    request: GroupRequestBody<T>,
    respond: (response: GroupResponseTo<T>) => void,
  ): void {
    const lookup = this.#runtime.findShard(request.groupId);
    if (lookup.shard === null) this.#reject(type, request, lookup.errorCode, respond);
    else lookup.partition.handleRequest(type, request, respond);
  }

  /** Stores how the member's process can be watched, or that it cannot, for the next coordinator. */
  storeLiveness(
    { groupId, memberId }: Pick<WatchedMember, 'groupId' | 'memberId'>,
    liveness: MemberLiveness | null,
  ): void {
    const lookup = this.#runtime.findShard(groupId);
    if (lookup.shard !== null) lookup.partition.handleEvent({ type: 'liveness-known', groupId, memberId, liveness });
  }

  /** Calls `listener` for each loaded member that the previous coordinator has watched. */
  onWatchedMemberLoaded(listener: (member: WatchedMember) => void): void {
    this.#onWatchedMemberLoaded = listener;
  }

  /** Commits offsets once `verify` has confirmed that the group's partition belongs to the transaction. */
  commitInTransaction(
    request: TransactionalCommit,
    verify: VerifyBatch,
    respond: (response: GroupResponseTo<'commit-offsets'>) => void,
  ): void {
    const { groupId, producerId, producerEpoch } = request;
    const reject = (errorCode: number): void => this.#reject('commit-offsets', request, errorCode, respond);
    const lookup = this.#runtime.findShard(groupId);
    if (lookup.shard === null) return reject(lookup.errorCode);
    if (producerId < 0) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    const hosted = lookup.partition;
    const batch = { producerId, producerEpoch, firstSequence: 0, lastSequence: 0, isTransactional: true };
    return verify(hosted.partition.log, batch, (verification) => {
      if ('errorCode' in verification) return reject(verification.errorCode);
      if (hosted.shard === null) return reject(ErrorCode.NOT_COORDINATOR);
      const transaction = { producerId, producerEpoch, ...verification.options };
      return hosted.handleRequest('commit-offsets', { ...request, transaction }, respond);
    });
  }

  /** Appends a marker to a partition of `__consumer_offsets`. `done` is called after it has been applied (X34). */
  writeMarker(
    index: number,
    marker: TransactionMarker,
    options: AppendOptions,
    done: (errorCode: number) => void,
  ): void {
    const lookup = this.#runtime.shardAt(index);
    if (lookup.shard === null) done(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    else lookup.partition.writeMarker(marker, options, done);
  }

  #reject<T extends GroupRequestType>(
    type: T,
    request: GroupRequestBody<T>,
    errorCode: number,
    respond: (response: GroupResponseTo<T>) => void,
  ): void {
    // The cast is safe: `type` and `token` complete the request. This token is never used.
    const fullRequest = { ...request, type, token: 0 } as unknown as GroupRequest;
    const validationError = validateRequest(fullRequest, this.#groupConfig);
    const errorResponse = errorResponseTo(fullRequest, validationError ?? errorWhileUnavailable(type, errorCode));
    if (isOfType(errorResponse, type)) respond(errorResponse);
  }

  /**
   * Returns the group's committed offsets; those of all topics if `topics` is null. With `requireStable`, partitions
   * with a commit in an open transaction get an error instead.
   */
  fetchOffsets(
    groupId: string,
    topics: readonly OffsetFetchTopic[] | null,
    requireStable = false,
    member?: MemberEpoch,
  ): FetchedOffsets {
    const lookup = this.#runtime.findShard(groupId);
    if (lookup.shard === null) return { errorCode: lookup.errorCode, topics: [] };
    const errorCode = member === undefined ? ErrorCode.NONE : lookup.shard.validateOffsetFetch(groupId, member);
    if (errorCode !== ErrorCode.NONE) return { errorCode, topics: [] };
    return { errorCode, topics: lookup.shard.fetchOffsets(groupId, topics, requireStable) };
  }

  describe(groupId: string): DescribeGroupResult {
    const lookup = this.#runtime.findShard(groupId);
    if (lookup.shard === null) return { errorCode: lookup.errorCode, group: null };
    return { errorCode: ErrorCode.NONE, group: lookup.shard.describe(groupId) ?? null };
  }

  describeConsumerGroup(groupId: string): DescribeGroupResult<ConsumerGroupDescription> {
    const lookup = this.#runtime.findShard(groupId);
    if (lookup.shard === null) return { errorCode: lookup.errorCode, group: null };
    return { errorCode: ErrorCode.NONE, group: lookup.shard.describeConsumerGroup(groupId) ?? null };
  }

  /** Returns the regular expression that must be resolved for this heartbeat, if any. */
  unresolvedRegex(subscriber: RegexSubscriber, version: number): string | null {
    return this.#runtime.findShard(subscriber.groupId).shard?.unresolvedRegex(subscriber, version) ?? null;
  }

  /** Returns the groups that this broker coordinates. */
  list(): ListGroupsResult {
    const { partitions, isLoading } = this.#runtime;
    if (isLoading) return { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, groups: [] };
    return { errorCode: ErrorCode.NONE, groups: partitions.flatMap(({ shard }) => shard?.list() ?? []) };
  }

  /**
   * Finds the group's coordinator and its endpoint on the given listener. Creates `__consumer_offsets` if it does not
   * exist.
   */
  findCoordinator(groupId: string, listenerName: string, done: (coordinator: FindCoordinatorResult) => void): void {
    this.#runtime.findCoordinator(groupId, listenerName, done);
  }

  /** For `/state` and the `kafka_consumergroup_*` metrics. */
  summaries(): readonly GroupSummary[] {
    return this.#runtime.partitions.flatMap(({ shard }) =>
      shard === null ? [] : shard.list().map(({ groupId }) => summaryOf(shard, groupId)),
    );
  }

  #onMetadataChange(image: MetadataImage, previous: MetadataImage): void {
    if (image.topics === previous.topics) return;
    const deleted = computeDelta(previous, image).deletedTopics.map(({ name, id }) => ({
      name,
      topicId: id,
    }));
    if (deleted.length === 0) return;
    for (const partition of this.#runtime.partitions)
      partition.handleEvent({ type: 'topics-deleted', topics: deleted });
  }
}

/**
 * Heartbeats succeed during loading: the member's session restarts when loading is complete, and clients treat an
 * unexpected error here as fatal.
 */
function errorWhileUnavailable(type: GroupRequestType, errorCode: number): number {
  const isLoading = errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  return type === 'heartbeat' && isLoading ? ErrorCode.NONE : errorCode;
}

function summaryOf(shard: GroupCoordinatorShard, groupId: string): GroupSummary {
  const group = shard.describeConsumerGroup(groupId) ?? shard.describe(groupId);
  return {
    groupId,
    state: group?.groupState ?? 'Dead',
    members: group?.members.length ?? 0,
    committed: shard.fetchOffsets(groupId, null).flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }) => ({
        topic: name,
        partition: partitionIndex,
        offset: committedOffset,
      })),
    ),
  };
}
