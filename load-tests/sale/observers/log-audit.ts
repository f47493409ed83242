/** After the sale of a user's own service, reads in the brokers what has become of its orders. */
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import { sum } from '../../run/statistics/sum.ts';
import { readEndOffsets, readToEnd } from '../../faults/checks/read-to-end.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import { OrderRecords } from './order-records.ts';

export interface OtherGroup {
  readonly id: string;
  readonly hasMembers: boolean;
  /** The records behind its offsets. Null if it has never committed one. */
  readonly unread: number | null;
}

/** A field is null if the test cannot see it. */
export interface LogFacts {
  readonly records: Pick<OrderRecords, 'count' | 'missing' | 'missingIds'> | null;
  /** The records of the sale that `group` has not committed. */
  readonly unread: number | null;
  readonly otherGroups: readonly OtherGroup[] | null;
}

export const UNSEEN_LOG: LogFacts = { records: null, unread: null, otherGroups: null };

interface Scope extends Pick<LoadPlan, 'topic' | 'group'> {
  /** By partition, where the sale began. */
  readonly firstOffsets: readonly number[];
  /** Only then do all groups belong to the service. */
  readonly ownsCluster: boolean;
}

const textOf = ({ keyBytes, valueBytes, headers }: ConsumedRecord): string =>
  [keyBytes, valueBytes, ...headers.map(({ value }) => value)]
    .map((bytes) => Buffer.from(bytes ?? []).toString('latin1'))
    .join(' ');

export class LogAudit {
  readonly #client: KafkaClient;
  readonly #scope: Scope;
  readonly #records: OrderRecords;
  #nextOffsets: readonly number[];
  /** The ends of the partitions that other groups read. They are fixed, because a service may write for ever. */
  readonly #ends = new Map<string, readonly number[]>();

  constructor(client: KafkaClient, scope: Scope, orders: readonly AcceptedOrder[]) {
    this.#client = client;
    this.#scope = scope;
    this.#records = new OrderRecords(orders);
    this.#nextOffsets = scope.firstOffsets;
  }

  async look(): Promise<LogFacts> {
    const { topic, group, ownsCluster } = this.#scope;
    const otherGroups = ownsCluster ? await this.#otherGroups() : null;
    if (topic === undefined) return { ...UNSEEN_LOG, otherGroups };
    if (this.#records.missing > 0) await this.#readNewRecords(topic);
    const { count, missing, missingIds } = this.#records;
    const unread =
      group === undefined ? null : this.#records.unread((await this.#committed(group)).get(topic) ?? new Map());
    return { records: { count, missing, missingIds }, unread, otherGroups };
  }

  async #readNewRecords(topic: string): Promise<void> {
    const ends = await readEndOffsets(this.#client, topic);
    const add = (record: ConsumedRecord): void => this.#records.add(record.partition, record.offset, textOf(record));
    await readToEnd(this.#client, topic, ends, ({ records }) => records.forEach(add), this.#nextOffsets);
    this.#nextOffsets = ends;
  }

  /** By topic and partition. */
  async #committed(group: string): Promise<Map<string, Map<number, number>>> {
    const byTopic = new Map<string, Map<number, number>>();
    for (const { topic, partition, offset } of await this.#client.admin().fetchOffsets(group))
      if (offset !== null) byTopic.getOrInsert(topic, new Map()).set(partition, offset);
    return byTopic;
  }

  async #otherGroups(): Promise<OtherGroup[]> {
    const admin = this.#client.admin();
    const ids = (await admin.listGroups()).flatMap(({ groupId }) => (groupId === this.#scope.group ? [] : groupId));
    const groups = ids.length === 0 ? [] : await admin.describeGroups(ids);
    return Array.fromAsync(groups, async ({ groupId: id, members }) => {
      const lags = await Array.fromAsync(await this.#committed(id), (committed) => this.#lagOf(...committed));
      return { id, hasMembers: members.length > 0, unread: lags.length === 0 ? null : sum(lags) };
    });
  }

  /** Forgives a single offset of a partition, which may be the marker of a transaction. */
  async #lagOf(topic: string, committed: ReadonlyMap<number, number>): Promise<number> {
    const ends = this.#ends.get(topic) ?? (await readEndOffsets(this.#client, topic));
    this.#ends.set(topic, ends);
    const lags = [...committed].map(([partition, offset]) => (ends[partition] ?? 0) - offset);
    return sum(lags.filter((lag) => lag > 1));
  }
}
