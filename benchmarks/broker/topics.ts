import { readdirSync } from 'node:fs';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { RawClient } from '@seatlog/load-tests/levels/broker/raw-client';

const CREATE_VERSION = 4;
const DELETE_VERSION = 3;
const LIST_OFFSETS_VERSION = 1;
const LATEST = -1;

let topics = 0;

export async function createTopic(port: number, numPartitions = 1): Promise<string> {
  topics += 1;
  const name = `bench-${String(topics).padStart(6, '0')}`;
  const topic = { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  const response = await withClient(port, (client) =>
    client.request(apis.createTopics, CREATE_VERSION, {
      topics: [topic],
      timeoutMs: 10_000,
      validateOnly: false,
    }),
  );
  const errorCode = response.topics[0]?.errorCode;
  if (errorCode !== ErrorCode.NONE) throw new Error(`cannot create topic ${name}: error ${errorCode}`);
  return name;
}

export async function deleteTopic(port: number, name: string): Promise<void> {
  await withClient(port, (client) =>
    client.request(apis.deleteTopics, DELETE_VERSION, { topicNames: [name], timeoutMs: 10_000 }),
  );
}

export async function endOffset(port: number, topic: string): Promise<number> {
  const partitions = [{ partitionIndex: 0, timestamp: LATEST }];
  const response = await withClient(port, (client) =>
    client.request(apis.listOffsets, LIST_OFFSETS_VERSION, {
      replicaId: -1,
      topics: [{ name: topic, partitions }],
    }),
  );
  return response.topics[0]?.partitions[0]?.offset ?? -1;
}

async function withClient<Result>(port: number, action: (client: RawClient) => Promise<Result>): Promise<Result> {
  const client = await RawClient.open(port);
  try {
    return await action(client);
  } finally {
    client.close();
  }
}

/**
 * Waits until the broker has deleted the files of deleted topics, so that this work does not affect the next
 * measurement.
 */
export async function waitForFileDeletion(logDirectory: string): Promise<void> {
  const isDeleted = (): boolean => !readdirSync(logDirectory).some((name) => name.endsWith('-delete'));
  await until('the files of deleted topics are gone', isDeleted);
}
