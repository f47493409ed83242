/** A client on a scripted cluster in virtual time. */
import { expect, onTestFinished } from 'vitest';
import { createClient, type KafkaClient } from '../client.ts';
import type { ClientOptions } from '../client-options.ts';
import type { KafkaClientError } from '../errors.ts';
import type { Producer } from '../producer/types.ts';
import { ScriptedCluster } from './scripted-cluster.ts';
import { MockTime } from './mock-time.ts';

export interface Harness {
  readonly mockTime: MockTime;
  readonly cluster: ScriptedCluster;
  readonly client: KafkaClient;
}

/** At the end of the test the client is closed, and must not leave buffered records, connections or timers. */
export function createHarness(
  options: Partial<ClientOptions> & { readonly brokerCount?: number; readonly seed?: number } = {},
): Harness {
  const { brokerCount = 1, seed = 1, ...clientOptions } = options;
  const mockTime = new MockTime(seed);
  const cluster = new ScriptedCluster(mockTime, brokerCount);
  const ports = { clock: mockTime, timers: mockTime, turns: mockTime, random: mockTime, connector: cluster.connector };
  const client = createClient({ brokers: 'bootstrap:9092', ...clientOptions, ports });
  const producers: Producer[] = [];
  onTestFinished(async () => {
    await mockTime.until(client.close());
    await mockTime.advance(60_000);
    expect({
      bufferedBytes: producers.map(({ bufferedBytes }) => bufferedBytes),
      connections: cluster.connectionCount,
      timers: mockTime.pendingEvents,
    }).toEqual({ bufferedBytes: producers.map(() => 0), connections: 0, timers: 0 });
  });
  return {
    mockTime,
    cluster,
    client: {
      ...client,
      producer(producerOptions) {
        const producer = client.producer(producerOptions);
        producers.push(producer);
        return producer;
      },
    },
  };
}

export const failure = (promise: Promise<unknown>): Promise<KafkaClientError> =>
  promise.then(
    () => {
      throw new Error('it did not fail');
    },
    (error: unknown) => error as KafkaClientError,
  );
