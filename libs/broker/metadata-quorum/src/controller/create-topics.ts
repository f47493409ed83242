/**
 * Creates topics with Kafka's validation, defaults and replica placement.
 *
 * Topics of one request are processed in order, and an invalid topic does not affect the others. Each topic becomes a
 * TopicRecord, followed by its config and partition records.
 */
import { type apis, ErrorCode, type RequestData, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { Random } from '@seatlog/runtime';
import type { MetadataImage, ConfigMap } from '../image/metadata-image.ts';
import { ResourceType } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import { type BrokerCapacities, CapacityCheck } from './broker-capacity.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult, ItemError } from './controller-result.ts';
import { catchApiError, ApiError, findDuplicates } from './controller-result.ts';
import { validateManualAssignment } from './manual-assignment.ts';
import { newPartitionRecord } from './partition-creation.ts';
import { placeReplicas } from './replica-placement.ts';
import { randomUuid } from './random-uuid.ts';
import { CollisionIndex, METADATA_TOPIC, validateTopicName } from './topic-name.ts';

/** Limits the records of a request, which must fit in one batch of the metadata log. */
export const MAX_PARTITIONS_PER_REQUEST = 10_000;
const MAX_REPLICAS_PER_REQUEST = 100_000;

export type CreateTopicsRequest = RequestData<typeof apis.createTopics>;
/** With -1, `numPartitions` and `replicationFactor` use their defaults. */
export type CreatableTopic = CreateTopicsRequest['topics'][number];

export interface TopicDefaults {
  readonly numPartitions: number;
  readonly replicationFactor: number;
}

export interface CreateTopicsContext {
  readonly defaults: TopicDefaults;
  readonly schema: ConfigSchema;
  readonly random: Random;
  /** Whether the controller's disk ignores the case of names. The brokers' disks are assumed to be alike. */
  readonly diskIgnoresCase?: boolean;
}

/** Result for one topic. On an error, counts are -1 and `configs` is empty. */
export interface CreatableTopicResult extends ItemError {
  readonly name: string;
  readonly topicId: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: ConfigMap;
}

interface RequestTotals {
  partitions: number;
  replicas: number;
  readonly names: CollisionIndex;
  readonly capacity: CapacityCheck;
}

export function createTopics(
  image: MetadataImage,
  request: CreateTopicsRequest,
  context: CreateTopicsContext,
  capacities?: BrokerCapacities,
): ControllerResult<readonly CreatableTopicResult[]> {
  const duplicates = findDuplicates(request.topics.map((topic) => topic.name));
  const response = new Map<string, CreatableTopicResult>();
  const records: MetadataRecord[] = [];
  const totals: RequestTotals = {
    partitions: 0,
    replicas: 0,
    names: new CollisionIndex(image),
    capacity: new CapacityCheck(image, capacities),
  };
  for (const topic of request.topics) {
    if (response.has(topic.name)) continue;
    const result = catchApiError(
      () => {
        if (duplicates.has(topic.name)) {
          throw new ApiError(ErrorCode.INVALID_REQUEST, `The request contains topic ${topic.name} more than once.`);
        }
        const created = createTopic(image, topic, context, totals);
        records.push(...created.records);
        totals.names.add(topic.name);
        return created.response;
      },
      (error) => errorResult(topic.name, error),
    );
    response.set(topic.name, result);
  }
  return { records: request.validateOnly ? [] : records, response: [...response.values()] };
}

function createTopic(
  image: MetadataImage,
  topic: CreatableTopic,
  context: CreateTopicsContext,
  totals: RequestTotals,
): ControllerResult<CreatableTopicResult> {
  checkName(image, topic.name, totals.names);
  if (context.diskIgnoresCase === true) checkCase(topic.name, totals.names);
  const configs = topicConfigs(topic, context.schema);
  const placement =
    topic.assignments.length === 0 ? automaticPlacement(image, topic, context) : manualPlacement(image, topic);
  addToTotals(totals, topic.name, placement);
  const topicId = randomUuid(context.random);
  return {
    records: [
      { type: 'TopicRecord', name: topic.name, topicId },
      ...[...configs].map(
        ([name, value]): MetadataRecord => ({
          type: 'ConfigRecord',
          resourceType: ResourceType.TOPIC,
          resourceName: topic.name,
          name,
          value,
        }),
      ),
      ...placement.map((replicas, index) => newPartitionRecord(image, topicId, index, replicas)),
    ],
    response: {
      name: topic.name,
      topicId,
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      numPartitions: placement.length,
      replicationFactor: placement[0]?.length ?? -1,
      configs,
    },
  };
}

function checkName(image: MetadataImage, name: string, names: CollisionIndex): void {
  const problem = validateTopicName(name);
  if (problem !== null) throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (name === METADATA_TOPIC) {
    throw new ApiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, `${METADATA_TOPIC} is reserved for the metadata log.`);
  }
  if (image.topics.has(name)) throw new ApiError(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic ${name} already exists.`);
  const colliding = names.findCollision(name);
  if (colliding !== undefined) {
    throw new ApiError(
      ErrorCode.INVALID_TOPIC_EXCEPTION,
      `Topic ${name} collides with topic ${colliding}: names that differ only in "." and "_" share their metric names.`,
    );
  }
}

function checkCase(name: string, names: CollisionIndex): void {
  const colliding = names.findOtherCase(name);
  if (colliding === undefined) return;
  throw new ApiError(
    ErrorCode.INVALID_TOPIC_EXCEPTION,
    `Topic ${name} collides with topic ${colliding}: on this disk, names that differ only in case share their directories.`,
  );
}

function topicConfigs(topic: CreatableTopic, schema: ConfigSchema): ConfigMap {
  const configs = new Map<string, string>();
  for (const { name, value } of topic.configs) {
    if (value === null) throw new ApiError(ErrorCode.INVALID_CONFIG, `Config ${name} must have a value.`);
    configs.set(name, value);
  }
  const problem = schema.validate(ResourceType.TOPIC, topic.name, configs);
  if (problem !== null) throw new ApiError(ErrorCode.INVALID_CONFIG, problem);
  return configs;
}

function automaticPlacement(
  image: MetadataImage,
  topic: CreatableTopic,
  { defaults, random }: CreateTopicsContext,
): readonly (readonly number[])[] {
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `Replication factor ${topic.replicationFactor} is invalid: it must be at least 1, or -1 for the default.`,
    );
  }
  if (topic.numPartitions < -1 || topic.numPartitions === 0) {
    throw new ApiError(
      ErrorCode.INVALID_PARTITIONS,
      `Partition count ${topic.numPartitions} is invalid: it must be at least 1, or -1 for the default.`,
    );
  }
  const partitions = topic.numPartitions === -1 ? defaults.numPartitions : topic.numPartitions;
  const replicationFactor = topic.replicationFactor === -1 ? defaults.replicationFactor : topic.replicationFactor;
  if (partitions > MAX_PARTITIONS_PER_REQUEST) throw requestTooLarge();
  return placeReplicas(image, { partitions, replicationFactor }, random);
}

function manualPlacement(image: MetadataImage, topic: CreatableTopic): readonly (readonly number[])[] {
  if (topic.replicationFactor !== -1 || topic.numPartitions !== -1) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      'With replica assignments, replication factor and number of partitions must be -1.',
    );
  }
  const placement: (readonly number[])[] = [];
  const ordered = [...topic.assignments].sort((a, b) => a.partitionIndex - b.partitionIndex);
  for (const [index, { partitionIndex, brokerIds }] of ordered.entries()) {
    if (partitionIndex !== index) {
      throw new ApiError(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        'Replica assignments must cover partitions 0, 1, 2 and so on, exactly once each.',
      );
    }
    validateManualAssignment(image, brokerIds, placement[0]?.length);
    placement.push(brokerIds);
  }
  return placement;
}

function addToTotals(totals: RequestTotals, topic: string, placement: readonly (readonly number[])[]): void {
  const partitions = totals.partitions + placement.length;
  const replicas = totals.replicas + placement.length * (placement[0]?.length ?? 0);
  if (partitions > MAX_PARTITIONS_PER_REQUEST || replicas > MAX_REPLICAS_PER_REQUEST) throw requestTooLarge();
  totals.capacity.admit(topic, placement);
  totals.partitions = partitions;
  totals.replicas = replicas;
}

function requestTooLarge(): ApiError {
  return new ApiError(
    ErrorCode.POLICY_VIOLATION,
    `A request can create at most ${MAX_PARTITIONS_PER_REQUEST} partitions and ${MAX_REPLICAS_PER_REQUEST} replicas.`,
  );
}

function errorResult(name: string, error: ApiError): CreatableTopicResult {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode: error.errorCode,
    errorMessage: error.message,
    numPartitions: -1,
    replicationFactor: -1,
    configs: new Map(),
  };
}
