/**
 * A cluster for experiments: controller 100 and brokers 1, 2 and 3, each in its own process. Reports each action and
 * observation to `reporter`.
 */
import {
  type Acks,
  type KafkaClient,
  KafkaClientError,
  type Producer,
  type ProducerOptions,
} from '@seatlog/kafka-client';
import { type ClusterNode, type LocalCluster, separateNodes, startCluster, until } from '@seatlog/local-stack';
import { FaultTarget } from '../../faults/index.ts';
import { createQuietClient } from '../../faults/quiet-client.ts';
import { type DumpedBatch, dumpLines, dumpLog, readEpochFile, readHighWatermark } from './files-on-disk.ts';
import type { Reporter } from './reporter.ts';
import { describeLine, type PartitionView, viewOf } from './partition-view.ts';

const BROKERS = [1, 2, 3] as const;
const CONTROLLER = 100;
const PARTITION = 0;
const CONSUME_TIMEOUT_MS = 60_000;
const LOG_TIMEOUT_MS = 10_000;

export interface LabHarnessOptions {
  readonly dataDirectory: string;
  /** It has one partition. */
  readonly topic: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly reporter: Reporter;
  readonly signal?: AbortSignal;
}

export type SendResult =
  { readonly offset: number; readonly tookMs: number } | { readonly refused: string; readonly message: string };

export class LabHarness implements AsyncDisposable {
  readonly reporter: Reporter;
  readonly properties: LabHarnessOptions['properties'];
  /** Pauses, kills and restarts the brokers. */
  readonly faults: FaultTarget;
  readonly #topic: string;
  readonly #client: KafkaClient;

  private constructor(cluster: LocalCluster, { topic, reporter, properties }: LabHarnessOptions) {
    const print = (line: string): void => reporter.line(line);
    this.properties = properties;
    this.reporter = reporter;
    this.faults = new FaultTarget(cluster, { topic, sessionTimeoutMs: 0, producers: [], print, reportProblem: print });
    this.#topic = topic;
    this.#client = createQuietClient({ brokers: cluster.bootstrap, clientId: 'lab' });
  }

  static async start(options: LabHarnessOptions): Promise<LabHarness> {
    const { reporter, properties, topic: _, ...clusterOptions } = options;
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
    this.faults[Symbol.dispose]();
    await this.#client.close({ timeoutMs: 0 });
    await this.faults.cluster.stop();
  }

  node(nodeId: number): ClusterNode {
    return this.faults.cluster.node(nodeId);
  }

  /** Broker 1 leads it. */
  async createTopic(configs = {}): Promise<void> {
    await this.#client.admin().createTopics([{ name: this.#topic, replicaAssignment: [BROKERS], configs }]);
    await this.describe('all replicas in sync', ({ isr }) => isr.length === BROKERS.length);
  }

  async setMinIsr(minIsr: number): Promise<void> {
    const set = { 'min.insync.replicas': String(minIsr) };
    await this.#client.admin().alterConfigs([{ resource: { type: 'topic', name: this.#topic }, set }]);
    this.reporter.line(`${this.#topic}: min.insync.replicas=${minIsr}`);
    await this.untilMetadataApplied();
  }

  /** Returns a producer. It connects on its first send, so send a warm-up record before you measure latency. */
  producer(acks: Acks, options: ProducerOptions = {}): Producer {
    return this.#client.producer({ acks, ...options });
  }

  async send(producer: Producer, value: string, label: string): Promise<SendResult> {
    const startedAt = performance.now();
    try {
      const { offset } = await producer.send({ topic: this.#topic, partition: PARTITION, value });
      const tookMs = performance.now() - startedAt;
      this.reporter.line(`${label} "${value}" -> offset=${offset}, response after ${Math.round(tookMs)} ms`);
      return { offset, tookMs };
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.reporter.line(`${label} "${value}" -> ${error.code}: ${error.message}`);
      return { refused: error.code, message: error.message };
    }
  }

  async sendBatch(producer: Producer, values: readonly string[]): Promise<readonly number[]> {
    const records = values.map((value) => ({ value, partition: PARTITION }));
    const { ranges } = await producer.sendAll(this.#topic, records);
    const offsets = ranges.flatMap(({ firstOffset, count }) =>
      Array.from({ length: count }, (_, index) => firstOffset + index),
    );
    this.reporter.line(`${values.length} records -> offsets ${offsets[0]} to ${offsets.at(-1)}`);
    return offsets;
  }

  async highWatermark(): Promise<number> {
    const [end] = await this.#client.admin().listOffsets([{ topic: this.#topic, partition: PARTITION }], 'latest');
    const offset = end?.offset ?? -1;
    this.reporter.line(`high watermark = ${offset}`);
    return offset;
  }

  /** Reads from the beginning until there are at least `count` records. */
  async consume(count: number): Promise<readonly string[]> {
    await using consumer = this.#client.consumer();
    consumer.assign([{ topic: this.#topic, partition: PARTITION, offset: 'earliest' }]);
    const values: string[] = [];
    for await (const { records } of consumer.batches({ signal: AbortSignal.timeout(CONSUME_TIMEOUT_MS) })) {
      values.push(...records.map(({ valueBytes }) => Buffer.from(valueBytes ?? []).toString()));
      if (values.length >= count) break;
    }
    this.reporter.quote('records that a consumer reads from the beginning', [values.join(' ')]);
    return values;
  }

  /** Waits until the partition is as described. */
  async describe(description = 'a state', matches = (_view: PartitionView) => true): Promise<PartitionView> {
    const view = viewOf(await this.faults.waitForState(description, (state) => matches(viewOf(state))));
    this.reporter.line(describeLine(this.#topic, PARTITION, view));
    return view;
  }

  async fetchers(nodeId: number): Promise<readonly string[]> {
    const names = ((await this.node(nodeId).state()).fetchers ?? []).map(({ name }) => name);
    this.reporter.line(`broker ${nodeId}: ${names.length === 0 ? 'no fetcher' : names.join(', ')}`);
    return names;
  }

  /** Waits until the log contains `text`, or for the deadline, because clients can see a change before it is logged. */
  async untilLogged(nodeId: number, text: string): Promise<void> {
    const isLogged = (): boolean => this.node(nodeId).readLog().includes(text);
    await until(text, isLogged, { timeoutMs: LOG_TIMEOUT_MS }).catch(() => this.reporter.line(`not logged: ${text}`));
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

  epochs(expected: readonly string[]): Promise<Readonly<Record<number, string>>> {
    const title = "leader-epoch-checkpoint (version, count, then 'epoch startOffset')";
    return this.#files(title, expected, (node) => readEpochFile(node.partitionFolder(this.#topic, PARTITION)));
  }

  checkpoints(offset: number): Promise<Readonly<Record<number, number | null>>> {
    const title = 'replication-offset-checkpoint (high watermark on disk)';
    return this.#files(title, [offset, offset, offset], (node) =>
      readHighWatermark(node.logDirectory, this.#topic, PARTITION),
    );
  }

  log(nodeId: number): readonly DumpedBatch[] {
    const batches = dumpLog(this.node(nodeId).partitionFolder(this.#topic, PARTITION));
    this.reporter.quote(`broker ${nodeId} log files`, dumpLines(batches));
    return batches;
  }

  async untilMetadataApplied(): Promise<void> {
    const { metadataOffset } = (await this.node(CONTROLLER).state()).broker;
    await this.faults.until('the brokers have applied the metadata', async () => {
      const running = this.faults.nodes.filter(({ process }) => process.isRunning);
      const states = await Promise.all(running.map((node) => node.state()));
      return states.every(({ broker }) => broker.metadataOffset >= metadataOffset);
    });
  }

  /** Returns a file of each broker once all are as expected, or at the deadline. Brokers write them after the records. */
  async #files<Content>(title: string, expected: readonly Content[], read: (node: ClusterNode) => Content) {
    const readAll = () => BROKERS.map((id) => [id, read(this.node(id))] as const);
    const areExpected = (): boolean => readAll().every(([, content], index) => content === expected[index]);
    await until(title, areExpected).catch(() => undefined);
    const found = readAll();
    this.reporter.quote(
      title,
      found.map(([id, content]) => `broker ${id}: ${String(content)}`),
    );
    return Object.fromEntries(found);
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

export const offsetOf = (sent: SendResult): number | null => ('offset' in sent ? sent.offset : null);

export const numbered = (prefix: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index + 1}`);
