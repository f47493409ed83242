// @module-tag long
import { until } from '@seatlog/local-stack';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Consumer, createClient, type KafkaClient } from '@seatlog/kafka-client';
import { describe, expect, it } from 'vitest';
import { ThreeNodeCluster } from './three-node-cluster.ts';

const TOPIC = 'seats';
const GROUP = 'db-writer';
const OFFSETS_TOPIC = '__consumer_offsets';
const PARTITIONS = 3;
const COMMITS = 40;
const RECORD_INTERVAL_MS = 2;

/** Writes to all partitions in rotation until `stopped` is aborted. */
async function writeUntil(stopped: AbortSignal, client: KafkaClient): Promise<void> {
  await using producer = client.producer();
  for (let number = 0; !stopped.aborted; number += 1) {
    await producer.send({ topic: TOPIC, partition: number % PARTITIONS, value: String(number) });
    await sleep(RECORD_INTERVAL_MS);
  }
}

class CommittingMember {
  readonly acknowledged = new Map<number, number>();
  readonly consumer: Consumer;
  commits = 0;

  constructor(client: KafkaClient) {
    this.consumer = client.consumer({
      groupId: GROUP,
      topics: [TOPIC],
      autoOffsetReset: 'earliest',
      sessionTimeoutMs: 20_000,
      heartbeatIntervalMs: 500,
      maxPollRecords: 5,
    });
  }

  async consumeUntil(signal: AbortSignal): Promise<void> {
    for await (const batch of this.consumer.batches({ signal })) {
      await batch.commit();
      this.acknowledged.set(batch.partition, batch.nextOffset);
      this.commits += 1;
    }
  }

  async waitForCommits(count: number): Promise<void> {
    const target = this.commits + count;
    await until(`${count} more commits`, () => this.commits >= target);
  }
}

async function committedOffsets(client: KafkaClient): Promise<ReadonlyMap<number, number>> {
  const admin = client.admin();
  const offsets = await until('the committed offsets', () => admin.fetchOffsets(GROUP));
  return new Map(offsets.map(({ partition, offset }) => [partition, offset ?? -1]));
}

function expectNothingLost(committed: ReadonlyMap<number, number>, acknowledged: ReadonlyMap<number, number>): void {
  for (const [partition, offset] of acknowledged) {
    expect(committed.get(partition) ?? -1, `partition ${partition}`).toBeGreaterThanOrEqual(offset);
  }
}

describe('group coordinator failover', () => {
  it('F28: loses no acknowledged commit, and the member stays in its generation', { tags: 'long' }, async () => {
    const nodes = await ThreeNodeCluster.startForTest({
      properties: { 'offsets.topic.num.partitions': '1', 'group.initial.rebalance.delay.ms': '0' },
    });
    const brokers = nodes.cluster.bootstrap;
    await using client = createClient({ brokers, clientId: 'f28', requestTimeoutMs: 5_000 });
    await client.admin().createTopics([{ name: TOPIC, partitions: PARTITIONS, replicationFactor: 3 }]);
    const stopping = new AbortController();
    const writing = writeUntil(stopping.signal, client);
    const member = new CommittingMember(client);
    const consuming = member.consumeUntil(stopping.signal);

    await member.waitForCommits(COMMITS);
    const { memberId, generation } = member.consumer.health();
    for (const round of [1, 2]) {
      await nodes.waitUntilInSync(OFFSETS_TOPIC, 0);
      const epoch = await nodes.epochOf(OFFSETS_TOPIC, 0);
      const coordinator = await nodes.waitForLeader(OFFSETS_TOPIC, 0);
      await member.waitForCommits(COMMITS);
      coordinator.process.kill('SIGKILL');
      const acknowledged = new Map(member.acknowledged);
      expect(acknowledged.size, `round ${round}`).toBe(PARTITIONS);
      const next = await nodes.waitForLeader(OFFSETS_TOPIC, 0, epoch);
      expect(next.nodeId).not.toBe(coordinator.nodeId);
      expectNothingLost(await committedOffsets(client), acknowledged);
      await member.waitForCommits(COMMITS);
      expect(member.consumer.health()).toMatchObject({ memberId, generation });
      await coordinator.process.restart();
    }

    stopping.abort();
    await Promise.all([writing, consuming]);
    expect(await committedOffsets(client)).toEqual(member.acknowledged);
  });
});
