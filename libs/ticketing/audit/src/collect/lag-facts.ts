import { paymentEvents, refundEvents, reservationEvents } from '@seatlog/booking';
import type { Admin, KafkaClient } from '@seatlog/kafka-client';
import type { LagFact } from '../facts.ts';
import { fetchOffsetRanges } from './log-facts.ts';

export async function collectLags(client: KafkaClient): Promise<readonly LagFact[]> {
  await using admin = client.admin();
  const groups = await fetchGroupOffsets(admin);
  const lags: LagFact[] = [];
  for (const topic of [reservationEvents.name, refundEvents.name, paymentEvents.name]) {
    const offsetRanges = await fetchOffsetRanges(admin, topic);
    const readers = groups.filter(({ offsets }) => offsets.some((one) => one.topic === topic && one.offset !== null));
    // If no group has read the topic, all its records count as lag.
    const groupsOfTopic = readers.length > 0 ? readers : [{ group: '(no group)', offsets: [] }];
    for (const { group, offsets } of groupsOfTopic) {
      for (const { partition, first, end } of offsetRanges) {
        const committed = offsets.find((one) => one.topic === topic && one.partition === partition)?.offset;
        const nextOffset = Math.max(committed ?? 0, first);
        lags.push({ group, topic, partition, lag: end - nextOffset, nextOffset });
      }
    }
  }
  return lags;
}

async function fetchGroupOffsets(admin: Admin) {
  const groups = await admin.listGroups();
  return Promise.all(
    groups.map(async ({ groupId }) => ({ group: groupId, offsets: await admin.fetchOffsets(groupId) })),
  );
}
