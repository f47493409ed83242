/**
 * Measures what idle followers cost without fetch sessions (KIP-227), when each fetch lists all partitions.
 *
 *     node benchmarks/followers.ts [seconds] [partitions]
 *
 * Three brokers with default settings replicate one topic without any writes, so each follows two thirds of the
 * partitions and serves two followers for the rest. A second cluster with three partitions runs at the same time. The
 * difference of their CPU times is an upper bound of what sessions could save. Requires Linux.
 * The cost grows with the rate of fetches, so it is higher if a few of many partitions are busy.
 */
import { mkdtempDisposableSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '@seatlog/kafka-client';
import { combinedNodes, type LocalCluster, startCluster } from '@seatlog/local-stack';
import { cpuNanoseconds } from './broker/process-cpu.ts';
import { printReport, table } from './report.ts';

const BROKERS = 3;
const WARM_UP_MS = 20_000;
const [seconds = 30, partitions = 1000] = process.argv.slice(2).map(Number);

/** Writes one record to each partition with acks=all, which proves that its followers are fetching. */
async function prepare(cluster: LocalCluster, count: number): Promise<void> {
  await using client = createClient({ brokers: cluster.bootstrap });
  const configs = { 'min.insync.replicas': String(BROKERS) };
  await client.admin().createTopics([{ name: 'idle', partitions: count, replicationFactor: BROKERS, configs }]);
  await client.producer().sendAll(
    'idle',
    Array.from({ length: count }, (_, partition) => ({ partition, value: 'x' })),
  );
}

async function percentPerBroker({ nodes }: LocalCluster): Promise<number> {
  const cpuMs = (): number => nodes.reduce((sum, node) => sum + cpuNanoseconds(node.process.pid), 0) / 1e6;
  const cpuBefore = cpuMs();
  const startedAt = performance.now();
  await sleep(seconds * 1000);
  return (100 * (cpuMs() - cpuBefore)) / (performance.now() - startedAt) / BROKERS;
}

using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-followers-'));
await using small = await startCluster({ dataDirectory: `${folder.path}/small`, nodes: combinedNodes(BROKERS) });
await using large = await startCluster({ dataDirectory: `${folder.path}/large`, nodes: combinedNodes(BROKERS) });
await prepare(small, BROKERS);
await prepare(large, partitions);
await sleep(WARM_UP_MS);
const [baselinePercent, percent] = await Promise.all([percentPerBroker(small), percentPerBroker(large)]);
printReport(
  table([
    ['partitions', '% of a core per broker'],
    [String(BROKERS), baselinePercent.toFixed(2)],
    [String(partitions), percent.toFixed(2)],
    ['difference', (percent - baselinePercent).toFixed(2)],
  ]),
  { benchmark: 'followers', seconds, partitions, baselinePercent, percent },
);
