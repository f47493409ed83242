import { apis, errorByCode, ErrorCode } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryEach } from '../cluster/item-retries.ts';
import { timeLimitOf } from '../options.ts';
import { partitionsByTopic } from '../topic-lists.ts';
import type { DescribeLogDirsOptions, LogDirDescription } from './types.ts';

export async function describeLogDirs(
  cluster: Cluster,
  brokerIds: readonly number[],
  options: DescribeLogDirsOptions,
): Promise<LogDirDescription[]> {
  const limit = timeLimitOf(cluster.settings, options, ['partitions']);
  await cluster.refresh(limit);
  const nameOf = (brokerId: number): string => `broker ${brokerId}`;
  const request = { topics: options.partitions ? partitionsByTopic(options.partitions) : null };
  const lists = await retryEach<number, LogDirDescription[]>(
    cluster,
    brokerIds,
    limit,
    nameOf,
    async (brokerId, timeoutMs) => {
      const connection = await cluster.controlConnection(brokerId);
      const { errorCode, results } = await connection.request(apis.describeLogDirs, request, { timeoutMs });
      if (errorCode !== ErrorCode.NONE)
        return failure(errorCode, `the log directories of broker ${brokerId} cannot be described`);
      return {
        result: results.map(({ errorCode, logDir, totalBytes, usableBytes, topics }) => ({
          brokerId,
          path: logDir,
          error: errorCode === ErrorCode.NONE ? null : errorByCode(errorCode).name,
          totalBytes: totalBytes < 0 ? null : totalBytes,
          usableBytes: usableBytes < 0 ? null : usableBytes,
          replicas: topics.flatMap(({ name, partitions }) =>
            partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => ({
              topic: name,
              partition: partitionIndex,
              sizeBytes: partitionSize,
              offsetLag,
              isFuture: isFutureKey,
            })),
          ),
        })),
      };
    },
  );
  return lists.flat();
}
