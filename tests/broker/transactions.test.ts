// @module-tag long
/**
 * Two consume-transform-produce chains run on three broker processes, one with transactions and one without. In each
 * round, the transaction coordinator, the leader of an output partition and the workers are killed.
 * `TRANSACTION_ROUNDS` sets the number of rounds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Anomaly, checkHistory, HistoryRecorder } from '@seatlog/history';
import { type Consumer, createClient, type KafkaClient } from '@seatlog/kafka-client';
import { latestPartitions, until } from '@seatlog/local-stack';
import { expect, it, onTestFinished } from 'vitest';
import { ThreeNodeCluster } from './three-node-cluster.ts';
import { ScriptProcess } from '../compatibility/script-process.ts';
import type { WorkerLine, WorkerOptions } from './transform-worker.ts';

const ROUNDS = Number(process.env['TRANSACTION_ROUNDS'] ?? 1);
const PARTITIONS = [0, 1, 2, 3];
const INPUT_INTERVAL_MS = 20;
const VALUES_PER_PROCESS = 1_000_000;
const PATIENCE = { timeoutMs: 180_000, intervalMs: 100 };

class Chain {
  readonly #client: KafkaClient;
  readonly #options: Omit<WorkerOptions, 'firstValue'>;
  readonly #recorder = new HistoryRecorder();
  readonly #inputEnds = new Map<string, number>();
  readonly #reader: Consumer;
  readonly #feeding: Promise<void>;
  readonly #reading: Promise<void>;
  #worker: ScriptProcess;
  #workerCount = 0;
  #completed = 0;
  readonly #finishing = new AbortController();

  constructor(client: KafkaClient, brokers: string, name: WorkerOptions['name']) {
    this.#client = client;
    this.#options = { brokers, name, partitions: PARTITIONS.length };
    this.#reader = client.consumer({ isolationLevel: 'read_committed' });
    this.#worker = this.#startWorker();
    this.#feeding = this.#feed();
    this.#reading = this.#read();
    // `finish` reports their errors.
    void Promise.allSettled([this.#feeding, this.#reading]);
    onTestFinished(() => this.#worker.crash());
  }

  async waitForProgress(): Promise<void> {
    const target = this.#completed + 5;
    await until(`progress of ${this.#options.name}`, () => this.#completed >= target, PATIENCE);
  }

  async replaceWorker(): Promise<void> {
    await this.#worker.leave();
    this.#worker = this.#startWorker();
  }

  /** Waits until all inputs are processed and all outputs are read. */
  async finish(): Promise<readonly Anomaly[]> {
    const { name } = this.#options;
    const admin = this.#client.admin();
    this.#finishing.abort();
    await this.#feeding;
    const isProcessed = async (): Promise<boolean> => {
      const committed = await admin.fetchOffsets(name, {
        partitions: PARTITIONS.map((partition) => ({ topic: `${name}-in`, partition })),
      });
      return committed.every(({ partition, offset }) => offset === this.#inputEnds.get(`in-${partition}`));
    };
    await until(`the last offsets of ${name}`, isProcessed, PATIENCE);
    await this.#client.producer().sendAll(
      `${name}-out`,
      PARTITIONS.map((partition) => ({ partition, value: null })),
    );
    await this.#reading;
    return checkHistory(this.#recorder.history, this.#inputEnds).filter(({ type }) => type !== 'G0');
  }

  #startWorker(): ScriptProcess {
    const name = `worker-${++this.#workerCount}`;
    const options = { ...this.#options, firstValue: this.#workerCount * VALUES_PER_PROCESS };
    let operation: ReturnType<HistoryRecorder['begin']> | undefined;
    return new ScriptProcess('../../broker/transform-worker.ts', options, (parsed) => {
      const line = parsed as WorkerLine;
      if (line.type === 'begin') {
        this.#recorder.repositioned(name, null);
        operation = this.#recorder.begin(name, line.actions);
      } else if (line.type === 'ok') {
        this.#completed += 1;
        operation?.succeeded(line.offsets);
      } else {
        operation?.[line.type]();
      }
    });
  }

  async #feed(): Promise<void> {
    const producer = this.#client.producer();
    for (let value = 0; !this.#finishing.signal.aborted; value += 1) {
      const partition = value % PARTITIONS.length;
      const operation = this.#recorder.begin('input', [
        { type: 'send', partition: `in-${partition}`, value, offset: null },
      ]);
      const { offset } = await producer.send({ topic: `${this.#options.name}-in`, partition, value: String(value) });
      operation.succeeded([offset]);
      this.#inputEnds.set(`in-${partition}`, offset + 1);
      await sleep(INPUT_INTERVAL_MS);
    }
  }

  /** A record without a value marks the end of a partition. */
  async #read(): Promise<void> {
    const open = new Set(PARTITIONS);
    this.#reader.assign(PARTITIONS.map((partition) => ({ topic: `${this.#options.name}-out`, partition, offset: 0 })));
    for await (const { partition, records } of this.#reader.batches()) {
      const outputs = records.flatMap(({ offset, value }) =>
        value === null ? [] : [[offset, Number(Buffer.from(value).toString())] as const],
      );
      this.#recorder.polled('reader', `out-${partition}`, outputs);
      if (outputs.length < records.length) open.delete(partition);
      if (open.size === 0) return;
    }
  }
}

it('F30: each input has one output with transactions, and some have two without', {
  tags: 'long',
  timeout: ROUNDS * 600_000,
}, async () => {
  const nodes = await ThreeNodeCluster.startForTest({
    properties: { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' },
  });
  const brokers = nodes.cluster.bootstrap;
  await using client = createClient({ brokers, retryBackoffMaxMs: 200 });
  const names = ['exactly-once', 'at-least-once'] as const;
  const topics = names.flatMap((name) => [`${name}-in`, `${name}-out`]);
  await client.admin().createTopics(topics.map((name) => ({ name, partitions: PARTITIONS.length })));
  const chains = names.map((name) => new Chain(client, brokers, name));
  const progress = () => Promise.all(chains.map((chain) => chain.waitForProgress()));
  await progress();
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const topic of ['__transaction_state', 'exactly-once-out']) {
      const leader = await nodes.waitForLeader(topic, 0);
      await nodes.kill(leader);
      await progress();
      await leader.process.restart();
      await until(
        'all replicas in sync',
        async () => (await latestPartitions(nodes.cluster.nodes)).every(({ isr }) => isr.length === 3),
        PATIENCE,
      );
    }
    await Promise.all(chains.map((chain) => chain.replaceWorker()));
    await progress();
  }
  const [exactlyOnce, atLeastOnce] = await Promise.all(chains.map((chain) => chain.finish()));
  expect(exactlyOnce).toEqual([]);
  expect(atLeastOnce).toContainEqual(expect.objectContaining({ message: expect.stringMatching(/has [2-9] outputs/) }));
});
