import { apis, batchBaseOffset, batchLastOffset } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { RawClient } from './raw-client.ts';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';
import { clientFor, leaderPorts, type LoadJob } from './load-job.ts';
import type { Completions, Workload } from './load-window.ts';

const FETCH_VERSION = 11;

/** Fetches one batch after another at random offsets of partition 0. A consumer would also fetch ahead. */
export async function openSeeks(job: LoadJob, requestLatency: LatencyHistogram): Promise<Workload & Disposable> {
  await using admin = clientFor(job, 'lab-seek');
  const [endOffset = 0] = await readEndOffsets(admin, job.topic);
  const [port = 0] = await leaderPorts(admin, job.topic);
  const client = await RawClient.open(port);
  const random = new SeededRandom(job.seed);
  let isBusy = false;
  const seek = async (scheduledAt: number, completions: Completions): Promise<void> => {
    const fetchOffset = random.below(endOffset);
    const topics = [{ topic: job.topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }];
    const sentAt = performance.now();
    const response = await client.request(apis.fetch, FETCH_VERSION, { maxWaitMs: 0, minBytes: 1, topics });
    requestLatency.record(performance.now() - sentAt);
    isBusy = false;
    const batch = response.responses[0]?.partitions[0]?.records ?? new Uint8Array();
    if (batch.length > 0 && batchBaseOffset(batch, 0) <= fetchOffset && fetchOffset <= batchLastOffset(batch, 0))
      completions.onAcked(scheduledAt, 0);
    else completions.onFailed('OFFSET_NOT_RETURNED');
  };
  return {
    tryStart(scheduledAt, completions) {
      if (isBusy) return false;
      isBusy = true;
      seek(scheduledAt, completions).catch(() => completions.onFailed('CONNECTION_CLOSED'));
      return true;
    },
    [Symbol.dispose]: () => client.close(),
  };
}
