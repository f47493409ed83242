/**
 * A `MemoryCluster` of brokers 1 to n and one controller, for tests of replication. Sessions outlast every test, and
 * the controller cannot see a crash, so only the test fences and unfences a broker. Requests do not advance the time,
 * so that a test can see them wait.
 */
import assert from 'node:assert/strict';
import { type Api, apis } from '@seatlog/kafka-protocol';
import {
  beginControlledShutdown,
  type ControllerResult,
  createTopics,
  ELR_FEATURE,
  fenceBroker,
  incrementalAlterConfigs,
  type MetadataImage,
  type MetadataRecord,
  partitionChange,
  type PartitionImage,
  partitionOf,
  ResourceType,
  unfenceBroker,
} from '@seatlog/metadata-quorum';
import type { MemoryFileSystem } from '@seatlog/runtime/testing';
import type { RunningBroker } from '../../broker.ts';
import type { BrokerPorts } from '../../broker-ports.ts';
import { controllerSchema } from '../../config/controller-schema.ts';
import { loadConfig } from '../../config/load.ts';
import { ClusterChecker } from '../../lifecycle/testing/cluster-checker.ts';
import type { PeerOutcome } from '../../network/peer-channel.ts';
import type { BrokerServices } from '../../requests/services.ts';
import { MAX_TURNS, MemoryCluster, type MemoryClusterOptions } from '../../testing/memory-cluster.ts';
import { nowhere } from '../../testing/network-cuts.ts';
import {
  type Fetched,
  type FetchPosition,
  type FetchRequest,
  fetchRequest,
  newTopic,
  type Produced,
  type ProduceOptions,
  produceRequest,
  valuesIn,
} from '../../testing/requests.ts';
import { batchOf } from '../../testing/test-broker.ts';
import type { Partition } from '../partition.ts';

export const CONTROLLER = 100;
const SCHEMA = controllerSchema(loadConfig({}).config);
const LONG_SESSIONS = { 'broker.heartbeat.interval.ms': '3600000', 'broker.session.timeout.ms': '7200000' };

/** The only connections that a single controller opens are those on which it watches the brokers. */
function withoutRouteToBrokers(ports: BrokerPorts): BrokerPorts {
  return { ...ports, network: { ...ports.network, connect: () => nowhere } };
}

/** A request, and its result once there is one. */
export interface Pending<Result> {
  result: Result | null;
}

export class ReplicatedCluster extends MemoryCluster {
  /** Only a cluster from `checked` has one. */
  checker: ClusterChecker | undefined;

  static start(brokers: number, options: Omit<MemoryClusterOptions, 'voters'> = {}): Promise<ReplicatedCluster> {
    const settings = { ...LONG_SESSIONS, ...options.settings };
    const ids = Array.from({ length: brokers }, (_, index) => index + 1);
    const wrapPorts = (id: number, ports: BrokerPorts): BrokerPorts =>
      id === CONTROLLER ? withoutRouteToBrokers(ports) : (options.wrapPorts?.(id, ports) ?? ports);
    return new ReplicatedCluster({ ...options, voters: [CONTROLLER], brokers: ids, settings, wrapPorts }).startAll();
  }

  /**
   * Starts three brokers, and a topic `seats` with the committed record `a`, which the first replica leads. The
   * invariants of the search for faults are checked after each step, and `converge` reports the broken ones.
   */
  static async checked(
    replicas: readonly number[] = [1, 2, 3],
    minInsyncReplicas = 2,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<ReplicatedCluster> {
    const cluster = await ReplicatedCluster.start(3, { settings });
    cluster.checker = new ClusterChecker(cluster, { syncs: false, allowsUncleanElections: false }, () => {});
    for (const { id } of cluster.nodes) cluster.checker.observe(id);
    await cluster.assignTopic('seats', [replicas], { 'min.insync.replicas': String(minInsyncReplicas) });
    await cluster.produce(cluster.partition('seats').leader, 'seats', ['a']);
    await cluster.advance(600);
    return cluster;
  }

  /** Ends all faults, waits until the replicas of `seats` are equal, and throws if an invariant has been broken. */
  async converge(): Promise<void> {
    const partition = this.checker?.partitions.get('seats-0');
    assert(partition !== undefined, 'the cluster is not checked');
    const errors = this.checker?.errors ?? [];
    this.cuts.heal();
    for (const { id, files, running } of this.nodes) {
      this.resume(id);
      files.completions = 'immediate';
      files.deliverAll();
      if (running === null) await this.restart(id);
    }
    await this.until(() => errors.length > 0 || partition.hasConverged, 'all replicas are in sync');
    assert.ifError(errors[0] ?? this.nodes.flatMap(({ fatal }) => fatal)[0]);
    partition.verifyReplicas();
  }

  override async begin(id: number, startSignal?: AbortSignal): Promise<void> {
    await super.begin(id, startSignal);
    this.checker?.observe(id);
  }

  override kill(id: number, type?: 'process' | 'power'): void {
    this.checker?.forget(id);
    super.kill(id, type);
  }

  /** Kills a broker and fences it, as the end of its session would. */
  async fail(id: number): Promise<void> {
    this.kill(id);
    this.fence(id);
    await this.settle();
  }

  /** Starts a broker on its disk. Its registration is marked as shutting down, so that it need not expire first. */
  async restart(brokerId: number): Promise<void> {
    const change = { brokerId, brokerEpoch: this.epochOf(brokerId), fenced: 0, inControlledShutdown: 1, logDirs: [] };
    this.#commit({ type: 'BrokerRegistrationChangeRecord', ...change });
    await this.start([brokerId]);
  }

  epochOf(id: number): number {
    return this.image.brokers.get(id)?.epoch ?? -1;
  }

  broker(id: number): BrokerServices {
    return (this.node(id).running as RunningBroker).services;
  }

  replica(id: number, topic: string): Partition {
    const partition = this.broker(id).replicas.partition(topic, 0);
    if (partition === undefined) throw new Error(`broker ${id} has no ${topic}-0`);
    // Handlers see only a part of the class.
    return partition as Partition;
  }

  disk(id: number): MemoryFileSystem {
    return this.node(id).files;
  }

  /** Creates a topic with one partition for each list of replicas. */
  async assignTopic(
    name: string,
    replicas: readonly (readonly number[])[] = [[1, 2, 3]],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const topics = [newTopic(name, replicas, settings)];
    this.#change((image) => createTopics(image, { topics, validateOnly: false }, this.broker(1).topicCreation));
    await this.settle();
  }

  setTopicConfig(resourceName: string, name: string, value: string): void {
    const configs = [{ name, configOperation: 0, value }];
    const resources = [{ resourceType: ResourceType.TOPIC, resourceName, configs }];
    this.#change((image) => incrementalAlterConfigs(image, { resources, validateOnly: false }, SCHEMA));
  }

  disableElr(): void {
    this.#commit({ type: 'FeatureLevelRecord', name: ELR_FEATURE, featureLevel: 0 });
  }

  /** Elects a member of the ISR, and leaves the ISR as it is. */
  async moveLeader(topic: string, leader: number): Promise<void> {
    this.#commit(partitionChange(this.image.topics.get(topic)?.id ?? '', 0, { leader }));
    await this.settle();
  }

  fence(id: number): void {
    this.#change((image) => fenceBroker(image, id, this.epochOf(id), SCHEMA));
  }

  unfence(id: number): void {
    this.#change((image) => unfenceBroker(image, id, this.epochOf(id), SCHEMA));
  }

  beginShutdown(id: number): void {
    this.#change((image) => beginControlledShutdown(image, id, this.epochOf(id), SCHEMA));
  }

  /** Delays the controller's decisions on requests of brokers, such as ISR changes, until `release`. */
  holdRequests(): { readonly held: readonly unknown[]; stopHolding(): void; release(): void } {
    const quorum = this.quorum(CONTROLLER);
    const change = quorum.change.bind(quorum);
    const held: (() => void)[] = [];
    quorum.change = (decide, done) => void held.push(() => change(decide, done));
    const stopHolding = (): void => {
      quorum.change = change;
    };
    const release = (): void => {
      stopHolding();
      for (const serve of held.splice(0)) serve();
    };
    return { held, stopHolding, release };
  }

  /** Runs everything that needs no time to pass. */
  async settle(): Promise<void> {
    let turns = 0;
    do {
      while (this.turns.pending > 0) {
        if (++turns > MAX_TURNS) throw new Error('the cluster does not settle');
        this.turns.end();
      }
      // Late responses are flushed at the end of the current turn of the event loop.
      await new Promise<void>((resolve) => {
        process.nextTick(resolve);
      });
    } while (this.turns.pending > 0);
  }

  /** Advances the clock exactly, from timer to timer. */
  override async advance(milliseconds: number): Promise<void> {
    const end = this.clock.monotonic() + milliseconds;
    for (;;) {
      await this.settle();
      const left = end - this.clock.monotonic();
      if (left <= 0) return;
      this.clock.advance(Math.min(left, Math.max(this.clock.untilNext ?? left, 1)));
    }
  }

  async ask<Response, RequestIn>(
    id: number,
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
  ): Promise<Pending<PeerOutcome<Response>>> {
    const pending: Pending<PeerOutcome<Response>> = { result: null };
    this.sendWith(id, api, version, body, (outcome) => {
      pending.result = outcome;
    });
    await this.settle();
    return pending;
  }

  /** Produces one batch with these values to partition 0. Requests on the same connection keep their order. */
  async produce(
    id: number,
    topic: string,
    values: readonly string[],
    options: ProduceOptions = {},
  ): Promise<() => Produced | null> {
    const batch = batchOf({ values, timestamp: this.clock.now() });
    const pending = await this.ask(id, apis.produce, 9, produceRequest(topic, batch, options));
    return () => responded(pending)?.responses[0]?.partitionResponses[0] ?? null;
  }

  async fetch(
    id: number,
    topic: string,
    position: FetchPosition = {},
    request: Partial<FetchRequest> = {},
    version = 12,
  ): Promise<() => Fetched | null> {
    const pending = await this.ask(id, apis.fetch, version, fetchRequest(topic, position, request));
    return () => responded(pending)?.responses[0]?.partitions[0] ?? null;
  }

  /** Returns the values that a consumer reads from the beginning. */
  async values(id: number, topic: string): Promise<readonly string[]> {
    const respond = await this.fetch(id, topic);
    return valuesIn(respond()?.records);
  }

  /** Returns all bytes of a replica's log. */
  logBytes(id: number, topic: string): Buffer {
    const { log } = this.replica(id, topic);
    const read = log.read(log.logStartOffset, { maxBytes: log.sizeBytes, upperBound: log.logEndOffset });
    const bytes = Buffer.concat(read.records);
    read.release();
    return bytes;
  }

  /** Returns the high watermark of each broker. */
  highWatermarks(topic: string, ids: readonly number[] = [1, 2, 3]): readonly number[] {
    return ids.map((id) => this.replica(id, topic).highWatermark);
  }

  /** Returns partition 0 as the controller has it. */
  partition(topic: string): PartitionImage {
    return partitionOf(this.image, topic, 0) ?? assert.fail(`there is no topic ${topic}`);
  }

  isr(topic: string): readonly number[] {
    return this.partition(topic).isr;
  }

  #commit(record: MetadataRecord): void {
    this.#change(() => ({ records: [record], response: null }));
  }

  #change(decide: (image: MetadataImage) => ControllerResult<unknown>): void {
    const { term } = this.quorum(CONTROLLER);
    if (term === null) throw new Error('the controller is not active');
    term.change(decide, () => {});
  }
}

function responded<Response>({ result }: Pending<PeerOutcome<Response>>): Response | null {
  if (result?.type === 'failed') throw new Error(`the request failed: ${result.reason}`);
  return result?.response ?? null;
}
