import { createClient } from '@seatlog/kafka-client';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { RawClient } from '../produce/raw-client.ts';
import { fetchMetrics, metricValue } from '../../faults/checks/metrics.ts';
import { configsOf, type Settings } from '../../run/plan/settings.ts';
import type { SubjectContext } from '../../run/runner/subject.ts';

export const TOPIC = 'storage';
const METRICS_TIMEOUT_MS = 60_000;

interface SingleBrokerOptions {
  readonly properties: Readonly<Record<string, string>>;
  readonly nodeArguments?: readonly string[];
}

/** The broker of one attempt, and the connections to it. */
export class SingleBroker implements AsyncDisposable {
  readonly server: BrokerServer;
  readonly #clients: RawClient[] = [];

  private constructor(server: BrokerServer) {
    this.server = server;
  }

  static async start(
    settings: Settings,
    { dataDirectory, signal }: SubjectContext,
    options: SingleBrokerOptions,
  ): Promise<SingleBroker> {
    const properties = { ...options.properties, ...configsOf(settings, 'broker') };
    return new SingleBroker(await startBroker({ ...options, dataDirectory, signal, properties }));
  }

  pids(): ReadonlyMap<string, number> {
    return new Map([
      ['broker', this.server.process.pid],
      ['generator', process.pid],
    ]);
  }

  async createTopic(partitions: number, configs: Readonly<Record<string, string>> = {}): Promise<void> {
    await using client = createClient({ brokers: this.server.address });
    await client.admin().createTopics([{ name: TOPIC, partitions, replicationFactor: 1, configs }]);
  }

  async connect(): Promise<RawClient> {
    const client = await RawClient.open(Number(this.server.address.split(':').at(-1)));
    this.#clients.push(client);
    return client;
  }

  async metric(name: string, label?: string): Promise<number> {
    return metricValue(await fetchMetrics(this.server.httpUrl, METRICS_TIMEOUT_MS), name, label) ?? NaN;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) client.close();
    this.server.process.kill('SIGKILL');
    await this.server.stop();
  }
}
