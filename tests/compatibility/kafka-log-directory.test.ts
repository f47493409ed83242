// @module-tag long
/**
 * Starts Seatlog's broker on the log directory of an Apache Kafka 4.4.0 node (metadata.version 29, clean shutdown).
 * Records, log start offsets, epochs, producers and committed offsets must be the same as in Kafka.
 *
 * The directory has a topic with two partitions (segment.ms=2000, index.interval.bytes=500, unlimited
 * message.timestamp.after.max.ms). Ten idempotent producers wrote 20 records each: one per codec, five before and five
 * after a restart. Partition 1 lacks the records before offset 4, and a group has committed the offsets 37 and 9.
 *
 * Kafka preallocates the indexes of its metadata log. The test creates them, because they take 20 MB.
 */
import { appendFileSync, cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { apis } from '@seatlog/kafka-protocol';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { batchOf } from './transcripts/topics-and-batches.ts';
import { Session } from './transcripts/session.ts';

const KAFKA_LOG_DIRECTORY = join(import.meta.dirname, 'kafka-log-directory');
const CLUSTER_ID = 'wlRg8jBZQhqo0Y-qbWmJZA';
const ALLOCATED_BYTES = 10_485_760;
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const ROUNDS = ['1', '2'];
const RECORDS_OF_PRODUCER = 20;
const END = -1;

let directory: string;

beforeEach(() => {
  directory = folderOfTest();
  const logs = join(directory, 'logs');
  cpSync(KAFKA_LOG_DIRECTORY, logs, { recursive: true });
  for (const extension of ['index', 'timeindex']) {
    const file = join(logs, '__cluster_metadata-0', `00000000000000000000.${extension}`);
    writeFileSync(file, '');
    truncateSync(file, ALLOCATED_BYTES);
  }
});

function start(): Promise<BrokerServer> {
  return startBroker({
    dataDirectory: directory,
    clusterId: CLUSTER_ID,
    properties: { 'log.dirs': join(directory, 'logs'), 'offsets.topic.replication.factor': '1' },
  });
}

/** Records of the ten producers. Each round has one producer per codec. */
const written = ROUNDS.flatMap((round) =>
  CODECS.flatMap((codec) =>
    Array.from({ length: RECORDS_OF_PRODUCER }, (_, index) =>
      [`seat-${index}`, `${round}-${codec}-${index}-`.padEnd(40, 'x'), round].join(' '),
    ),
  ),
);

async function readAll(address: string, partition: number, count: number): Promise<readonly string[]> {
  await using client = createClient({ brokers: address, clientId: 'reader' });
  await using consumer = client.consumer();
  consumer.assign([{ topic: 'seats', partition, offset: 'earliest' }]);
  const read: string[] = [];
  for await (const batch of consumer.batches()) {
    for (const { key, value, headers } of batch.records) {
      read.push([key, value, headers[0]?.value].map((bytes) => (bytes ?? '').toString()).join(' '));
    }
    if (read.length >= count) break;
  }
  return read;
}

async function resendFirstBatch(session: Session): Promise<unknown> {
  const described = await session.exchange(apis.describeProducers, 0, {
    topics: [{ name: 'seats', partitionIndexes: [0] }],
  });
  const producers = described?.topics[0]?.partitions[0]?.activeProducers ?? [];
  expect(producers.map(({ lastSequence }) => lastSequence)).toEqual(
    Array.from({ length: ROUNDS.length * CODECS.length }, () => RECORDS_OF_PRODUCER - 1),
  );
  const producerId = Math.min(...producers.map((each) => each.producerId));
  const records = batchOf({
    count: RECORDS_OF_PRODUCER,
    timestamp: session.base,
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
  });
  const response = await session.exchange(apis.produce, 9, {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: 'seats', partitionData: [{ index: 0, records }] }],
  });
  return response?.responses[0]?.partitionResponses[0]?.baseOffset;
}

async function fetchCommittedOffsets(session: Session): Promise<unknown> {
  await session.requestUntil(
    'the coordinator',
    apis.findCoordinator,
    3,
    { key: 'sellers', keyType: 0 },
    ({ errorCode }) => errorCode === 0,
  );
  const { topics } = await session.requestUntil(
    'offsets',
    apis.offsetFetch,
    7,
    { groupId: 'sellers', topics: null },
    ({ errorCode }) => errorCode === 0,
  );
  const partitions = topics[0]?.partitions.map((each) => [each.partitionIndex, each.committedOffset]) ?? [];
  return Object.fromEntries(partitions);
}

async function listOffset(session: Session, timestamp: number): Promise<unknown> {
  const { topics } = await session.requestUntil(
    `the offset of ${timestamp}`,
    apis.listOffsets,
    7,
    {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: 'seats', partitions: [{ partitionIndex: 0, timestamp }] }],
    },
    (response) => response.topics[0]?.partitions[0]?.errorCode === 0,
  );
  return topics[0]?.partitions[0];
}

async function expectCompleteData(broker: BrokerServer): Promise<void> {
  await using session = new Session(broker.address);
  expect(await readAll(broker.address, 0, written.length)).toEqual(written);
  const rest = await readAll(broker.address, 1, 6);
  expect(rest.map((text) => text.trim())).toEqual(['one-4', 'one-5', 'one-6', 'one-7', 'one-8', 'one-9']);
  expect(await fetchCommittedOffsets(session)).toEqual({ 0: 37, 1: 9 });
  const epochs = await session.exchange(apis.offsetForLeaderEpoch, 4, {
    replicaId: -1,
    topics: [{ topic: 'seats', partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
  });
  expect(epochs?.topics[0]?.partitions[0]).toMatchObject({ leaderEpoch: 0, endOffset: 100 });
  expect(await resendFirstBatch(session)).toBe(0);
  expect(await listOffset(session, END)).toMatchObject({ offset: written.length });
  expect(await listOffset(session, 4_100_000_200_005)).toMatchObject({ offset: 105, leaderEpoch: 2 });
}

describe('a log directory written by Apache Kafka', () => {
  it('K4, K8: is loaded without changes', async () => {
    await using broker = await start();
    await expectCompleteData(broker);
  });

  it('K8: is recovered after an unclean shutdown with a torn write', async () => {
    const logs = join(directory, 'logs');
    rmSync(join(logs, '.kafka_cleanshutdown'));
    writeFileSync(join(logs, 'recovery-point-offset-checkpoint'), '0\n0\n');
    const segment = join(logs, 'seats-0', '00000000000000000100.log');
    const batch = readFileSync(segment).subarray(0, 200);
    appendFileSync(segment, batch);
    for (const extension of ['index', 'timeindex']) {
      truncateSync(join(logs, 'seats-0', `00000000000000000100.${extension}`), 4096);
    }
    await using broker = await start();
    await expectCompleteData(broker);
  });
});
