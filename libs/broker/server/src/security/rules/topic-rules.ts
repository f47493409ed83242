import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { ResourceType } from '@seatlog/metadata-quorum';
import { topicError } from '../../metadata/topic-metadata.ts';
import type { Access, Operation } from '../access.ts';
import { appending, type Rules, split } from './rule.ts';

const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
const errorMessage = 'Authorization failed.';

export const topicRules = {
  metadata(request, access, { image, values }) {
    const createsTopics = request.allowAutoTopicCreation && values['auto.create.topics.enable'];
    const [allowed, denied] = split(request.topics ?? [], ({ name: requestedName, topicId }) => {
      const name = topicId === ZERO_UUID ? requestedName : (image.topicNamesById.get(topicId) ?? null);
      if (name === null) return true;
      return access.topic('DESCRIBE', name) && (!createsTopics || image.topics.has(name) || canCreate(access, name));
    });
    // In version 0, the handler returns all topics for an empty list.
    const isAllDenied = allowed.length === 0 && denied.length > 0;
    return {
      request: { ...request, topics: request.topics === null ? null : allowed },
      amend: (response) => ({
        ...response,
        topics: [
          ...(isAllDenied ? [] : describable(response.topics, access)),
          ...denied.map(({ name, topicId }) => topicError(errorCode, name, topicId)),
        ],
        clusterAuthorizedOperations: access.authorizedOperations(response.clusterAuthorizedOperations, 'CLUSTER'),
      }),
    };
  },

  describeTopicPartitions(request, access, { image }) {
    const [allowed, denied] = split(request.topics, ({ name }) => access.topic('DESCRIBE', name));
    // Filtering only the response would reveal other names in the cursor.
    const topics =
      request.topics.length > 0
        ? allowed
        : Array.from(image.topics.keys(), (name) => ({ name })).filter(({ name }) =>
            access.silent.topic('DESCRIBE', name),
          );
    const errors = denied.map(({ name }) => ({ errorCode, name, topicId: ZERO_UUID, partitions: [] }));
    if (topics.length === 0) return { response: { topics: errors } };
    return {
      request: { ...request, topics },
      amend: (response) => ({ ...response, topics: [...describable(response.topics, access), ...errors] }),
    };
  },

  createTopics(request, access) {
    const [topics, denied] = split(request.topics, ({ name }) => canCreate(access, name));
    const withoutConfigs = { topicConfigErrorCode: errorCode, numPartitions: -1, replicationFactor: -1, configs: [] };
    return {
      request: { ...request, topics },
      amend: (response) => ({
        topics: [
          ...response.topics.map((topic) =>
            access.silent.topic('DESCRIBE_CONFIGS', topic.name) ? topic : { ...topic, ...withoutConfigs },
          ),
          ...denied.map(({ name }) => ({ name, errorCode, errorMessage })),
        ],
      }),
    };
  },

  deleteTopics(request, access, { image }) {
    if (access.silent.cluster('DELETE')) return { request };
    const [topicNames, deniedNames] = split(request.topicNames, (name) => access.topic('DELETE', name));
    // An id that this broker does not know yet must not reach the controller, which may know it.
    const [known, unknown] = split(
      request.topics,
      ({ topicId }) => topicId === ZERO_UUID || image.topicNamesById.has(topicId),
    );
    const [topics, denied] = split(known, ({ name, topicId }) =>
      access.topic('DELETE', image.topicNamesById.get(topicId) ?? name ?? ''),
    );
    const errors = [
      ...deniedNames.map((name) => ({ name, errorCode, errorMessage })),
      ...denied.map((topic) => ({ ...topic, errorCode, errorMessage })),
      ...unknown.map((topic) => ({ ...topic, errorCode: ErrorCode.UNKNOWN_TOPIC_ID })),
    ];
    return { request: { ...request, topicNames, topics }, amend: appending('responses', errors) };
  },

  createPartitions(request, access) {
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('ALTER', name));
    const errors = denied.map(({ name }) => ({ name, errorCode, errorMessage }));
    return { request: { ...request, topics }, amend: appending('results', errors) };
  },

  describeConfigs(request, access) {
    const { resources, errors } = splitConfigResources(request.resources, access, 'DESCRIBE_CONFIGS');
    const results = errors.map((error) => ({ ...error, configs: [] }));
    return { request: { ...request, resources }, amend: appending('results', results) };
  },

  alterConfigs(request, access) {
    const { resources, errors } = splitConfigResources(request.resources, access, 'ALTER_CONFIGS');
    return { request: { ...request, resources }, amend: appending('responses', errors) };
  },

  incrementalAlterConfigs(request, access) {
    const { resources, errors } = splitConfigResources(request.resources, access, 'ALTER_CONFIGS');
    return { request: { ...request, resources }, amend: appending('responses', errors) };
  },
} satisfies Partial<Rules>;

function canCreate(access: Access, name: string): boolean {
  return access.silent.cluster('CREATE') || access.topic('CREATE', name);
}

/** A topic without a name is the error for an unknown id. */
function describable<
  Topic extends { readonly name: string | null; readonly topicAuthorizedOperations?: number | undefined },
>(topics: readonly Topic[], access: Access): Topic[] {
  return topics
    .filter(({ name }) => name === null || access.silent.topic('DESCRIBE', name))
    .map((topic) => ({
      ...topic,
      topicAuthorizedOperations: access.authorizedOperations(
        topic.topicAuthorizedOperations,
        'TOPIC',
        topic.name ?? '',
      ),
    }));
}

function splitConfigResources<Resource extends { readonly resourceType: number; readonly resourceName: string }>(
  requested: readonly Resource[],
  access: Access,
  operation: Operation,
) {
  const [resources, denied] = split(requested, ({ resourceType, resourceName }) =>
    resourceType === ResourceType.TOPIC ? access.topic(operation, resourceName) : access.cluster(operation),
  );
  const errors = denied.map(({ resourceType, resourceName }) => ({
    resourceType,
    resourceName,
    errorCode: resourceType === ResourceType.TOPIC ? errorCode : ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    errorMessage,
  }));
  return { resources, errors };
}
