/** Watches the topic and the group of a user's own service. Without their names, it sees nothing. */
import type { KafkaClient } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { abortable, systemSleep } from '@seatlog/runtime';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Partition } from '../../run/run-folder/sale-facts.ts';
import { sum } from '../../run/statistics/sum.ts';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';
import { BrokerObserver } from './broker-observer.ts';
import { lagOf, type Position, readPositions } from './group-offsets.ts';
import { connectTo } from '../shop/order-log.ts';
import type { SaleObserver } from './shop-observer.ts';

const INTERVAL_MS = 1000;
const LIMIT = { timeoutMs: 5000 };

type Names = Pick<LoadPlan, 'topic' | 'group' | 'resultsTopic' | 'service'>;

export class ServiceObserver implements SaleObserver, AsyncDisposable {
  readonly client: KafkaClient | undefined;
  /** Of the latest sample. */
  lag: number | null = null;
  /** The ends of the topics when the sale began. */
  readonly firstOffsets = new Map<string, readonly number[]>();
  readonly #names: Names;
  readonly #brokers: BrokerObserver | undefined;
  readonly #stopping = new AbortController();

  constructor(brokers: string | undefined, names: Names) {
    this.#names = names;
    if (brokers === undefined) return;
    this.client = connectTo(brokers);
    if (names.topic !== undefined) this.#brokers = new BrokerObserver(brokers, names.topic);
  }

  async start(): Promise<void> {
    this.#brokers?.start();
    const { topic, resultsTopic, service } = this.#names;
    // The cluster of a target may have many topics of others.
    const all = service && this.client ? await this.client.admin().listTopics() : [];
    const topics = new Set([
      topic,
      resultsTopic,
      ...all.map(({ name }) => name).filter((name) => !name.startsWith('__')),
    ]);
    for (const name of topics) {
      const ends = name === undefined ? null : await this.endOffsets(name);
      if (name !== undefined && ends !== null) this.firstOffsets.set(name, ends);
    }
    this.#sampleLag().catch(() => undefined);
  }

  signs(from: number, to: number): ShopSigns {
    return this.#brokers?.signs(from, to) ?? {};
  }

  /** Returns null if they cannot be seen. */
  async endOffsets(topic = this.#names.topic): Promise<readonly number[] | null> {
    if (topic === undefined || this.client === undefined) return null;
    return abortable(readEndOffsets(this.client, topic), AbortSignal.timeout(LIMIT.timeoutMs)).catch(() => null);
  }

  /** Resolves with true when the group commits a record that is written from now on, and with false if it has several members. */
  async untilOnlyMemberReads(signal: AbortSignal): Promise<boolean> {
    const { group } = this.#names;
    const ends = await this.endOffsets();
    if (ends === null || group === undefined) return false;
    const [description] = (await this.client?.admin().describeGroups([group])) ?? [];
    if (description?.members.length !== 1) return false;
    const isAhead = ({ committed, partition }: Position): boolean => (committed ?? 0) > (ends[partition] ?? Infinity);
    const hasRead = async () => (await this.#positions())?.some(isAhead);
    return until('the group reads', hasRead, { intervalMs: 100, timeoutMs: Infinity, signal });
  }

  /** Counts the records since `start`. */
  async partitions(): Promise<Partition[]> {
    const first = this.firstOffsets.get(this.#names.topic ?? '');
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

  /** Of the group in the topic. Returns null if they cannot be seen. */
  async #positions(): Promise<Position[] | null> {
    const { topic, group } = this.#names;
    if (topic === undefined || group === undefined || this.client === undefined) return null;
    const reading = readPositions(this.client, group, [topic], this.firstOffsets);
    const all = await abortable(reading, AbortSignal.timeout(LIMIT.timeoutMs)).catch(() => null);
    return all && all.filter((position) => position.topic === topic);
  }

  async #sampleLag(): Promise<void> {
    for (;;) {
      const positions = await this.#positions();
      this.lag = positions && sum(positions.map(lagOf));
      await systemSleep(INTERVAL_MS, this.#stopping.signal);
    }
  }
}
