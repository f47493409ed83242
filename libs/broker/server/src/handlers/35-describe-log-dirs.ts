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
      const requested = [...replicas.partitions()].filter(topicFilter(request.topics));
      const topics = Map.groupBy(requested, ({ topic }) => topic);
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
