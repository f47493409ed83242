/**
 * Commits and fetches the offsets of a group at its coordinator. Retries transient errors until the deadline, and
 * finds the coordinator again if it has moved.
 */
import { apis, ErrorCode, type RequestInput, type ResponseOf } from '@seatlog/kafka-protocol';
import { brokerError } from '../../broker-error.ts';
import type { KafkaClientError } from '../../errors.ts';
import type { BrokerConnection, CallOptions } from '../../network/broker-connection.ts';
import type { TimeLimit } from '../../time-limit.ts';
import type { Coordinator } from './coordinator.ts';
import { partitionKey } from '../partition-sets.ts';
import type { TopicPartition } from '../types.ts';

/** First version of OffsetFetch that takes a list of groups. */
const GROUP_LIST_VERSION = 8;

export interface OffsetToCommit extends TopicPartition {
  readonly offset: number;
  readonly leaderEpoch: number;
}

export interface FetchedOffset extends TopicPartition {
  /** -1 if no offset is committed. */
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

export interface Membership {
  readonly memberId: string;
  readonly generation: number;
  readonly groupInstanceId: string | null;
}

/** The transaction in which offsets are committed. */
export interface OffsetsTransaction {
  readonly producer: { readonly transactionalId: string; readonly producerId: number; readonly producerEpoch: number };
  /** Highest version of TxnOffsetCommit in the protocol of the transaction. */
  readonly maxVersion: number;
  onResponseLost(): void;
}

type OffsetFetchResponse = ResponseOf<typeof apis.offsetFetch>;

export class GroupOffsets {
  readonly #coordinator: Coordinator;
  readonly #groupId: string;
  readonly #purpose: string;
  readonly #options: CallOptions;

  /** `timeoutMs` limits one attempt outside a transaction. The default is the client's `requestTimeoutMs`. */
  constructor(coordinator: Coordinator, groupId: string, purpose: string, timeoutMs?: number) {
    this.#options = { timeoutMs };
    this.#coordinator = coordinator;
    this.#groupId = groupId;
    this.#purpose = purpose;
  }

  /**
   * Commits offsets. Calls `membership` before each attempt, and `canRetry` for errors that are not transient, such as
   * ILLEGAL_GENERATION and REBALANCE_IN_PROGRESS.
   */
  commit(
    offsets: readonly OffsetToCommit[],
    membership: () => Membership,
    limit: TimeLimit,
    canRetry?: (error: KafkaClientError) => boolean,
    transaction?: OffsetsTransaction,
  ): Promise<void> {
    const attempt = async (connection: BrokerConnection): Promise<void> => {
      const response =
        transaction !== undefined
          ? await this.#commitInTransaction(connection, offsets, membership(), transaction)
          : await connection.request(
              apis.offsetCommit,
              (version) => commitRequest(this.#groupId, offsets, membership(), version),
              this.#options,
            );
      for (const { name, partitions } of response.topics) {
        for (const { partitionIndex, errorCode } of partitions) {
          this.#throwIfError(errorCode, `the offset of ${name}-${partitionIndex} cannot be committed`);
        }
      }
    };
    return this.#coordinator.retry(this.#purpose, limit, attempt, canRetry);
  }

  /** Returns the committed offsets of these partitions; null stands for all partitions of the group. */
  fetch(
    partitions: readonly TopicPartition[] | null,
    limit: TimeLimit,
    requireStable = false,
  ): Promise<readonly FetchedOffset[]> {
    return this.#coordinator.retry(this.#purpose, limit, async (connection) => {
      const response = await connection.request(
        apis.offsetFetch,
        (version) => fetchRequest(this.#groupId, partitions, requireStable, version),
        this.#options,
      );
      const { errorCode, topics } = response.groups[0] ?? response;
      const codes = [errorCode, ...topics.flatMap((topic) => topic.partitions.map((partition) => partition.errorCode))];
      for (const code of codes) this.#throwIfError(code, 'committed offsets cannot be fetched');
      return fetchedOffsets(topics);
    });
  }

  async #commitInTransaction(
    connection: BrokerConnection,
    offsets: readonly OffsetToCommit[],
    membership: Membership,
    transaction: OffsetsTransaction,
  ) {
    const fields = commitRequest(this.#groupId, offsets, membership, apis.offsetCommit.maxVersion);
    const request = { ...fields, ...transaction.producer, generationId: membership.generation };
    try {
      return await connection.request(apis.txnOffsetCommit, request, { cap: transaction.maxVersion });
    } catch (error) {
      transaction.onResponseLost();
      throw error;
    }
  }

  #throwIfError(errorCode: number, summary: string): void {
    if (errorCode !== ErrorCode.NONE) throw brokerError(errorCode, { summary: `group ${this.#groupId}: ${summary}` });
  }
}

/** If a partition is listed twice, the last entry counts. */
function byTopic<P extends TopicPartition>(partitions: readonly P[]): Map<string, P[]> {
  const unique = new Map(partitions.map((partition) => [partitionKey(partition), partition]));
  return Map.groupBy(unique.values(), ({ topic }) => topic);
}

function commitRequest(groupId: string, offsets: readonly OffsetToCommit[], membership: Membership, version: number) {
  return {
    groupId,
    generationIdOrMemberEpoch: membership.generation,
    memberId: membership.memberId,
    ...(version >= 7 ? { groupInstanceId: membership.groupInstanceId } : {}),
    topics: Array.from(byTopic(offsets), ([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition, offset, leaderEpoch }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: '',
      })),
    })),
  };
}

function fetchRequest(
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  requireStable: boolean,
  version: number,
): RequestInput<typeof apis.offsetFetch> {
  const topics =
    partitions === null
      ? null
      : Array.from(byTopic(partitions), ([name, list]) => ({
          name,
          partitionIndexes: list.map(({ partition }) => partition),
        }));
  const stable = version >= 7 ? { requireStable } : {};
  return version >= GROUP_LIST_VERSION ? { groups: [{ groupId, topics }], ...stable } : { groupId, topics, ...stable };
}

function fetchedOffsets(topics: OffsetFetchResponse['topics']): FetchedOffset[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset, committedLeaderEpoch, metadata }) => ({
      topic: name,
      partition: partitionIndex,
      offset: committedOffset,
      leaderEpoch: committedLeaderEpoch,
      metadata: metadata ?? '',
    })),
  );
}
