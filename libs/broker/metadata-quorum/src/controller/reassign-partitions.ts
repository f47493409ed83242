/**
 * Moves partitions to other replicas (KIP-455).
 *
 * A reassignment begins with its record: the adding replicas start to fetch, and the removing ones stay until all
 * adding ones are in the ISR. The ISR change that completes it also ends it. A second reassignment of the same
 * partition starts from the original replicas and drops adding replicas that it does not need. Cancelling restores the
 * original replicas.
 */
import { type apis, ErrorCode, type RequestData, type ResponseData } from '@seatlog/kafka-protocol';
import type { MetadataImage, PartitionImage, TopicImage } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import type { ReplicaAssignment } from './replica-assignment.ts';
import { isReassignmentInProgress, startReassignment, originalReplicas, targetReplicas } from './replica-assignment.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult } from './controller-result.ts';
import { ApiError, findDuplicates, runForItem } from './controller-result.ts';
import { leadershipRules } from './leadership-rules.ts';
import { validateManualAssignment } from './manual-assignment.ts';
import { buildPartitionChange } from './partition-change-builder.ts';

/** Limits the records of a request, which must fit in one batch of the metadata log. */
const MAX_REASSIGNMENTS_PER_REQUEST = 10_000;

/** A partition whose `replicas` are null has its reassignment cancelled. */
export type ReassignPartitionsRequest = RequestData<typeof apis.alterPartitionReassignments>;

export type ReassignTopicResult = ResponseData<typeof apis.alterPartitionReassignments>['responses'][number];

export function reassignPartitions(
  image: MetadataImage,
  request: ReassignPartitionsRequest,
  schema: ConfigSchema,
): ControllerResult<readonly ReassignTopicResult[]> {
  const keys = request.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex }) => `${name}-${partitionIndex}`),
  );
  const duplicates = findDuplicates(keys);
  const records: MetadataRecord[] = [];
  const response = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => ({
      partitionIndex,
      ...runForItem(() => {
        if (duplicates.has(`${name}-${partitionIndex}`)) {
          throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request contains this partition more than once.');
        }
        if (records.length >= MAX_REASSIGNMENTS_PER_REQUEST) {
          const limit = `A request can reassign at most ${MAX_REASSIGNMENTS_PER_REQUEST} partitions.`;
          throw new ApiError(ErrorCode.POLICY_VIOLATION, limit);
        }
        const { topic, partition } = findPartition(image, name, partitionIndex);
        const assignment =
          replicas === null
            ? cancelReassignment(partition)
            : targetAssignment(image, partition, replicas, request.allowReplicationFactorChange);
        const record = changeReassignment(image, topic, partition, assignment, schema);
        if (record !== null) records.push(record);
      }),
    })),
  }));
  return { records, response };
}

function findPartition(
  image: MetadataImage,
  name: string,
  index: number,
): { readonly topic: TopicImage; readonly partition: PartitionImage } {
  const topic = image.topics.get(name);
  const partition = topic?.partitions[index];
  if (topic === undefined || partition === undefined) {
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Partition ${name}-${index} does not exist.`);
  }
  return { topic, partition };
}

function cancelReassignment(partition: PartitionImage): ReplicaAssignment {
  if (!isReassignmentInProgress(partition)) {
    throw new ApiError(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 'The partition has no reassignment in progress.');
  }
  return { replicas: originalReplicas(partition), addingReplicas: [], removingReplicas: [] };
}

function targetAssignment(
  image: MetadataImage,
  partition: PartitionImage,
  replicas: readonly number[],
  allowReplicationFactorChange: boolean,
): ReplicaAssignment {
  validateManualAssignment(image, replicas, undefined);
  const factor = targetReplicas(partition).length;
  if (!allowReplicationFactorChange && replicas.length !== factor) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The target has ${replicas.length} replicas but the partition has ${factor}, and the request does not allow a replication factor change.`,
    );
  }
  return startReassignment(partition, replicas);
}

function changeReassignment(
  image: MetadataImage,
  topic: TopicImage,
  partition: PartitionImage,
  assignment: ReplicaAssignment,
  schema: ConfigSchema,
): MetadataRecord | null {
  const rules = leadershipRules(image, schema, topic.name);
  const isTarget = (id: number): boolean => assignment.replicas.includes(id);
  const isr = partition.isr.filter(isTarget);
  // Replicas that can be elected cleanly, or else the last known leader, which may be the only one with all records.
  const eligible = [...partition.isr, ...partition.elr];
  const electableReplicas = eligible.length > 0 ? eligible : partition.lastKnownElr;
  const losesElectableReplicas = electableReplicas.length > 0 && !electableReplicas.some(isTarget);
  if (losesElectableReplicas && !rules.isUncleanElectionEnabled) {
    throw new ApiError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      'None of the target replicas is in sync: the reassignment would need an unclean election, which is disabled for this topic.',
    );
  }
  const uncleanLeaders = losesElectableReplicas ? assignment.replicas : [];
  return buildPartitionChange(topic.id, partition, { isr, assignment, uncleanLeaders }, rules);
}

export type OngoingTopicReassignment = ResponseData<typeof apis.listPartitionReassignments>['topics'][number];

export function ongoingReassignments(
  image: MetadataImage,
  topics: readonly { readonly name: string; readonly partitionIndexes: readonly number[] }[] | null,
): readonly OngoingTopicReassignment[] {
  const requested =
    topics ??
    [...image.topics.values()].map(({ name, partitions }) => ({
      name,
      partitionIndexes: partitions.map(({ index }) => index),
    }));
  return requested
    .map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes
        .map((index) => image.topics.get(name)?.partitions[index])
        .filter((partition) => partition !== undefined)
        .filter(isReassignmentInProgress)
        .map(({ index, replicas, addingReplicas, removingReplicas }) => ({
          partitionIndex: index,
          replicas,
          addingReplicas,
          removingReplicas,
        })),
    }))
    .filter(({ partitions }) => partitions.length > 0);
}
