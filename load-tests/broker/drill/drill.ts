/**
 * A drill: injects one fault after another into a cluster under load, and checks the recorded history.
 *
 * The seed determines the order of the faults, but not their exact timing. Proxies cut the connections, so unlike on a
 * real network, a new connection succeeds during a cut, but gets no response.
 */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '@seatlog/runtime';
import {
  type DrillFaultType,
  FailoverLatencies,
  type FailoverType,
  type FaultListener,
  FaultTarget,
  injectPlanned,
  type LatencySummary,
  planFaults,
  sessionProperties,
  summarize,
} from '../../faults/index.ts';
import { type Anomaly, checkHistory, HistoryRecorder } from '@seatlog/history';
import { createClient } from '@seatlog/kafka-client';
import { combinedNodes, type LocalCluster, startCluster } from '@seatlog/local-stack';
import type { Measurement } from '../../run/run-folder/attempt.ts';
import type { MeasurementListener, Trial } from '../../run/runner/subject.ts';
import { historyVerdict } from '../../faults/checks/history-verdict.ts';
import { MAX_EXAMPLES } from '../../run/verdict.ts';
import { checkEndState, Readers } from './readers.ts';
import { TOPIC, Writers } from './writers.ts';

export interface DrillSettings {
  readonly end: { readonly seconds: number } | { readonly rounds: number };
  readonly faults: readonly DrillFaultType[];
  readonly seed: number;
  readonly brokers: number;
  /** Records per second of all producers together. */
  readonly rate: number;
  readonly sessionTimeoutMs: number;
  readonly partitions: number;
  readonly maxCalmMs: number;
  readonly brokerConfigs: Readonly<Record<string, string>>;
  readonly topicConfigs: Readonly<Record<string, string>>;
}

export interface DrillContext extends Pick<FaultListener, 'beforeRestart'> {
  readonly dataDirectory: string;
  readonly signal: AbortSignal;
}

export interface DrillReport {
  readonly ok: boolean;
  readonly seed: number;
  readonly brokers: number;
  readonly seconds: number;
  readonly faults: Partial<Record<DrillFaultType, number>>;
  readonly operations: number;
  readonly acked: number;
  readonly failed: number;
  readonly unknown: number;
  readonly polled: number;
  readonly anomalyCount: number;
  readonly anomalies: readonly Anomaly[];
  readonly failures: readonly string[];
  readonly sessionTimeoutMs: number;
  /**
   * Time from the death of a leader to the next acknowledged record of its partition that was sent after it, by what
   * else failed.
   */
  readonly failoverMs: Readonly<Record<FailoverType, LatencySummary>>;
  /** Time from the end of a fault, when all nodes are running, until all replicas are in sync. */
  readonly isrWholeMs: LatencySummary;
  readonly refusals: Readonly<Record<string, number>>;
  readonly consumerFailures: Readonly<Record<string, number>>;
}

const CLIENT_IDS = ['drill-producer-1', 'drill-producer-2', 'drill-producer-3'] as const;
/** Maximum number of records in flight before the next fault, in seconds of load. */
const MAX_BACKLOG_SECONDS = 0.25;

export class Drill implements Trial {
  readonly #settings: DrillSettings;
  readonly #historyFile: string;
  readonly #target: FaultTarget;
  readonly #writers: Writers;
  readonly #readers: Readers;
  readonly #startedAt = performance.now();
  readonly #recorder = new HistoryRecorder();
  readonly #failoverLatencies = new FailoverLatencies();
  readonly #recoveryTimesMs: number[] = [];
  readonly #faults: Partial<Record<DrillFaultType, number>> = {};
  readonly #failures: string[] = [];
  #listener: MeasurementListener | null = null;
  #hasRecovered = true;

  private constructor(settings: DrillSettings, cluster: LocalCluster, context: DrillContext) {
    const { partitions, rate, sessionTimeoutMs } = settings;
    this.#settings = settings;
    this.#historyFile = join(context.dataDirectory, 'logs', 'history.jsonl');
    this.#target = new FaultTarget(cluster, {
      topic: TOPIC,
      sessionTimeoutMs,
      producers: CLIENT_IDS,
      print: (line) => this.#print(line),
      reportProblem: (message) => this.#reportProblem(message),
      beforeRestart: context.beforeRestart,
      onLeaderKilled: (led, type) => this.#failoverLatencies.onLeaderFailure(led, type, performance.now()),
    });
    const clients = { brokers: cluster.bootstrap, partitions, recorder: this.#recorder };
    this.#readers = new Readers({ ...clients, reportProblem: (message) => this.#reportProblem(message) });
    this.#writers = new Writers({
      ...clients,
      clientIds: CLIENT_IDS,
      rate,
      onAcked: (partition, sentAt) => this.#onAcked(partition, sentAt),
    });
  }

  static async start(settings: DrillSettings, context: DrillContext): Promise<Drill> {
    const cluster = await startCluster({
      dataDirectory: context.dataDirectory,
      signal: context.signal,
      nodes: combinedNodes(settings.brokers),
      proxied: true,
      properties: {
        ...sessionProperties(settings.sessionTimeoutMs),
        'replica.lag.time.max.ms': String(Math.max(5_000, settings.sessionTimeoutMs)),
        // Few partitions, so that many coordinators move when a leader changes.
        'offsets.topic.num.partitions': '3',
        ...settings.brokerConfigs,
      },
    });
    return new Drill(settings, cluster, context);
  }

  pids(): ReadonlyMap<string, number> {
    return new Map(this.#target.nodes.map(({ name, process }) => [name, process.pid]));
  }

  async measure(_rate: unknown, listener: MeasurementListener): Promise<void> {
    this.#listener = listener;
    await this.#createTopic();
    this.#readers.start();
    void this.#writers.arrivals.run();
    using _seconds = this.#reportSeconds(listener);
    await this.#injectFaults().catch((error: unknown) => this.#onNoRecovery(error));
  }

  async evaluate(): Promise<Measurement & { readonly details: DrillReport }> {
    const seconds = this.#seconds();
    this.#print('waiting for requests in flight');
    this.#writers.arrivals.stop();
    await this.#writers.arrivals.run();
    if (this.#hasRecovered)
      await checkEndState(this.#target, this.#readers, this.#recorder).catch((error: unknown) =>
        this.#onNoRecovery(error),
      );
    await this.#readers.stop();
    this.#print(`checking a history of ${this.#recorder.history.length} entries`);
    const anomalies = checkHistory(this.#recorder.history);
    const details = this.#report(anomalies);
    const lines = this.#recorder.history.values().map((entry) => `${JSON.stringify(entry)}\n`);
    await pipeline(lines, createWriteStream(this.#historyFile));
    const { sent } = this.#writers;
    const { acked, unknown, refusals, polled, failoverMs } = details;
    const { verdict, violations } = historyVerdict(anomalies, { sent, acked, unknown }, this.#hasRecovered);
    return {
      seconds,
      counts: {
        offered: sent,
        started: sent,
        acked,
        refused: refusals,
        undecided: unknown,
        dropped: 0,
        delivered: polled,
      },
      latencyMs: {},
      figures: failoverMs.leader.count === 0 ? {} : { unavailableMs: failoverMs.leader.p50 },
      verdict,
      violations: [...details.failures, ...violations],
      details,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener = null;
    this.#target[Symbol.dispose]();
    await Promise.all([this.#writers.close(), this.#readers.stop()]);
    await this.#target.cluster.stop();
  }

  async #createTopic(): Promise<void> {
    const { brokers, partitions, topicConfigs } = this.#settings;
    await using client = createClient({ brokers: this.#target.cluster.bootstrap, clientId: 'drill-set-up' });
    await client.admin().createTopics([{ name: TOPIC, partitions, replicationFactor: brokers, configs: topicConfigs }]);
    await this.#target.waitUntilInSync();
  }

  async #injectFaults(): Promise<void> {
    const { seed, faults, maxCalmMs, end } = this.#settings;
    const plan = planFaults(seed, faults);
    for (let done = 0; 'rounds' in end ? done < end.rounds : this.#seconds() < end.seconds; done += 1) {
      const fault = plan.next().value;
      await this.#target.sleep(fault.calm * maxCalmMs);
      this.#print(`fault ${done + 1}: ${fault.type}`);
      await injectPlanned(this.#target, fault);
      this.#faults[fault.type] = (this.#faults[fault.type] ?? 0) + 1;
      const recoveryMs = await this.#target.waitUntilInSync();
      this.#recoveryTimesMs.push(recoveryMs);
      this.#print(`all replicas are in sync after ${Math.round(recoveryMs)} ms`);
      await this.#waitForBacklog();
      const crash = this.#target.crash();
      if (crash !== null) throw new Error(crash);
    }
  }

  /** Each fault is measured separately, so the effects of the previous one must be over. */
  async #waitForBacklog(): Promise<void> {
    const maxInFlight = this.#settings.rate * MAX_BACKLOG_SECONDS;
    await this.#target.until(
      'every partition accepts records',
      () => this.#failoverLatencies.unavailablePartitions.length === 0,
    );
    await this.#target.until('no backlog', () => this.#writers.arrivals.inFlight <= maxInFlight);
  }

  #reportSeconds(listener: MeasurementListener): Disposable {
    let before = { second: 0, sent: 0, acked: 0, polled: 0 };
    return setInterval(() => {
      const now = {
        second: before.second + 1,
        sent: this.#writers.sent,
        acked: this.#writers.counts.acked,
        polled: this.#readers.polled,
      };
      // The group and the standalone consumer each read every record.
      const delivered = Math.round((now.polled - before.polled) / 2);
      listener.onSecond({
        second: now.second,
        offered: now.sent - before.sent,
        acked: now.acked - before.acked,
        delivered,
        lag: null,
        p99Ms: null,
        isr: null,
      });
      before = now;
    }, 1000);
  }

  #onAcked(partition: number, sentAt: number): void {
    const latencyMs = this.#failoverLatencies.onAcked(partition, sentAt, performance.now());
    if (latencyMs === null) return;
    this.#print(`partition ${partition} accepts records again, ${latencyMs.toFixed(0)} ms after its leader died`);
  }

  /** The history is checked even if the cluster does not recover. */
  #onNoRecovery(error: unknown): void {
    this.#hasRecovered = false;
    this.#reportProblem(errorMessage(error));
  }

  #reportProblem(message: string): void {
    this.#failures.push(message);
    this.#print(`  ✗ ${message}`);
  }

  #print(line: string): void {
    this.#listener?.onFault(`${this.#seconds().toFixed(1).padStart(7)} s  ${line}`);
  }

  #report(anomalies: readonly Anomaly[]): DrillReport {
    const { seed, brokers, sessionTimeoutMs } = this.#settings;
    const { sent, counts, refusals } = this.#writers;
    const { polled, errorCounts } = this.#readers;
    if (counts.acked === 0) this.#failures.push('no record was acknowledged');
    const failures = this.#failures;
    const failover = (type: FailoverType): LatencySummary => summarize(this.#failoverLatencies.latenciesMs(type));
    return {
      ok: anomalies.length === 0 && failures.length === 0,
      seed,
      brokers,
      seconds: Math.round(this.#seconds()),
      faults: this.#faults,
      operations: sent + polled,
      ...counts,
      polled,
      anomalyCount: anomalies.length,
      anomalies: anomalies.slice(0, MAX_EXAMPLES),
      failures: failures.slice(0, MAX_EXAMPLES),
      sessionTimeoutMs,
      failoverMs: { leader: failover('leader'), controller: failover('controller'), others: failover('others') },
      isrWholeMs: summarize(this.#recoveryTimesMs),
      refusals: Object.fromEntries(refusals),
      consumerFailures: Object.fromEntries(errorCounts),
    };
  }

  #seconds(): number {
    return (performance.now() - this.#startedAt) / 1000;
  }
}
