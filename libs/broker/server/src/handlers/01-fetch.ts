/**
 * Fetch: returns whole batches as they were appended, starting with the one that contains the fetch offset. Consumers
 * read up to the high watermark (read_committed: the last stable offset), followers up to the log end offset. Waits up
 * to maxWaitMs for minBytes. A consumer that sends its rack may be redirected to a replica in that rack, where it
 * reads up to that replica's high watermark.
 *
 * Fetch sessions are not supported: every response is a full one with session id 0, and a request that continues a
 * session gets FETCH_SESSION_ID_NOT_FOUND. Topics are identified by id from version 13.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import { CONSUMER, UNKNOWN_BROKER_EPOCH } from '@seatlog/replication';
import { RACK_AWARE_SELECTOR } from '../config/replication-definitions.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import { regionAsChunk } from '../network/zero-copy-stream.ts';
import { DelayedFetch, type FetchResult } from '../replicas/delayed-fetch.ts';
import type { PartitionFetchResult, ReadParams, RequestedPartition } from '../replicas/partition-fetch.ts';
import { selectReplica } from '../replicas/replica-selector.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler, type RequestContext } from '../requests/handler.ts';
import { leaderEndpoints } from './leader-endpoints.ts';

type FetchRequest = RequestOf<typeof apis.fetch>;
type FetchResponse = ResponseInput<typeof apis.fetch>;
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number];

const TOPIC_IDS_FROM = 13;
const REPLICA_STATE_FROM = 15;
const LEADER_HINT_FROM = 12;
const ENDPOINTS_FROM = 16;
const RACK_FROM = 11;
const READ_COMMITTED = 1;
const EMPTY = new Uint8Array(0);

export const fetch = defineHandler(apis.fetch, (services) => {
  const { config, systemCalls } = services;
  const calls = config.values['seatlog.fetch.zero.copy'] && typeof systemCalls === 'object' ? systemCalls : null;
  return (request, context, respond) => {
    services.metrics.fetchRequests += 1;
    if (request.sessionId !== 0 && request.sessionEpoch > 0) {
      respond({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0, responses: [] });
      return;
    }
    const names = topicNames(request, context.apiVersion, services.metadata.image);
    const params = readParams(request, context, services, calls);
    const delayedFetch = new DelayedFetch(
      services,
      requestedPartitions(request, names),
      params,
      {
        minBytes: request.minBytes,
        maxBytes: () => maxResponseBytes(request, services),
        maxWaitMs: request.maxWaitMs,
      },
      (outcome) => {
        context.onSent(() => {
          for (const { read } of outcome.fetches) read?.release();
        });
        services.metrics.bytesOut += outcome.sizeBytes;
        respond(responseOf(request, names, outcome, context, services, params.isReadCommitted));
      },
    );
    delayedFetch.start();
    if (delayedFetch.isWaiting) {
      context.onDisconnect(() => {
        delayedFetch.cancel();
        respond(null);
      });
    }
  };
});

function readParams(
  request: FetchRequest,
  context: RequestContext,
  services: BrokerServices,
  calls: SystemCalls | null,
): ReadParams {
  const { apiVersion, listenerName } = context;
  const { replicaId, replicaEpoch } =
    apiVersion >= REPLICA_STATE_FROM
      ? request.replicaState
      : { replicaId: request.replicaId, replicaEpoch: UNKNOWN_BROKER_EPOCH };
  const rack = apiVersion >= RACK_FROM ? request.rackId : '';
  const isRackAware = services.config.values['replica.selector.class'] === RACK_AWARE_SELECTOR;
  // Reads for followers always verify the checksums, so that a leader notices its own corruption (Z2).
  const isZeroCopy = calls !== null && replicaId <= CONSUMER && context.enableZeroCopy?.(calls) === true;
  return {
    // All negative ids are consumers. A debugging consumer (-2) compares replicas, so it may read from followers.
    replicaId: Math.max(replicaId, CONSUMER),
    brokerEpoch: replicaEpoch,
    isReadCommitted: request.isolationLevel === READ_COMMITTED,
    regionAsChunk: isZeroCopy ? regionAsChunk : undefined,
    canReadFromFollower: rack !== '' || replicaId < CONSUMER,
    preferredReplica: (partition, fetchOffset) =>
      isRackAware && rack !== ''
        ? selectReplica({ rack, listenerName }, partition, fetchOffset, services.metadata.image)
        : null,
  };
}

/**
 * Returns no records once the total unsent bytes of all sockets reach their limit, except for the one batch that a
 * response may always contain.
 */
function maxResponseBytes(request: FetchRequest, { config, unsentBytes }: BrokerServices): number {
  const availableBytes = config.values['seatlog.send.buffer.total.bytes'] - unsentBytes();
  return Math.max(0, Math.min(request.maxBytes, config.values['fetch.max.bytes'], availableBytes));
}

/** Returns the name of each topic in the request; null for an unknown id. */
function topicNames(request: FetchRequest, apiVersion: number, image: MetadataImage): readonly (string | null)[] {
  if (apiVersion < TOPIC_IDS_FROM) return request.topics.map(({ topic }) => topic);
  return request.topics.map(({ topicId }) => image.topicNamesById.get(topicId) ?? null);
}

function requestedPartitions(request: FetchRequest, names: readonly (string | null)[]): readonly RequestedPartition[] {
  const all: RequestedPartition[] = [];
  request.topics.forEach(({ partitions }, index) => {
    const topic = names[index] ?? null;
    if (topic !== null) for (const requested of partitions) all.push({ topic, requested });
  });
  return all;
}

function responseOf(
  request: FetchRequest,
  names: readonly (string | null)[],
  outcome: FetchResult,
  context: RequestContext,
  services: BrokerServices,
  isCommitted: boolean,
): FetchResponse {
  let index = 0;
  const leaders: number[] = [];
  const responses = request.topics.map((topic, topicIndex) => ({
    topic: topic.topic,
    topicId: topic.topicId,
    partitions: topic.partitions.map(({ partition }): PartitionResponse => {
      const fetched = names[topicIndex] === null ? undefined : outcome.fetches[index++];
      if (fetched === undefined) return failure(partition, unknownTopic(context.apiVersion));
      if (fetched.errorCode !== ErrorCode.NONE) services.metrics.failedFetchRequests += 1;
      services.metrics.zeroCopyBytesOut += fetched.read?.regionBytes ?? 0;
      const response = partitionResponse(partition, fetched, isCommitted);
      if (!isWrongLeader(fetched.errorCode) || context.apiVersion < LEADER_HINT_FROM) return response;
      const partitionImage = services.metadata.image.topics.get(names[topicIndex] ?? '')?.partitions[partition];
      leaders.push(partitionImage?.leader ?? -1);
      return {
        ...response,
        currentLeader: {
          leaderId: partitionImage?.leader ?? -1,
          leaderEpoch: partitionImage?.leaderEpoch ?? -1,
        },
      };
    }),
  }));
  return {
    sessionId: 0,
    responses,
    ...(leaders.length === 0 || context.apiVersion < ENDPOINTS_FROM
      ? {}
      : { nodeEndpoints: leaderEndpoints(services.metadata.image, context.listenerName, leaders) }),
  };
}

function isWrongLeader(errorCode: number): boolean {
  return errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
}

function unknownTopic(apiVersion: number): number {
  return apiVersion >= TOPIC_IDS_FROM ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function partitionResponse(index: number, fetch: PartitionFetchResult, isCommitted: boolean): PartitionResponse {
  const { partition, read, diverging, preferredReplica, errorCode } = fetch;
  if (errorCode !== ErrorCode.NONE || partition === undefined) return failure(index, errorCode);
  const response = {
    partitionIndex: index,
    errorCode,
    highWatermark: partition.highWatermark,
    lastStableOffset: partition.lastStableOffset,
    logStartOffset: partition.logStartOffset,
    abortedTransactions: isCommitted ? (fetch.aborted ?? []) : null,
    records: read === null || read.sizeBytes === 0 ? EMPTY : read.records,
    preferredReadReplica: preferredReplica ?? -1,
  };
  return diverging === null ? response : { ...response, divergingEpoch: diverging };
}

/** As in Kafka, an unknown topic has an empty list of aborted transactions, while other errors have null. */
function isUnknown(errorCode: number): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
}

function failure(partitionIndex: number, errorCode: number): PartitionResponse {
  return {
    partitionIndex,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    abortedTransactions: isUnknown(errorCode) ? [] : null,
    records: EMPTY,
  };
}
