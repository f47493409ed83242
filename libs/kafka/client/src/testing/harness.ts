/** A client on a scripted cluster in virtual time. */
import { apis, type RequestOf } from '@seatlog/kafka-protocol';
import { expect, onTestFinished } from 'vitest';
import { createClient, type KafkaClient } from '../client.ts';
import type { ClientOptions } from '../client-options.ts';
import type { KafkaClientError } from '../errors.ts';
import type { Producer } from '../producer/types.ts';
import { type RequestAction, ScriptedCluster, type SeenRequest } from './scripted-cluster.ts';
import { MockTime } from './mock-time.ts';

export interface Harness {
  readonly mockTime: MockTime;
  readonly cluster: ScriptedCluster;
  readonly client: KafkaClient;
  /** Writes the values to a partition of `t`, in one batch. */
  readonly write: (values: readonly string[], partition?: number) => Promise<unknown>;
}

/**
 * The cluster has a topic `t`. At the end of the test the client is closed, and must not leave buffered records,
 * connections or timers.
 */
export function createHarness(
  options: Partial<ClientOptions> & {
    readonly brokerCount?: number;
    readonly partitions?: number;
    readonly seed?: number;
  } = {},
): Harness {
  const { brokerCount = 1, partitions = 1, seed = 1, ...clientOptions } = options;
  const mockTime = new MockTime(seed);
  const cluster = new ScriptedCluster(mockTime, brokerCount);
  cluster.createTopic('t', partitions);
  const ports = { clock: mockTime, timers: mockTime, turns: mockTime, random: mockTime, connector: cluster.connector };
  const client = createClient({ brokers: 'bootstrap:9092', onWarning: () => {}, ...clientOptions, ports });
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
    write: (values, partition = 0) => {
      const records = values.map((value) => ({ partition, value }));
      return mockTime.until(client.producer().sendAll('t', records));
    },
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

export const numbered = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index));

/** Rejects all batches of a Produce request, and lets any other request pass. */
export function rejectProduce(request: SeenRequest, errorCode: number): RequestAction {
  return request.api === apis.produce ? { response: produceError(request, errorCode) } : 'handle';
}

export function produceError({ body }: SeenRequest, errorCode: number) {
  const responses = (body as RequestOf<typeof apis.produce>).topicData.map(({ name, partitionData }) => ({
    name,
    partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1, logStartOffset: 0 })),
  }));
  return { responses };
}
