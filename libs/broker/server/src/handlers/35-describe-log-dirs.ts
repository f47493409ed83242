/**
 * DescribeLogDirs 1-5: this broker's replicas and their sizes; all replicas if the topics are null. There is one log
 * directory. The total and usable size of its volume are not reported (-1).
 */
import { resolve } from 'node:path';
import { apis, ErrorCode, type RequestOf } from '@seatlog/kafka-protocol';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import { defineHandler } from '../requests/handler.ts';

type RequestedTopics = RequestOf<typeof apis.describeLogDirs>['topics'];

export const describeLogDirs = defineHandler(
  apis.describeLogDirs,
  ({ config, replicas }) =>
    (request, _context, respond) => {
      const topics = new Map<string, ReadablePartition[]>();
      const isRequested = topicFilter(request.topics);
      for (const partition of replicas.partitions()) {
        if (!isRequested(partition)) continue;
        topics.set(partition.topic, [...(topics.get(partition.topic) ?? []), partition]);
      }
      const result = {
        errorCode: ErrorCode.NONE,
        logDir: resolve(config.values['log.dirs'] ?? config.values['log.dir']),
        topics: [...topics].map(([name, partitions]) => ({
          name,
          partitions: partitions.map(describePartition),
        })),
      };
      respond({ throttleTimeMs: 0, results: [result] });
    },
);

function topicFilter(topics: RequestedTopics): (partition: ReadablePartition) => boolean {
  if (topics === null) return () => true;
  const requested = new Set(topics.flatMap(({ topic, partitions }) => partitions.map((id) => `${topic}-${id}`)));
  return ({ topic, index }) => requested.has(`${topic}-${index}`);
}

function describePartition({ index, log, highWatermark, logEndOffset }: ReadablePartition) {
  return {
    partitionIndex: index,
    partitionSize: log.sizeBytes,
    offsetLag: Math.max(0, highWatermark - logEndOffset),
    isFutureKey: false,
  };
}
