/** A key (a group id or a transactional id) belongs to one partition of an internal topic, whose leader coordinates it. */
import { partitionForGroup } from '@seatlog/group-coordinator';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { MetadataImage, PartitionImage } from '@seatlog/metadata-quorum';
import { leaderEndpoints } from '../metadata/leader-endpoints.ts';

export interface FindCoordinatorResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  /** -1 on error; `host` is then empty and `port` is -1. */
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** Returns undefined if the topic does not exist. Both types of keys have the same hash function. */
export function partitionOfKey(image: MetadataImage, topic: string, key: string): PartitionImage | undefined {
  const partitions = image.topics.get(topic)?.partitions;
  return partitions?.[partitionForGroup(key, partitions.length)];
}

export function coordinatorOf(
  image: MetadataImage,
  topic: string,
  key: string,
  listenerName: string,
): FindCoordinatorResult {
  const partition = partitionOfKey(image, topic, key);
  if (partition === undefined) return noCoordinator(`The topic ${topic} does not exist.`);
  const [endpoint] = leaderEndpoints(image, listenerName, [partition.leader]);
  if (endpoint === undefined) return noCoordinator(`The partition ${topic}-${partition.index} has no leader.`);
  const { nodeId, host, port } = endpoint;
  return { errorCode: ErrorCode.NONE, errorMessage: null, nodeId, host, port };
}

export function noCoordinator(
  errorMessage: string,
  errorCode: number = ErrorCode.COORDINATOR_NOT_AVAILABLE,
): FindCoordinatorResult {
  return { errorCode, errorMessage, nodeId: -1, host: '', port: -1 };
}
