import { type apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { failedTopics } from '../../handlers/09-offset-fetch.ts';
import { type AuthorizedHeartbeat, failedHeartbeat } from '../../handlers/68-consumer-group-heartbeat.ts';
import { type DescribedGroup, failedDescription } from '../../handlers/69-consumer-group-describe.ts';
import type { Access } from '../access.ts';
import { appending, partitionErrors, type Rules, split } from './rule.ts';

type RequestedOffsets = RequestOf<typeof apis.offsetFetch>['topics'];
type FetchedOffsets = NonNullable<ResponseInput<typeof apis.offsetFetch>['topics']>;

const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
const TOPIC_DENIED = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED };
const GROUP_KEY = 0;
const COORDINATOR_KEYS_FROM = 4;
const OFFSET_FETCH_ERROR_FROM = 2;
const OFFSET_FETCH_GROUPS_FROM = 8;

export const groupRules = {
  joinGroup: requiringRead({ errorCode, protocolName: '', leader: '', memberId: '', members: [] }),
  syncGroup: requiringRead({ errorCode, assignment: new Uint8Array(0) }),
  heartbeat: requiringRead({ errorCode }),
  leaveGroup: requiringRead({ errorCode }),
  shareGroupHeartbeat: requiringRead({ throttleTimeMs: 0, errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 }),

  consumerGroupHeartbeat(request, access) {
    if (!access.group('READ', request.groupId)) return { response: failedHeartbeat(errorCode) };
    if (request.subscribedTopicNames?.some((name) => !access.topic('DESCRIBE', name))) {
      return { response: failedHeartbeat(TOPIC_DENIED.errorCode) };
    }
    const { silent } = access;
    const authorized: AuthorizedHeartbeat = { ...request, isTopicVisible: (name) => silent.topic('DESCRIBE', name) };
    return { request: authorized };
  },

  consumerGroupDescribe(request, access) {
    const [groupIds, denied] = split(request.groupIds, (groupId) => access.group('DESCRIBE', groupId));
    return {
      request: { ...request, groupIds },
      amend: (response) => ({
        ...response,
        groups: [
          ...response.groups.map((group) => describableGroup(group, access)),
          ...denied.map((groupId) => failedDescription(groupId, errorCode)),
        ],
      }),
    };
  },

  findCoordinator(request, access, { apiVersion }) {
    const isGroup = request.keyType === GROUP_KEY;
    const isAllowed = (key: string) =>
      isGroup ? access.group('DESCRIBE', key) : access.transactionalId('DESCRIBE', key);
    const error = {
      errorCode: isGroup ? errorCode : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      errorMessage: null,
      nodeId: -1,
      host: '',
      port: -1,
    };
    if (apiVersion < COORDINATOR_KEYS_FROM) return isAllowed(request.key) ? { request } : { response: error };
    const [coordinatorKeys, denied] = split(request.coordinatorKeys, isAllowed);
    const errors = denied.map((key) => ({ key, ...error }));
    return { request: { ...request, coordinatorKeys }, amend: appending('coordinators', errors) };
  },

  offsetCommit(request, access) {
    if (!access.group('READ', request.groupId))
      return { response: { topics: partitionErrors(request.topics, { errorCode }) } };
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('READ', name));
    return { request: { ...request, topics }, amend: appending('topics', partitionErrors(denied, TOPIC_DENIED)) };
  },

  offsetFetch(request, access, { apiVersion }) {
    if (apiVersion >= OFFSET_FETCH_GROUPS_FROM) {
      const [groups, denied] = split(request.groups, ({ groupId }) => access.group('DESCRIBE', groupId));
      return {
        request: { ...request, groups },
        amend: ({ groups: fetched = [] }) => ({
          groups: [
            ...fetched.map((group, index) => ({
              ...group,
              topics: describableOffsets(groups[index]?.topics ?? null, group.topics, access),
            })),
            ...denied.map(({ groupId }) => ({ groupId, errorCode })),
          ],
        }),
      };
    }
    if (!access.group('DESCRIBE', request.groupId)) {
      return {
        response:
          apiVersion >= OFFSET_FETCH_ERROR_FROM ? { errorCode } : { topics: failedTopics(request.topics, errorCode) },
      };
    }
    return {
      request,
      amend: (response) => ({ ...response, topics: describableOffsets(request.topics, response.topics, access) }),
    };
  },

  offsetDelete(request, access) {
    if (!access.group('DELETE', request.groupId)) return { response: { errorCode, topics: [] } };
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('READ', name));
    return { request: { ...request, topics }, amend: appending('topics', partitionErrors(denied, TOPIC_DENIED)) };
  },

  describeGroups(request, access) {
    const [groups, denied] = split(request.groups, (groupId) => access.group('DESCRIBE', groupId));
    const error = { errorCode, groupState: '', protocolType: '', protocolData: '', members: [] };
    return {
      request: { ...request, groups },
      amend: (response) => ({
        groups: [
          ...response.groups.map((group) => ({
            ...group,
            authorizedOperations: access.authorizedOperations(group.authorizedOperations, 'GROUP', group.groupId),
          })),
          ...denied.map((groupId) => ({ groupId, ...error })),
        ],
      }),
    };
  },

  listGroups(request, { silent }) {
    if (silent.cluster('DESCRIBE')) return { request };
    return {
      request,
      amend: (response) => ({
        ...response,
        groups: response.groups.filter(({ groupId }) => silent.group('DESCRIBE', groupId)),
      }),
    };
  },

  deleteGroups(request, access) {
    const [groupsNames, denied] = split(request.groupsNames, (groupId) => access.group('DELETE', groupId));
    const errors = denied.map((groupId) => ({ groupId, errorCode }));
    return { request: { groupsNames }, amend: appending('results', errors) };
  },
} satisfies Partial<Rules>;

function requiringRead<Response>(denial: Response) {
  return <Request extends { readonly groupId: string }>(
    request: Request,
    access: Access,
  ): { request: Request } | { response: Response } =>
    access.group('READ', request.groupId) ? { request } : { response: denial };
}

/** A description names the assigned topics, so the client must be allowed to describe all of them. */
function describableGroup(group: DescribedGroup, access: Access): DescribedGroup {
  const { groupId, members, authorizedOperations } = group;
  const topics = members.flatMap(({ assignment, targetAssignment }) => [
    ...assignment.topicPartitions,
    ...targetAssignment.topicPartitions,
  ]);
  return topics.every(({ topicName }) => access.topic('DESCRIBE', topicName))
    ? { ...group, authorizedOperations: access.authorizedOperations(authorizedOperations, 'GROUP', groupId) }
    : failedDescription(groupId, TOPIC_DENIED.errorCode);
}

/** Topics that the client may not describe get an error if it has named them, and are omitted otherwise. */
function describableOffsets(
  requested: RequestedOffsets,
  fetched: FetchedOffsets | undefined,
  access: Access,
): FetchedOffsets {
  const allowed = (fetched ?? []).filter(({ name = '' }) => access.silent.topic('DESCRIBE', name));
  const denied = (requested ?? []).filter(({ name }) => !access.topic('DESCRIBE', name));
  return [...allowed, ...failedTopics(denied, TOPIC_DENIED.errorCode)];
}
