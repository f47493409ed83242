import { apis, ErrorCode, MemoryRecordsBuilder, RecordCursor, updateBatchCrc } from '@seatlog/kafka-protocol';
import type { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { RawClient } from './raw-client.ts';
import { Ledger } from '../../faults/checks/ledger.ts';
import { clientFor, leaderPorts, type LoadJob } from './load-job.ts';
import type { Completions, Workload } from './load-window.ts';
import { maxSendsInFlight } from './produce-workload.ts';
import { RecordSource, writeHeader } from './records.ts';

const PRODUCE_VERSION = 9;
const TIMEOUT_MS = 30_000;

interface Connection {
  readonly client: RawClient;
  inFlight: number;
}

interface Route {
  readonly producer: number;
  readonly partition: number;
  readonly connection: Connection;
}

interface PreparedBatch {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly valueStarts: readonly number[];
}

/**
 * Produces without the SDK. Batches are encoded once and reused; only the numbers and times of their records and the
 * checksum change. Producers and partitions take turns.
 */
export class RawWorkload implements Workload, AsyncDisposable {
  readonly ledger = new Ledger();
  readonly #job: LoadJob;
  readonly #requestLatency: LatencyHistogram;
  readonly #records: RecordSource;
  readonly #connections = new Map<string, Connection>();
  readonly #routes: Route[] = [];
  readonly #freeBatches: PreparedBatch[] = [];
  #freeSends: number;
  /** Records of the last request for which `tryStart` has not been called yet. */
  #sentAhead = 0;

  constructor(job: LoadJob, requestLatency: LatencyHistogram) {
    this.#job = job;
    this.#requestLatency = requestLatency;
    this.#records = new RecordSource(job.settings, job.attemptId, job.seed);
    this.#freeSends = maxSendsInFlight(job.settings) * job.settings.producers;
  }

  async whenReady(): Promise<void> {
    const { topic, settings } = this.#job;
    await using client = clientFor(this.#job, 'lab-admin');
    const ports = await leaderPorts(client, topic);
    for (const [partition, port] of (settings.key === 'one' ? ports.slice(0, 1) : ports).entries()) {
      for (let producer = 0; producer < settings.producers; producer += 1) {
        const key = `${producer}:${port}`;
        const connection = this.#connections.get(key) ?? { client: await RawClient.open(port), inFlight: 0 };
        this.#connections.set(key, connection);
        this.#routes.push({ producer, partition, connection });
      }
    }
  }

  /** The first record of a send sends all of them, because a `LoadWindow` starts them together. */
  tryStart(scheduledAt: number, completions: Completions): boolean {
    if (this.#sentAhead === 0) {
      const { 'per-send': perSend, 'in-flight': maxInFlight } = this.#job.settings;
      const first = this.ledger.sent;
      const route = this.#routes[(first / perSend) % this.#routes.length] as Route;
      if (this.#freeSends === 0 || route.connection.inFlight === maxInFlight) return false;
      void this.#send(route, first, scheduledAt, completions);
      this.#sentAhead = perSend;
    }
    this.#sentAhead -= 1;
    this.ledger.onSent();
    return true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    for (const { client } of this.#connections.values()) client.close();
    return Promise.resolve();
  }

  async #send(route: Route, first: number, scheduledAt: number, completions: Completions): Promise<void> {
    const { producer, partition, connection } = route;
    const batch = this.#freeBatches.pop() ?? this.#prepareBatch();
    let end = first;
    for (const start of batch.valueStarts) writeHeader(batch.view, start, { producer, number: end++, scheduledAt });
    updateBatchCrc(batch.bytes);
    this.#freeSends -= 1;
    connection.inFlight += 1;
    // The verdict counts the records of a failed request as undecided.
    const isAcked = await this.#produce(route, batch.bytes).catch(() => false);
    connection.inFlight -= 1;
    this.#freeSends += 1;
    this.#freeBatches.push(batch);
    for (let number = first; number < end; number += 1) {
      if (isAcked) {
        this.ledger.onAcked(number);
        completions.onAcked(scheduledAt, partition);
      } else completions.onFailed(null);
    }
  }

  async #produce({ partition, connection }: Route, records: Uint8Array): Promise<boolean> {
    const { topic, settings } = this.#job;
    const sentAt = performance.now();
    const { responses } = await connection.client.request(apis.produce, PRODUCE_VERSION, {
      acks: settings.acks === 'all' ? -1 : 1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    });
    this.#requestLatency.record(performance.now() - sentAt);
    return responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE;
  }

  #prepareBatch(): PreparedBatch {
    const builder = new MemoryRecordsBuilder();
    for (let index = 0; index < this.#job.settings['per-send']; index += 1) {
      builder.append(Date.now(), null, this.#records.value(0, index, 0));
    }
    const bytes = builder.build();
    const valueStarts: number[] = [];
    for (const cursor = new RecordCursor(bytes); cursor.next();) valueStarts.push(cursor.valueStart);
    return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset), valueStarts };
  }
}
