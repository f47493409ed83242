import { type Api, apis, ErrorCode, MemoryRecordsBuilder, ProtocolError } from '@seatlog/kafka-protocol';
import { isInternalTopic } from '@seatlog/metadata-quorum';
import type { RequestProcessor } from '../network/connection.ts';
import type { Exchange } from '../network/exchange.ts';
import type { PeerChannel } from '../network/peer-channel.ts';
import { interBrokerListener } from '../config/security-protocol.ts';
import { leaderEndpoints } from '../metadata/leader-endpoints.ts';
import type { BrokerServices } from '../requests/services.ts';
import {
  type ClassicRequest,
  type ClassicRequestOf,
  type ClassicResponse,
  ClassicStatus,
  decodeClassicRequest,
  encodeClassicResponse,
} from './classic-codec.ts';
import { fetchRecords } from './classic-fetch.ts';
import { ClassicPartitioner } from './classic-partitioner.ts';
import { statusOf } from './classic-status.ts';

const TIMEOUT_MS = 30_000;
const COORDINATOR_BACKOFF_MS = 20;
const ANY_PARTITION = -1;
/** Version of OffsetCommit, OffsetFetch and CreateTopics. */
const API_VERSION = 7;

/**
 * Serves the five requests of the classic protocol. Those for topics and groups are sent as Kafka requests to the
 * responsible broker, which may be this one, because the protocol cannot redirect its clients (H5).
 */
export class ClassicRequests implements RequestProcessor {
  readonly #services: BrokerServices;
  readonly #peers: PeerChannel;
  readonly #listenerName: string;
  readonly #partitioner = new ClassicPartitioner();

  constructor(services: BrokerServices, peers: PeerChannel) {
    this.#services = services;
    this.#peers = peers;
    this.#listenerName = interBrokerListener(services.config.values);
  }

  isPipelined(): boolean {
    return false;
  }

  begin(exchange: Exchange): void {
    const fail = (error: unknown): void => {
      if (error instanceof ProtocolError) return exchange.closeConnection(`${error.code}: ${error.message}`);
      this.#services.log.error('Classic request failed; closing its connection', {
        client: exchange.clientHost,
        error,
      });
      exchange.closeConnection('request failed');
    };
    try {
      const response = this.#handle(decodeClassicRequest(exchange.frame.bytes), exchange);
      response.then((body) => exchange.respond(encodeClassicResponse(body))).catch(fail);
    } catch (error) {
      fail(error);
    } finally {
      exchange.frame.release();
    }
  }

  #handle(request: ClassicRequest, exchange: Exchange): Promise<ClassicResponse> {
    switch (request.type) {
      case 'produce':
        return this.#produce(request);
      case 'fetch':
        return fetchRecords(this.#services, request);
      case 'create-topic':
        return this.#createTopic(request);
      case 'commit-offset':
        return this.#retry(exchange, () => this.#commitOffset(request));
      case 'fetch-offset':
        return this.#retry(exchange, () => this.#fetchOffset(request));
    }
  }

  /** Copies the records before it returns, because they are views of the frame. */
  async #produce({
    type,
    topic,
    partition: requested,
    records,
  }: ClassicRequestOf<'produce'>): Promise<ClassicResponse> {
    const { metadata, replicas, metrics, clock } = this.#services;
    metrics.produceRequests += 1;
    const [first] = records;
    const image = metadata.image.topics.get(topic);
    const isSelected = requested === ANY_PARTITION && image !== undefined && first !== undefined;
    const partition = isSelected ? this.#partitioner.partitionFor(image, first.key) : requested;
    const failure = (errorCode: number): ClassicResponse => ({
      type,
      status: statusOf(errorCode),
      partition,
      baseOffset: -1,
      count: 0,
    });
    if (first === undefined) return failure(ErrorCode.INVALID_RECORD);
    const leader = replicas.leaderPartition(topic, partition);
    if (leader.partition === undefined || leader.errorCode !== ErrorCode.NONE) return failure(leader.errorCode);

    const builder = new MemoryRecordsBuilder({ maxBytes: leader.partition.config['max.message.bytes'] });
    const now = clock.now();
    for (const { key, value } of records) {
      if (!builder.append(now, key, value)) return failure(ErrorCode.MESSAGE_TOO_LARGE);
    }
    const batches = [{ topic, partition, batch: builder.build() }];
    return new Promise((resolve) => {
      replicas.produce({ acks: -1, timeoutMs: TIMEOUT_MS, origin: 'client', allowZstd: true, batches }, ([outcome]) => {
        if (outcome?.errorCode !== ErrorCode.NONE)
          resolve(failure(outcome?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR));
        else
          resolve({
            type,
            status: ClassicStatus.ok,
            partition,
            baseOffset: outcome.baseOffset,
            count: builder.recordCount,
          });
      });
    });
  }

  async #createTopic({ type, topic, partitionCount }: ClassicRequestOf<'create-topic'>): Promise<ClassicResponse> {
    if (partitionCount < 1 || isInternalTopic(topic)) return { type, status: ClassicStatus.invalid };
    const response = await this.#send(this.#services.metadata.nodeId, apis.createTopics, {
      topics: [{ name: topic, numPartitions: partitionCount, replicationFactor: -1, assignments: [], configs: [] }],
      timeoutMs: TIMEOUT_MS,
      validateOnly: false,
    });
    const errorCode = response?.topics[0]?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT;
    return {
      type,
      status: errorCode === ErrorCode.TOPIC_ALREADY_EXISTS ? ClassicStatus.topicExists : statusOf(errorCode),
    };
  }

  async #commitOffset({
    type,
    group,
    topic,
    partition,
    offset,
  }: ClassicRequestOf<'commit-offset'>): Promise<ClassicResponse> {
    const response = await this.#send(await this.#coordinatorOf(group), apis.offsetCommit, {
      groupId: group,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [
        { name: topic, partitions: [{ partitionIndex: partition, committedOffset: offset, committedMetadata: '' }] },
      ],
    });
    return {
      type,
      status: statusOf(response?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.COORDINATOR_NOT_AVAILABLE),
    };
  }

  async #fetchOffset({ type, group, topic, partition }: ClassicRequestOf<'fetch-offset'>): Promise<ClassicResponse> {
    if (this.#services.metadata.image.topics.get(topic)?.partitions[partition] === undefined) {
      return { type, status: ClassicStatus.unknownPartition, offset: -1 };
    }
    const response = await this.#send(await this.#coordinatorOf(group), apis.offsetFetch, {
      groupId: group,
      topics: [{ name: topic, partitionIndexes: [partition] }],
    });
    const found = response?.topics[0]?.partitions[0];
    const errorCode = found?.errorCode ?? response?.errorCode ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
    return { type, status: statusOf(errorCode), offset: found?.committedOffset ?? -1 };
  }

  /** Clients of this protocol do not know that a coordinator can be loading or moving. */
  async #retry(exchange: Exchange, attempt: () => Promise<ClassicResponse>): Promise<ClassicResponse> {
    const { clock, timers } = this.#services;
    const deadline = clock.monotonic() + TIMEOUT_MS;
    for (;;) {
      const response = await attempt();
      if (response.status !== ClassicStatus.notLeader || clock.monotonic() >= deadline) return response;
      await new Promise<void>((resolve) => timers.schedule(COORDINATOR_BACKOFF_MS, resolve));
      if (!exchange.isConnected) return response;
    }
  }

  /** Resolves to a node id, or to -1. */
  #coordinatorOf(group: string): Promise<number> {
    return new Promise((resolve) =>
      this.#services.groups.findCoordinator(group, this.#listenerName, ({ nodeId }) => resolve(nodeId)),
    );
  }

  /** Resolves to null if the broker is unknown or does not respond. */
  #send<Response, RequestIn>(
    id: number,
    api: Api<unknown, Response, RequestIn, never>,
    body: RequestIn,
  ): Promise<Response | null> {
    const [endpoint] = leaderEndpoints(this.#services.metadata.image, this.#listenerName, [id]);
    return new Promise((resolve) => {
      if (endpoint === undefined) return resolve(null);
      this.#peers.send({ ...endpoint, id }, api, API_VERSION, body, { timeoutMs: TIMEOUT_MS }, (outcome) =>
        resolve(outcome.type === 'response' ? outcome.response : null),
      );
    });
  }
}
