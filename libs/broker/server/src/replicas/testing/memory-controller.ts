/**
 * The active controller of an in-memory cluster: real decisions on a `MemoryQuorum`, committed immediately. The real
 * handlers of the controller listener process the brokers' requests.
 */
import type { Api } from '@seatlog/kafka-protocol';
import {
  beginControlledShutdown,
  bootstrapRecords,
  type WriteOutcome,
  type MetadataImage,
  createTopics,
  type ControllerResult,
  fenceBroker,
  incrementalAlterConfigs,
  randomUuid,
  registerBroker,
  ResourceType,
  unfenceBroker,
} from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import { controllerSchema } from '../../config/controller-schema.ts';
import { loadConfig } from '../../config/load.ts';
import { alterPartition } from '../../controller/handlers/56-alter-partition.ts';
import { assignReplicasToDirs } from '../../controller/handlers/73-assign-replicas-to-dirs.ts';
import { MemoryQuorum } from '../../controller/testing/memory-quorum.ts';
import type { RequestContext } from '../../requests/handler.ts';
import type { ImageListener } from '../../metadata/metadata-service.ts';
import type { PeerOutcome } from '../../network/peer-channel.ts';
import type { ControllerServices } from '../../raft/controller-services.ts';
import type { ControllerRequests } from '../../controller/controller-requests.ts';

const HANDLERS = [alterPartition, assignReplicasToDirs];

export interface BrokerAddress {
  readonly id: number;
  readonly port: number;
  readonly rack: string | null;
}

export class MemoryController {
  readonly schema = controllerSchema(loadConfig({}).config);
  readonly #random = new SeededRandom(7);
  readonly #quorum = new MemoryQuorum();
  /** If true, requests of brokers wait for `release`. */
  holds = false;
  #held: (() => void)[] = [];

  constructor() {
    this.change((image) => ({ records: bootstrapRecords(image), response: null }));
  }

  get image(): MetadataImage {
    return this.#quorum.image;
  }

  subscribe(listener: ImageListener): () => void {
    return this.#quorum.subscribe(listener);
  }

  change<Response>(
    decide: (image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void = () => {},
  ): void {
    this.#quorum.change(decide, done);
  }

  /** Returns the broker epoch. */
  register({ id, port, rack }: BrokerAddress, previousBrokerEpoch: number): number {
    const request = {
      brokerId: id,
      incarnationId: randomUuid(this.#random),
      endpoints: [{ name: 'PLAINTEXT', host: `broker-${id}`, port, securityProtocol: 0 }],
      features: [],
      rack,
      logDirs: [randomUuid(this.#random)],
      previousBrokerEpoch,
    };
    this.change((image) => registerBroker(image, request, { schema: this.schema, hasActiveSession: false }));
    return this.epochOf(id);
  }

  unfence(id: number): void {
    this.change((image) => unfenceBroker(image, id, this.epochOf(id), this.schema));
  }

  fence(id: number): void {
    this.change((image) => fenceBroker(image, id, this.epochOf(id), this.schema));
  }

  beginShutdown(id: number): void {
    this.change((image) => beginControlledShutdown(image, id, this.epochOf(id), this.schema));
  }

  createTopic(
    name: string,
    assignments: readonly (readonly number[])[],
    configs: Readonly<Record<string, string>> = {},
  ): void {
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    };
    const context = {
      defaults: { numPartitions: 1, replicationFactor: 1 },
      schema: this.schema,
      random: this.#random,
    };
    this.change((image) => createTopics(image, { topics: [topic], validateOnly: false }, context));
  }

  setTopicConfig(resourceName: string, name: string, value: string): void {
    const configs = [{ name, configOperation: 0, value }];
    const resources = [{ resourceType: ResourceType.TOPIC, resourceName, configs }];
    this.change((image) => incrementalAlterConfigs(image, { resources, validateOnly: false }, this.schema));
  }

  /** Returns a broker's channel to this controller. `later` runs the response in its own turn. */
  requestsOf(later: (action: () => void) => void): ControllerRequests {
    return {
      send: <Response, RequestIn>(
        api: Api<unknown, Response, RequestIn, never>,
        version: number,
        body: RequestIn,
        _options: { readonly timeoutMs: number },
        done: (outcome: PeerOutcome<Response>) => void,
      ): void => {
        const handler = HANDLERS.find((definition) => definition.api.key === api.key);
        if (handler === undefined) throw new Error(`the controller does not serve ${api.name}`);
        // The handlers use only these services of a controller.
        const services = { metadata: this.#quorum, topicCreation: { schema: this.schema } } as unknown;
        const handle = handler.create(services as ControllerServices);
        const context = { apiVersion: version } as RequestContext;
        const serve = (): void =>
          handle(body, context, (response) =>
            // The cast is safe: the handler belongs to this api.
            done({ type: 'response', response: response as Response }),
          );
        later(() => (this.holds ? this.#held.push(serve) : serve()));
      },
    };
  }

  get heldCount(): number {
    return this.#held.length;
  }

  /** Processes the waiting requests. */
  release(): void {
    this.holds = false;
    for (const serve of this.#held.splice(0)) serve();
  }

  epochOf(id: number): number {
    return this.image.brokers.get(id)?.epoch ?? -1;
  }
}
