/**
 * A broker that is cut off from the others goes on responding as the leader, with the end that its log had at that time.
 * That looks like a log that has lost records (T17), and the repair would close the shop for nothing.
 */
import type { Admin } from '@seatlog/kafka-client';
import { byPartition, type Position, type TopicLog } from './gaps.ts';

const OPTIONS = { timeoutMs: 3000 };

/**
 * If positions are beyond the end of the log, it asks each in-sync replica for its own end. It throws if one has those
 * records, or does not respond. A cut-off broker cannot change the ISR, so even its own ISR includes its successor.
 */
export async function refuseStaleEnds(
  admin: Admin,
  topic: string,
  positions: readonly Position[],
  log: TopicLog,
): Promise<void> {
  const logOf = byPartition(log.partitions);
  const beyond = byPartition(
    positions.filter(
      ({ partition, topicId, offset }) =>
        (topicId ?? log.topicId) === log.topicId && offset > (logOf.get(partition)?.end ?? Infinity),
    ),
  );
  if (beyond.size === 0) return;
  const [described] = await admin.describeTopics([topic], OPTIONS);
  const brokers = new Set(described?.partitions.flatMap(({ partition, isr }) => (beyond.has(partition) ? isr : [])));
  const partitions = Array.from(beyond.keys(), (partition) => ({ topic, partition }));
  const ends = await Promise.all(Array.from(brokers, (id) => admin.listLogEndOffsets(id, partitions, OPTIONS)));
  const longer = ends.flat().find(({ partition, offset }) => offset >= (beyond.get(partition)?.offset ?? Infinity));
  if (longer !== undefined)
    throw new Error(`The brokers disagree about the end of ${topic}-${longer.partition}. Try again in a moment.`);
}
