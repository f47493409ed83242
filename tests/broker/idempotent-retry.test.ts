// @module-tag long
import { createClient, type KafkaClient, type Producer, type ProducerOptions } from '@seatlog/kafka-client';
import { dumpLog } from '@seatlog/load-tests/testing';
import { type ClusterNode, nodeEndpoint, until } from '@seatlog/local-stack';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ThreeNodeCluster } from './three-node-cluster.ts';

const PRODUCE = 0;
const PRODUCER = 'f29-producer';
const WARM_UP = 5;
/** Longer than three consecutive restarts on a slow machine. */
const DELIVERY_TIMEOUT_MS = 400_000;
const TEST_TIMEOUT_MS = 500_000;

let nodes: ThreeNodeCluster;
let client: KafkaClient;

beforeAll(async () => {
  nodes = await ThreeNodeCluster.start({ proxied: true });
  client = createClient({ brokers: nodes.cluster.bootstrap, clientId: PRODUCER, requestTimeoutMs: 3_000 });
});

afterAll(async () => {
  await client.close();
  await nodes[Symbol.asyncDispose]();
});

beforeEach(() => nodes.reportLogTails());

async function createWarmTopic(
  name: string,
  options: ProducerOptions = {},
  kafkaClient = client,
): Promise<{ producer: Producer; leader: ClusterNode }> {
  const topic = { name, partitions: 1, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } };
  await kafkaClient.admin().createTopics([topic]);
  const producer = kafkaClient.producer(options);
  for (let number = 0; number < WARM_UP; number += 1) {
    const { offset } = await producer.send({ topic: name, partition: 0, value: `record-${number}` });
    expect(offset).toBe(number);
  }
  return { producer, leader: await nodes.waitForLeader(name, 0) };
}

function recordsOn(node: ClusterNode, topic: string): readonly string[] {
  return dumpLog(node.partitionFolder(topic, 0)).flatMap(({ records }) => records.map(({ value }) => value));
}

const expectedRecords = (count: number): string[] => Array.from({ length: count }, (_, number) => `record-${number}`);

async function expectOnceEverywhere(topic: string, count: number): Promise<void> {
  await nodes.waitUntilInSync(topic, 0);
  for (const node of nodes.cluster.nodes) {
    await until(`all records on ${node.name}`, () => recordsOn(node, topic).length >= count);
    expect(recordsOn(node, topic), node.name).toEqual(expectedRecords(count));
  }
}

describe('a retry after a lost acknowledgement', () => {
  it('F29: duplicates the record without idempotence, which proves that the response was lost', async () => {
    const topic = 'not-idempotent';
    // Uses the default timeout, so that only the request whose response is lost is sent again.
    await using defaultClient = createClient({ brokers: nodes.cluster.bootstrap, clientId: PRODUCER });
    const { producer, leader } = await createWarmTopic(topic, { enableIdempotence: false }, defaultClient);
    const from = nodeEndpoint(leader.nodeId);
    const lost = nodes.cluster.faults.loseResponse({ from, to: PRODUCER, apiKey: PRODUCE });
    const value = `record-${WARM_UP}`;
    const sending = producer.send({ topic, partition: 0, value });
    await lost;
    expect(await sending).toMatchObject({ offset: WARM_UP + 1 });
    await producer.close();
    expect(recordsOn(leader, topic)).toEqual([...expectedRecords(WARM_UP), value, value]);
  });

  it('F29: returns the original offset from a new leader, and does not duplicate the record', async () => {
    const topic = 'next-leader';
    const { producer, leader } = await createWarmTopic(topic);
    const from = nodeEndpoint(leader.nodeId);
    const epoch = await nodes.epochOf(topic, 0);
    const { faults } = nodes.cluster;
    const lost = faults.loseResponse({ from, to: PRODUCER, apiKey: PRODUCE });
    const sending = producer.send({ topic, partition: 0, value: `record-${WARM_UP}` });
    await lost;
    // Prevents the retry from reaching the old leader, which could respond to it.
    faults.cut(PRODUCER, from);
    await nodes.kill(leader);
    expect(await sending).toMatchObject({ offset: WARM_UP });
    expect((await nodes.waitForLeader(topic, 0, epoch)).nodeId).not.toBe(leader.nodeId);
    const next = await producer.send({ topic, partition: 0, value: `record-${WARM_UP + 1}` });
    expect(next.offset).toBe(WARM_UP + 1);
    faults.heal();
    await leader.process.restart();
    await producer.close();
    await expectOnceEverywhere(topic, WARM_UP + 2);
  });

  it('F29: returns the original offset after a restart of all replicas', {
    timeout: TEST_TIMEOUT_MS,
  }, async () => {
    const topic = 'started-again';
    const { producer, leader } = await createWarmTopic(topic, { deliveryTimeoutMs: DELIVERY_TIMEOUT_MS });
    const from = nodeEndpoint(leader.nodeId);
    const { faults } = nodes.cluster;
    const lost = faults.loseResponse({ from, to: PRODUCER, apiKey: PRODUCE });
    const sending = producer.send({ topic, partition: 0, value: `record-${WARM_UP}` });
    await lost;
    for (const node of nodes.cluster.nodes) faults.cut(PRODUCER, nodeEndpoint(node.nodeId));
    for (const node of nodes.cluster.nodes) {
      await node.process.restart();
      await nodes.waitUntilInSync(topic, 0);
    }
    faults.heal();
    expect(await sending).toMatchObject({ offset: WARM_UP });
    await producer.close();
    await expectOnceEverywhere(topic, WARM_UP + 1);
  });
});
