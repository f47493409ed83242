/** The rows of the comparison, as calls of kafka-producer-perf-test and kafka-consumer-perf-test, or of kcat. */
import { execFile } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { KafkaTools } from './kafka-tools.ts';

export interface Workload {
  /** Records per round. */
  readonly records: number;
  readonly recordBytes: number;
  /** Options of the producer. Without them, the row consumes. */
  readonly producer?: readonly string[];
  /** Writes to a topic with `flush.messages=1`. */
  readonly isSynced?: boolean;
  /** Reads with kcat instead of Kafka's tool. */
  readonly usesKcat?: boolean;
  /** Reads a new topic in each round. */
  readonly isFirstRead?: boolean;
}

const UNTHROTTLED = ['--throughput', '-1', '--command-property'];
/** What a ticket shop sends: small records that do not wait for others. */
const SINGLE_RECORDS = {
  records: 4000,
  recordBytes: 100,
  producer: ['--throughput', '2000', '--command-property', 'acks=all', 'linger.ms=0'],
} as const;

export const WORKLOADS = {
  'acks-all': { records: 50_000, recordBytes: 1024, producer: [...UNTHROTTLED, 'acks=all'] },
  synced: { records: 20_000, recordBytes: 1024, producer: [...UNTHROTTLED, 'acks=all'], isSynced: true },
  single: SINGLE_RECORDS,
  'single-synced': { ...SINGLE_RECORDS, isSynced: true },
  'acks-1': { records: 300_000, recordBytes: 100, producer: [...UNTHROTTLED, 'acks=1'] },
  lz4: { records: 50_000, recordBytes: 1024, producer: [...UNTHROTTLED, 'acks=all', 'compression.type=lz4'] },
  transactions: {
    records: 50_000,
    recordBytes: 1024,
    producer: ['--transaction-duration-ms', '100', ...UNTHROTTLED, 'acks=all'],
  },
  // The first records wait for the connections, so their latency is left out.
  'fixed-rate': {
    records: 3000,
    recordBytes: 1024,
    producer: ['--throughput', '1000', '--warmup-records', '500', '--command-property', 'acks=all'],
  },
  // A reader needs about 30 ms to start, which is a few percent of these rounds.
  consume: { records: 1_000_000, recordBytes: 1024 },
  kcat: { records: 1_000_000, recordBytes: 1024, usesKcat: true },
  'consume-first': { records: 500_000, recordBytes: 1024, isFirstRead: true },
  'kcat-first': { records: 500_000, recordBytes: 1024, usesKcat: true, isFirstRead: true },
} as const satisfies Record<string, Workload>;

/** Options of the producer that writes the records of a reading row. Large batches only make that faster. */
export const FILLING_PRODUCER = [...UNTHROTTLED, 'acks=all', 'batch.size=131072'];

export interface Target {
  readonly tools: KafkaTools;
  readonly bootstrap: string;
  readonly topic: string;
  /** For the files of payloads. */
  readonly folder: string;
}

export interface ToolResult {
  readonly recordsPerSecond: number;
  /** null for a consumer, whose tool measures no latency. */
  readonly p99Ms: number | null;
}

export function runWorkload(workload: Workload, target: Target): Promise<ToolResult> {
  if (workload.usesKcat === true) return consumeWithKcat(workload, target);
  return workload.producer === undefined ? consume(workload, target) : produce(workload, target);
}

async function produce(workload: Workload, { tools, bootstrap, topic, folder }: Target): Promise<ToolResult> {
  const { records, recordBytes, producer = [] } = workload;
  const output = await tools.run('org.apache.kafka.tools.ProducerPerformance', [
    ...['--bootstrap-server', bootstrap, '--topic', topic, '--num-records', String(records)],
    ...['--payload-file', payloadFile(folder, recordBytes), ...producer],
  ]);
  // With --warmup-records, a second summary covers only the later records.
  const summaries = [...output.matchAll(/^(\d+)\D* records sent, ([\d.]+) records\/sec.* (\d+) ms 99th/gmu)];
  if (Number(summaries[0]?.[1]) !== records) throw new Error(`Not all records were acknowledged:\n${output}`);
  const [, , rate, p99] = summaries.at(-1) ?? [];
  return { recordsPerSecond: Number(rate), p99Ms: Number(p99) };
}

/** The rate does not include the time to join the group. */
async function consume({ records }: Workload, { tools, bootstrap, topic }: Target): Promise<ToolResult> {
  const output = await tools.run('org.apache.kafka.tools.ConsumerPerformance', [
    ...['--bootstrap-server', bootstrap, '--topic', topic, '--num-records', String(records)],
    ...['--group', randomUUID(), '--timeout', '60000', '--hide-header'],
  ]);
  const columns = output.trim().split('\n').at(-1)?.split(', ') ?? [];
  if (!(Number(columns[4]) >= records)) throw new Error(`Not all records were consumed:\n${output}`);
  return { recordsPerSecond: Number(columns[9]), p99Ms: null };
}

/** kcat prints nothing, and exits after that number of records. The rate includes its start. */
async function consumeWithKcat({ records }: Workload, { bootstrap, topic }: Target): Promise<ToolResult> {
  // By default, kcat pauses for a second when its queue is full, and at its end it waits for a fetch of half a second.
  const properties = ['queued.min.messages=1000000', 'queued.max.messages.kbytes=1000000', 'fetch.wait.max.ms=10'];
  const args = ['-C', '-q', '-b', bootstrap, '-t', topic, '-o', 'beginning', '-c', String(records), '-f', ''];
  const start = performance.now();
  await promisify(execFile)('kcat', [...args, ...properties.flatMap((property) => ['-X', property])], {
    timeout: 60_000,
    killSignal: 'SIGKILL',
  });
  return { recordsPerSecond: (1000 * records) / (performance.now() - start), p99Ms: null };
}

/** Text with random ids. The tool's own payloads cost more CPU time than sending them, and lz4 cannot compress them. */
function payloadFile(folder: string, bytes: number): string {
  const file = path.join(folder, `payloads-${bytes}.txt`);
  if (existsSync(file)) return file;
  const item = (seed: string): string => `{"order":"${hash('md5', seed)}","state":"confirmed","currency":"EUR"},`;
  const payload = (line: number): string => {
    let text = '';
    while (text.length < bytes) text += item(`${line}-${text.length}`);
    return text.slice(0, bytes);
  };
  writeFileSync(file, Array.from({ length: 1000 }, (_, line) => payload(line)).join('\n'));
  return file;
}
