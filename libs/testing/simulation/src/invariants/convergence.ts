import { TOPIC } from '../simulation-settings.ts';
import type { SimulationContext } from '../simulation-context.ts';
import type { ClientChecker } from './client-checker.ts';
import type { BrokerDisk } from '../disk/broker-disk.ts';
import { isSameBatch, type StoredBatch } from '../disk/stored-batch.ts';
import { throwViolation } from './violation.ts';

export function convergenceProblem({ controlPlane, brokers }: SimulationContext): string | null {
  const topic = controlPlane.committedImage.topics.get(TOPIC);
  if (topic === undefined) return 'the topic does not exist';
  for (const { index, leader, isr, replicas, addingReplicas, removingReplicas } of topic.partitions) {
    if (addingReplicas.length + removingReplicas.length > 0) return `partition ${index} is being reassigned`;
    const leading = brokers[leader - 1]?.run?.partitions.get(index);
    if (leading?.replica.role !== 'leading') return `partition ${index}: broker ${leader} is not leading yet`;
    if (isr.length !== replicas.length)
      return `partition ${index}: ISR ${isr.join(',')} of replicas ${replicas.join(',')}`;
    const end = leading.log.logEndOffset;
    for (const id of replicas) {
      const log = brokers[id - 1]?.run?.partitions.get(index)?.log;
      if (log === undefined) return `partition ${index}: broker ${id} has no replica`;
      if (log.logEndOffset !== end || log.highWatermark !== end || log.nextAppendOffset !== end) {
        return `partition ${index}: broker ${id} has high watermark ${log.highWatermark} and log end ${log.logEndOffset}, the leader's log end is ${end}`;
      }
    }
  }
  return null;
}

/** R3: checks that all replicas are identical, and that their producer states match their records. */
export function checkConverged(context: SimulationContext, clients: ClientChecker): void {
  const { controlPlane, brokers, checker, settings } = context;
  for (const { index, leader, replicas } of controlPlane.committedImage.topics.get(TOPIC)?.partitions ?? []) {
    const leaderLog = brokers[leader - 1]?.disk.logs.get(index);
    if (leaderLog === undefined) continue;
    const partition = checker.partitions[index];
    // Compaction keeps only the last batch of a producer. If that is then lost, the earlier ones cannot be replayed.
    const mayLackLastBatch = settings.cleanerBackoffMs !== null && partition?.hasPermittedLoss === true;
    for (const id of replicas) {
      const log = brokers[id - 1]?.disk.logs.get(index);
      if (log === undefined) continue;
      const start = Math.max(log.logStartOffset, leaderLog.logStartOffset);
      const stored = log.batches.slice(log.indexOf(start));
      const expected = leaderLog.batches.slice(leaderLog.indexOf(start));
      for (const [position, batch] of expected.entries()) {
        const actual = stored[position];
        if (actual === undefined || !isSameBatch(actual, batch)) {
          throwViolation(
            'replicas are identical',
            `partition ${index}: broker ${id} differs from ${leader} at ${batch.baseOffset}`,
          );
        }
      }
      partition?.checkCompaction(log, id);
      const producerId = mayLackLastBatch ? null : log.findProducerMismatch();
      if (producerId !== null)
        throwViolation('producer state matches the log', `broker ${id}, partition ${index}, producer ${producerId}`);
    }
    const disks = replicas.flatMap((id) => brokers[id - 1]?.disk ?? []);
    // Replicas apply retention independently, so the last copy of an older batch may be corrupt.
    const highestLogStart = Math.max(...disks.map(({ logs }) => logs.get(index)?.logStartOffset ?? 0));
    const corrupted = leaderLog.batches.find(
      (batch) => batch.baseOffset >= highestLogStart && !disks.some((disk) => hasValidCopy(disk, index, batch)),
    );
    if (corrupted !== undefined)
      throwViolation('every batch has a valid copy', `partition ${index}: offset ${corrupted.baseOffset} has none`);
    if (partition?.hasPermittedLoss === false && partition.history.end !== leaderLog.logEndOffset) {
      throwViolation(
        'everything is committed after convergence',
        `partition ${index}: committed ${partition.history.end} of ${leaderLog.logEndOffset}`,
      );
    }
  }
  clients.checkConverged();
}

function hasValidCopy({ logs, loss }: BrokerDisk, partition: number, batch: StoredBatch): boolean {
  const log = logs.get(partition);
  const stored = log?.batches[log.indexOf(batch.baseOffset)];
  return stored !== undefined && isSameBatch(stored, batch) && loss.corruptBatch(partition) !== stored;
}
