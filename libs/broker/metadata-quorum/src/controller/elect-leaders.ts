/**
 * Leader elections that a client (ElectLeaders) or the controller's own leader balancing requests.
 *
 * A preferred election makes the first replica of the assignment the leader, if it is active and in sync. An unclean
 * election makes the active replica with the most complete log the leader of a leaderless partition. Acknowledged
 * records may be missing then, so the partition is RECOVERING, and the result says what each replica has.
 */
import { type apis, ErrorCode, type RequestData, type ResponseData } from '@seatlog/kafka-protocol';
import type { MetadataImage, PartitionImage, TopicImage } from '../image/metadata-image.ts';
import { isActive, NO_LEADER } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult, ItemError } from './controller-result.ts';
import { ApiError, catchApiError, findDuplicates } from './controller-result.ts';
import { leadershipRules } from './leadership-rules.ts';
import { buildPartitionChange } from './partition-change-builder.ts';
import { type LogReports, noLogReports, UncleanRecovery } from './unclean-recovery.ts';

export const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const;

/** Limits the records of a request, which must fit in one batch of the metadata log. */
const MAX_ELECTIONS_PER_REQUEST = 10_000;

/** `electionType` is one of `ElectionType`. If `topicPartitions` is null, it selects all partitions. */
export type ElectLeadersRequest = RequestData<typeof apis.electLeaders>;

export type ElectLeadersResponse = ResponseData<typeof apis.electLeaders>;

interface ElectionContext {
  readonly image: MetadataImage;
  readonly schema: ConfigSchema;
  readonly unclean: boolean;
  readonly reports: LogReports;
  readonly records: MetadataRecord[];
}

/**
 * Returns one result for each requested partition. If all partitions were requested, those that needed no election are
 * omitted.
 */
export function electLeaders(
  image: MetadataImage,
  { electionType, topicPartitions }: ElectLeadersRequest,
  schema: ConfigSchema,
  reports: LogReports = noLogReports,
): ControllerResult<ElectLeadersResponse> {
  if (electionType !== ElectionType.PREFERRED && electionType !== ElectionType.UNCLEAN) {
    return {
      records: [],
      response: { errorCode: ErrorCode.INVALID_REQUEST, replicaElectionResults: [] },
    };
  }
  const records: MetadataRecord[] = [];
  const context = { image, schema, unclean: electionType === ElectionType.UNCLEAN, reports, records };
  const replicaElectionResults =
    topicPartitions === null ? electAll(context) : electPartitions(context, topicPartitions);
  return { records, response: { errorCode: ErrorCode.NONE, replicaElectionResults } };
}

function electPartitions(
  context: ElectionContext,
  topicPartitions: NonNullable<ElectLeadersRequest['topicPartitions']>,
): ElectLeadersResponse['replicaElectionResults'] {
  const keys = topicPartitions.flatMap(({ topic, partitions }) => partitions.map((id) => `${topic}-${id}`));
  const duplicates = findDuplicates(keys);
  return topicPartitions.map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((id) => ({
      partitionId: id,
      ...resultOf(() => {
        if (duplicates.has(`${topic}-${id}`)) {
          throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request contains this partition more than once.');
        }
        const found = context.image.topics.get(topic);
        const partition = found?.partitions[id];
        if (found === undefined || partition === undefined) {
          throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Partition ${topic}-${id} does not exist.`);
        }
        return electLeader(context, found, partition);
      }),
    })),
  }));
}

function electAll(context: ElectionContext): ElectLeadersResponse['replicaElectionResults'] {
  return [...context.image.topics.values()]
    .map((topic) => ({
      topic: topic.name,
      partitionResult: topic.partitions
        .map((partition) => ({
          partitionId: partition.index,
          ...resultOf(() => electLeader(context, topic, partition)),
        }))
        .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED),
    }))
    .filter(({ partitionResult }) => partitionResult.length > 0);
}

function resultOf(elect: () => string | null): ItemError {
  return catchApiError<ItemError>(
    () => ({ errorCode: ErrorCode.NONE, errorMessage: elect() }),
    ({ errorCode, message }) => ({ errorCode, errorMessage: message }),
  );
}

/** Returns the message for the operator; null for a preferred election. */
function electLeader(
  { image, schema, unclean, reports, records }: ElectionContext,
  topic: TopicImage,
  partition: PartitionImage,
): string | null {
  const isNotNeeded = unclean ? partition.leader !== NO_LEADER : partition.leader === partition.replicas[0];
  if (isNotNeeded) throw new ApiError(ErrorCode.ELECTION_NOT_NEEDED, 'The partition already has this leader.');
  if (records.length >= MAX_ELECTIONS_PER_REQUEST) {
    throw new ApiError(
      ErrorCode.POLICY_VIOLATION,
      `A request can elect at most ${MAX_ELECTIONS_PER_REQUEST} leaders; send another request for the remaining partitions.`,
    );
  }
  const recovery = unclean ? new UncleanRecovery(image, { topic, partition }, reports) : null;
  const targets = recovery === null ? { isPreferredElection: true } : { uncleanLeaders: recovery.forcedLeaders() };
  const record = buildPartitionChange(topic.id, partition, targets, leadershipRules(image, schema, topic.name));
  if (record === null) {
    throw unclean
      ? new ApiError(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'None of the replicas is active.')
      : new ApiError(
          ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
          `The preferred leader, broker ${partition.replicas[0]}, is not active and in sync.`,
        );
  }
  records.push(record);
  return recovery && `Elected broker ${record.leader}; records that it lacks are lost. ${recovery.describe()}`;
}

export interface BalanceSettings {
  /** `leader.imbalance.per.broker.percentage`. Brokers up to this percentage are not rebalanced. */
  readonly imbalancePercentage: number;
  readonly maxElections: number;
}

export interface BalanceResult {
  readonly elected: number;
  readonly hasMore: boolean;
}

export function maybeBalancePartitionLeaders(
  image: MetadataImage,
  { imbalancePercentage, maxElections }: BalanceSettings,
  schema: ConfigSchema,
): ControllerResult<BalanceResult> {
  const preferred = new Map<number, { total: number; imbalanced: number }>();
  for (const { partition } of partitionsOf(image)) {
    const first = partition.replicas[0] ?? NO_LEADER;
    const count = preferred.getOrInsert(first, { total: 0, imbalanced: 0 });
    count.total += 1;
    if (partition.leader !== first) count.imbalanced += 1;
  }
  const records: MetadataRecord[] = [];
  for (const { topic, partition } of partitionsOf(image)) {
    const first = partition.replicas[0] ?? NO_LEADER;
    const count = preferred.get(first);
    if (count === undefined || count.imbalanced * 100 <= count.total * imbalancePercentage) continue;
    if (partition.leader === first || !partition.isr.includes(first)) continue;
    if (!isActive(image.brokers.get(first))) continue;
    if (records.length >= maxElections) return { records, response: { elected: records.length, hasMore: true } };
    const rules = leadershipRules(image, schema, topic.name);
    const record = buildPartitionChange(topic.id, partition, { isPreferredElection: true }, rules);
    if (record !== null) records.push(record);
  }
  return { records, response: { elected: records.length, hasMore: false } };
}

export function preferredReplicaImbalanceCount(image: MetadataImage): number {
  let count = 0;
  for (const { partition } of partitionsOf(image)) {
    if (partition.leader !== partition.replicas[0]) count += 1;
  }
  return count;
}

function* partitionsOf(
  image: MetadataImage,
): Generator<{ readonly topic: TopicImage; readonly partition: PartitionImage }> {
  for (const topic of image.topics.values()) {
    for (const partition of topic.partitions) yield { topic, partition };
  }
}
