/**
 * A broker for tests of handlers that need metadata: the real controller and configs, with a log that commits
 * immediately or when the test requests it. Requests and responses go through their codecs, so that a test sends and
 * receives the same as a client of that version.
 */
import { type Api, ByteReader, ByteWriter, ZERO_UUID } from '@seatlog/kafka-protocol';
import {
  bootstrapRecords,
  createTopics,
  deleteTopics,
  fenceBroker,
  randomUuid,
  registerBroker,
  unfenceBroker,
} from '@seatlog/metadata-quorum';
import { ManualClock, SeededRandom } from '@seatlog/runtime/testing';
import { controllerSchema } from '../../config/controller-schema.ts';
import { loadConfig } from '../../config/load.ts';
import { AutoTopicCreationManager } from '../../controller/auto-topic-creation-manager.ts';
import type { ControllerRequests } from '../../controller/controller-requests.ts';
import { LocalController } from '../../controller/local-controller.ts';
import { MemoryQuorum } from '../../controller/testing/memory-quorum.ts';
import type { HandlerDefinition, RequestContext } from '../../requests/handler.ts';
import { silentLogger } from '../../logger.ts';
import { createMetrics } from '../../metrics.ts';
import type { ControllerServices } from '../../raft/controller-services.ts';
import type { ReplicaService } from '../../replicas/replica-service.ts';
import type { BrokerServices } from '../../requests/services.ts';
import { newTopic, registrationOf } from '../../testing/requests.ts';
import { ProducerIdManager } from '../producer-id-manager.ts';

export type DeleteRecords = ReplicaService['deleteRecords'];

const CONNECTION = {
  correlationId: 1,
  clientId: 'test',
  listenerName: 'PLAINTEXT',
  clientHost: '127.0.0.1',
  isConnected: () => true,
  onDisconnect: () => {},
  onSent: () => {},
  closeConnection: () => {},
};

export class MemoryBroker {
  readonly metadata = new MemoryQuorum(1);
  readonly clock = new ManualClock();
  readonly services: BrokerServices;
  deleteRecords: DeleteRecords = (_topic, _partition, offset, _timeoutMs, done) => done(0, offset);

  constructor(overrides: Readonly<Record<string, string>> = {}) {
    const { config } = loadConfig({ overrides: new Map(Object.entries(overrides)) });
    const random = new SeededRandom(7);
    const schema = controllerSchema(config);
    const replicas: Pick<ReplicaService, 'deleteRecords'> = {
      deleteRecords: (...request) => this.deleteRecords(...request),
    };
    const foundation = {
      config,
      clock: this.clock,
      timers: this.clock,
      random,
      log: silentLogger,
      metrics: createMetrics(),
      metadata: this.metadata,
      topicCreation: {
        defaults: {
          numPartitions: config.values['num.partitions'],
          replicationFactor: config.values['default.replication.factor'],
        },
        schema,
        random,
      },
    };
    // The controller handlers in these tests only make decisions, so they need no other services.
    const controller = new LocalController(foundation as unknown as ControllerServices);
    const controllerChannel: ControllerRequests = {
      send: (api, version, body, _options, done) => controller.send(api, version, body, done),
    };
    const services: Partial<BrokerServices> = {
      ...foundation,
      controllerChannel,
      producerIds: new ProducerIdManager(this.metadata, controllerChannel),
      autoTopicCreationManager: new AutoTopicCreationManager({ ...foundation, controllerChannel }),
      // The handlers in these tests only truncate logs.
      replicas: replicas as ReplicaService,
    };
    // Metadata handlers use only these services.
    this.services = services as BrokerServices;
    this.metadata.decide((image) => ({ records: bootstrapRecords(image), response: null }));
    this.startBroker(1);
  }

  startBroker(id: number, options: { readonly rack?: string; readonly listeners?: readonly string[] } = {}): void {
    const { random } = this.services;
    const { schema } = this.services.topicCreation;
    const listeners = options.listeners ?? ['PLAINTEXT', 'DOCKER'];
    const request = {
      ...registrationOf(id, randomUuid(random)),
      endpoints: listeners.map((name, index) => ({
        name,
        host: `${name.toLowerCase()}-${id}`,
        port: 9000 + 100 * index + id,
        securityProtocol: 0,
      })),
      rack: options.rack ?? null,
      logDirs: [randomUuid(random)],
    };
    this.metadata.decide((image) => registerBroker(image, request, { schema, hasActiveSession: false }));
    this.metadata.decide((image) => unfenceBroker(image, id, this.#epochOf(id), schema));
  }

  fenceBroker(id: number): void {
    const { schema } = this.services.topicCreation;
    this.metadata.decide((image) => fenceBroker(image, id, this.#epochOf(id), schema));
  }

  /** Returns the id of the topic. */
  createTopic(...topic: Parameters<typeof newTopic>): string {
    const request = { topics: [newTopic(...topic)], validateOnly: false };
    this.metadata.decide((image) => createTopics(image, request, this.services.topicCreation));
    return this.metadata.image.topics.get(topic[0])?.id ?? '';
  }

  deleteTopic(name: string): void {
    this.metadata.decide((image) => deleteTopics(image, [{ name, topicId: ZERO_UUID }]));
  }

  /** Returns a client that calls one handler in one version. `responses` receives each response. */
  client<Request, Response, RequestIn, ResponseIn>(
    api: Api<Request, Response, RequestIn, ResponseIn>,
    definition: HandlerDefinition,
  ) {
    const handle = definition.create(this.services);
    const send = (version: number, body: RequestIn, listenerName = 'PLAINTEXT') =>
      callHandler(api, handle, version, body, { listenerName });
    return {
      send,
      /** Sends a request and returns the response, which must be immediate. */
      call(version: number, body: RequestIn, listenerName?: string): Response {
        const [response, ...more] = send(version, body, listenerName);
        if (response === undefined || more.length > 0)
          throw new Error(`expected one response, but there were none, or ${more.length} more`);
        return response;
      },
    };
  }

  #epochOf(id: number): number {
    return this.metadata.image.brokers.get(id)?.epoch ?? -1;
  }
}

/** Passes a request and its responses through their codecs. Later responses are added to the returned list. */
export function callHandler<Request, Response, RequestIn, ResponseIn>(
  api: Api<Request, Response, RequestIn, ResponseIn>,
  handle: ReturnType<HandlerDefinition['create']>,
  version: number,
  body: RequestIn,
  context: Partial<RequestContext>,
): Response[] {
  const writer = new ByteWriter();
  api.writeRequest(writer, version, body);
  const request = api.readRequest(new ByteReader(writer.toBytes()), version);
  const responses: Response[] = [];
  handle(request, { ...CONNECTION, apiKey: api.key, apiVersion: version, ...context }, (response) => {
    const written = new ByteWriter();
    // The handler belongs to this API, so its responses have the right type.
    api.writeResponse(written, version, response as ResponseIn);
    responses.push(api.readResponse(new ByteReader(written.toBytes()), version));
  });
  return responses;
}
