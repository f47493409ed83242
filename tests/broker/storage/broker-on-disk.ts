import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KafkaClient } from '@seatlog/kafka-client';
import { batchSizeInBytes } from '@seatlog/kafka-protocol';
import { type LocalBrokerPorts, type BrokerServer, programFile, startBroker } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { onTestFinished } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { AckedJournal, createTestClient } from './acked-journal.ts';

/** Small enough to be filled by a few records. */
const SMALL_SEGMENT = { 'segment.bytes': '16384', 'index.interval.bytes': '1' } as const;

export interface BrokerOnDiskOptions {
  readonly properties?: Readonly<Record<string, string>>;
  readonly logDirectory?: string;
  readonly ports?: LocalBrokerPorts;
}

export class BrokerOnDisk {
  readonly folder: string;
  readonly logDirectory: string;
  readonly server: BrokerServer;
  readonly client: KafkaClient;
  #logOffset = 0;

  private constructor(folder: string, logDirectory: string, server: BrokerServer) {
    this.folder = folder;
    this.logDirectory = logDirectory;
    this.server = server;
    this.client = createTestClient(server.address);
  }

  static async start(options: BrokerOnDiskOptions = {}): Promise<BrokerOnDisk> {
    const folder = folderOfTest();
    const logDirectory = options.logDirectory ?? join(folder, 'broker-1');
    const properties = { ...options.properties, 'log.dirs': logDirectory };
    const server = await startBroker({ dataDirectory: folder, properties, ports: options.ports ?? {} });
    onTestFinished(() => server.stop());
    reportLogTails(() => [server.process]);
    const broker = new BrokerOnDisk(folder, logDirectory, server);
    onTestFinished(() => broker.client.close());
    return broker;
  }

  get pid(): number {
    return this.server.process.pid;
  }

  get propertiesFile(): string {
    return join(this.folder, 'broker-1.properties');
  }

  async createTopic(name: string, partitions: number, configs: Readonly<Record<string, string>> = {}): Promise<void> {
    const all = { ...SMALL_SEGMENT, ...configs };
    await this.client.admin().createTopics([{ name, partitions, configs: all }]);
  }

  /** Kills the broker without a flush or a last log line. */
  async crash(): Promise<void> {
    this.server.process.kill('SIGKILL');
    await this.server.process.exited;
  }

  async end(how: 'stop' | 'crash'): Promise<void> {
    if (how === 'crash') await this.crash();
    else await this.server.stop();
  }

  async restart(): Promise<void> {
    this.#logOffset = readFileSync(this.server.process.logFile).length;
    await this.server.process.restart();
  }

  async isHealthy(): Promise<boolean> {
    return (await fetch(`${this.server.httpUrl}/healthz`)).ok;
  }

  output(): string {
    return readFileSync(this.server.process.logFile).subarray(this.#logOffset).toString();
  }

  partitionFolder(topic: string, partition = 0): string {
    return join(this.logDirectory, `${topic}-${partition}`);
  }

  files(topic: string, partition: number, extension: string): readonly string[] {
    const folder = this.partitionFolder(topic, partition);
    const names = readdirSync(folder).filter((name) => /^\d{20}\./.test(name) && name.endsWith(extension));
    return names.sort().map((name) => join(folder, name));
  }
}

export function batchPositions(bytes: Uint8Array): readonly number[] {
  const positions: number[] = [];
  for (let at = 0; at < bytes.length; at += batchSizeInBytes(bytes, at)) positions.push(at);
  return positions;
}

/** Returns the command of a broker, for tests that do not use `startBroker`. */
export function brokerCommand(propertiesFile: string): readonly [string, ...string[]] {
  return [process.execPath, programFile('broker'), '--config', propertiesFile];
}

const FLUSH_EACH_RECORD = { 'flush.messages': '1' } as const;

export interface FlushingBroker {
  readonly broker: BrokerOnDisk;
  readonly first: AckedJournal;
  /** Journal of the second partition, or of the first if there is only one. */
  readonly second: AckedJournal;
}

export async function startFlushingBroker(
  topic: string,
  partitions: number,
  properties: Readonly<Record<string, string>> = {},
): Promise<FlushingBroker> {
  const broker = await BrokerOnDisk.start({ properties });
  await broker.createTopic(topic, partitions, FLUSH_EACH_RECORD);
  const journals = Array.from({ length: partitions }, (_, at) => new AckedJournal(broker.client, topic, at));
  const [first, second = first] = journals;
  if (first === undefined || second === undefined) throw new Error('the topic needs at least one partition');
  await Promise.all(journals.map((journal) => journal.write(5)));
  return { broker, first, second };
}

/** Mounts a file system. It is unmounted when the test ends, after its broker has stopped. */
export function mount(folder: string, ...args: readonly string[]): string {
  mkdirSync(folder, { recursive: true });
  execFileSync('mount', [...args, folder]);
  // Lazy, because a process may still close its files.
  onTestFinished(() => void execFileSync('umount', ['-l', folder]));
  return folder;
}
