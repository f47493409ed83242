/**
 * The idempotent consumer: a record that is read twice does no harm. A kill seldom falls between a worker's write and its
 * commit, so this check takes the last commits back. The other checks then find the harm.
 */
import { until } from '@seatlog/local-stack';
import { saleFaults } from '../faults/sale-faults.ts';
import { nextOffsetOf, readPositions } from '../observers/group-offsets.ts';
import { type Findings, RECOVERY_MS, type Service } from './check.ts';

/** Of each partition. */
const MAX_RECORDS = 20;
const SKIPPED: Findings = {
  unchecked: [
    'whether a record that is read twice does harm. That needs "topic", and workers in "group" that commit it again',
  ],
};

export function killsWorker({ settings, started }: Service): boolean {
  const names = started?.workers.map(({ status }) => status.name) ?? [];
  return saleFaults(settings).some((fault) => fault.type === 'kill' && names.includes(fault.process));
}

/** `catchUp` resolves with whether the workers have committed all records. */
export async function readAgain(service: Service, catchUp: () => Promise<boolean>): Promise<Findings> {
  const { log, topic, group, started, signal } = service;
  if (started === null || !killsWorker(service)) return {};
  if (log === null || topic === undefined || group === undefined) return SKIPPED;
  // The brokers refuse the offsets while the group has members.
  const rewind = async (): Promise<true> => {
    const positions = await readPositions(log.client, group, [topic], log.firstOffsets);
    const offsets = positions
      .filter((at) => at.topic === topic && nextOffsetOf(at) > at.first)
      .map((at) => ({ topic, partition: at.partition, offset: Math.max(at.first, nextOffsetOf(at) - MAX_RECORDS) }));
    if (offsets.length > 0) await log.client.admin().commitOffsets(group, offsets, { timeoutMs: 5000 });
    return true;
  };
  await Promise.all(started.workers.map((worker) => worker.stop()));
  const isRewound = await until('the workers have left their group', rewind, { timeoutMs: RECOVERY_MS, signal })
    .catch(() => false)
    .finally(() => started.workers.forEach((worker) => worker.start()));
  return isRewound && (await catchUp()) ? {} : SKIPPED;
}
