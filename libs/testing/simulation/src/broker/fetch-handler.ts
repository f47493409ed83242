/**
 * Handles the fetch requests at one broker. A fetch without data or errors is delayed until records arrive or its
 * maximum wait time ends.
 */
import { ErrorCode, FINAL_FETCH_EPOCH, NO_FETCH_SESSION } from '@seatlog/kafka-protocol';
import {
  type CachedPartition,
  CONSUMER,
  type FetchedPartition,
  type FetchParams,
  type FetchPartition,
  type FetchSession,
  FetchSessionCache,
  type ReplicaFetchRequest,
  type ReplicaFetchResponse,
  type SessionRequest,
} from '@seatlog/replication';
import type { BrokerRun } from './broker-run.ts';

/** Small enough that lost responses fill the cache, so that some followers fetch without a session. */
const SESSION_LIMITS = { maxSessions: 6, maxPartitions: 1000 };

type Respond = (response: ReplicaFetchResponse) => void;
type Reads = readonly { readonly cached: CachedPartition; readonly fetched: FetchedPartition }[];

export class FetchHandler {
  readonly #run: BrokerRun;
  readonly #sessions: FetchSessionCache;

  constructor(run: BrokerRun) {
    this.#run = run;
    this.#sessions = new FetchSessionCache(SESSION_LIMITS, run.context.random);
  }

  handleFollowerFetch(request: ReplicaFetchRequest, respond: Respond): void {
    const { replicaId = -1, replicaEpoch: brokerEpoch = -1 } = request.replicaState ?? {};
    this.#handle(request, { replicaId, brokerEpoch, isReadCommitted: false, canReadFromFollower: false }, respond);
  }

  handleConsumerFetch(
    partition: number,
    offset: number,
    canReadFromFollower: boolean,
    respond: (response: FetchedPartition) => void,
  ): void {
    const { fetchMaxBytes, fetchWaitMaxMs } = this.#run.context.settings;
    const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: fetchMaxBytes }];
    this.#handle(
      { maxWaitMs: fetchWaitMaxMs, minBytes: 1, topics: [{ partitions }] },
      { replicaId: CONSUMER, brokerEpoch: -1, isReadCommitted: false, canReadFromFollower },
      ({ responses }) => respond(responses[0]?.partitions[0] ?? toFetchedPartition(partition, {})),
    );
  }

  #handle(request: ReplicaFetchRequest, params: FetchParams, respond: Respond): void {
    const session = this.#sessions.beginFetch(toSessionRequest(request), 'topicId', params, this.#run.now.monotonicMs);
    if (typeof session === 'number') {
      respond({ ...EMPTY_RESPONSE, errorCode: session });
      return;
    }
    const reads = this.#read(session, 'first');
    if (request.maxWaitMs <= 0 || reads.some(shouldRespond)) respond(this.#complete(session, reads));
    else this.#delay(session, request.maxWaitMs, respond);
  }

  #delay(session: FetchSession, maxWaitMs: number, respond: Respond): void {
    const { process, context, partitions } = this.#run;
    const readAgain = (isExpired: boolean): void => {
      if (session.waitingFetch !== watcher) return;
      const reads = this.#read(session, 'again');
      if (!isExpired && !reads.some(shouldRespond)) return;
      if (!isExpired) context.queue.cancel(deadline);
      respond(this.#complete(session, reads));
    };
    const deadline = process.schedule(maxWaitMs, 'delayed fetch expired', () => readAgain(true));
    // A separate event, because a fetch has effects of its own, which must not mix with those being executed.
    const wake = (): void => void process.schedule(0, 'complete delayed fetch', () => readAgain(false));
    const watcher = { dataAvailable: wake, changed: wake };
    session.waitingFetch = watcher;
    for (const cached of session.pending) {
      const hosted = partitions.get(cached.requested.partition);
      if (hosted !== undefined) cached.watch(hosted);
    }
  }

  #complete(session: FetchSession, reads: Reads): ReplicaFetchResponse {
    const news = reads.filter(({ cached, fetched: { partitionIndex, records } }) => {
      const replica = records === null ? undefined : this.#run.partitions.get(partitionIndex);
      return session.mustRespond(cached, replica ?? null, (records?.length ?? 0) > 0);
    });
    session.endFetch();
    const topic = { topic: '', topicId: news[0]?.cached.topic ?? '', partitions: news.map(({ fetched }) => fetched) };
    return { ...EMPTY_RESPONSE, sessionId: session.id, responses: [topic] };
  }

  #read({ pending, params }: FetchSession, attempt: 'first' | 'again'): Reads {
    return Array.from(pending, (cached) => ({ cached, fetched: this.#tryRead(params, cached.requested, attempt) }));
  }

  #tryRead(params: FetchParams, requested: FetchPartition, attempt: 'first' | 'again'): FetchedPartition {
    const { partition, fetchOffset, partitionMaxBytes } = requested;
    const hosted = this.#run.partitions.get(partition);
    if (hosted === undefined) return toFetchedPartition(partition, { errorCode: ErrorCode.UNKNOWN_TOPIC_ID });
    const { replica, log } = hosted;
    const { validation, effects } = replica.validateFetch(params, requested, attempt, this.#run.now);
    hosted.execute(effects);
    const { highWatermark } = hosted;
    switch (validation.type) {
      case 'rejected':
        return toFetchedPartition(partition, { errorCode: validation.errorCode });
      case 'diverging': {
        const divergingEpoch = { epoch: validation.epoch, endOffset: validation.endOffset };
        return toFetchedPartition(partition, {
          divergingEpoch,
          highWatermark,
          logStartOffset: log.logStartOffset,
        });
      }
      case 'read': {
        const bound = validation.isolation === 'log-end' ? log.logEndOffset : highWatermark;
        const records = log.read(fetchOffset, bound, partitionMaxBytes);
        if (records === null) return toFetchedPartition(partition, { errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
        return toFetchedPartition(partition, { records, highWatermark, logStartOffset: log.logStartOffset });
      }
    }
  }
}

function toFetchPartition(partition: ReplicaFetchRequest['topics'][number]['partitions'][number]): FetchPartition {
  const { currentLeaderEpoch = -1, lastFetchedEpoch = -1, logStartOffset = -1 } = partition;
  return { ...partition, currentLeaderEpoch, lastFetchedEpoch, logStartOffset };
}

/** Adds the defaults that decoding would add. */
function toSessionRequest(request: ReplicaFetchRequest): SessionRequest {
  const { sessionId = NO_FETCH_SESSION, sessionEpoch = FINAL_FETCH_EPOCH, topics, forgottenTopicsData = [] } = request;
  return {
    sessionId,
    sessionEpoch,
    topics: topics.map(({ topicId = '', partitions }) => ({
      topic: '',
      topicId,
      partitions: partitions.map(toFetchPartition),
    })),
    forgottenTopicsData: forgottenTopicsData.map(({ topicId = '', partitions = [] }) => ({
      topic: '',
      topicId,
      partitions,
    })),
  };
}

function shouldRespond({ fetched: { errorCode, divergingEpoch, records } }: Reads[number]): boolean {
  return errorCode !== ErrorCode.NONE || divergingEpoch.epoch !== -1 || (records?.length ?? 0) > 0;
}

const EMPTY_RESPONSE = {
  throttleTimeMs: 0,
  errorCode: 0,
  sessionId: NO_FETCH_SESSION,
  responses: [],
  nodeEndpoints: [],
};
const NO_EPOCH = { epoch: -1, endOffset: -1 };
const NO_LEADER_KNOWN = { leaderId: -1, leaderEpoch: -1 };

function toFetchedPartition(partitionIndex: number, fields: Partial<FetchedPartition>): FetchedPartition {
  return {
    partitionIndex,
    errorCode: fields.errorCode ?? ErrorCode.NONE,
    highWatermark: fields.highWatermark ?? -1,
    lastStableOffset: -1,
    logStartOffset: fields.logStartOffset ?? -1,
    divergingEpoch: fields.divergingEpoch ?? NO_EPOCH,
    currentLeader: NO_LEADER_KNOWN,
    snapshotId: { endOffset: -1, epoch: -1 },
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: fields.records ?? null,
  };
}
