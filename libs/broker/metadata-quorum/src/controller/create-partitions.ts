import { type apis, ErrorCode, type RequestData } from '@seatlog/kafka-protocol';
import type { Random } from '@seatlog/runtime';
import type { MetadataImage, TopicImage } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import { type BrokerCapacities, CapacityCheck } from './broker-capacity.ts';
import { MAX_PARTITIONS_PER_REQUEST } from './create-topics.ts';
import type { ControllerResult, ItemError } from './controller-result.ts';
import { ApiError, findDuplicates, runForItem } from './controller-result.ts';
import { validateManualAssignment } from './manual-assignment.ts';
import { newPartitionRecord } from './partition-creation.ts';
import { placeReplicas } from './replica-placement.ts';

export type CreatePartitionsRequest = RequestData<typeof apis.createPartitions>;
/** `count` is the total after the change. If `assignments` is null, the controller places the new partitions. */
export type CreatePartitionsTopic = CreatePartitionsRequest['topics'][number];

export interface CreatePartitionsTopicResult extends ItemError {
  readonly name: string;
}

export function createPartitions(
  image: MetadataImage,
  request: CreatePartitionsRequest,
  random: Random,
  capacities?: BrokerCapacities,
): ControllerResult<readonly CreatePartitionsTopicResult[]> {
  const duplicates = findDuplicates(request.topics.map((topic) => topic.name));
  const topics = new Map(request.topics.map((topic) => [topic.name, topic]));
  const capacity = new CapacityCheck(image, capacities);
  const records: MetadataRecord[] = [];
  const response = Array.from(topics, ([name, topic]) => ({
    name,
    ...runForItem(() => {
      if (duplicates.has(name)) {
        throw new ApiError(ErrorCode.INVALID_REQUEST, `The request contains topic ${name} more than once.`);
      }
      records.push(...addPartitions(image, topic, MAX_PARTITIONS_PER_REQUEST - records.length, random, capacity));
    }),
  }));
  return { records: request.validateOnly ? [] : records, response };
}

function addPartitions(
  image: MetadataImage,
  request: CreatePartitionsTopic,
  limit: number,
  random: Random,
  capacity: CapacityCheck,
): readonly MetadataRecord[] {
  const topic = image.topics.get(request.name);
  if (topic === undefined) {
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${request.name} does not exist.`);
  }
  const currentCount = topic.partitions.length;
  const added = request.count - currentCount;
  if (added <= 0) {
    throw new ApiError(
      ErrorCode.INVALID_PARTITIONS,
      `Topic ${request.name} already has ${currentCount} partitions; the new count must be higher than that, not ${request.count}.`,
    );
  }
  if (added > limit) {
    throw new ApiError(
      ErrorCode.POLICY_VIOLATION,
      `A request can create at most ${MAX_PARTITIONS_PER_REQUEST} partitions.`,
    );
  }
  const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
  const placement =
    request.assignments === null
      ? placeReplicas(image, { partitions: added, replicationFactor, firstPartition: currentCount }, random)
      : manualPlacement(image, topic, added, request.assignments);
  capacity.admit(topic.name, placement);
  return placement.map((replicas, index) => newPartitionRecord(image, topic.id, currentCount + index, replicas));
}

function manualPlacement(
  image: MetadataImage,
  topic: TopicImage,
  added: number,
  assignments: readonly { readonly brokerIds: readonly number[] }[],
): readonly (readonly number[])[] {
  if (assignments.length !== added) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `The request adds ${added} partitions but has ${assignments.length} replica assignments.`,
    );
  }
  for (const { brokerIds } of assignments) {
    validateManualAssignment(image, brokerIds, topic.partitions[0]?.replicas.length);
  }
  return assignments.map(({ brokerIds }) => brokerIds);
}
