/**
 * Runs a whole broker in the test process, with real sockets on loopback, a disk in memory and real time. Tests wait
 * for conditions with a deadline.
 */
import { apis, ErrorCode, MemoryRecordsBuilder, type BuildOptions } from '@seatlog/kafka-protocol';
import { MemoryFileSystem } from '@seatlog/runtime/testing';
import { type RunningBroker, startBroker } from '../broker.ts';
import { nodePorts } from '../broker-ports.ts';
import { loadConfig } from '../config/load.ts';
import { createLogger, type Logger, silentLogger } from '../logger.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import { newTopic, type Produced, type ProduceOptions, produceRequest } from './requests.ts';
import { WireClient } from './wire-client.ts';

const DEADLINE_MS = 60_000;

export interface TestBroker extends AsyncDisposable {
  readonly broker: RunningBroker;
  readonly fileSystem: MemoryFileSystem;
  readonly logLines: readonly Record<string, unknown>[];
  connect(): Promise<WireClient>;
  createTopic(name: string, configs?: Readonly<Record<string, string>>, partitions?: number): Promise<void>;
  /** Sends a batch on a new connection, and returns the response for its partition. */
  produce(topic: string, records: Uint8Array, options?: ProduceOptions): Promise<Produced>;
  /** Like `produce`, but throws if the batch is rejected. */
  append(topic: string, records: Uint8Array, options?: ProduceOptions): Promise<void>;
}

export interface TestBrokerOptions {
  readonly settings?: Readonly<Record<string, string>>;
  readonly fileSystem?: MemoryFileSystem;
  readonly systemCalls?: SystemCalls;
}

export async function startTestBroker({
  settings = {},
  fileSystem,
  systemCalls,
}: TestBrokerOptions = {}): Promise<TestBroker> {
  const disk = fileSystem ?? new MemoryFileSystem();
  const logLines: Record<string, unknown>[] = [];
  const overrides = new Map(
    Object.entries({
      listeners: 'PLAINTEXT://127.0.0.1:0',
      'log.dir': '/logs',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.num.partitions': '1',
      'offsets.topic.num.partitions': '3',
      'group.initial.rebalance.delay.ms': '0',
      ...settings,
    }),
  );
  const broker = await startBroker({
    config: loadConfig({ overrides }).config,
    log: recording(logLines),
    ports: { ...nodePorts, fileSystem: disk, ...(systemCalls && { systemCalls }) },
    onFatal: (error) => {
      throw error;
    },
  });
  const clients: WireClient[] = [];
  const connect = async (): Promise<WireClient> => {
    const client = await WireClient.open(broker.listeners[0]?.port ?? 0);
    clients.push(client);
    return client;
  };
  const produce: TestBroker['produce'] = async (...request) => {
    const { responses } = await (await connect()).request(apis.produce, 9, produceRequest(...request));
    return responses[0]!.partitionResponses[0]!;
  };
  return {
    broker,
    fileSystem: disk,
    logLines,
    connect,
    produce,
    append: async (...request) => {
      const { errorCode } = await produce(...request);
      if (errorCode !== ErrorCode.NONE) throw new Error(`the batch was rejected with error ${errorCode}`);
    },
    createTopic: async (name, configs = {}, partitions = 1) => {
      const client = await connect();
      const topics = [newTopic(name, { partitions, replicas: 1 }, configs)];
      const response = await client.request(apis.createTopics, 5, { topics, timeoutMs: DEADLINE_MS });
      const { errorCode, errorMessage } = response.topics[0]!;
      if (errorCode !== ErrorCode.NONE) throw new Error(`${name} was rejected: ${errorCode} ${errorMessage}`);
    },
    [Symbol.asyncDispose]: async () => {
      for (const client of clients) client.socket.destroy();
      await broker.stop();
    },
  };
}

function recording(lines: Record<string, unknown>[]): Logger {
  if (process.env['SEATLOG_TEST_LOG'] === 'none') return silentLogger;
  return createLogger(nodePorts.clock, 'debug', (line) => {
    lines.push(JSON.parse(line) as Record<string, unknown>);
  });
}

export interface BatchOptions extends BuildOptions {
  readonly values: readonly (string | null)[];
  readonly key?: string | null;
  readonly timestamp?: number;
  /** One per value. Default: all values have `timestamp`. */
  readonly timestamps?: readonly number[];
}

export function batchOf(options: BatchOptions): Uint8Array {
  const { values, key = 'key', timestamp = Date.now(), timestamps, ...seal } = options;
  const writer = new MemoryRecordsBuilder();
  const text = new TextEncoder();
  values.forEach((value, index) => {
    writer.append(
      timestamps?.[index] ?? timestamp,
      key === null ? null : text.encode(key),
      value === null ? null : text.encode(value),
    );
  });
  return Uint8Array.from(writer.build(seal));
}
