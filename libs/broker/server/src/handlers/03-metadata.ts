/**
 * Metadata 0-12: brokers, controller, and topics with their partition leaders.
 *
 * - `topics: null` requests all topics, and so does an empty list in version 0. From version 1, an empty list requests
 *   none.
 * - The addresses are those of the listener that received the request.
 * - Clients cannot reach the controllers. The controller id in the response is that of a broker, which forwards admin
 *   requests.
 * - An unknown name gets UNKNOWN_TOPIC_OR_PARTITION, an unknown id (from version 12) gets UNKNOWN_TOPIC_ID. If the
 *   client and this broker allow it, a missing topic that was requested by name is created, and the response waits
 *   until its partitions have leaders.
 * - A partition without a leader has leader -1 and LEADER_NOT_AVAILABLE.
 */
import { apis, ErrorCode, errorByCode, type RequestOf, ZERO_UUID } from '@seatlog/kafka-protocol';
import { type MetadataImage, topicById, validateTopicName } from '@seatlog/metadata-quorum';
import { clusterOperations, OPERATIONS_NOT_REQUESTED } from '../metadata/authorized-operations.ts';
import { autoCreatedTopic } from '../metadata/internal-topics.ts';
import { controllerFor, reachableBrokers } from '../metadata/listener-endpoints.ts';
import { type TopicMetadata, type TopicView, topicError, topicMetadata } from '../metadata/topic-metadata.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

type MetadataRequest = RequestOf<typeof apis.metadata>;
type RequestedTopic = NonNullable<MetadataRequest['topics']>[number];

const IDS_FROM = 12;

/** Error codes of topics that could not be created, by topic name. */
type CreationErrors = ReadonlyMap<string, number>;

export const metadata = defineHandler(apis.metadata, (services) => (request, context, respond) => {
  const { apiVersion, listenerName } = context;
  const sendResponse = (creationErrors: CreationErrors): void => {
    const { image, clusterId, nodeId } = services.metadata;
    const brokers = reachableBrokers(image, listenerName);
    const view: TopicView = {
      image,
      apiVersion,
      reachable: new Set(brokers.map(({ id }) => id)),
      includeOperations: request.includeTopicAuthorizedOperations,
    };
    respond({
      brokers: brokers.map(({ id, ...address }) => ({ nodeId: id, ...address })),
      clusterId,
      controllerId: controllerFor(nodeId, brokers),
      topics: topics(request, view, creationErrors),
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? clusterOperations
        : OPERATIONS_NOT_REQUESTED,
    });
  };
  if (hasInvalidTopic(request, apiVersion)) {
    const invalidTopics = (request.topics ?? []).map(({ name, topicId }) =>
      topicError(ErrorCode.INVALID_REQUEST, name ?? '', topicId),
    );
    respond({ brokers: [], clusterId: services.metadata.clusterId, topics: invalidTopics });
    return;
  }
  const missing = topicsToCreate(services, request, apiVersion);
  if (missing.length === 0) sendResponse(new Map());
  else create(services, missing, sendResponse);
});

function requestsAllTopics(request: MetadataRequest, apiVersion: number): boolean {
  return request.topics === null || (apiVersion === 0 && request.topics.length === 0);
}

/** Checks for ids in a version that does not support them, and for topics without both name and id. */
function hasInvalidTopic(request: MetadataRequest, apiVersion: number): boolean {
  return (request.topics ?? []).some(({ name, topicId }) =>
    apiVersion < IDS_FROM ? name === null || topicId !== ZERO_UUID : name === null && topicId === ZERO_UUID,
  );
}

function topics(request: MetadataRequest, view: TopicView, creationErrors: CreationErrors): readonly TopicMetadata[] {
  const { image } = view;
  if (requestsAllTopics(request, view.apiVersion)) {
    return [...image.topics.values()].map((topic) => topicMetadata(topic, view));
  }
  // A topic that is requested by name and by id is returned once.
  const results = new Map<string, TopicMetadata>();
  for (const requested of request.topics ?? []) {
    const found = find(image, requested);
    const key = found?.id ?? `${requested.name} ${requested.topicId}`;
    if (results.has(key)) continue;
    results.set(key, found === undefined ? notFound(requested, creationErrors) : topicMetadata(found, view));
  }
  return [...results.values()];
}

function find(image: MetadataImage, { name, topicId }: RequestedTopic) {
  return topicId === ZERO_UUID ? image.topics.get(name ?? '') : topicById(image, topicId);
}

function notFound({ name, topicId }: RequestedTopic, creationErrors: CreationErrors): TopicMetadata {
  if (topicId !== ZERO_UUID) return topicError(ErrorCode.UNKNOWN_TOPIC_ID, null, topicId);
  if (validateTopicName(name ?? '') !== null) return topicError(ErrorCode.INVALID_TOPIC_EXCEPTION, name);
  return topicError(creationErrors.get(name ?? '') ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name);
}

function topicsToCreate(
  { config, metadata: { image } }: BrokerServices,
  request: MetadataRequest,
  apiVersion: number,
): readonly string[] {
  const allowed = request.allowAutoTopicCreation && config.values['auto.create.topics.enable'];
  if (!allowed || requestsAllTopics(request, apiVersion)) return [];
  return (request.topics ?? [])
    .filter(({ topicId }) => topicId === ZERO_UUID)
    .map(({ name }) => name ?? '')
    .filter((name) => !image.topics.has(name) && validateTopicName(name) === null);
}

function create(
  { config, autoTopicCreationManager }: BrokerServices,
  names: readonly string[],
  done: (errors: CreationErrors) => void,
): void {
  const topics = names.map((name) => autoCreatedTopic(name, config));
  autoTopicCreationManager.create(topics, (failures) => {
    const errors = [...failures].map(([name, { errorCode }]): [string, number] => [name, errorCode]);
    // Drop retriable errors: the client then gets UNKNOWN_TOPIC_OR_PARTITION and retries.
    done(new Map(errors.filter(([, errorCode]) => !errorByCode(errorCode).retriable)));
  });
}
