/**
 * Final check after all partitions are in sync and all producers have finished. Reads all records, compares the logs
 * of the replicas, and checks that the group has read everything.
 */
import { until } from '@seatlog/local-stack';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import type { HistoryRecorder } from '@seatlog/history';
import { compareReplicas, type FaultTarget } from '../faults/index.ts';
import { readEndOffsets, readToEnd } from '../checks/read-to-end.ts';
import { GROUP, partitionName, type Readers, toPolledRecords } from './readers.ts';
import { TOPIC } from './writers.ts';

export async function checkEndState(target: FaultTarget, readers: Readers, recorder: HistoryRecorder): Promise<void> {
  await using client = createClient({ brokers: target.cluster.bootstrap, clientId: 'drill-final-reader' });
  const endOffsets = await readEndOffsets(client, TOPIC);
  await readToEnd(client, TOPIC, endOffsets, (batch) =>
    recorder.polled('final-reader', partitionName(batch), toPolledRecords(batch)),
  );
  const problems = [...(await groupLag(client, readers, endOffsets)), ...(await compareReplicas(target)).differences];
  for (const problem of problems) target.options.reportProblem(problem);
}

/** F28: the group has read all records, and no acknowledged commit is lost. */
async function groupLag(
  client: KafkaClient,
  readers: Readers,
  endOffsets: readonly number[],
): Promise<readonly string[]> {
  const readCommitted = async (): Promise<ReadonlyMap<number, number>> => {
    const offsets = await client.admin().fetchOffsets(GROUP);
    return new Map(offsets.map(({ partition, offset }) => [partition, offset ?? 0]));
  };
  // Only the lag is waited for. If the log has lost records, the group never reaches its former commits again.
  const committed = await until('group without lag', async () => {
    const offsets = await readCommitted();
    return endOffsets.every((offset, partition) => (offsets.get(partition) ?? 0) >= offset) && offsets;
  }).catch(readCommitted);
  return endOffsets.flatMap((offset, partition) => {
    const committedOffset = committed.get(partition) ?? 0;
    if (committedOffset < (readers.committed.get(partition) ?? 0))
      return [`the committed offset of ${TOPIC}-${partition} is ${committedOffset}, lower than an acknowledged commit`];
    return committedOffset < offset
      ? [`the group has read ${TOPIC}-${partition} only up to offset ${committedOffset} of ${offset}`]
      : [];
  });
}
