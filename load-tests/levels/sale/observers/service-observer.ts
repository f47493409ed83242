/** Watches the topic and the group of a user's own service. Without their names, it sees nothing. */
import type { KafkaClient } from '@seatlog/kafka-client';
import { abortable, systemSleep } from '@seatlog/runtime';
import type { LoadPlan } from '../../../engine/plan/load-plan.ts';
import type { Partition } from '../../../engine/run-folder/sale-facts.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { readEndOffsets } from '../../checks/read-to-end.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';
import { BrokerObserver } from './broker-observer.ts';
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

  /** Returns the records that the group has not committed, or null if they cannot be seen. */
  async unreadRecords(): Promise<number | null> {
    const { topic, group } = this.#names;
    if (group === undefined || this.client === undefined) return null;
    const read = Promise.all([this.client.admin().fetchOffsets(group, LIMIT), this.endOffsets()]);
    const [committed = [], ends] = await read.catch(() => []);
    const offsets = new Map(committed.flatMap((one) => (one.topic === topic ? [[one.partition, one.offset]] : [])));
    return ends ? sum(ends.map((end, partition) => Math.max(0, end - (offsets.get(partition) ?? 0)))) : null;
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

  async #sampleLag(): Promise<void> {
    for (;;) {
      this.lag = await this.unreadRecords();
      await systemSleep(INTERVAL_MS, this.#stopping.signal);
    }
  }
}
