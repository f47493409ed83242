import {
  type apis,
  batchIsTransactional,
  ErrorCode,
  RECORD_BATCH_OVERHEAD,
  type RequestOf,
} from '@seatlog/kafka-protocol';
import { appending, partitionErrors, type Rules, split } from './rule.ts';

const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
const NO_RECORDS = new Uint8Array(0);

/**
 * The handler of Fetch checks each topic when it reads it, because a request does not list all topics of its session.
 * `mayRead` is missing if the client may read everything.
 */
export type AuthorizedFetch = RequestOf<typeof apis.fetch> & { readonly mayRead?: (topic: string) => boolean };

export const recordRules = {
  produce(request, access) {
    const { transactionalId, topicData, acks } = request;
    const isProducerAllowed =
      !topicData.some(({ partitionData }) => partitionData.some(({ records }) => isTransactional(records))) ||
      (transactionalId !== null && access.transactionalId('WRITE', transactionalId));
    const [allowed, denied] = split(topicData, ({ name }) => isProducerAllowed && access.topic('WRITE', name));
    if (denied.length === 0) return { request };
    const error = {
      errorCode: isProducerAllowed ? errorCode : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      baseOffset: -1,
    };
    const errors = denied.map(({ name, partitionData }) => ({
      name,
      partitionResponses: partitionData.map(({ index }) => ({ index, ...error })),
    }));
    return {
      request: { ...request, topicData: allowed },
      amend: appending('responses', errors),
      closesConnection: acks === 0,
    };
  },

  fetch(request, access) {
    if (request.replicaId < 0 && request.replicaState.replicaId < 0) {
      // Each denial is counted and logged once per request.
      const decisions = new Map<string, boolean>();
      const mayRead = (topic: string): boolean => {
        return decisions.getOrInsertComputed(topic, () => access.topic('READ', topic));
      };
      const authorized: AuthorizedFetch = { ...request, mayRead };
      return { request: authorized };
    }
    // The fetches of a follower advance the high watermark.
    if (access.cluster('CLUSTER_ACTION')) return { request };
    const errors = request.topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode,
        highWatermark: -1,
        records: NO_RECORDS,
      })),
    }));
    return { response: { responses: errors } };
  },

  listOffsets(request, access) {
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('DESCRIBE', name));
    return { request: { ...request, topics }, amend: appending('topics', partitionErrors(denied, { errorCode })) };
  },

  offsetForLeaderEpoch(request, access) {
    if (access.silent.cluster('CLUSTER_ACTION')) return { request };
    const [topics, denied] = split(request.topics, ({ topic }) => access.topic('DESCRIBE', topic));
    const errors = denied.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
    }));
    return { request: { ...request, topics }, amend: appending('topics', errors) };
  },

  deleteRecords(request, access) {
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('DELETE', name));
    const errors = partitionErrors(denied, { errorCode, lowWatermark: -1 });
    return { request: { ...request, topics }, amend: appending('topics', errors) };
  },

  describeProducers(request, access) {
    const [topics, denied] = split(request.topics, ({ name }) => access.topic('READ', name));
    const errors = denied.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode, activeProducers: [] })),
    }));
    return { request: { ...request, topics }, amend: appending('topics', errors) };
  },
} satisfies Partial<Rules>;

/** The handler rejects everything but exactly one batch. */
function isTransactional(records: Uint8Array | null): boolean {
  return records !== null && records.length >= RECORD_BATCH_OVERHEAD && batchIsTransactional(records, 0);
}
