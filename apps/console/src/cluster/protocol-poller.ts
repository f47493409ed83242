import type { Admin, PartitionDescription, TopicPartition } from '@seatlog/kafka-client';
import { batchBaseOffset, batchPartitionLeaderEpoch } from '@seatlog/kafka-protocol';
import type { EpochStart, PartitionChange, ReplicaReport } from '@seatlog/view-contracts';
import type { ClusterState } from './cluster-state.ts';
import { keyOf } from './timeline.ts';

const INTERVAL_MS = 1000;
/** The epochs of a partition are read from the headers of this number of records. */
const EPOCH_RECORDS = 200;
/** Takes the place of a broker id, so that a partition is reported even if none of its replicas responds. */
const METADATA = -2;

type Described = PartitionDescription & TopicPartition;
type Offsets = ReadonlyMap<string, number | null>;

interface BrokerOffsets {
  readonly logEnds: Offsets;
  readonly sizes: Offsets;
  /** Only of the partitions that the broker leads. */
  readonly logStarts: Offsets;
  readonly highWatermarks: Offsets;
}

/** Builds the reports of brokers from Kafka's protocol, for clusters without Seatlog's HTTP ports. */
export class ProtocolPoller {
  readonly #admin: Admin;
  readonly #state: ClusterState;
  /** Partitions whose epochs the next poll reads. */
  readonly #detailed = new Set<string>();
  #poll: Promise<void> | null = null;
  /** Replaces the partition epoch, which clients cannot see. */
  #round = 0;

  constructor(admin: Admin, state: ClusterState) {
    this.#admin = admin;
    this.#state = state;
  }

  /** Polls unless the last poll is recent. */
  refresh(detailed?: TopicPartition): Promise<void> {
    if (detailed !== undefined) this.#detailed.add(keyOf(detailed));
    this.#poll ??= this.#read().finally(() => {
      setTimeout(() => (this.#poll = null), INTERVAL_MS).unref();
    });
    return this.#poll;
  }

  async #read(): Promise<void> {
    const admin = this.#admin;
    const names = (await admin.listTopics()).map(({ name }) => name);
    const [{ brokers }, topics, configs] = await Promise.all([
      admin.describeCluster(),
      admin.describeTopics(names),
      admin.describeConfigs(names.map((name) => ({ type: 'topic', name, names: ['min.insync.replicas'] }))),
    ]);
    const minIsrs = new Map(configs.map(({ resource, entries }) => [resource.name, Number(entries[0]?.value ?? 1)]));
    const partitions = topics.flatMap(({ name, partitions }) => partitions.map((one) => ({ ...one, topic: name })));
    const results = await Promise.allSettled(brokers.map(({ id }) => this.#readBroker(id, partitions)));
    const epochs = await this.#readEpochs(partitions);

    const offsets = new Map<number, BrokerOffsets>();
    for (const id of this.#state.brokers.ids) this.#state.brokers.lost(id);
    for (const [index, { id, host, port }] of brokers.entries()) {
      const result = results[index];
      if (result?.status !== 'fulfilled') continue;
      this.#state.brokers.seen(id, `${host}:${port}`, null, Date.now());
      offsets.set(id, result.value);
    }
    this.#round += 1;
    for (const partition of partitions) {
      this.#report(partition, offsets, minIsrs.get(partition.topic) ?? 1, epochs.get(keyOf(partition)) ?? []);
    }
    for (const { topic, partition, replicas } of this.#state.summaries()) {
      if (minIsrs.has(topic)) continue;
      for (const id of replicas) this.#state.apply(id, { type: 'removed', topic, partition, at: 0 }, Date.now());
    }
  }

  async #readBroker(brokerId: number, partitions: readonly Described[]): Promise<BrokerOffsets> {
    const byKey = (list: readonly (TopicPartition & { readonly offset: number | null })[]): Offsets =>
      new Map(list.map((item) => [keyOf(item), item.offset]));
    const stored = partitions.filter(({ replicas }) => replicas.includes(brokerId));
    const led = stored.filter(({ leader }) => leader === brokerId);
    const directories = await this.#admin.describeLogDirs([brokerId]);
    return {
      logStarts: byKey(await this.#admin.listOffsets(led, 'earliest')),
      highWatermarks: byKey(await this.#admin.listOffsets(led, 'latest')),
      logEnds: byKey(await this.#admin.listLogEndOffsets(brokerId, stored)),
      sizes: new Map(directories.flatMap(({ replicas }) => replicas.map((one) => [keyOf(one), one.sizeBytes]))),
    };
  }

  /** Omits partitions whose leader does not respond. */
  async #readEpochs(partitions: readonly Described[]): Promise<ReadonlyMap<string, readonly EpochStart[]>> {
    const epochs = new Map<string, readonly EpochStart[]>();
    const summaries = partitions
      .filter((one) => this.#detailed.has(keyOf(one)))
      .flatMap((one) => this.#state.summary(one) ?? []);
    this.#detailed.clear();
    await Promise.allSettled(
      summaries.map(async ({ topic, partition, logStartOffset, highWatermark }) => {
        const offset = Math.max(logStartOffset, highWatermark - EPOCH_RECORDS);
        const batches = await this.#admin.fetchBatches({ topic, partition, offset });
        const starts = batches.map((batch) => ({
          epoch: batchPartitionLeaderEpoch(batch),
          startOffset: batchBaseOffset(batch),
        }));
        epochs.set(
          keyOf({ topic, partition }),
          starts.filter(({ epoch }, index) => epoch !== starts[index - 1]?.epoch),
        );
      }),
    );
    return epochs;
  }

  #report(
    described: Described,
    offsets: ReadonlyMap<number, BrokerOffsets>,
    minIsr: number,
    epochs: readonly EpochStart[],
  ): void {
    const { topic, partition, leader, isr, replicas } = described;
    const key = keyOf(described);
    const at = Date.now();
    const before = this.#state.summary(described);
    const leadership = { leader, leaderEpoch: described.leaderEpoch ?? -1, partitionEpoch: this.#round };
    const changes: PartitionChange[] = [];
    if (before !== null && new Set(isr).symmetricDifference(new Set(before.isr)).size > 0) {
      changes.push({ type: 'isr', from: before.isr, to: isr, cause: null, partitionEpoch: this.#round });
    }
    if (before !== null && before.leader !== leader)
      changes.push({ type: 'leader', previousLeader: before.leader, ...leadership });
    for (const change of changes) this.#state.apply(METADATA, { ...change, topic, partition, at }, at);

    const ofLeader = offsets.get(leader ?? -1);
    const highWatermark = ofLeader?.highWatermarks.get(key) ?? before?.highWatermark ?? 0;
    const report: ReplicaReport = {
      ...leadership,
      topic,
      partition,
      isr,
      replicas,
      minIsr,
      epochs,
      highWatermark,
      logStartOffset: ofLeader?.logStarts.get(key) ?? before?.logStartOffset ?? 0,
      logEndOffset: highWatermark,
      sizeBytes: ofLeader?.sizes.get(key) ?? null,
      lastTruncation: null,
      followers: [],
    };
    this.#state.apply(METADATA, { type: 'moved', reports: [report], at }, at);
    for (const id of replicas) {
      const logEndOffset = offsets.get(id)?.logEnds.get(key) ?? null;
      if (logEndOffset !== null)
        this.#state.apply(id, { type: 'moved', reports: [{ ...report, logEndOffset }], at }, at);
    }
  }
}
