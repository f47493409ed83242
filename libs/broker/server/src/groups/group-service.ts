/**
 * Interface of the group coordinator for the group APIs, for the broker's startup and shutdown, and for the HTTP
 * endpoints.
 *
 * A group belongs to one partition of `__consumer_offsets`, and that partition's leader coordinates it. Requests for
 * other groups fail with NOT_COORDINATOR, or with COORDINATOR_LOAD_IN_PROGRESS while the partition is loading.
 */
import type { AppendOptions } from '@seatlog/commit-log';
import type {
  ClassicGroupDescription,
  ConsumerGroupDescription,
  FetchedTopic,
  GroupRequestBody,
  GroupRequestType,
  GroupResponseTo,
  GroupListing,
  MemberEpoch,
  OffsetFetchTopic,
  RegexSubscriber,
} from '@seatlog/group-coordinator';
import type { TransactionMarker } from '@seatlog/kafka-protocol';
import type { FindCoordinatorResult } from '../coordination/coordinator-topic.ts';
import type { VerifyBatch } from '../replicas/replica-service.ts';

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

export interface GroupService {
  /** Subscribes to the leadership of `__consumer_offsets` partitions (see `ReplicaManager.onLeadership`). */
  start(): void;
  /** Fails all delayed requests with NOT_COORDINATOR and cancels all timers. */
  stop(): void;
  /** For `/state` and the `kafka_consumergroup_*` metrics. */
  summaries(): readonly GroupSummary[];

  /** Passes a request to the group's coordinator. `respond` is called exactly once, possibly synchronously. */
  handleRequest<T extends GroupRequestType>(
    type: T,
    request: GroupRequestBody<T>,
    respond: (response: GroupResponseTo<T>) => void,
  ): void;
  /** Commits offsets once `verify` has confirmed that the group's partition belongs to the transaction. */
  commitInTransaction(
    request: TransactionalCommit,
    verify: VerifyBatch,
    respond: (response: GroupResponseTo<'commit-offsets'>) => void,
  ): void;
  /** Appends a marker to a partition of `__consumer_offsets`. `done` is called after it has been applied (X34). */
  writeMarker(
    index: number,
    marker: TransactionMarker,
    options: AppendOptions,
    done: (errorCode: number) => void,
  ): void;
  /**
   * Returns the group's committed offsets; those of all topics if `topics` is null. With `requireStable`, partitions
   * with a commit in an open transaction get an error instead.
   */
  fetchOffsets(
    groupId: string,
    topics: readonly OffsetFetchTopic[] | null,
    requireStable?: boolean,
    member?: MemberEpoch,
  ): FetchedOffsets;
  describe(groupId: string): DescribeGroupResult;
  describeConsumerGroup(groupId: string): DescribeGroupResult<ConsumerGroupDescription>;
  /** Returns the regular expression that must be resolved for this heartbeat, if any. */
  unresolvedRegex(subscriber: RegexSubscriber, version: number): string | null;
  /** Returns the groups that this broker coordinates. */
  list(): ListGroupsResult;
  /**
   * Finds the group's coordinator and its endpoint on the given listener. Creates `__consumer_offsets` if it does not
   * exist.
   */
  findCoordinator(groupId: string, listenerName: string, done: (coordinator: FindCoordinatorResult) => void): void;
}
