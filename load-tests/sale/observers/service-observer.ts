/** Watches the topic and the group of a user's own service. Without their names, it sees nothing. */
import type { KafkaClient } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { abortable, systemSleep } from '@seatlog/runtime';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Partition } from '../../run/run-folder/sale-facts.ts';
import { sum } from '../../run/statistics/sum.ts';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import { BrokerObserver } from './broker-observer.ts';
import { LogAudit } from './log-audit.ts';
import { connectTo } from '../shop/order-log.ts';
import type { SaleObserver } from './shop-observer.ts';

const INTERVAL_MS = 1000;
const LIMIT = { timeoutMs: 5000 };

export class ServiceObserver implements SaleObserver, AsyncDisposable {
  readonly client: KafkaClient | undefined;
  /** Of the latest sample. */
  lag: number | null = null;
  readonly #names: Pick<LoadPlan, 'topic' | 'group'>;
  readonly #brokers: BrokerObserver | undefined;
  readonly #stopping = new AbortController();
  #firstOffsets: readonly number[] | null = null;

  constructor(brokers: string | undefined, names: Pick<LoadPlan, 'topic' | 'group'>) {
    this.#names = names;
    if (brokers === undefined) return;
    this.client = connectTo(brokers);
    if (names.topic !== undefined) this.#brokers = new BrokerObserver(brokers, names.topic);
  }

  async start(): Promise<void> {
    this.#brokers?.start();
    this.#firstOffsets = await this.endOffsets();
    this.#sampleLag().catch(() => undefined);
  }

  signs(from: number, to: number): ShopSigns {
    return this.#brokers?.signs(from, to) ?? {};
  }

  /** Returns null if they cannot be seen. */
  async endOffsets(): Promise<readonly number[] | null> {
    const { topic } = this.#names;
    if (topic === undefined || this.client === undefined) return null;
    return abortable(readEndOffsets(this.client, topic), AbortSignal.timeout(LIMIT.timeoutMs)).catch(() => null);
  }

  /** Returns null without brokers. */
  audit(orders: readonly AcceptedOrder[], ownsCluster: boolean): LogAudit | null {
    const { topic, group } = this.#names;
    const scope = { topic, group, firstOffsets: this.#firstOffsets ?? [], ownsCluster };
    return this.client ? new LogAudit(this.client, scope, orders) : null;
  }

  /** Resolves with true when the group commits a record that is written from now on, and with false if it has several members. */
  async untilOnlyMemberReads(signal: AbortSignal): Promise<boolean> {
    const { group } = this.#names;
    const ends = await this.endOffsets();
    if (ends === null || group === undefined) return false;
    const [description] = (await this.client?.admin().describeGroups([group])) ?? [];
    if (description?.members.length !== 1) return false;
    const isAhead = (offset: number, partition: number): boolean => offset > (ends[partition] ?? Infinity);
    const hasRead = async () => (await this.#committed())?.some(isAhead);
    return until('the group reads', hasRead, { intervalMs: 100, timeoutMs: Infinity, signal });
  }

  /**
   * Moves the offsets of the group back by up to `count` records of the sale in each partition, as if its last commits were
   * lost. Rejects while the group has members.
   */
  async rewind(count: number): Promise<void> {
    const { topic = '', group = '' } = this.#names;
    const committed = await this.#committed();
    if (committed === null) throw new Error(`The offsets of ${group} cannot be read`);
    const offsets = committed.flatMap((offset, partition) => {
      const first = this.#firstOffsets?.[partition] ?? 0;
      return offset > first ? { topic, partition, offset: Math.max(first, offset - count) } : [];
    });
    if (offsets.length > 0) await this.client?.admin().commitOffsets(group, offsets, LIMIT);
  }

  /** Counts the records since `start`. */
  async partitions(): Promise<Partition[]> {
    const first = this.#firstOffsets;
    const ends = (first && (await this.endOffsets())) ?? [];
    const counts = ends.map((end, partition) => Math.max(0, end - (first?.[partition] ?? 0)));
    const unseen = { leader: null, acknowledgement: null, wait: null };
    const total = Math.max(1, sum(counts));
    return counts.map((records, index) => ({ name: String(index), records, share: records / total, ...unseen }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([this.client?.close(LIMIT), this.#brokers?.[Symbol.asyncDispose]()]);
  }

  /** By partition. Returns null if they cannot be seen. */
  async #committed(): Promise<readonly number[] | null> {
    const { topic, group } = this.#names;
    if (group === undefined || this.client === undefined) return null;
    const all = await this.client
      .admin()
      .fetchOffsets(group, LIMIT)
      .catch(() => null);
    const offsets: number[] = [];
    for (const one of all ?? []) if (one.topic === topic) offsets[one.partition] = one.offset ?? 0;
    return all && offsets;
  }

  async #sampleLag(): Promise<void> {
    for (;;) {
      const [committed, ends] = await Promise.all([this.#committed(), this.endOffsets()]);
      this.lag = committed && ends && sum(ends.map((end, partition) => Math.max(0, end - (committed[partition] ?? 0))));
      await systemSleep(INTERVAL_MS, this.#stopping.signal);
    }
  }
}
