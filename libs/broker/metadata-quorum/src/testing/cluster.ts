/** Test cluster: an image that controller operations change, and that is validated after each of them. */
import { alterPartitions } from '../controller/alter-partition.ts';
import { fenceBroker, registerBroker, unfenceBroker } from '../controller/broker-lifecycle.ts';
import type { ConfigSchema } from '../controller/config-schema.ts';
import type { CreateTopicsContext, CreatableTopic } from '../controller/create-topics.ts';
import { createTopics } from '../controller/create-topics.ts';
import type { ControllerResult } from '../controller/controller-result.ts';
import { bootstrapRecords } from '../controller/features.ts';
import { randomUuid } from '../controller/random-uuid.ts';
import { recoverPartitions } from '../controller/unclean-recovery.ts';
import type { MetadataImage, PartitionImage } from '../image/metadata-image.ts';
import { emptyImage, isActive, ResourceType } from '../image/metadata-image.ts';
import { applyRecords } from '../image/image-draft.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import type { Random } from '@seatlog/runtime';
import { SeededRandom } from '@seatlog/runtime/testing';

/** Supports three topic configs, and any broker config except `broken`. */
export const testSchema: ConfigSchema = {
  validate(resourceType, _resourceName, configs) {
    for (const [name, value] of configs) {
      if (resourceType === ResourceType.BROKER) {
        if (name === 'broken') return 'broken is read-only';
        continue;
      }
      if (!['cleanup.policy', 'min.insync.replicas', 'unclean.leader.election.enable'].includes(name)) {
        return `unknown config ${name}`;
      }
      if (name === 'min.insync.replicas' && !/^[1-9]\d*$/.test(value)) return `${value} is not a positive number`;
      if (name === 'cleanup.policy' && !value.split(',').every((word) => ['delete', 'compact'].includes(word))) {
        return `${value} is not a cleanup policy`;
      }
    }
    return null;
  },
  isList: (_resourceType, name) => name === 'cleanup.policy',
  defaultValue(_resourceType, name) {
    if (name === 'cleanup.policy') return 'delete';
    if (name === 'min.insync.replicas') return '1';
    return name === 'unclean.leader.election.enable' ? 'false' : null;
  },
};

export class TestCluster {
  image: MetadataImage = emptyImage;
  readonly random: Random;

  constructor(seed = 1) {
    this.random = new SeededRandom(seed);
    this.append(bootstrapRecords(this.image));
  }

  get context(): CreateTopicsContext {
    return { defaults: { numPartitions: 1, replicationFactor: 1 }, schema: testSchema, random: this.random };
  }

  static withBrokers(...ids: readonly number[]): TestCluster {
    const cluster = new TestCluster();
    for (const id of ids) cluster.start(id);
    return cluster;
  }

  epochOf(id: number): number {
    return this.image.brokers.get(id)?.epoch ?? -1;
  }

  fence(...ids: readonly number[]): void {
    for (const id of ids) this.decide(fenceBroker(this.image, id, this.epochOf(id), testSchema));
  }

  unfence(id: number): void {
    this.decide(unfenceBroker(this.image, id, this.epochOf(id), testSchema));
  }

  /** Runs the unclean recovery. The active brokers report equal logs. */
  recover(): void {
    const log = { logEndOffset: 1, epochs: [{ epoch: 0, startOffset: 0 }], isSynced: false };
    const logOf = (id: number) => (isActive(this.image.brokers.get(id)) ? log : undefined);
    this.decide(recoverPartitions(this.image, { logOf, stateOf: () => 'silent' }, testSchema));
  }

  /** The leader of a partition proposes an ISR. Returns the error code. */
  proposeIsr(name: string, members: readonly number[], partitionIndex = 0): number {
    const { leader, leaderEpoch, partitionEpoch } = this.partition(name, partitionIndex);
    const isr = members.map((brokerId) => ({ brokerId, brokerEpoch: this.epochOf(brokerId) }));
    const topicId = this.image.topics.get(name)?.id ?? '';
    const partitions = [{ topicId, partitionIndex, leaderEpoch, partitionEpoch, isr, leaderRecoveryState: 0 }];
    const request = { brokerId: leader, brokerEpoch: this.epochOf(leader), partitions };
    return this.decide(alterPartitions(this.image, request, testSchema)).partitions[0]?.errorCode ?? -1;
  }

  append(records: readonly MetadataRecord[]): void {
    this.image = applyRecords(this.image, records, this.image.lastOffset + records.length, 1);
  }

  decide<Response>(decision: ControllerResult<Response>): Response {
    this.append(decision.records);
    return decision.response;
  }

  start(id: number, rack: string | null = null, previousBrokerEpoch = -1): number {
    const epoch = this.register(id, rack, previousBrokerEpoch);
    this.unfence(id);
    return epoch;
  }

  register(id: number, rack: string | null = null, previousBrokerEpoch = -1): number {
    const { brokerEpoch, errorCode } = this.decide(
      registerBroker(
        this.image,
        {
          brokerId: id,
          incarnationId: randomUuid(this.random),
          endpoints: [{ name: 'PLAINTEXT', host: `host-${id}`, port: 9000 + id, securityProtocol: 0 }],
          features: [],
          rack,
          logDirs: [randomUuid(this.random)],
          previousBrokerEpoch,
        },
        { schema: testSchema, hasActiveSession: false },
      ),
    );
    if (errorCode !== 0) throw new Error(`registration of broker ${id} failed with ${errorCode}`);
    return brokerEpoch;
  }

  create(name: string, topic: Partial<CreatableTopic> = {}): string {
    const [created] = this.decide(
      createTopics(this.image, { topics: [topicRequest(name, topic)], validateOnly: false }, this.context),
    );
    if (created?.errorCode !== 0) throw new Error(`creation of topic ${name} failed: ${created?.errorMessage}`);
    return created.topicId;
  }

  partition(name: string, index = 0): PartitionImage {
    const partition = this.image.topics.get(name)?.partitions[index];
    if (partition === undefined) throw new Error(`partition ${name}-${index} does not exist`);
    return partition;
  }
}

export function topicRequest(name: string, topic: Partial<CreatableTopic> = {}): CreatableTopic {
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [], ...topic };
}
