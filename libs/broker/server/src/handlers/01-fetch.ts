/**
 * Fetch: returns whole batches as they were appended, starting with the one that contains the fetch offset. Consumers
 * read up to the high watermark (read_committed: the last stable offset), followers up to the log end offset. Waits up
 * to maxWaitMs for minBytes. A consumer that sends its rack may be redirected to a replica in that rack, where it
 * reads up to that replica's high watermark.
 *
 * In a fetch session, requests and responses list only the partitions that have changed. Topics are identified by id
 * from version 13.
 */
import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { CONSUMER, type FetchSession, UNKNOWN_BROKER_EPOCH } from '@seatlog/replication';
import { RACK_AWARE_SELECTOR } from '../config/replication-definitions.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import { regionAsChunk } from '../network/zero-copy-stream.ts';
import { DelayedFetch, type FetchResult, isTopicRefused } from '../replicas/delayed-fetch.ts';
import type { PartitionFetchResult, ReadParams } from '../replicas/partition-fetch.ts';
import { selectReplica } from '../replicas/replica-selector.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler, type RequestContext } from '../requests/handler.ts';
import type { AuthorizedFetch } from '../security/rules/record-rules.ts';
import { leaderEndpoints } from '../metadata/leader-endpoints.ts';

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
  const { config, systemCalls, fetchSessions, metadata, clock } = services;
  const calls = config.values['seatlog.fetch.zero.copy'] && typeof systemCalls === 'object' ? systemCalls : null;
  let { acls } = metadata.image;
  return (request, context, respond) => {
    services.metrics.fetchRequests += 1;
    if (acls !== metadata.image.acls) {
      acls = metadata.image.acls;
      for (const session of fetchSessions.sessions.values()) session.markAllPending();
    }
    const params = readParams(request, context, services, calls);
    const topicField = context.apiVersion >= TOPIC_IDS_FROM ? 'topicId' : 'topic';
    const session = fetchSessions.beginFetch(request, topicField, params, clock.monotonic());
    if (typeof session === 'number') {
      respond({ errorCode: session, responses: [] });
      return;
    }
    const delayedFetch = new DelayedFetch(
      services,
      session,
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
        const response = responseOf(session, outcome, params, context, services);
        session.endFetch();
        respond(response);
      },
    );
    delayedFetch.start();
    if (delayedFetch.isWaiting) {
      context.onDisconnect(() => {
        delayedFetch.cancel();
        session.endFetch();
        // A client that misses a response starts a new session.
        fetchSessions.close(session);
        respond(null);
      });
    }
  };
});

function readParams(
  request: AuthorizedFetch,
  context: RequestContext,
  services: BrokerServices,
  calls: SystemCalls | null,
): ReadParams {
  const { apiVersion, listenerName } = context;
  const { replicaId, replicaEpoch } =
    apiVersion >= REPLICA_STATE_FROM
      ? request.replicaState
      : { replicaId: request.replicaId, replicaEpoch: UNKNOWN_BROKER_EPOCH };
  const { mayRead } = request;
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
    resolveTopic: (topic) => {
      const name = apiVersion >= TOPIC_IDS_FROM ? services.metadata.image.topicNamesById.get(topic) : topic;
      if (name === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
      return mayRead?.(name) === false ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : name;
    },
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
function maxResponseBytes(request: AuthorizedFetch, { config, unsentBytes }: BrokerServices): number {
  const availableBytes = config.values['seatlog.send.buffer.total.bytes'] - unsentBytes();
  return Math.max(0, Math.min(request.maxBytes, config.values['fetch.max.bytes'], availableBytes));
}

function responseOf(
  session: FetchSession,
  { fetches }: FetchResult,
  params: ReadParams,
  { apiVersion, listenerName }: RequestContext,
  { metrics, metadata: { image } }: BrokerServices,
): FetchResponse {
  const leaders: number[] = [];
  const responses: { topic: string; topicId: string; partitions: PartitionResponse[] }[] = [];
  for (const fetched of fetches) {
    const { cached, partition = null, read, errorCode } = fetched;
    if (!session.mustRespond(cached, read === null ? null : partition, (read?.sizeBytes ?? 0) > 0)) continue;
    if (errorCode !== ErrorCode.NONE && !isTopicRefused(fetched)) metrics.failedFetchRequests += 1;
    metrics.zeroCopyBytesOut += read?.regionBytes ?? 0;
    const { topic, requested } = cached;
    let response = partitionResponse(requested.partition, fetched, params.isReadCommitted);
    if (isWrongLeader(errorCode) && apiVersion >= LEADER_HINT_FROM) {
      const name = params.resolveTopic(topic);
      const known = typeof name === 'string' ? image.topics.get(name)?.partitions[requested.partition] : undefined;
      const currentLeader = { leaderId: known?.leader ?? -1, leaderEpoch: known?.leaderEpoch ?? -1 };
      leaders.push(currentLeader.leaderId);
      response = { ...response, currentLeader };
    }
    // Each version encodes only one of the two fields.
    if (responses.at(-1)?.topic !== topic) responses.push({ topic, topicId: topic, partitions: [] });
    responses.at(-1)?.partitions.push(response);
  }
  if (leaders.length === 0 || apiVersion < ENDPOINTS_FROM) return { sessionId: session.id, responses };
  return { sessionId: session.id, responses, nodeEndpoints: leaderEndpoints(image, listenerName, leaders) };
}

function isWrongLeader(errorCode: number): boolean {
  return errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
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
