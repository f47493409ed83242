/** The consumer groups of one attempt after another. They have their own process, so they do not delay the producers. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Consumer, ConsumerOptions } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Latency, SeriesPoint } from '../../run/run-folder/attempt.ts';
import { clientFor, groupIds, type LoadJob, rackOf } from './load-job.ts';
import { machineNow, readHeader } from './records.ts';

const RESTART_DELAY_MS = 500;
/** Longer than a follower delays the high watermark (`replica.fetch.wait.max.ms`). */
const MAX_SILENCE_MS = 1000;

export class Consumers {
  readonly #onFailure: (message: string) => void;
  readonly #latency = LatencyHistogram.empty();
  readonly #members = new Set<Consumer>();
  #stopping = new AbortController();
  #loops: Promise<void>[] = [];
  #groups = 1;
  #measuringSince = Infinity;
  #deliveredAt = 0;
  #delivered = 0;
  #reported = 0;

  constructor(onFailure: (message: string) => void) {
    this.#onFailure = onFailure;
  }

  /** Resolves when each group has assigned all partitions. */
  async open(job: LoadJob): Promise<void> {
    const { groups, consumers, partitions } = job.settings;
    const rack = job.settings['read-from'] === 'follower' ? { rackId: await followerRack(job) } : {};
    this.#stopping = new AbortController();
    this.#groups = Math.max(1, groups);
    this.#measuringSince = Infinity;
    this.#loops = groupIds(job).flatMap((groupId) =>
      Array.from({ length: consumers }, () => this.#consume(job, { groupId, ...rack })),
    );
    await until('all partitions are assigned', () => {
      const owners = [...this.#members].filter(({ assignment }) => assignment.length > 0);
      const assigned = owners.reduce((sum, { assignment }) => sum + assignment.length, 0);
      return owners.length === groups * Math.min(consumers, partitions) && assigned === groups * partitions;
    });
  }

  beginMeasurement(): void {
    this.#measuringSince = machineNow();
    this.#latency.clear();
    this.#delivered = 0;
    this.#reported = 0;
  }

  /** Returns the records since the last call and the lag, both per group. */
  takeSecond(): Pick<SeriesPoint, 'delivered' | 'lag'> {
    const delivered = Math.round((this.#delivered - this.#reported) / this.#groups);
    this.#reported = this.#delivered;
    const lags = [...this.#members].flatMap((member) => member.lag());
    const total = lags.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
    return { delivered, lag: lags.length === 0 ? null : Math.round(total / this.#groups) };
  }

  /** Waits until each group has `records` records, or gets no further ones, because some were lost. */
  async drain(records: number): Promise<{ readonly delivered: number; readonly toConsumer: Latency }> {
    const isDrained = (): boolean =>
      this.#loops.length === 0 ||
      this.#delivered >= records * this.#groups ||
      machineNow() - this.#deliveredAt > MAX_SILENCE_MS;
    await until('the consumers have read everything', isDrained);
    return { delivered: Math.round(this.#delivered / this.#groups), toConsumer: this.#latency.summary() };
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#loops);
  }

  /** A consumer that fails, as it does when the log loses records that it has read, is replaced. */
  async #consume(job: LoadJob, options: ConsumerOptions): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      const client = clientFor(job, 'lab-consumer');
      const consumer = client.consumer({
        ...options,
        topics: [job.topic],
        autoOffsetReset: 'earliest',
        isolationLevel: job.settings.transactions === 'on' ? 'read_committed' : 'read_uncommitted',
        autoCommitIntervalMs: 5000,
      });
      this.#members.add(consumer);
      try {
        for await (const { records } of consumer.batches({ signal })) {
          this.#deliveredAt = machineNow();
          for (const { valueBytes } of records) this.#onRecord(readHeader(valueBytes, job.attemptId)?.scheduledAt ?? 0);
        }
      } catch (error) {
        this.#onFailure(`a consumer failed and is replaced: ${String(error)}`);
        await sleep(RESTART_DELAY_MS);
      } finally {
        this.#members.delete(consumer);
        await client.close({ timeoutMs: 1000 });
      }
    }
  }

  #onRecord(scheduledAt: number): void {
    if (scheduledAt < this.#measuringSince) return;
    this.#delivered += 1;
    this.#latency.record(this.#deliveredAt - scheduledAt);
  }
}

async function followerRack(job: LoadJob): Promise<string> {
  await using client = clientFor(job, 'lab-consumer');
  const [topic] = await client.admin().describeTopics([job.topic]);
  const [partition] = topic?.partitions ?? [];
  const follower = partition?.replicas.find((id) => id !== partition.leader);
  if (follower === undefined) throw new Error(`${job.topic}-0 has no follower`);
  return rackOf(follower);
}
