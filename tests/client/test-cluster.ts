/**
 * Brokers for a test file. By default, starts a broker in a temporary directory. Tests can stop, kill and restart it
 * on the same port.
 *
 * If `BROKERS` is set, uses those brokers and never stops them. Topics and groups get names that are unique for each
 * run. Tests that need to stop a broker are skipped and print a message.
 * The tests run faster if those brokers have `group.initial.rebalance.delay.ms=0`.
 */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { startBroker, type BrokerServer, until } from '@seatlog/local-stack';
import { inject } from 'vitest';
import { reportLogTails } from '../log-tails.ts';

const DEFAULTS = {
  'auto.create.topics.enable': 'true',
  'group.min.session.timeout.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.initial.rebalance.delay.ms': '0',
};

const EXTERNAL_BROKERS = inject('brokers');
const RUN_ID = randomBytes(4).toString('hex');

/** Whether the tests use external brokers, which have their own configuration and are never stopped. */
export const usesExternalBrokers = EXTERNAL_BROKERS !== '';

/** For `describe.skipIf` and `it.skipIf`. Returns true for external brokers, and prints the reason to stderr. */
export function skipOnExternalBrokers(description: string, reason: string): boolean {
  if (usesExternalBrokers) process.stderr.write(`SKIPPED, because BROKERS is set: ${description} (${reason})\n`);
  return usesExternalBrokers;
}

export function uniqueName(name: string): string {
  return `${name}-${RUN_ID}`;
}

export interface UniqueTopicOptions {
  readonly partitions?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Creates a topic with a unique name and waits until all partitions have leaders. Default: one partition. */
export async function createUniqueTopic(
  client: KafkaClient,
  name: string,
  { partitions = 1, configs = {} }: UniqueTopicOptions = {},
): Promise<string> {
  const topic = uniqueName(name);
  const admin = client.admin();
  await admin.createTopics([{ name: topic, partitions, configs }]);
  await until(`${topic} has leaders`, async () => {
    const [description] = await admin.describeTopics([topic]);
    return description?.partitions.every(({ leader }) => leader !== null);
  });
  return topic;
}

async function deleteTopicsOfRun(brokers: string): Promise<void> {
  await using client = createClient({ brokers });
  const topics = await client.admin().listTopics();
  const topicsOfRun = topics.map(({ name }) => name).filter((name) => name.endsWith(`-${RUN_ID}`));
  if (topicsOfRun.length > 0) await client.admin().deleteTopics(topicsOfRun);
}

interface OwnBroker {
  readonly directory: string;
  readonly properties: Readonly<Record<string, string>>;
  server: BrokerServer;
}

export class IntegrationCluster implements AsyncDisposable {
  readonly #own: OwnBroker | null;

  private constructor(own: OwnBroker | null) {
    this.#own = own;
  }

  /** The properties are ignored for external brokers. */
  static async start(properties: Readonly<Record<string, string>> = {}): Promise<IntegrationCluster> {
    if (usesExternalBrokers) return new IntegrationCluster(null);
    const directory = mkdtempSync(`${tmpdir()}/seatlog-integration-`);
    const all = { ...DEFAULTS, ...properties };
    const server = await startBroker({ dataDirectory: directory, properties: all });
    return new IntegrationCluster({ directory, properties: all, server });
  }

  /** Comma-separated list of `host:port`. */
  get address(): string {
    return this.#own?.server.address ?? EXTERNAL_BROKERS ?? '';
  }

  get port(): number {
    return Number(this.#broker().server.address.split(':')[1]);
  }

  reportLogTails(): void {
    reportLogTails(() => (this.#own === null ? [] : [this.#own.server.process]));
  }

  async kill(): Promise<void> {
    const { server } = this.#broker();
    server.process.kill('SIGKILL');
    await server.process.exited;
  }

  async stop(): Promise<void> {
    await this.#broker().server.stop();
  }

  async restart(): Promise<void> {
    const own = this.#broker();
    const ports = { kafka: this.port };
    own.server = await startBroker({ dataDirectory: own.directory, ports, properties: own.properties });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#own === null) {
      await deleteTopicsOfRun(this.address);
      return;
    }
    await this.#own.server.stop();
    rmSync(this.#own.directory, { recursive: true, force: true });
  }

  #broker(): OwnBroker {
    if (this.#own === null) throw new Error('Not possible with the external brokers in BROKERS');
    return this.#own;
  }
}
