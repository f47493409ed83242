import { reservationEvents } from '@seatlog/booking';
import type { Admin, KafkaClient, PartitionDescription, TopicPartition } from '@seatlog/kafka-client';
import { byPartition, type PartitionLog, type TopicLog } from './positions/gaps.ts';

const REQUEST_TIMEOUT_MS = 3000;

/** Offsets of a topic by partition. */
export type Offsets = ReadonlyMap<number, number>;

export interface DeletedRange {
  readonly partition: number;
  readonly from: number;
  /** Exclusive. */
  readonly until: number;
}

/**
 * How far all members of a group together have processed a topic. It asks the brokers and not the consumer of this
 * process, so the result does not depend on who owns a partition, or on whether anybody does.
 */
export class GroupOffsets {
  readonly #admin: Admin;
  readonly #group: string;
  readonly #topic: string;

  constructor(client: KafkaClient, group: string, topic: string = reservationEvents.name) {
    this.#topic = topic;
    this.#group = group;
    this.#admin = client.admin();
  }

  /** Includes partitions that no consumer has noticed yet. Rejects unless every partition responds. */
  async endOffsets(signal?: AbortSignal): Promise<Offsets> {
    return this.#list((await this.#describe(signal)).partitions, 'latest', signal);
  }

  /** Returns the leaders and the replicas of the partitions. */
  async describePartitions(signal?: AbortSignal): Promise<readonly PartitionDescription[]> {
    const [topic] = await this.#admin.describeTopics([this.#topic], limitOf(signal));
    return topic?.partitions ?? [];
  }

  async readLog(signal?: AbortSignal): Promise<TopicLog> {
    const { topicId, partitions } = await this.#describe(signal);
    return { topicId, partitions: await this.#readPartitions(partitions, signal) };
  }

  /** Reads only the group's offsets again. This asks one broker, and reading the log asks all of them twice. */
  async updateLog(log: TopicLog): Promise<TopicLog> {
    // Without a list of partitions, so that the offset of a new one is noticed.
    const all = await this.#admin.fetchOffsets(this.#group, limitOf());
    const current = all.filter(({ topic, offset }) => topic === this.#topic && offset !== null);
    const currentOf = byPartition(current);
    const partitions = log.partitions.map((known) => {
      const committed = currentOf.get(known.partition)?.offset ?? null;
      // An offset that has not changed can be beyond the end, if the log has lost records.
      return committed === known.committed ? known : { ...known, committed, end: Math.max(known.end, committed ?? 0) };
    });
    const isSameLog =
      current.every(({ partition }) => partition < partitions.length) &&
      partitions.every(({ committed }, index) => (committed ?? -1) >= (log.partitions[index]?.committed ?? -1));
    return isSameLog ? { ...log, partitions } : this.readLog();
  }

  /** Returns whether every record before these offsets has been processed, or is no longer in the log. */
  async hasReached(targets: Offsets, signal?: AbortSignal): Promise<boolean> {
    const partitions = [...targets.keys()].map((partition) => ({ topic: this.#topic, partition }));
    return (await this.#readPartitions(partitions, signal)).every(({ partition, start, end, committed }) => {
      const offset = committed ?? 0;
      // A consumer starts again at the first record if its offset is outside the log, for example after a truncation.
      const position = offset < start || offset > end ? start : offset;
      return position >= Math.min(targets.get(partition) ?? 0, end);
    });
  }

  /** Returns the records that were deleted before the group read them. A partition without an offset has none. */
  async deletedUnread(partitions: readonly TopicPartition[]): Promise<DeletedRange[]> {
    const [committed, starts] = await Promise.all([this.#committed(partitions), this.#list(partitions, 'earliest')]);
    return [...committed]
      .map(([partition, from]) => ({ partition, from, until: starts.get(partition) ?? 0 }))
      .filter(({ from, until }) => from < until);
  }

  async #describe(signal?: AbortSignal): Promise<{ topicId: string; partitions: TopicPartition[] }> {
    const [topic] = await this.#admin.describeTopics([this.#topic], limitOf(signal));
    if (topic === undefined) throw new Error(`${this.#topic} does not exist`);
    const partitions = topic.partitions.map(({ partition }) => ({ topic: this.#topic, partition }));
    return { topicId: topic.topicId ?? '', partitions };
  }

  async #readPartitions(partitions: readonly TopicPartition[], signal?: AbortSignal): Promise<PartitionLog[]> {
    // The offsets of the group come first, so that none is beyond the end.
    const committed = await this.#committed(partitions, signal);
    const [starts, ends] = await Promise.all([
      this.#list(partitions, 'earliest', signal),
      this.#list(partitions, 'latest', signal),
    ]);
    return partitions.map(({ partition }) => ({
      partition,
      start: starts.get(partition) ?? 0,
      end: ends.get(partition) ?? 0,
      committed: committed.get(partition) ?? null,
    }));
  }

  /** Omits partitions without an offset. */
  async #committed(partitions: readonly TopicPartition[], signal?: AbortSignal): Promise<Offsets> {
    const found = await this.#admin.fetchOffsets(this.#group, { partitions, ...limitOf(signal) });
    return new Map(found.flatMap(({ partition, offset }) => (offset === null ? [] : [[partition, offset]])));
  }

  async #list(
    partitions: readonly TopicPartition[],
    spec: 'earliest' | 'latest',
    signal?: AbortSignal,
  ): Promise<Offsets> {
    const found = await this.#admin.listOffsets(partitions, spec, limitOf(signal));
    return new Map(found.map(({ partition, offset }) => [partition, offset ?? 0]));
  }
}

function limitOf(signal?: AbortSignal): { readonly timeoutMs: number; readonly signal?: AbortSignal } {
  return { timeoutMs: REQUEST_TIMEOUT_MS, ...(signal === undefined ? {} : { signal }) };
}

export async function listPartitions(
  admin: Admin,
  topics: readonly string[],
  options?: Parameters<Admin['describeTopics']>[1],
): Promise<TopicPartition[]> {
  const described = await admin.describeTopics(topics, options);
  return described.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })));
}
