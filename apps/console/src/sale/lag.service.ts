import { Inject, Injectable } from '@nestjs/common';
import type { KafkaClient, TopicPartitionOffset } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { CONFIGURATION } from '@seatlog/service/nest';
import { type ServiceLag, shopGroups } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { readRange } from '../records/read-range.ts';
import { STUCK_AFTER_MS } from './compare-seats.ts';

/** A group with fewer unread records in a partition keeps up, as long as its offset advances. */
const MAX_USUAL_LAG = 500;
/** An older reading does not show whether an offset still advances. */
const MAX_READING_AGE_MS = 5000;
const TOPICS = [...new Set(shopGroups.map(({ topic }) => topic))];

type Reader = (typeof shopGroups)[number];

interface PartitionRange {
  readonly start: number;
  readonly end: number;
}

/** Measures how far the consumers of the sale are behind. */
@Injectable()
export class LagService {
  /** The first unread record at the previous reading, by group and partition. */
  readonly #firstUnread = new Map<string, { readonly offset: number; readonly since: number | null }>();
  /** When each group was first seen without members. */
  readonly #emptySince = new Map<string, number>();
  #readAt = -Infinity;

  constructor(
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<
      Configuration,
      'CONSUMER_GROUP' | 'MAP_GROUP' | 'REFUND_GROUP' | 'PARTITION_KEY'
    >,
  ) {}

  async read(signal: AbortSignal): Promise<readonly ServiceLag[]> {
    const admin = this.kafka.admin();
    const known = new Map((await admin.listGroups({ signal })).map(({ groupId, state }) => [groupId, state]));
    const ranges = await this.#ranges(signal);
    // An optional group that runs under another name than its default is not watched.
    const readers = this.#readers().filter(({ group, isOptional }) => !isOptional || known.has(group));
    const lags = await Promise.all(
      readers.map(async (reader): Promise<ServiceLag> => {
        const { service, group, topic, hasNoMembers } = reader;
        const isEmpty = !hasNoMembers && ['Empty', 'Dead'].includes(known.get(group) ?? 'Dead');
        const lag = await this.#lagOf(reader, ranges.get(topic) ?? [], signal);
        return { group, service, topic, ...lag, emptyMs: this.#emptyMs(group, isEmpty) };
      }),
    );
    this.#readAt = performance.now();
    return lags;
  }

  #readers(): readonly Reader[] {
    const { CONSUMER_GROUP, MAP_GROUP, REFUND_GROUP, PARTITION_KEY } = this.configuration;
    const configured: Readonly<Record<string, string>> = {
      'db-writer': CONSUMER_GROUP,
      'seat-map': MAP_GROUP,
      'refund-notifier': REFUND_GROUP,
    };
    return shopGroups
      .filter(({ group }) => group !== 'seat-states' || PARTITION_KEY !== 'user')
      .map((reader) => ({ ...reader, group: configured[reader.group] ?? reader.group }));
  }

  /** By topic, in the order of the partitions. */
  async #ranges(signal: AbortSignal): Promise<ReadonlyMap<string, readonly PartitionRange[]>> {
    const admin = this.kafka.admin();
    const ranges = new Map<string, readonly PartitionRange[]>();
    for (const { name: topic, partitions: described } of await admin.describeTopics(TOPICS, { signal })) {
      const partitions = described.map((_, partition) => ({ topic, partition }));
      const starts = await admin.listOffsets(partitions, 'earliest', { signal });
      const ends = await admin.listOffsets(partitions, 'latest', { signal });
      ranges.set(
        topic,
        starts.map(({ offset }, index) => ({ start: offset ?? 0, end: ends[index]?.offset ?? 0 })),
      );
    }
    return ranges;
  }

  #emptyMs(group: string, isEmpty: boolean): number | null {
    const since = this.#emptySince.get(group) ?? performance.now();
    if (isEmpty) this.#emptySince.set(group, since);
    else this.#emptySince.delete(group);
    return isEmpty ? Math.round(performance.now() - since) : null;
  }

  async #lagOf(
    { group, topic }: Reader,
    ranges: readonly PartitionRange[],
    signal: AbortSignal,
  ): Promise<Pick<ServiceLag, 'records' | 'oldestMs' | 'stuckPartitions'>> {
    const partitions = ranges.map((_, partition) => ({ topic, partition }));
    const committed = await this.kafka.admin().fetchOffsets(group, { partitions, signal });
    const committedOf = new Map(committed.map(({ partition, offset }) => [partition, offset]));
    const records: number[] = [];
    const waitingSince = new Map<number, number>();
    for (const [partition, { start, end }] of ranges.entries()) {
      const offset = Math.max(start, committedOf.get(partition) ?? 0);
      records.push(Math.max(0, end - offset));
      if (end <= offset) continue;
      const since = await this.#waitingSince(group, { topic, partition, offset }, end);
      if (since !== null) waitingSince.set(partition, since);
    }
    const now = performance.now();
    const stuckPartitions = [...waitingSince].flatMap(([partition, since]) =>
      now - since >= STUCK_AFTER_MS ? [partition] : [],
    );
    return {
      records,
      oldestMs: waitingSince.size === 0 ? null : Math.round(now - Math.min(...waitingSince.values())),
      stuckPartitions,
    };
  }

  /** Fetches the first unread record only if the group may not keep up, and only once. Returns a monotonic time. */
  async #waitingSince(group: string, unread: TopicPartitionOffset, end: number): Promise<number | null> {
    const { topic, partition, offset } = unread;
    const key = `${group} ${topic} ${partition}`;
    const previous = this.#firstUnread.get(key);
    const isStalled = previous?.offset === offset;
    const isFirstReading = performance.now() - this.#readAt > MAX_READING_AGE_MS;
    let since = isStalled ? previous.since : null;
    // A producer chooses the timestamp, so it can be in the future.
    if (isStalled || isFirstReading || end - offset > MAX_USUAL_LAG)
      since ??= performance.now() - Math.max(0, Date.now() - (await this.#timestampAt(unread)));
    this.#firstUnread.set(key, { offset, since });
    return since;
  }

  async #timestampAt(position: TopicPartitionOffset): Promise<number> {
    const { offset } = position;
    for await (const { timestamp } of readRange(this.kafka.admin(), position, offset, offset + 1)) return timestamp;
    return Infinity;
  }
}
