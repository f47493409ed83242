import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { sum } from '@seatlog/load-tests/instruments';
import { until } from '@seatlog/local-stack';
import { cpuMsOf } from '../runner/process-cpu.ts';
import { MIB } from '../runner/report.ts';
import { residentBytes } from '../runner/resident-memory.ts';
import { type Cluster, NODES } from './clusters.ts';
import type { KafkaTools } from './kafka-tools.ts';
import { FILLING_PRODUCER, runWorkload, type ToolResult, type Workload, WORKLOADS } from './workloads.ts';

const PARTITIONS = 6;
/** A row that writes replaces its topic before it exceeds this size. */
const MAX_TOPIC_BYTES = 512 * MIB;

export interface Round extends ToolResult {
  /** Of all three brokers, per record. */
  readonly cpuMicros: number;
  /** The part of it that the compilers of the JVMs used. */
  readonly compilerMicros: number;
  /** Resident memory of all three brokers after the round. */
  readonly memoryMiB: number;
  /** CPU time of the producer or reader, per second of its work. */
  readonly toolCores: number;
}

/** A cluster with the one topic that the rounds use. */
export class Contender {
  readonly #cluster: Cluster;
  readonly #tools: KafkaTools;
  readonly #folder: string;
  #topics = 0;
  #topicBytes = 0;
  #filledWith = 0;
  #isSynced = false;

  constructor(cluster: Cluster, tools: KafkaTools, folder: string) {
    this.#cluster = cluster;
    this.#tools = tools;
    this.#folder = folder;
  }

  get #topic(): string {
    return `bench-${this.#topics}`;
  }

  /** Creates the internal topics too, so that the followers fetch the same partitions whichever rows are selected. */
  async start(): Promise<void> {
    await this.#replaceTopic();
    await this.#run({ ...WORKLOADS.transactions, records: 1 });
    await this.#run({ ...WORKLOADS.consume, records: 1 });
    // The JVM must have seen a deletion before it compiles, or the first one discards compiled code.
    await this.#replaceTopic();
  }

  /** Writes the records that a consuming row reads in all its rounds, unless an earlier row has. */
  async prepare(workload: Workload): Promise<void> {
    if (workload.producer !== undefined || this.#filledWith >= workload.records) return;
    await this.#fill(workload);
    // Otherwise the kernel would write the records to the disk during the rounds.
    await promisify(execFile)('sync');
  }

  async #fill({ records, recordBytes }: Workload): Promise<void> {
    await this.#replaceTopic();
    await this.#run({ producer: FILLING_PRODUCER, records, recordBytes });
    this.#filledWith = records;
  }

  async measure(workload: Workload): Promise<Round> {
    const { isSynced = false } = workload;
    const isFull = workload.producer !== undefined && this.#topicBytes + writtenBytes(workload) > MAX_TOPIC_BYTES;
    if (workload.isFirstRead === true) await this.#fill(workload);
    else if (isFull || this.#isSynced !== isSynced) await this.#replaceTopic(isSynced);
    const { processIds } = this.#cluster;
    const compilers = (): number => cpuMsOf(processIds, /^C[12] Compiler/);
    const before = cpuMsOf(processIds);
    const compilersBefore = compilers();
    const tool = (): number => (workload.usesKcat === true ? childrenCpuMs() : cpuMsOf([this.#tools.processId]));
    const toolBefore = tool();
    const result = await this.#run(workload);
    const toolCores = ((tool() - toolBefore) / 1000) * (result.recordsPerSecond / workload.records);
    // With acks=1, the followers may still have work to do.
    if (workload.producer !== undefined) await this.#withClient((client) => this.#awaitFollowers(client));
    const cpuMicros = (1000 * (cpuMsOf(processIds) - before)) / workload.records;
    const compilerMicros = (1000 * (compilers() - compilersBefore)) / workload.records;
    return { ...result, cpuMicros, compilerMicros, toolCores, memoryMiB: sum(processIds.map(residentBytes)) / MIB };
  }

  #run(workload: Workload): Promise<ToolResult> {
    this.#topicBytes += writtenBytes(workload);
    const { bootstrap } = this.#cluster;
    return runWorkload(workload, { tools: this.#tools, bootstrap, topic: this.#topic, folder: this.#folder });
  }

  #replaceTopic(isSynced = false): Promise<void> {
    return this.#withClient(async (client) => {
      const admin = client.admin();
      if (this.#topics > 0) await admin.deleteTopics([this.#topic]);
      this.#topics += 1;
      this.#topicBytes = 0;
      this.#filledWith = 0;
      this.#isSynced = isSynced;
      const configs = isSynced ? { 'flush.messages': '1' } : {};
      const topic = { name: this.#topic, partitions: PARTITIONS, replicationFactor: NODES, configs };
      await until(`${this.#cluster.name} creates a topic`, () => admin.createTopics([topic]).then(() => true), {
        intervalMs: 500,
      });
      await this.#awaitFollowers(client);
    });
  }

  /** Writes one record to each partition with acks=all. */
  async #awaitFollowers(client: KafkaClient): Promise<void> {
    const records = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: 'x' }));
    await client.producer().sendAll(this.#topic, records);
  }

  async #withClient(action: (client: KafkaClient) => Promise<void>): Promise<void> {
    await using client = createClient({ brokers: this.#cluster.bootstrap });
    await action(client);
  }
}

function writtenBytes({ producer, records, recordBytes }: Workload): number {
  return producer === undefined ? 0 : records * recordBytes;
}

/** Returns the CPU time of the child processes that have exited. The kernel counts it in ticks of 10 ms. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? [];
  return (Number(fields[13]) + Number(fields[14])) * 10;
}
