/** One topic: creates it, puts load and faults on it, accounts for its records, and deletes it. */
import { readdirSync } from 'node:fs';
import { compareReplicas, FaultTarget, NamedFaults } from '../../faults/index.ts';
import { KafkaClientError } from '@seatlog/kafka-client';
import { type LocalCluster, until } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import type { RemoteObject } from '../../run/generator/remote-object.ts';
import { procNumber } from '../../run/machine/process-cpu.ts';
import { configsOf } from '../../run/plan/settings.ts';
import type { CapacityStep, FaultRecord, Measurement } from '../../run/run-folder/attempt.ts';
import type { MeasurementListener, Trial } from '../../run/runner/subject.ts';
import { sum } from '../../run/statistics/sum.ts';
import { expectedOutcome } from '../../faults/checks/expected-outcome.ts';
import { brokerFaults, type ScheduledFault } from './broker-faults.ts';
import type { Consumers } from './consumers.ts';
import type { RecordGenerator, GeneratorResult } from './generator.ts';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';
import { clientFor, groupIds, type LoadJob, producerIds } from './load-job.ts';
import type { GeneratorSecond } from './load-window.ts';

export interface ClientProcesses {
  readonly generator: RemoteObject<RecordGenerator, GeneratorSecond>;
  readonly consumers: RemoteObject<Consumers, string>;
}

/** Load on new processes before their first attempt, which would otherwise measure code that is not compiled yet. */
const COLD_START = { rate: 5000, seconds: 2 } as const;

type Run = Readonly<{ rounds: number; needsColdStart: boolean }>;

export class BrokerTrial implements Trial {
  readonly #job: LoadJob;
  readonly #clients: ClientProcesses;
  readonly #run: Run;
  readonly #faults: readonly ScheduledFault[];
  /** null for external brokers. */
  readonly #target: FaultTarget | null;
  readonly #violations: string[] = [];
  #listener: MeasurementListener | null = null;
  #measured: { readonly rate: number | 'max'; readonly load: GeneratorResult } | null = null;
  #fault: FaultRecord | null = null;
  #hasTopic = false;
  #needsRepair = false;

  constructor(job: LoadJob, cluster: LocalCluster | null, clients: ClientProcesses, run: Run) {
    this.#run = run;
    this.#job = job;
    this.#clients = clients;
    this.#faults = brokerFaults(job.settings);
    this.#target =
      cluster &&
      new FaultTarget(cluster, {
        topic: job.topic,
        sessionTimeoutMs: job.settings['session-timeout'],
        producers: producerIds(job.settings),
        print: (line) => this.#listener?.onFault(line),
        reportProblem: (problem) => this.#violations.push(problem),
      });
  }

  async open(): Promise<void> {
    await this.#createTopic();
    await Promise.all([
      this.#clients.generator.call('open', this.#job),
      this.#clients.consumers.call('open', this.#job),
    ]);
    if (this.#run.needsColdStart)
      await this.offer(this.#job.settings.rate === 'max' ? 'max' : COLD_START.rate, COLD_START.seconds);
  }

  pids(): ReadonlyMap<string, number> {
    const pids = new Map(this.#target?.nodes.map(({ name, process }) => [name, process.pid]));
    pids.set('generator', this.#clients.generator.pid);
    if (this.#job.settings.groups > 0) pids.set('consumers', this.#clients.consumers.pid);
    return pids;
  }

  offer(rate: number | 'max', seconds: number): Promise<CapacityStep> {
    return this.#clients.generator.call('offer', rate, seconds);
  }

  async measure(rate: number | 'max', listener: MeasurementListener): Promise<void> {
    const { generator, consumers } = this.#clients;
    this.#listener = listener;
    let reported = Promise.resolve();
    generator.onEvent = (point) => {
      reported = Promise.all([consumers.call('takeSecond'), this.#smallestIsr(), reported]).then(([consumed, isr]) =>
        listener.onSecond({ ...point, ...consumed, isr }),
      );
      // A failure is thrown below, after the load has ended.
      reported.catch(() => undefined);
    };
    await consumers.call('beginMeasurement');
    const [load] = await Promise.all([generator.call('measure', rate), this.#injectFaults()]);
    await reported;
    this.#measured = { rate, load };
  }

  async evaluate(cpuMs: ReadonlyMap<string, number>): Promise<Measurement> {
    if (this.#measured === null) throw new Error('The trial has not been measured.');
    const { rate, load } = this.#measured;
    const { generator, consumers } = this.#clients;
    const { settings } = this.#job;
    const processFigures = this.#processFigures(cpuMs, load.seconds);
    if (this.#fault === null) await generator.call('waitUntilVisible');
    const { delivered, toConsumer } = await consumers.call('drain', load.counts.acked);
    const { differences, logs } = await this.#compareReplicas();
    const { verdict, violations, recordsByPartition } = await generator.call(
      'verify',
      expectedOutcome({ ...settings, rate }, this.#faults, this.#run.rounds),
    );
    const records = sum(recordsByPartition);
    const total = (name: keyof (typeof logs)[number]): number =>
      logs.length === 0 ? NaN : sum(logs.map((log) => log[name]));
    const lostRecords = verdict.lost?.found ?? NaN;
    const figures = {
      ...processFigures,
      p90Ms: load.fromSchedule.count === 0 ? NaN : load.p90Ms,
      recordsPerBatch: records / total('batches'),
      bytesPerRecord: total('bytes') / records,
      ...(settings.load === 'seek' ? { indexBytes: total('indexBytes') } : {}),
      ...(this.#fault === null
        ? {}
        : { unavailableMs: load.maxGapMs, lostMegabytes: (lostRecords * settings['record-bytes']) / 1e6 }),
    };
    const saturated = !load.held && this.#fault === null;
    // Beyond the capacity, the time from the schedule only reflects the length of the measurement.
    const latencies = {
      fromSend: load.fromSend,
      ...(saturated || rate === 'max' ? {} : { fromSchedule: load.fromSchedule, toConsumer }),
    };
    return {
      seconds: load.seconds,
      counts: { ...load.counts, delivered },
      latencyMs: Object.fromEntries(Object.entries(latencies).filter(([, { count }]) => count > 0)),
      figures: Object.fromEntries(Object.entries(figures).filter(([, value]) => Number.isFinite(value))),
      verdict,
      violations: [...this.#violations, ...differences, ...violations],
      saturated,
      generatorDelayP99Ms: load.delayP99Ms,
      recordsByPartition,
      ...(this.#fault === null ? {} : { fault: this.#fault }),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#target?.[Symbol.dispose]();
    // The attempt was interrupted or has failed, so the whole cluster is about to be deleted.
    if (this.#needsRepair || !this.#hasTopic) return;
    await Promise.all([this.#clients.generator.call('close'), this.#clients.consumers.call('close')]);
    await this.#deleteTopic();
  }

  async #createTopic(): Promise<void> {
    const { topic, settings } = this.#job;
    await using client = clientFor(this.#job, 'lab-admin');
    const configs = {
      'min.insync.replicas': String(settings['min-isr']),
      ...(settings.durability === 'synced' ? { 'flush.messages': '1' } : {}),
      ...configsOf(settings, 'topic'),
    };
    try {
      await client
        .admin()
        .createTopics(
          [{ name: topic, partitions: settings.partitions, replicationFactor: settings.replicas, configs }],
          { ifNotExists: true },
        );
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.code.startsWith('INVALID_'))) throw error;
      throw new CommandError(`The brokers reject the topic. Check --replicas and --topic. ${error.message}`);
    }
    this.#hasTopic = true;
    await this.#target?.waitUntilInSync();
    await until('all partitions have a leader', () => readEndOffsets(client, topic));
  }

  async #deleteTopic(): Promise<void> {
    const { topic } = this.#job;
    await using client = clientFor(this.#job, 'lab-admin');
    const admin = client.admin();
    await admin.deleteTopics([topic]).catch(ignoreCode('UNKNOWN_TOPIC_OR_PARTITION'));
    if (this.#target === null)
      return await admin.deleteGroups(groupIds(this.#job)).catch(ignoreCode('GROUP_ID_NOT_FOUND'));
    const { nodes } = this.#target;
    await until(
      'the logs of the topic are deleted',
      () => !nodes.flatMap(({ logDirectory }) => readdirSync(logDirectory)).some((name) => name.startsWith(topic)),
    );
  }

  /** The load continues until the cluster has recovered, so that a slow machine cannot make a fault miss it. */
  async #injectFaults(): Promise<void> {
    const target = this.#target;
    const [first] = this.#faults;
    if (target === null || first === undefined) return;
    const { settings, seed } = this.#job;
    const startedAt = performance.now();
    const elapsedMs = (): number => performance.now() - startedAt;
    const injection = new NamedFaults(target, seed);
    this.#needsRepair = true;
    for (const fault of this.#faults) {
      await target.sleep(fault.atMs - elapsedMs());
      await injection.inject(fault);
    }
    if (this.#faults.at(-1)?.type === 'slow-followers') await target.sleep(settings.seconds * 1000 - elapsedMs());
    const effects = await injection.repair();
    this.#needsRepair = false;
    this.#fault = { name: settings.fault, atMs: first.atMs, wholeMs: elapsedMs() - first.atMs, ...effects };
    await this.#clients.generator.call('onFaultEnded');
  }

  /** Only asked for with a fault, because the requests cost the brokers time. */
  async #smallestIsr(): Promise<number | null> {
    return this.#target && this.#faults.length > 0 ? ((await this.#target.smallestIsr()) ?? 0) : null;
  }

  async #compareReplicas(): ReturnType<typeof compareReplicas> {
    const target = this.#target;
    if (target === null) return { differences: [], logs: [] };
    await target.waitUntilInSync();
    await target.until('all records are committed', async () => {
      const states = await Promise.all(target.nodes.map((node) => node.state()));
      const led = states.flatMap(({ broker, partitions }) =>
        partitions.filter(({ topic, leader }) => topic === this.#job.topic && leader === broker.nodeId),
      );
      return led.every(({ highWatermark, logEndOffset }) => highWatermark === logEndOffset);
    });
    return compareReplicas(target);
  }

  /** Of all brokers together. */
  #processFigures(cpuMs: ReadonlyMap<string, number>, seconds: number): Record<string, number> {
    if (this.#target === null) return {};
    const { nodes } = this.#target;
    const residentKib = nodes.map(({ process }) => procNumber(`${process.pid}/status`, /^VmRSS:\s+(\d+)/m) ?? NaN);
    return {
      brokerCpuMsPerSecond: sum(nodes.map(({ name }) => cpuMs.get(name) ?? NaN)) / seconds,
      brokerMemoryMegabytes: (sum(residentKib) * 1024) / 1e6,
    };
  }
}

function ignoreCode(code: string): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof KafkaClientError && error.code === code)) throw error;
  };
}
