/**
 * Measures how fast a broker compacts a log, and what this does to the latency of a producer on another topic.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient, type KafkaClient, type Producer } from '@seatlog/kafka-client';
import { startBrokerProcess } from './broker/broker-process.ts';
import type { Child } from './runner/child.ts';
import { MIB, percentile, printReport, table, thousands } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const VALUE_BYTES = 100;
const RECORDS_PER_STEP = 10_000;
const PROBE_TOPIC = 'probe';
const BASELINE_MS = 3000;
const MAX_CLEANING_MS = 600_000;
const CODECS = ['none', 'lz4', 'zstd'] as const;

async function fill(
  client: KafkaClient,
  topic: string,
  keys: number,
  compression: (typeof CODECS)[number],
  mebibytes: number,
): Promise<void> {
  await client.admin().createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }]);
  await using producer = client.producer({ compression, batchSize: 16_384 });
  const send = () => {
    const key = `seat-${Math.floor(Math.random() * keys)}`;
    return producer.send({ topic, key, value: key.padEnd(VALUE_BYTES, ' is sold') });
  };
  for (let bytes = 0; bytes < mebibytes * MIB; bytes += RECORDS_PER_STEP * VALUE_BYTES) {
    await Promise.all(Array.from({ length: RECORDS_PER_STEP }, send));
  }
}

/** Sends about one record per millisecond without waiting for the responses. Returns the p99 in milliseconds. */
async function probe(producer: Producer, maxMs: number, isDone = () => false): Promise<number> {
  const latencies: Promise<number>[] = [];
  for (const end = performance.now() + maxMs; performance.now() < end && !isDone(); await sleep(1)) {
    const sentAt = performance.now();
    latencies.push(producer.send({ topic: PROBE_TOPIC, value: 'probe' }).then(() => performance.now() - sentAt));
  }
  return percentile(await Promise.all(latencies), 0.99) ?? NaN;
}

async function measureCleaning(broker: Child, client: KafkaClient, topic: string) {
  await using producer = client.producer();
  await probe(producer, BASELINE_MS / 3);
  const idleP99Ms = await probe(producer, BASELINE_MS);
  await client
    .admin()
    .alterConfigs([
      { resource: { type: 'topic', name: topic }, set: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1' } },
    ]);
  const result = () => broker.output.findLast((line) => line.includes('Compacted') && line.includes(`${topic}-0`));
  const cleaningP99Ms = await probe(producer, MAX_CLEANING_MS, () => result() !== undefined);
  const [, ms] = / in (\d+) ms/.exec(result() ?? '') ?? [];
  if (ms === undefined) throw new Error(`${topic} was not compacted`);
  return { seconds: Number(ms) / 1000, idleP99Ms, cleaningP99Ms };
}

const { mebibytes } = readArguments('compaction');
using directory = temporaryFolder('compaction');
const broker = await startBrokerProcess(directory.path, { 'log.cleaner.backoff.ms': '20' });
try {
  await using client = createClient({ brokers: `127.0.0.1:${broker.port}` });
  await client.admin().createTopics([{ name: PROBE_TOPIC, partitions: 1, replicationFactor: 1 }]);
  const results = [];
  for (const keys of [1000, 1_000_000]) {
    for (const compression of CODECS) {
      const topic = `${keys}-${compression}`;
      await fill(client, topic, keys, compression, mebibytes);
      results.push({ keys, compression, ...(await measureCleaning(broker, client, topic)) });
    }
  }
  const rows = results.map(({ keys, compression, seconds, idleP99Ms, cleaningP99Ms }) => [
    thousands(keys),
    compression,
    (mebibytes / seconds).toFixed(1),
    `${idleP99Ms.toFixed(1)} ms`,
    `${cleaningP99Ms.toFixed(1)} ms`,
  ]);
  const title = `Compaction of ${mebibytes} MiB in values of ${VALUE_BYTES} bytes (page cache)`;
  printReport(`${title}\n${table([['keys', 'codec', 'MiB/s', 'produce p99', 'while cleaning'], ...rows])}`, {
    benchmark: 'compaction',
    mebibytes,
    results,
  });
} finally {
  await broker.kill();
}
