/**
 * Uses the classic listener of a temporary broker. Compares 1,000 single requests with one batch, and shows five offset
 * commits shrink to two by compaction.
 */
import { until } from '@seatlog/local-stack';
import { startBrokerProcess } from './broker/broker-process.ts';
import { ClassicClient } from './classic/classic-client.ts';
import { printReport, table, thousands } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { afterWarmUp, medians } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const VALUES = Array.from({ length: 1000 }, () => Buffer.alloc(100, 'seat'));
/** Partition and offset. */
const COMMITS = [
  [0, 1],
  [0, 2],
  [1, 10],
  [0, 3],
  [1, 11],
] as const;
const SETTINGS = {
  'seatlog.classic.listener': '127.0.0.1:0',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
};
const COMPACT_IMMEDIATELY = { 'log.cleaner.max.compaction.lag.ms': '1', 'log.cleaner.backoff.ms': '100' };

type WaitForLine = (pattern: RegExp) => Promise<Record<string, unknown>>;

/** Starts the broker, runs the action, and kills the broker. */
async function withBroker<Result>(
  directory: string,
  action: (client: ClassicClient, waitForLine: WaitForLine) => Promise<Result>,
  settings: Readonly<Record<string, string>> = {},
): Promise<Result> {
  const broker = await startBrokerProcess(directory, { ...SETTINGS, ...settings });
  const waitForLine: WaitForLine = async (pattern) => {
    const line = await until(`the broker logs ${pattern}`, () => broker.output.find((each) => pattern.test(each)));
    return JSON.parse(line) as Record<string, unknown>;
  };
  try {
    const { port } = await waitForLine(/Classic listener started/);
    using client = await ClassicClient.open(Number(port), 'orders');
    return await action(client, waitForLine);
  } finally {
    await broker.kill();
  }
}

/** K16. The first round warms up. */
async function compareBatching(client: ClassicClient, rounds: number) {
  const measured = await afterWarmUp(rounds, async (round) => {
    const start = performance.now();
    for (const value of VALUES) await client.produce([value]);
    const middle = performance.now();
    const offset = await client.produce(VALUES);
    if (offset !== (2 * round + 3) * VALUES.length) throw new Error(`the batch has the unexpected offset ${offset}`);
    return { singlesMs: middle - start, batchMs: performance.now() - middle };
  });
  return medians(measured);
}

async function describeOffsets(client: ClassicClient, waitForLine: WaitForLine): Promise<string> {
  const { msg } = await waitForLine(/offset commits/);
  return `"${String(msg)}"; the offsets are ${await client.fetchOffset(0)} and ${await client.fetchOffset(1)}`;
}

const { rounds } = readArguments('classic');
using directory = temporaryFolder('classic');
const { singlesMs, batchMs } = await withBroker(directory.path, async (client) => {
  await client.createTopic(2);
  for (const [partition, offset] of COMMITS) await client.commitOffset(partition, offset);
  return compareBatching(client, rounds);
});
const afterRestart = await withBroker(directory.path, describeOffsets);
await withBroker(directory.path, (_client, waitForLine) => waitForLine(/Compacted the log/), COMPACT_IMMEDIATELY);
const afterCompaction = await withBroker(directory.path, describeOffsets);

const figures = (ms: number): string[] => [`${ms.toFixed(1)} ms`, thousands((1000 * VALUES.length) / ms)];
const lines = [
  `1,000 records of 100 bytes (one broker, acks=all, page cache, median of ${rounds} rounds)`,
  table([
    ['', 'time', 'records/s'],
    ['1,000 requests', ...figures(singlesMs)],
    ['one batch', ...figures(batchMs)],
    ['ratio', `${(singlesMs / batchMs).toFixed(0)}x`, ''],
  ]),
  `Five commits for two partitions: ${COMMITS.map(([partition, offset]) => `${partition}=${offset}`).join(', ')}`,
  `  after kill -9 and a restart:    ${afterRestart}`,
  `  after compaction and a restart: ${afterCompaction}`,
];
printReport(lines.join('\n'), { benchmark: 'classic', rounds, singlesMs, batchMs, afterRestart, afterCompaction });
