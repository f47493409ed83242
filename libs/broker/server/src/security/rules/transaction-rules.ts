import { ErrorCode } from '@seatlog/kafka-protocol';
import { NO_STATE } from '../../handlers/65-describe-transactions.ts';
import { appending, partitionErrors, type Rules, split } from './rule.ts';

const errorCode = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
const TOPIC_DENIED = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED };
const GROUP_DENIED = { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED };
const CLUSTER_DENIED = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };
const ADD_PARTITIONS_BY_BROKERS_FROM = 4;

export const transactionRules = {
  initProducerId(request, access) {
    const response = { errorCode, producerEpoch: -1 };
    if (request.transactionalId !== null)
      return access.transactionalId('WRITE', request.transactionalId) ? { request } : { response };
    const isAllowed = access.canWriteAnyTopic() || access.cluster('IDEMPOTENT_WRITE');
    return isAllowed ? { request } : { response: { ...response, ...CLUSTER_DENIED } };
  },

  addPartitionsToTxn(request, access, { apiVersion }) {
    if (apiVersion >= ADD_PARTITIONS_BY_BROKERS_FROM) {
      return access.cluster('CLUSTER_ACTION') ? { request } : { response: { throttleTimeMs: 0, ...CLUSTER_DENIED } };
    }
    const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: topics } = request;
    const isProducerAllowed = access.transactionalId('WRITE', transactionalId);
    if (isProducerAllowed && topics.every(({ name }) => access.topic('WRITE', name))) return { request };
    const resultsByTopicV3AndBelow = topics.map(({ name, partitions }) => {
      const topicError = access.silent.topic('WRITE', name)
        ? ErrorCode.OPERATION_NOT_ATTEMPTED
        : TOPIC_DENIED.errorCode;
      const partitionErrorCode = isProducerAllowed ? topicError : errorCode;
      return { name, resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })) };
    });
    return { response: { throttleTimeMs: 0, resultsByTopicV3AndBelow } };
  },

  addOffsetsToTxn(request, access) {
    if (!access.transactionalId('WRITE', request.transactionalId))
      return { response: { throttleTimeMs: 0, errorCode } };
    return access.group('READ', request.groupId) ? { request } : { response: { throttleTimeMs: 0, ...GROUP_DENIED } };
  },

  endTxn: (request, access) =>
    access.transactionalId('WRITE', request.transactionalId)
      ? { request }
      : { response: { throttleTimeMs: 0, errorCode } },

  txnOffsetCommit(request, access) {
    const denyAll = (error: { readonly errorCode: number }) => ({
      response: { throttleTimeMs: 0, topics: partitionErrors(request.topics, error) },
    });
    if (!access.transactionalId('WRITE', request.transactionalId)) return denyAll({ errorCode });
    if (!access.group('READ', request.groupId)) return denyAll(GROUP_DENIED);
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('READ', name));
    return { request: { ...request, topics }, amend: appending('topics', partitionErrors(denied, TOPIC_DENIED)) };
  },

  writeTxnMarkers(request, access) {
    if (access.silent.cluster('ALTER') || access.cluster('CLUSTER_ACTION')) return { request };
    const markers = request.markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...CLUSTER_DENIED })),
      })),
    }));
    return { response: { markers } };
  },

  describeTransactions(request, access) {
    const [transactionalIds, denied] = split(request.transactionalIds, (id) => access.transactionalId('DESCRIBE', id));
    return {
      request: { transactionalIds },
      amend: ({ transactionStates }) => ({
        throttleTimeMs: 0,
        transactionStates: [
          ...transactionStates.map((state) => ({
            ...state,
            topics: state.topics.filter(({ topic }) => access.silent.topic('DESCRIBE', topic)),
          })),
          ...denied.map((transactionalId) => ({ ...NO_STATE, transactionalId, errorCode })),
        ],
      }),
    };
  },

  listTransactions: (request, { silent }) => ({
    request,
    amend: (response) => ({
      ...response,
      transactionStates: response.transactionStates.filter((state) =>
        silent.transactionalId('DESCRIBE', state.transactionalId),
      ),
    }),
  }),
} satisfies Partial<Rules>;
