/**
 * A cluster for experiments: controller 100 and brokers 1, 2 and 3, each in its own process. Reports each action and
 * observation to `reporter`.
 */
import {
  type Acks,
  createClient,
  type KafkaClient,
  KafkaClientError,
  type Producer,
  type ProducerOptions,
} from '@seatlog/kafka-client';
import {
  type ClusterNode,
  isBroker,
  type LocalCluster,
  separateNodes,
  startCluster,
  until,
} from '@seatlog/local-stack';
import { readHighWatermark, readEpochFile } from './checkpoint-files.ts';
import { type DumpedBatch, dumpLines, dumpLog } from './dumped-log.ts';
import type { Reporter } from './reporter.ts';
import { describeLine, type PartitionView, viewPartition } from './partition-view.ts';

const BROKERS = [1, 2, 3] as const;
const CONTROLLER = 100;
const PARTITION = 0;
const CONSUME_TIMEOUT_MS = 60_000;
const FILES_TIMEOUT_MS = 10_000;

export interface LabHarnessOptions {
  readonly dataDirectory: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly reporter: Reporter;
  readonly signal?: AbortSignal;
}

export type SendResult =
  | { readonly offset: number; readonly tookMs: number }
  | { readonly refused: string; readonly message: string };

export class LabHarness implements AsyncDisposable {
  readonly reporter: Reporter;
  readonly properties: LabHarnessOptions['properties'];
  readonly #cluster: LocalCluster;
  readonly #client: KafkaClient;
  readonly #producers: Producer[] = [];
  readonly #unresponsive = new Set<number>();

  private constructor(cluster: LocalCluster, { reporter, properties }: LabHarnessOptions) {
    this.properties = properties;
    this.#cluster = cluster;
    this.reporter = reporter;
    this.#client = createClient({ brokers: cluster.bootstrap, clientId: 'lab' });
  }

  static async start(options: LabHarnessOptions): Promise<LabHarness> {
    const { reporter, properties, ...clusterOptions } = options;
    reporter.step('start controller 100 and brokers 1, 2, 3');
    const cluster = await startCluster({
      ...clusterOptions,
      nodes: separateNodes({ controllers: [CONTROLLER], brokers: BROKERS }),
      properties: { 'min.insync.replicas': '1', ...properties },
    });
    for (const node of cluster.nodes) reporter.line(`${node.name}: process ${node.process.pid}`);
    for (const [name, value] of Object.entries(properties)) reporter.line(`${name}=${value}`);
    return new LabHarness(cluster, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const id of this.#unresponsive) this.node(id).process.kill('SIGCONT');
    await this.#client.close({ timeoutMs: 0 });
    await this.#cluster.stop();
  }

  node(nodeId: number): ClusterNode {
    return this.#cluster.node(nodeId);
  }

  /** Creates a topic with one partition. The first of `replicas` leads it. */
  async createTopic(topic: string, replicas: readonly number[], configs = {}): Promise<void> {
    const admin = this.#client.admin();
    await admin.createTopics([{ name: topic, replicaAssignment: [replicas], configs }]);
    await this.untilView(topic, 'all replicas in sync', ({ isr }) => isr.length === replicas.length);
    await this.describe(topic);
  }

  async setMinIsr(topic: string, minIsr: number): Promise<void> {
    const set = { 'min.insync.replicas': String(minIsr) };
    await this.#client.admin().alterConfigs([{ resource: { type: 'topic', name: topic }, set }]);
    this.reporter.line(`${topic}: min.insync.replicas=${minIsr}`);
    await this.#untilMetadataApplied();
  }

  /** Returns a producer. It connects on its first send, so send a warm-up record before you measure latency. */
  producer(acks: Acks, options: ProducerOptions = {}): Producer {
    const producer = this.#client.producer({ acks, ...options });
    this.#producers.push(producer);
    return producer;
  }

  async send(producer: Producer, topic: string, value: string, label: string): Promise<SendResult> {
    const startedAt = performance.now();
    try {
      const { offset } = await producer.send({ topic, partition: PARTITION, value });
      const tookMs = performance.now() - startedAt;
      this.reporter.line(`${label} "${value}" -> offset=${offset}, response after ${Math.round(tookMs)} ms`);
      return { offset, tookMs };
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.reporter.line(`${label} "${value}" -> ${error.code}: ${error.message}`);
      return { refused: error.code, message: error.message };
    }
  }

  async sendBatch(producer: Producer, topic: string, values: readonly string[]): Promise<readonly number[]> {
    const records = values.map((value) => ({ value, partition: PARTITION }));
    const { ranges } = await producer.sendAll(topic, records);
    const offsets = ranges.flatMap(({ firstOffset, count }) =>
      Array.from({ length: count }, (_, index) => firstOffset + index),
    );
    this.reporter.line(`${values.length} records -> offsets ${offsets[0]} to ${offsets.at(-1)}`);
    return offsets;
  }

  async highWatermark(topic: string): Promise<number> {
    const [end] = await this.#client.admin().listOffsets([{ topic, partition: PARTITION }], 'latest');
    const offset = end?.offset ?? -1;
    this.reporter.line(`high watermark = ${offset}`);
    return offset;
  }

  /** Reads from the beginning until there are at least `count` records. */
  async consume(topic: string, count: number): Promise<readonly string[]> {
    const consumer = this.#client.consumer();
    consumer.assign([{ topic, partition: PARTITION, offset: 'earliest' }]);
    const values: string[] = [];
    try {
      for await (const { records } of consumer.batches({ signal: AbortSignal.timeout(CONSUME_TIMEOUT_MS) })) {
        values.push(...records.map(({ valueBytes }) => Buffer.from(valueBytes ?? []).toString()));
        if (values.length >= count) break;
      }
    } finally {
      await consumer.close();
    }
    this.reporter.quote('records that a consumer reads from the beginning', [values.join(' ')]);
    return values;
  }

  pause(nodeId: number): number {
    this.#unresponsive.add(nodeId);
    this.node(nodeId).process.kill('SIGSTOP');
    this.reporter.line(`SIGSTOP broker ${nodeId}`);
    return performance.now();
  }

  resume(nodeId: number): void {
    this.#unresponsive.delete(nodeId);
    this.node(nodeId).process.kill('SIGCONT');
    this.reporter.line(`SIGCONT broker ${nodeId}`);
  }

  async kill(nodeId: number): Promise<void> {
    this.#unresponsive.add(nodeId);
    const { process } = this.node(nodeId);
    process.kill('SIGKILL');
    await process.exited;
    this.reporter.line(`SIGKILL broker ${nodeId}`);
  }

  /**
   * Stops a broker with SIGTERM (controlled shutdown) and waits until the other brokers have applied the change.
   * Returns the exit code.
   */
  async stop(nodeId: number): Promise<number | null> {
    this.#unresponsive.add(nodeId);
    const { code } = await this.node(nodeId).process.stop();
    await this.#untilMetadataApplied();
    this.reporter.line(`SIGTERM broker ${nodeId}: exit code ${code}`);
    return code;
  }

  async restart(nodeId: number): Promise<void> {
    await this.node(nodeId).process.restart();
    this.#unresponsive.delete(nodeId);
    this.reporter.line(`broker ${nodeId} restarted`);
  }

  async describe(topic: string): Promise<PartitionView> {
    const view = await this.untilView(topic, 'a view', () => true);
    this.reporter.line(describeLine(topic, PARTITION, view));
    return view;
  }

  untilView(topic: string, description: string, matches: (view: PartitionView) => boolean): Promise<PartitionView> {
    return until(`${topic}: ${description}`, async () => {
      const view = await viewPartition(this.#responsiveBrokers(), topic, PARTITION);
      return view !== null && matches(view) ? view : null;
    });
  }

  async fetchers(nodeId: number): Promise<readonly string[]> {
    const names = ((await this.node(nodeId).state()).fetchers ?? []).map(({ name }) => name);
    this.reporter.line(`broker ${nodeId}: ${names.length === 0 ? 'no fetcher' : names.join(', ')}`);
    return names;
  }

  /** Waits until the log contains `text`, or for the deadline, because clients can see a change before it is logged. */
  async untilLogged(nodeId: number, text: string): Promise<void> {
    const isLogged = (): boolean => this.node(nodeId).readLog().includes(text);
    await until(text, isLogged, { timeoutMs: FILES_TIMEOUT_MS }).catch(() => this.reporter.line(`not logged: ${text}`));
  }

  logMessages(nodeId: number, ...words: readonly string[]): readonly string[] {
    const messages = this.node(nodeId)
      .readLog()
      .split('\n')
      .flatMap(messageOf)
      .filter((message) => words.some((word) => message.includes(word)));
    this.reporter.quote(`broker ${nodeId} log`, messages);
    return messages;
  }

  /**
   * Returns the epoch files once they match `expected`, or as they are at the deadline. Brokers write them shortly
   * after the records.
   */
  async epochs(topic: string, expected: Readonly<Record<number, string>>): Promise<Readonly<Record<number, string>>> {
    const read = (): Record<number, string> =>
      Object.fromEntries(BROKERS.map((id) => [id, readEpochFile(this.node(id).partitionFolder(topic, PARTITION))]));
    const isExpected = (found: Record<number, string>): boolean => BROKERS.every((id) => found[id] === expected[id]);
    const found = await until('epoch files', () => isExpected(read()) && read(), {
      timeoutMs: FILES_TIMEOUT_MS,
    }).catch(read);
    this.reporter.quote(
      "leader-epoch-checkpoint (version, count, then 'epoch startOffset')",
      BROKERS.map((id) => `broker ${id}: ${found[id]}`),
    );
    return found;
  }

  /** Returns the high watermarks on disk once all brokers have written `offset`, or as they are at the deadline. */
  async checkpoints(topic: string, offset: number): Promise<Readonly<Record<number, number | null>>> {
    const read = (): Record<number, number | null> =>
      Object.fromEntries(BROKERS.map((id) => [id, readHighWatermark(this.node(id).logDirectory, topic, PARTITION)]));
    const all = (found: Record<number, number | null>): boolean => BROKERS.every((id) => found[id] === offset);
    const found = await until('checkpoints', () => all(read()) && read()).catch(read);
    this.reporter.quote(
      'replication-offset-checkpoint (high watermark on disk)',
      BROKERS.map((id) => `broker ${id}: ${topic} ${PARTITION} ${found[id]}`),
    );
    return found;
  }

  log(nodeId: number, topic: string): readonly DumpedBatch[] {
    const batches = dumpLog(this.node(nodeId).partitionFolder(topic, PARTITION));
    this.reporter.quote(`broker ${nodeId} log files`, dumpLines(batches));
    return batches;
  }

  #responsiveBrokers(): readonly ClusterNode[] {
    return this.#cluster.nodes.filter(({ nodeId, plan }) => isBroker(plan) && !this.#unresponsive.has(nodeId));
  }

  async #untilMetadataApplied(): Promise<void> {
    const { broker } = await this.node(CONTROLLER).state();
    await until('the brokers have applied the metadata', async () => {
      const states = await Promise.all(this.#responsiveBrokers().map((node) => node.state()));
      return states.every((state) => state.broker.metadataOffset >= broker.metadataOffset);
    });
  }
}

function messageOf(line: string): readonly string[] {
  try {
    const { msg } = JSON.parse(line) as { readonly msg?: unknown };
    return typeof msg === 'string' ? [msg] : [];
  } catch {
    return [];
  }
}
