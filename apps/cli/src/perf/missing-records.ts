/** Accounts for acknowledged records that the end offsets of their topic do not show. */
import { setTimeout } from 'node:timers/promises';
import type { Admin } from '@seatlog/kafka-client';
import { readTopicDetails } from '../admin/topic-health.ts';
import { selectPartitions } from '../partitions.ts';

/** With acks=0 and acks=1, records reach the high watermark after their acknowledgement. */
const MAX_STALL_MS = 5000;
const LAST_LOOK_MS = 1000;
const POLL_INTERVAL_MS = 100;
const LOG_SIZE_TIMEOUT_MS = 2000;

export interface MissingRecords {
  readonly lost: number;
  /** A leader may still have these. The end offset that clients see counts only committed records. */
  readonly notCommitted: number;
  /** A clause that says what keeps a partition from committing, or null. */
  readonly obstacle: string | null;
}

export async function sumOfEndOffsets(admin: Admin, topic: string): Promise<number> {
  const offsets = await admin.listOffsets(await selectPartitions(admin, [topic]), 'latest');
  return offsets.reduce((sum, { offset }) => sum + (offset ?? 0), 0);
}

/**
 * Waits until the end offsets reach the expected sum or stop growing. Other producers and duplicates can hide a loss
 * here. `seatlog lab` accounts for each single record.
 */
export async function missingRecords(admin: Admin, topic: string, expected: number): Promise<MissingRecords> {
  if ((await waitForEnd(admin, topic, expected, MAX_STALL_MS)) === 0)
    return { lost: 0, notCommitted: 0, obstacle: null };
  const obstacle = await obstacleToCommits(admin, topic);
  // An obstacle may have ended a moment ago.
  const missing = await waitForEnd(admin, topic, expected, obstacle === null ? LAST_LOOK_MS : 0);
  if (obstacle === null || missing === 0) return { lost: missing, notCommitted: 0, obstacle: null };
  return { lost: 0, notCommitted: missing, obstacle };
}

/** Returns how many records are still missing. */
async function waitForEnd(admin: Admin, topic: string, expected: number, maxStallMs: number): Promise<number> {
  let end = await sumOfEndOffsets(admin, topic);
  let grewAt = performance.now();
  while (end < expected && performance.now() - grewAt < maxStallMs) {
    await setTimeout(POLL_INTERVAL_MS);
    const previous = end;
    end = await sumOfEndOffsets(admin, topic);
    if (end > previous) grewAt = performance.now();
  }
  return Math.max(expected - end, 0);
}

/** A producer may lack the rights to read the configs or the sizes of the logs. What it cannot read is no obstacle. */
export async function obstacleToCommits(admin: Admin, topic: string): Promise<string | null> {
  const [details] = await readTopicDetails(admin, [topic]).catch(() => []);
  if (details === undefined) return null;
  const { partitions, minIsr } = details;
  const short = partitions.find(({ isr, replicas }) => isr.length < Math.min(minIsr, replicas.length));
  if (short !== undefined)
    return `min.insync.replicas is ${minIsr}, and the ISR of partition ${short.partition} has only ${short.isr.length}`;
  const sizes = await logSizes(admin, topic, new Set(partitions.flatMap(({ isr }) => isr)));
  for (const { partition, leader, isr } of partitions) {
    const ofLeader = sizes.get(`${leader} ${partition}`) ?? 0;
    const behind = isr.find((id) => (sizes.get(`${id} ${partition}`) ?? 0) < ofLeader);
    if (behind !== undefined)
      return `broker ${behind} is in the ISR of partition ${partition}, but lacks records or does not respond`;
  }
  return null;
}

/** Bytes by broker and partition, without the brokers that do not respond. */
async function logSizes(admin: Admin, topic: string, brokers: ReadonlySet<number>): Promise<Map<string, number>> {
  const ask = (id: number) => admin.describeLogDirs([id], { timeoutMs: LOG_SIZE_TIMEOUT_MS }).catch(() => []);
  const directories = (await Promise.all([...brokers].map(ask))).flat();
  return new Map(
    directories.flatMap(({ brokerId, replicas }) =>
      replicas.flatMap((one) =>
        one.topic === topic ? [[`${brokerId} ${one.partition}`, one.sizeBytes] as const] : [],
      ),
    ),
  );
}
