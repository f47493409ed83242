/**
 * The part of `seatlog doctor` about partitions that make no progress (T24). It asks only the brokers, because a consumer
 * that cannot reach the database cannot report its stall there.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { shopGroups } from '@seatlog/contracts';
import type { Admin, KafkaClient, MemberDescription, TopicPartitionOffset } from '@seatlog/kafka-client';
import { batchIsControl, decodeRecords } from '@seatlog/kafka-protocol';
import { GroupOffsets } from '@seatlog/recovery';
import { errorMessage } from '@seatlog/runtime';
import type { Finding } from './cluster-checks.ts';
import type { Context } from '../context.ts';

/** A hand-over or a rebalance takes less time. */
const STUCK_AFTER_MS = 30_000;
/** An old record may only be part of a backlog, so its consumer gets this long to commit. That covers giving way to a crowd. */
const WATCH_SECONDS = 8;
const MAX_NAMED_PARTITIONS = 10;
const REQUEST = { timeoutMs: 3000 };

type Reader = (typeof shopGroups)[number];

/** The first unread record of a partition. */
interface Waiting extends TopicPartitionOffset {
  readonly ageMs: number;
}

export async function checkPartitions(context: Context): Promise<Finding[]> {
  const { env, signal } = context.terminal;
  const renamed: Record<string, string | undefined> = {
    'db-writer': env['WORKER_GROUP'],
    'refund-notifier': env['REFUND_GROUP'],
  };
  try {
    const client = await context.connect();
    const known = new Set((await client.admin().listGroups(REQUEST)).map(({ groupId }) => groupId));
    const readers = shopGroups
      .map((reader) => ({ ...reader, group: renamed[reader.group] || reader.group }))
      .filter(({ group, hasNoMembers }) => known.has(group) && !hasNoMembers);
    return (await Promise.all(readers.map((reader) => checkReader(client, reader, signal)))).flat();
  } catch (error) {
    return [{ status: 'warning', message: `cannot check the progress of the consumers: ${errorMessage(error)}` }];
  }
}

/** A member serves its partitions in turn, so a commit in any of them is progress. */
async function checkReader(client: KafkaClient, reader: Reader, signal: AbortSignal): Promise<Finding[]> {
  const { group, topic } = reader;
  const offsets = new GroupOffsets(client, group, topic);
  const log = await offsets.readLog(signal);
  const unread = log.partitions.flatMap(({ partition, start, end, committed }) => {
    const offset = Math.max(start, committed ?? 0);
    return offset < end ? [{ topic, partition, offset }] : [];
  });
  const waiting = await Promise.all(
    unread.map(async (first) => ({ ...first, ageMs: await ageOf(client.admin(), first) })),
  );
  const members = (await client.admin().describeGroups([group], REQUEST))[0]?.members ?? [];
  const ownerOf = ({ partition }: { readonly partition: number }): MemberDescription | undefined =>
    members.find(({ assignment }) => assignment?.some((each) => each.topic === topic && each.partition === partition));
  const stuck = Map.groupBy(
    waiting.filter(({ ageMs }) => ageMs >= STUCK_AFTER_MS),
    ownerOf,
  );
  for (let second = 0; second < WATCH_SECONDS && stuck.size > 0 && members.length > 0; second += 1) {
    await sleep(1000, undefined, { signal });
    for (const [index, later] of (await offsets.updateLog(log)).partitions.entries()) {
      if (later.committed !== log.partitions[index]?.committed) stuck.delete(ownerOf(later));
    }
  }
  return Array.from(stuck, ([owner, partitions]) => toFinding(reader, owner, partitions));
}

/** Returns 0 for a transaction marker, which no handler gets. */
async function ageOf(admin: Admin, first: TopicPartitionOffset): Promise<number> {
  const [batch] = await admin.fetchBatches(first, { ...REQUEST, maxBytes: 1 });
  const records = batch === undefined || batchIsControl(batch) ? [] : decodeRecords(batch);
  // A record from a clock that was ahead may have waited for any time, so its reader is watched too (T34).
  return Math.abs(Date.now() - (records.find(({ offset }) => offset >= first.offset)?.timestamp ?? Date.now()));
}

/** A service that is stopped on purpose, or one that no order depends on, gets only a warning. */
function toFinding(
  { service, group, position }: Reader,
  owner: MemberDescription | undefined,
  stuck: readonly Waiting[],
): Finding {
  const names = stuck.slice(0, MAX_NAMED_PARTITIONS).map(({ topic, partition }) => `${topic}-${partition}`);
  const more = stuck.length > names.length ? ` and ${stuck.length - names.length} more` : '';
  const seconds = Math.round(Math.max(...stuck.map(({ ageMs }) => ageMs)) / 1000);
  const message = `${service}: the group ${group} makes no progress in ${names.join(', ')}${more}, where records have waited for ${seconds} s`;
  if (owner === undefined)
    return { status: 'warning', message, hint: `no member reads them: check that ${service} runs` };
  const hint = `read the log of ${owner.groupInstanceId ?? owner.clientId} on ${owner.clientHost.replace(/^\//, '')}, and check that it can reach its stores`;
  return { status: position === undefined ? 'warning' : 'failed', message, hint };
}
