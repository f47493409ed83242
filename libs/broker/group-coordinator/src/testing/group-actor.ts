/** Test client that stores its member id and generation like a real one. */
import { ErrorCode, encodeAssignment, encodeSubscription, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { CommitOffsetsEvent } from '../events.ts';
import type { JoinResponse, SyncResponse } from '../responses.ts';
import type { SentRequest, GroupHarness } from './group-harness.ts';

export interface ActorOptions {
  readonly groupId?: string;
  readonly instanceId?: string;
  /**
   * Version of JoinGroup. It determines whether member ids are assigned first and whether the leader can skip the
   * assignment.
   */
  readonly version?: number;
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly protocols?: readonly string[];
  readonly protocolType?: string;
  readonly topics?: readonly string[];
}

const latestJoinVersion = 9;

export const assignmentOf = (...partitions: number[]): Uint8Array =>
  new Uint8Array(encodeAssignment({ assignedPartitions: [{ topic: 'seats', partitions }] }));

export class GroupActor {
  readonly name: string;
  readonly groupId: string;
  memberId = '';
  generationId = -1;
  instanceId: string | null;
  protocols: readonly string[];
  topics: readonly string[];
  lastJoin: SentRequest<JoinResponse> | null = null;
  lastSync: SentRequest<SyncResponse> | null = null;
  readonly #harness: GroupHarness;
  readonly #options: ActorOptions;

  constructor(harness: GroupHarness, name: string, options: ActorOptions) {
    this.#harness = harness;
    this.name = name;
    this.#options = options;
    this.groupId = options.groupId ?? 'db-writer';
    this.instanceId = options.instanceId ?? null;
    this.protocols = options.protocols ?? ['range'];
    this.topics = options.topics ?? ['seats'];
  }

  get version(): number {
    return this.#options.version ?? latestJoinVersion;
  }

  sendJoin(): SentRequest<JoinResponse> {
    const metadata = encodeSubscription({ topics: [...this.topics] });
    this.lastJoin = this.#harness.sendRequest({
      type: 'join',
      groupId: this.groupId,
      memberId: this.memberId,
      groupInstanceId: this.instanceId,
      clientId: this.name,
      clientHost: '/127.0.0.1',
      sessionTimeoutMs: this.#options.sessionTimeoutMs ?? 10_000,
      rebalanceTimeoutMs: this.version === 0 ? -1 : (this.#options.rebalanceTimeoutMs ?? 30_000),
      protocolType: this.#options.protocolType ?? 'consumer',
      protocols: this.protocols.map((name) => ({ name, metadata })),
      reason: null,
      clusterTopics: this.#harness.clusterTopics,
      uuid: this.#uuid(),
      requiresKnownMemberId: this.version >= 4,
      supportsSkippingAssignment: this.version >= 9,
    });
    return this.lastJoin;
  }

  /** Joins like a real client, with the member id that it receives. */
  join(): SentRequest<JoinResponse> {
    const request = this.sendJoin();
    if (request.response?.errorCode !== ErrorCode.MEMBER_ID_REQUIRED) return request;
    this.memberId = request.response.memberId;
    return this.sendJoin();
  }

  /** Stores the member id and generation from the join response. */
  acceptGeneration(): JoinResponse {
    const response = this.lastJoin?.response;
    if (response === undefined) throw new Error(`${this.name} has no response to its join`);
    if (response.errorCode !== ErrorCode.NONE)
      throw new Error(`the join of ${this.name} failed: ${response.errorCode}`);
    this.memberId = response.memberId;
    this.generationId = response.generationId;
    return response;
  }

  /** Requests the assignment. The leader also sends the assignments of all members. */
  sync(assignments: Readonly<Record<string, Uint8Array>> = {}): SentRequest<SyncResponse> {
    this.lastSync = this.#harness.sendRequest({
      type: 'sync',
      groupId: this.groupId,
      memberId: this.memberId,
      generationId: this.generationId,
      groupInstanceId: this.instanceId,
      protocolType: null,
      protocolName: null,
      assignments: Object.entries(assignments).map(([memberId, assignment]) => ({ memberId, assignment })),
    });
    return this.lastSync;
  }

  heartbeat(): number | undefined {
    return this.#harness.sendRequest({
      type: 'heartbeat',
      clusterTopics: this.#harness.clusterTopics,
      groupId: this.groupId,
      memberId: this.memberId,
      generationId: this.generationId,
      groupInstanceId: this.instanceId,
    }).response?.errorCode;
  }

  leave(): number | undefined {
    const response = this.#harness.sendRequest({
      type: 'leave',
      groupId: this.groupId,
      members: [{ memberId: this.memberId, groupInstanceId: this.instanceId, reason: null }],
    }).response;
    return response?.members[0]?.errorCode ?? response?.errorCode;
  }

  commit(partition: number, offset: number, change: Partial<CommitOffsetsEvent> = {}) {
    const request = this.#harness.sendRequest({
      type: 'commit-offsets',
      groupId: this.groupId,
      memberId: this.memberId,
      generationId: this.generationId,
      groupInstanceId: this.instanceId,
      retentionTimeMs: -1,
      supportsGroupIdNotFound: true,
      topics: [commitTo('seats', partition, offset)],
      ...change,
    });
    return {
      get errorCode(): number | undefined {
        return request.response?.topics[0]?.partitions[0]?.errorCode;
      },
    };
  }

  committed(partition: number, topic = 'seats'): number | undefined {
    const topics = [{ name: topic, topicId: ZERO_UUID, partitionIndexes: [partition] }];
    return this.#harness.shard.fetchOffsets(this.groupId, topics)[0]?.partitions[0]?.committedOffset;
  }

  deleteOffsets(topic: string, ...partitions: number[]) {
    return this.#harness.sendRequest({
      type: 'delete-offsets',
      groupId: this.groupId,
      topics: [{ name: topic, partitions }],
    });
  }

  #uuid(): string {
    return Buffer.from(this.#harness.random.bytes(16)).toString('hex');
  }
}

export function commitTo(
  name: string,
  partitionIndex: number,
  committedOffset: number,
  metadata: string | null = null,
) {
  return {
    name,
    topicId: ZERO_UUID,
    partitions: [{ partitionIndex, committedOffset, committedLeaderEpoch: -1, committedMetadata: metadata }],
  };
}

/** Joins all actors to the group and assigns one partition to each. */
export function stabilize(harness: GroupHarness, ...actors: readonly GroupActor[]): void {
  for (const actor of actors) if (actor.lastJoin?.response === undefined) actor.join();
  if (actors.some(({ lastJoin }) => lastJoin?.response === undefined)) {
    harness.advance(harness.config.initialRebalanceDelayMs * 2);
  }
  const responses = actors.map((actor) => ({ actor, response: actor.acceptGeneration() }));
  const assignments: Record<string, Uint8Array> = {};
  actors.forEach(({ memberId }, index) => {
    assignments[memberId] = assignmentOf(index);
  });
  for (const { actor, response } of responses) {
    actor.sync(response.leader === actor.memberId ? assignments : {});
  }
}
