/**
 * Reads one partition for a fetch. Validates the request first. A consumer may get a preferred replica instead of
 * records.
 */
import {
  type AbortedTransaction,
  type EpochEndOffset,
  type LoadListener,
  LogError,
  type LogRead,
} from '@seatlog/commit-log';
import { type CachedPartition, CONSUMER, type FetchParams } from '@seatlog/replication';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { ReadablePartition, FetchIsolation, PartitionReadOptions } from './readable-partition.ts';
import type { ReplicaService } from './replica-service.ts';

export interface ReadParams extends FetchParams, Pick<PartitionReadOptions, 'regionAsChunk'> {
  /** Returns the name for a topic of the request, or an error code if its id is unknown or the client may not read it. */
  readonly resolveTopic: (topic: string) => string | number;
  /** Returns the replica that a consumer should read from instead, or null for this one. */
  readonly preferredReplica: (partition: ReadablePartition, fetchOffset: number) => number | null;
}

export interface PartitionFetchResult {
  readonly cached: CachedPartition;
  readonly errorCode: number;
  /** The local replica, if there is one. */
  readonly partition: ReadablePartition | undefined;
  /** Null after an error, or if the response contains a diverging epoch or a preferred replica. */
  readonly read: LogRead | null;
  /** Aborted transactions among the records of a `read_committed` fetch (X6). */
  readonly aborted: readonly AbortedTransaction[] | null;
  /** Upper bound of the read. */
  readonly bound: FetchIsolation | null;
  readonly diverging: EpochEndOffset | null;
  readonly preferredReplica: number | null;
}

/** Reads up to `maxBytes`. With `minOneBatch`, returns at least one batch if there is one below the bound. */
export function fetchPartition(
  replicas: ReplicaService,
  cached: CachedPartition,
  params: ReadParams,
  limits: { readonly maxBytes: number; readonly minOneBatch: boolean; readonly loadListener?: LoadListener },
  attempt: 'first' | 'again',
): PartitionFetchResult {
  const { requested } = cached;
  const topic = params.resolveTopic(cached.topic);
  if (typeof topic === 'number') return withoutRecords(cached, undefined, topic);
  const partition = replicas.partition(topic, requested.partition);
  if (partition === undefined) {
    return withoutRecords(cached, partition, replicas.leaderPartition(topic, requested.partition).errorCode);
  }
  // The replica of a deleted topic can outlast the metadata in which a new topic has its name.
  if (cached.topic !== topic && cached.topic !== partition.topicId) {
    return withoutRecords(cached, undefined, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
  const validation = partition.validateFetch(params, requested, attempt);
  if (validation.type === 'rejected') return withoutRecords(cached, partition, validation.errorCode);
  if (validation.type === 'diverging') return { ...withoutRecords(cached, partition), diverging: validation };
  const { fetchOffset } = requested;
  const preferredReplica =
    params.replicaId === CONSUMER && partition.isLeader ? params.preferredReplica(partition, fetchOffset) : null;
  if (preferredReplica !== null) return { ...withoutRecords(cached, partition), preferredReplica };
  let read: LogRead | undefined;
  try {
    const bound = validation.isolation;
    read = partition.read(fetchOffset, {
      maxBytes: limits.maxBytes,
      minOneBatch: limits.minOneBatch,
      bound,
      regionAsChunk: params.regionAsChunk,
      loadListener: limits.loadListener,
      isForConsumer: params.replicaId === CONSUMER,
    });
    const needsAborted = bound === 'last-stable' && read.sizeBytes > 0;
    const aborted = needsAborted ? partition.log.abortedTransactions(fetchOffset, read.nextOffset) : null;
    return { cached, errorCode: ErrorCode.NONE, partition, read, aborted, bound, diverging: null, preferredReplica };
  } catch (error) {
    read?.release();
    if (!(error instanceof LogError)) throw error;
    // Consumers retry a storage error without end, which helps only if another replica can take over.
    const isFinal =
      error.code === 'LOG_CORRUPT' && params.replicaId === CONSUMER && partition.isLeader && partition.isr.length <= 1;
    return withoutRecords(cached, partition, isFinal ? ErrorCode.CORRUPT_MESSAGE : error.kafkaErrorCode);
  }
}

function withoutRecords(
  cached: CachedPartition,
  partition: ReadablePartition | undefined,
  errorCode: number = ErrorCode.NONE,
): PartitionFetchResult {
  return {
    cached,
    errorCode,
    partition,
    read: null,
    aborted: null,
    bound: null,
    diverging: null,
    preferredReplica: null,
  };
}
