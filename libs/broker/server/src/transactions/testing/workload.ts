/**
 * Consume, transform, produce with the real client: workers of one group read `in`, and write one record to each
 * partition of `out` per transaction. A `read_committed` reader follows `out`. Everything is recorded in a history.
 */
import { HistoryRecorder } from '@seatlog/history';
import {
  type ConsumedBatch,
  type Consumer,
  KafkaClientError,
  type Producer,
  type Transaction,
} from '@seatlog/kafka-client';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { type ClientProcess, spawnClient } from './client-process.ts';
import type { TransactionCluster } from './transaction-cluster.ts';

export const PARTITIONS = [0, 1];
export const VERSION_1_CLIENT = 'version-1';
/** Errors after which a worker continues its loop. */
const RECOVERABLE = new Set(['TRANSACTION_ABORTED', 'TRANSACTION_OUTCOME_UNKNOWN']);

const MEMBERSHIP = {
  classic: { assignors: ['cooperative-sticky'], sessionTimeoutMs: 1000, heartbeatIntervalMs: 300 },
  consumer: { groupProtocol: 'consumer' },
} as const;

class DeliberateAbort extends Error {}

export class Workload {
  readonly recorder = new HistoryRecorder();
  /** Errors that a client must not report, whatever the faults. */
  readonly errors: unknown[] = [];
  committed = 0;
  /** Whether workers abort and stall at random. */
  hasFaults = true;
  groupProtocol: keyof typeof MEMBERSHIP = 'classic';
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  readonly #workers = new Map<number, ClientProcess>();
  #lastValue = 0;
  #lastProcess = 0;

  constructor(cluster: TransactionCluster, random: SeededRandom, trace: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#trace = trace;
  }

  async writeInputs(countPerPartition: number): Promise<void> {
    await using client = this.#spawn('input').client;
    const producer = client.producer();
    const send = async (partition: number): Promise<void> => {
      const value = ++this.#lastValue;
      const operation = this.recorder.begin('input', [
        { type: 'send', partition: `in-${partition}`, value, offset: null },
      ]);
      const { offset } = await producer.send({ topic: 'in', partition, key: String(value), value: String(value) });
      operation.succeeded([offset]);
    };
    await Promise.all(
      PARTITIONS.flatMap((partition) => Array.from({ length: countPerPartition }, () => send(partition))),
    );
  }

  /** Starts a reader at the beginning of `out`. Returns a function that reports whether it has reached the end. */
  startReader(): () => boolean {
    const { name, client } = this.#spawn('reader');
    const consumer = client.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
    consumer.assign(PARTITIONS.map((partition) => ({ topic: 'out', partition, offset: 0 })));
    const read = async (): Promise<void> => {
      for await (const batch of consumer.batches())
        this.recorder.polled(name, `out-${batch.partition}`, recordsOf(batch));
    };
    read().catch((error: unknown) => this.errors.push(error));
    return () =>
      consumer
        .lag()
        .every(({ partition, position }) => position === this.#cluster.replica('out', partition).logEndOffset);
  }

  /** Kills the worker in a slot and starts another one, with the same transactional id or a new one. */
  replaceWorker(slot: number): void {
    this.#workers.get(slot)?.kill();
    const worker = this.#spawn(this.#random.oneIn(2) ? VERSION_1_CLIENT : 'version-2');
    this.#workers.set(slot, worker);
    this.#work(worker, this.#random.oneIn(3) ? worker.name : `slot-${slot}`).catch((error: unknown) => {
      this.#trace(`${worker.name} ends: ${String(error)}`);
      if (!this.#mayEndWorker(error)) this.errors.push(error);
      if (this.#workers.get(slot) === worker) this.replaceWorker(slot);
    });
  }

  #mayEndWorker(error: unknown): boolean {
    if (!(error instanceof KafkaClientError)) return false;
    // A late InitProducerId of a predecessor also fences a producer.
    if (error.code === 'PRODUCER_FENCED') return true;
    // As in Kafka, a coordinator that has not heard of its successor does not know the ids that were created since.
    const replicas = this.#cluster.replicas.filter(({ topic }) => topic === '__transaction_state');
    const isDeposed = ({ isLeader, index, leaderEpoch }: (typeof replicas)[number]): boolean =>
      isLeader && replicas.some((other) => other.index === index && other.leaderEpoch > leaderEpoch);
    return error.code === 'INVALID_PRODUCER_ID_MAPPING' && replicas.some(isDeposed);
  }

  async #work(worker: ClientProcess, transactionalId: string): Promise<void> {
    const producer = worker.client.producer({
      transactionalId,
      transactionTimeoutMs: 2000,
      maxBlockMs: 1500,
      deliveryTimeoutMs: 1500,
    });
    const consumer = worker.client.consumer({
      groupId: 'workers',
      topics: ['in'],
      ...MEMBERSHIP[this.groupProtocol],
      autoOffsetReset: 'earliest',
      maxPollRecords: 1,
      maxPollIntervalMs: 1200,
    });
    for await (const batch of consumer.batches()) await this.#process(worker, producer, consumer, batch);
  }

  async #process(worker: ClientProcess, producer: Producer, consumer: Consumer, batch: ConsumedBatch): Promise<void> {
    const values = PARTITIONS.map(() => ++this.#lastValue);
    const input = `in-${batch.partition}`;
    this.recorder.repositioned(worker.name, null);
    const operation = this.recorder.begin(worker.name, [
      { type: 'poll', partition: input, records: recordsOf(batch) },
      ...values.map((value, index) => ({ type: 'send' as const, partition: `out-${index}`, value, offset: null })),
    ]);
    const body = async (transaction: Transaction): Promise<number[]> => {
      const sends = [];
      for (const [partition, value] of values.entries()) {
        sends.push(transaction.send({ topic: 'out', partition, key: String(value), value: String(value) }));
        await this.#misbehave(worker);
      }
      await transaction.commitOffsets(consumer);
      await this.#misbehave(worker);
      return (await Promise.all(sends)).map(({ offset }) => offset);
    };
    const summary = `${worker.name} ${input}@${batch.firstOffset} -> ${values.join()}`;
    try {
      operation.succeeded(await producer.transaction(body, { consumer }));
      this.committed += 1;
      this.#trace(`${summary} committed`);
    } catch (error) {
      this.#trace(`${summary} ${String(error)}`);
      if (error instanceof KafkaClientError && error.outcome === 'unknown') operation.unknown();
      else operation.failed();
      const canContinue =
        error instanceof KafkaClientError
          ? error.retriable || RECOVERABLE.has(error.code)
          : error instanceof DeliberateAbort;
      if (!canContinue) throw error;
    }
  }

  /** A long stall outlasts the worker's membership, and sometimes its transaction. */
  async #misbehave(worker: ClientProcess): Promise<void> {
    if (!this.hasFaults) return;
    await worker.sleep(this.#random.below(this.#random.oneIn(30) ? 2500 : 60));
    if (this.#random.oneIn(15)) throw new DeliberateAbort('deliberate abort');
  }

  #spawn(clientId: string): ClientProcess {
    return spawnClient(this.#cluster, this.#random, clientId, `${clientId}.${++this.#lastProcess}`);
  }
}

function recordsOf({ records }: ConsumedBatch): [offset: number, value: number][] {
  return records.map(({ offset, value }) => [offset, Number(Buffer.from(value ?? []).toString())]);
}
