/** Watches the topic and the group of a user's own service. Without their names, it sees nothing. */
import { type GroupDescription, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { systemSleep } from '@seatlog/runtime';
import type { LoadPlan } from '../../../engine/plan/load-plan.ts';
import type { Partition } from '../../../engine/run-folder/sale-facts.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { createQuietClient } from '../../faults/quiet-client.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';
import { BrokerObserver } from './broker-observer.ts';
import type { SaleObserver } from './shop-observer.ts';

const INTERVAL_MS = 1000;
const LIMIT = { timeoutMs: 5000 };

export class ServiceObserver implements SaleObserver, AsyncDisposable {
  readonly shortAcceptQueue = undefined;
  readonly acks: string[] = [];
  /** Of the latest sample. */
  lag: number | null = null;
  readonly #names: Pick<LoadPlan, 'topic' | 'group'>;
  readonly #client: KafkaClient | undefined;
  readonly #brokers: BrokerObserver | undefined;
  readonly #stopping = new AbortController();
  #firstOffsets: readonly number[] | null = null;

  constructor(brokers: string | undefined, names: Pick<LoadPlan, 'topic' | 'group'>) {
    this.#names = names;
    if (brokers === undefined) return;
    this.#client = createQuietClient({ brokers, clientId: 'seatlog-lab', ...securityFromEnvironment() });
    if (names.topic !== undefined) this.#brokers = new BrokerObserver(brokers, false, names.topic);
  }

  async start(): Promise<void> {
    this.#brokers?.start();
    this.#firstOffsets = await this.#endOffsets().catch(() => null);
    this.#sampleLag().catch(() => undefined);
  }

  admissionOf(): undefined {
    return undefined;
  }

  signs(from: number, to: number): ShopSigns {
    return this.#brokers?.signs(from, to) ?? {};
  }

  async topicNames(): Promise<string[]> {
    const topics = (await this.#client?.admin().listTopics(LIMIT)) ?? [];
    return topics.map(({ name }) => name).filter((name) => !name.startsWith('__'));
  }

  async groups(): Promise<readonly GroupDescription[]> {
    const ids = ((await this.#client?.admin().listGroups(LIMIT)) ?? []).map(({ groupId }) => groupId);
    return (ids.length > 0 && (await this.#client?.admin().describeGroups(ids, LIMIT))) || [];
  }

  /** Returns the number of replicas of each partition. */
  async replicas(): Promise<number[]> {
    const { topic } = this.#names;
    const [found] = (topic !== undefined && (await this.#client?.admin().describeTopics([topic], LIMIT))) || [];
    return found?.partitions.map(({ replicas }) => replicas.length) ?? [];
  }

  /** Returns the records that the group has not committed, or null if they cannot be seen. */
  async unreadRecords(): Promise<number | null> {
    const { topic, group } = this.#names;
    if (group === undefined || this.#client === undefined) return null;
    const read = Promise.all([this.#client.admin().fetchOffsets(group, LIMIT), this.#endOffsets()]);
    const [committed = [], ends] = await read.catch(() => []);
    const offsets = new Map(committed.flatMap((one) => (one.topic === topic ? [[one.partition, one.offset]] : [])));
    return ends ? sum(ends.map((end, partition) => Math.max(0, end - (offsets.get(partition) ?? 0)))) : null;
  }

  /** Counts the records since `start`. */
  async partitions(): Promise<Partition[]> {
    const first = this.#firstOffsets;
    const ends = first === null ? [] : await this.#endOffsets().catch(() => []);
    const counts = ends.map((end, partition) => Math.max(0, end - (first?.[partition] ?? 0)));
    const unseen = { leader: null, acknowledgement: null, wait: null };
    const total = Math.max(1, sum(counts));
    return counts.map((records, partition) => ({
      name: String(partition),
      records,
      share: records / total,
      ...unseen,
    }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([this.#client?.close(LIMIT), this.#brokers?.[Symbol.asyncDispose]()]);
  }

  async #endOffsets(): Promise<number[]> {
    const { topic = '' } = this.#names;
    const partitions = (await this.replicas()).map((_, partition) => ({ topic, partition }));
    const ends = partitions.length > 0 ? await this.#client?.admin().listOffsets(partitions, 'latest', LIMIT) : [];
    return (ends ?? []).map(({ offset }) => offset ?? 0);
  }

  async #sampleLag(): Promise<void> {
    for (;;) {
      this.lag = await this.unreadRecords();
      await systemSleep(INTERVAL_MS, this.#stopping.signal);
    }
  }
}
