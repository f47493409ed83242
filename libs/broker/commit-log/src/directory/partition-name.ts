import { LogError } from '../log-error.ts';

/** Kafka's limit, because the topic name is part of a directory name. */
const TOPIC_NAME = /^[a-zA-Z0-9._-]{1,249}$/;
const PARTITION_DIRECTORY = /^([a-zA-Z0-9._-]{1,249})-(0|[1-9]\d{0,9})$/;
const SUFFIXED_DIRECTORY = /^.+\.[0-9a-f]{32}-(delete|stray|future)$/;
const MAX_PARTITION = 2 ** 31 - 1;
/** Limit of common file systems. */
const MAX_FILE_NAME_LENGTH = 255;

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

export function partitionName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

export function parsePartitionName(name: string): PartitionName | null {
  const match = PARTITION_DIRECTORY.exec(name);
  const topic = match?.[1];
  if (topic === undefined || topic === '.' || topic === '..' || SUFFIXED_DIRECTORY.test(name)) return null;
  const partition = Number(match?.[2]);
  return partition <= MAX_PARTITION ? { topic, partition } : null;
}

/**
 * Returns the name of the partition's directory. Throws PARTITION_NAME_INVALID, so that no unchecked name reaches the
 * file system.
 */
export function validPartitionName(topic: string, partition: number): string {
  const isTopicValid = TOPIC_NAME.test(topic) && topic !== '.' && topic !== '..';
  const isPartitionValid = Number.isInteger(partition) && partition >= 0 && partition <= MAX_PARTITION;
  if (isTopicValid && isPartitionValid) return partitionName(topic, partition);
  throw new LogError(
    'PARTITION_NAME_INVALID',
    `not a valid partition name: topic ${JSON.stringify(topic)}, partition ${partition}`,
  );
}

export type DirectorySuffix = 'delete' | 'stray';

export function suffixedDirectoryName(name: string, uniqueId: Uint8Array, reason: DirectorySuffix): string {
  const suffix = `.${hex(uniqueId)}-${reason}`;
  return name.slice(0, MAX_FILE_NAME_LENGTH - suffix.length) + suffix;
}

/**
 * Returns why a directory was renamed: `delete` (it will be removed), `stray` (it is not in the metadata) or `future`.
 * Null for other directories.
 */
export function directorySuffixOf(directoryName: string): 'delete' | 'stray' | 'future' | null {
  const reason = SUFFIXED_DIRECTORY.exec(directoryName)?.[1];
  return reason === 'delete' || reason === 'stray' || reason === 'future' ? reason : null;
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
