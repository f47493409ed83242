/**
 * OffsetForLeaderEpoch: returns the end offset of the largest epoch up to the requested one. A reader that is beyond
 * this offset has records that are not in this log, and must go back to it. An unknown epoch gets -1 and -1, without an
 * error.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

const UNKNOWN = { leaderEpoch: -1, endOffset: -1 };

export const offsetForLeaderEpoch = defineHandler(
  apis.offsetForLeaderEpoch,
  (services) => (request, _context, respond) => {
    respond({
      topics: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition: index, currentLeaderEpoch, leaderEpoch }) => {
          const { partition, errorCode } = services.replicas.leaderPartition(topic, index, currentLeaderEpoch);
          if (partition === undefined || errorCode !== ErrorCode.NONE) {
            return { partition: index, errorCode, ...UNKNOWN };
          }
          const { epoch, endOffset } = partition.log.endOffsetForEpoch(leaderEpoch);
          return { partition: index, errorCode, leaderEpoch: epoch, endOffset };
        }),
      })),
    });
  },
);
