import { apis, batchBaseOffset, batchLastOffset } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { LatencyHistogram } from '../../engine/generator/latency-histogram.ts';
import { RawClient } from './raw-client.ts';
import { readEndOffsets } from '../checks/read-to-end.ts';
import { clientFor, leaderPorts, type LoadJob } from './load-job.ts';
import type { Completions, Workload } from './load-window.ts';

const FETCH_VERSION = 11;

/** Fetches one batch after another at random offsets of partition 0. A consumer would also fetch ahead. */
export class SeekWorkload implements Workload, Disposable {
  readonly #client: RawClient;
  readonly #topic: string;
  readonly #endOffset: number;
  readonly #random: SeededRandom;
  readonly #requestLatency: LatencyHistogram;
  #isBusy = false;

  private constructor(client: RawClient, job: LoadJob, endOffset: number, requestLatency: LatencyHistogram) {
    this.#client = client;
    this.#topic = job.topic;
    this.#endOffset = endOffset;
    this.#random = new SeededRandom(job.seed);
    this.#requestLatency = requestLatency;
  }

  static async open(job: LoadJob, requestLatency: LatencyHistogram): Promise<SeekWorkload> {
    await using client = clientFor(job, 'lab-seek');
    const [endOffset = 0] = await readEndOffsets(client, job.topic);
    const [port = 0] = await leaderPorts(client, job.topic);
    return new SeekWorkload(await RawClient.open(port), job, endOffset, requestLatency);
  }

  tryStart(scheduledAt: number, completions: Completions): boolean {
    if (this.#isBusy) return false;
    this.#isBusy = true;
    this.#seek().then(
      (isFound) => {
        this.#isBusy = false;
        if (isFound) completions.onAcked(scheduledAt, 0);
        else completions.onFailed('OFFSET_NOT_RETURNED');
      },
      () => completions.onFailed('CONNECTION_CLOSED'),
    );
    return true;
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  async #seek(): Promise<boolean> {
    const fetchOffset = this.#random.below(this.#endOffset);
    const topics = [{ topic: this.#topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }];
    const sentAt = performance.now();
    const response = await this.#client.request(apis.fetch, FETCH_VERSION, { maxWaitMs: 0, minBytes: 1, topics });
    this.#requestLatency.record(performance.now() - sentAt);
    const batch = response.responses[0]?.partitions[0]?.records ?? new Uint8Array();
    return batch.length > 0 && batchBaseOffset(batch, 0) <= fetchOffset && fetchOffset <= batchLastOffset(batch, 0);
  }
}
