import { paymentEvents, refundEvents, reservationEvents } from '@seatlog/booking';
import { shopGroups } from '@seatlog/contracts';
import type { Admin, KafkaClient } from '@seatlog/kafka-client';
import type { LagFact } from '../facts.ts';
import { fetchOffsetRanges } from './log-facts.ts';

type Group = Awaited<ReturnType<typeof fetchGroupOffsets>>[number];

/** Returns the lags of the shop's own groups. Anyone may read its topics, and need not keep up. */
export async function collectLags(client: KafkaClient): Promise<readonly LagFact[]> {
  await using admin = client.admin();
  const groups = await fetchGroupOffsets(admin);
  const lags: LagFact[] = [];
  for (const topic of [reservationEvents.name, refundEvents.name, paymentEvents.name]) {
    const offsetRanges = await fetchOffsetRanges(admin, topic);
    const readers = shopReadersOf(topic, groups);
    // If no group has read the topic, all its records count as lag.
    const groupsOfTopic = readers.length > 0 ? readers : [{ group: '(no group)', offsets: [] }];
    for (const { group, offsets } of groupsOfTopic) {
      for (const { partition, first, end } of offsetRanges) {
        const committed = offsets.find((one) => one.topic === topic && one.partition === partition)?.offset;
        const nextOffset = Math.max(committed ?? 0, first);
        // If the log has lost records, the offset stays beyond its end until the group gets a new record.
        lags.push({ group, topic, partition, lag: Math.max(0, end - nextOffset), nextOffset });
      }
    }
  }
  return lags;
}

function shopReadersOf(topic: string, groups: readonly Group[]): readonly Group[] {
  const expected = shopGroups.filter((reader) => reader.topic === topic);
  const readers = groups.filter(({ offsets }) => offsets.some((one) => one.topic === topic && one.offset !== null));
  const { known = [], others = [] } = Object.groupBy(readers, ({ group }) =>
    expected.some((reader) => reader.group === group) ? 'known' : 'others',
  );
  const isRenamed = expected.some(
    ({ group, isOptional, hasNoMembers }) => !isOptional && !hasNoMembers && !groups.some((one) => one.group === group),
  );
  if (!isRenamed) return known;
  // CONSUMER_GROUP has given a service another group. While the service runs, that is one of those with members.
  const running = others.filter(({ state }) => state !== 'Empty');
  return [...known, ...(running.length > 0 ? running : others)];
}

async function fetchGroupOffsets(admin: Admin) {
  const groups = await admin.listGroups();
  return Promise.all(
    groups.map(async ({ groupId, state }) => ({ group: groupId, state, offsets: await admin.fetchOffsets(groupId) })),
  );
}
