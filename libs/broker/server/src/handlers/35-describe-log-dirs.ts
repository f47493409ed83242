/**
 * DescribeLogDirs 1-5: this broker's replicas and their sizes; all replicas if the topics are null. There is one log
 * directory. The total and usable size of its disk are -1 if they are unknown.
 */
import { resolve } from 'node:path';
import { apis, ErrorCode, type RequestOf } from '@seatlog/kafka-protocol';
import { type FileSystem, FileSystemError } from '@seatlog/runtime';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import { defineHandler } from '../requests/handler.ts';

type RequestedTopics = RequestOf<typeof apis.describeLogDirs>['topics'];

export const describeLogDirs = defineHandler(
  apis.describeLogDirs,
  ({ config, replicas, fileSystem }) =>
    (request, _context, respond) => {
      const requested = [...replicas.partitions()].filter(topicFilter(request.topics));
      const topics = Map.groupBy(requested, ({ topic }) => topic);
      const logDir = config.values['log.dirs'] ?? config.values['log.dir'];
      const result = {
        errorCode: ErrorCode.NONE,
        logDir: resolve(logDir),
        ...spaceOf(fileSystem, logDir),
        topics: [...topics].map(([name, partitions]) => ({
          name,
          partitions: partitions.map(describePartition),
        })),
      };
      respond({ throttleTimeMs: 0, results: [result] });
    },
);

/** The sizes of the replicas are in memory, so they can be reported although the disk fails. */
function spaceOf(fileSystem: FileSystem, logDir: string): ReturnType<FileSystem['diskSpace']> {
  try {
    return fileSystem.diskSpace(logDir);
  } catch (error) {
    if (error instanceof FileSystemError) return null;
    throw error;
  }
}

function topicFilter(topics: RequestedTopics): (partition: ReadablePartition) => boolean {
  if (topics === null) return () => true;
  const requested = new Map<string, Set<number>>();
  for (const [topic, entries] of Map.groupBy(topics, (entry) => entry.topic))
    requested.set(topic, new Set(entries.flatMap(({ partitions }) => partitions)));
  return ({ topic, index }) => requested.get(topic)?.has(index) === true;
}

function describePartition({ index, log, highWatermark, logEndOffset }: ReadablePartition) {
  return {
    partitionIndex: index,
    partitionSize: log.sizeBytes,
    offsetLag: Math.max(0, highWatermark - logEndOffset),
    isFutureKey: false,
  };
}
