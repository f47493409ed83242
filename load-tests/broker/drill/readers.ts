/**
 * Consumers of a drill: the members of a group, which commit what they have read, and a consumer without a group that
 * reads all partitions. A consumer that fails is replaced, and the new one continues at the same position.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { HistoryRecorder, PolledRecord } from '@seatlog/history';
import {
  type ConsumedBatch,
  type Consumer,
  createClient,
  type KafkaClient,
  KafkaClientError,
  type TopicPartition,
} from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { readEndOffsets, readToEnd } from '../../faults/checks/read-to-end.ts';
import { compareReplicas, type FaultTarget } from '../../faults/index.ts';
import { drillClient, TOPIC } from './writers.ts';

export const GROUP = 'drill-group';
const SESSION_TIMEOUT_MS = 6_000;
const HEARTBEAT_INTERVAL_MS = 1_000;
const RETRY_INTERVAL_MS = 200;
/** Errors that mean that the log has lost records that were visible before. */
const DATA_LOSS_CODES = ['LOG_TRUNCATED', 'OFFSET_OUT_OF_RANGE'];

export interface ReaderOptions {
  readonly brokers: string;
  readonly partitions: number;
  readonly recorder: HistoryRecorder;
  readonly reportProblem: (sentence: string) => void;
}

export class Readers {
  /** Number of failures of consumers and commits, by error code. */
  readonly errorCounts = new Map<string, number>();
  /** The highest acknowledged commit, by partition. */
  readonly committed = new Map<number, number>();
  polled = 0;
  readonly #options: ReaderOptions;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>[] = [];

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  start(): void {
    for (const name of ['drill-member-1', 'drill-member-2'])
      this.#running.push(this.#restartOnFailure(name, (client) => this.#consumeAsMember(name, client)));
    const name = 'drill-alone';
    const positions = new Map<number, number>();
    this.#running.push(this.#restartOnFailure(name, (client) => this.#consumeStandalone(name, client, positions)));
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#running);
  }

  async #restartOnFailure(name: string, consume: (client: KafkaClient) => Promise<void>): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      const client = drillClient(this.#options.brokers, name);
      try {
        await consume(client);
      } catch (error) {
        const code = error instanceof KafkaClientError ? error.code : String(error);
        this.errorCounts.set(code, (this.errorCounts.get(code) ?? 0) + 1);
        if (DATA_LOSS_CODES.includes(code)) this.#options.reportProblem(`${name}: ${String(error)}`);
        await sleep(RETRY_INTERVAL_MS);
      } finally {
        await client.close({ timeoutMs: 1_000 });
      }
    }
  }

  async #consumeAsMember(name: string, client: KafkaClient): Promise<void> {
    const { recorder } = this.#options;
    /** Minimum start offset of partitions that were assigned to this member and not read yet. */
    const minOffsets = new Map<number, number>();
    const onPartitionsChanged = (partitions: readonly TopicPartition[]): void =>
      recorder.repositioned(name, partitions.map(partitionName));
    recorder.repositioned(name, null);
    const consumer = client.consumer({
      groupId: GROUP,
      topics: [TOPIC],
      autoOffsetReset: 'earliest',
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
      onAssigned: (partitions) => {
        onPartitionsChanged(partitions);
        for (const { partition } of partitions) minOffsets.set(partition, this.committed.get(partition) ?? 0);
      },
      onRevoked: onPartitionsChanged,
      onLost: onPartitionsChanged,
    });
    for await (const batch of consumer.batches({ signal: this.#stopping.signal })) {
      const { partition, firstOffset, nextOffset } = batch;
      const minOffset = minOffsets.get(partition) ?? 0;
      minOffsets.delete(partition);
      if (firstOffset < minOffset) {
        this.#options.reportProblem(
          `${name} started to read ${TOPIC}-${partition} at offset ${firstOffset}, although ${minOffset} was committed`,
        );
      }
      this.#record(name, batch);
      await this.#commit(batch, partition, nextOffset);
    }
  }

  /** A commit is rejected if the member has lost the partition. Another member reads the records again. */
  async #commit(batch: { commit(): Promise<void> }, partition: number, nextOffset: number): Promise<void> {
    try {
      await batch.commit();
      this.committed.set(partition, Math.max(nextOffset, this.committed.get(partition) ?? 0));
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      const failure = `commit ${error.code}`;
      this.errorCounts.set(failure, (this.errorCounts.get(failure) ?? 0) + 1);
    }
  }

  async #consumeStandalone(name: string, client: KafkaClient, positions: Map<number, number>): Promise<void> {
    const consumer: Consumer = client.consumer();
    consumer.assign(
      Array.from({ length: this.#options.partitions }, (_, partition) => ({
        topic: TOPIC,
        partition,
        offset: positions.get(partition) ?? 0,
      })),
    );
    for await (const batch of consumer.batches({ signal: this.#stopping.signal })) {
      this.#record(name, batch);
      positions.set(batch.partition, batch.nextOffset);
    }
  }

  #record(name: string, batch: ConsumedBatch): void {
    this.polled += batch.records.length;
    this.#options.recorder.polled(name, partitionName(batch), toPolledRecords(batch));
  }
}

export const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

function toPolledRecords({ records }: ConsumedBatch): readonly PolledRecord[] {
  return records.map(({ offset, valueBytes }) => [offset, Number(Buffer.from(valueBytes ?? []).toString())]);
}

/**
 * Final check after all partitions are in sync and all producers have finished. Reads all records, compares the logs
 * of the replicas, and checks that the group has read everything.
 */
export async function checkEndState(target: FaultTarget, readers: Readers, recorder: HistoryRecorder): Promise<void> {
  await using client = createClient({ brokers: target.cluster.bootstrap, clientId: 'drill-final-reader' });
  const endOffsets = await readEndOffsets(client, TOPIC);
  await readToEnd(client, TOPIC, endOffsets, (batch) =>
    recorder.polled('final-reader', partitionName(batch), toPolledRecords(batch)),
  );
  const problems = [...(await groupLag(client, readers, endOffsets)), ...(await compareReplicas(target)).differences];
  for (const problem of problems) target.options.reportProblem(problem);
}

/** F28: the group has read all records, and no acknowledged commit is lost. */
async function groupLag(
  client: KafkaClient,
  readers: Readers,
  endOffsets: readonly number[],
): Promise<readonly string[]> {
  const readCommitted = async (): Promise<ReadonlyMap<number, number>> => {
    const offsets = await client.admin().fetchOffsets(GROUP);
    return new Map(offsets.map(({ partition, offset }) => [partition, offset ?? 0]));
  };
  // Only the lag is waited for. If the log has lost records, the group never reaches its former commits again.
  const committed = await until('group without lag', async () => {
    const offsets = await readCommitted();
    return endOffsets.every((offset, partition) => (offsets.get(partition) ?? 0) >= offset) && offsets;
  }).catch(readCommitted);
  return endOffsets.flatMap((offset, partition) => {
    const committedOffset = committed.get(partition) ?? 0;
    if (committedOffset < (readers.committed.get(partition) ?? 0))
      return [`the committed offset of ${TOPIC}-${partition} is ${committedOffset}, lower than an acknowledged commit`];
    return committedOffset < offset
      ? [`the group has read ${TOPIC}-${partition} only up to offset ${committedOffset} of ${offset}`]
      : [];
  });
}
