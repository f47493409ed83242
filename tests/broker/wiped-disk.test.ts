// @module-tag long
import { rmSync } from 'node:fs';
import { createClient } from '@seatlog/kafka-client';
import { type ClusterNode, type PartitionStateResponse, separateNodes, until } from '@seatlog/local-stack';
import { dumpLog } from '@seatlog/load-tests/testing';
import { describe, expect, it } from 'vitest';
import { ThreeNodeCluster } from './three-node-cluster.ts';

const TOPIC = 'seats';
const RECORDS = 20;

/** Waits for a state of the partition on one node. */
function waitForState(
  node: ClusterNode,
  description: string,
  condition: (state: PartitionStateResponse) => boolean,
): Promise<PartitionStateResponse> {
  return until(description, async () => {
    const { partitions } = await node.state();
    return partitions.find((state) => state.topic === TOPIC && condition(state));
  });
}

async function writeRecords(brokers: string): Promise<void> {
  await using client = createClient({ brokers, clientId: 'f24' });
  const configs = { 'min.insync.replicas': '3' };
  await client.admin().createTopics([{ name: TOPIC, replicaAssignment: [[1, 2, 3]], configs }]);
  await using producer = client.producer();
  for (let number = 0; number < RECORDS; number += 1) {
    await producer.send({ topic: TOPIC, partition: 0, value: `record-${number}` });
  }
}

const sorted = (ids: readonly number[] | undefined): number[] => (ids ?? []).toSorted((a, b) => a - b);

describe('a broker that restarts with an empty disk', () => {
  it('F24: does not become the leader, and fetches its records from the other replicas', async () => {
    const { cluster } = await ThreeNodeCluster.startForTest({
      nodes: separateNodes({ controllers: [100], brokers: [1, 2, 3] }),
    });
    await writeRecords(cluster.bootstrap);
    const [one, two, three] = [cluster.node(1), cluster.node(2), cluster.node(3)];
    await one.process.stop();
    await waitForState(three, 'broker 1 stays eligible', ({ elr }) => elr?.includes(1) === true);
    await two.process.stop();
    await waitForState(three, 'broker 2 stays eligible', ({ elr }) => sorted(elr).join() === '1,2');
    await three.process.stop();

    rmSync(one.logDirectory, { recursive: true });
    await one.process.restart();
    const stateWithoutLeader = await waitForState(
      one,
      'broker 1 has caught up with the metadata',
      ({ leader, elr }) => leader < 0 && sorted(elr).join() === '2,3',
    );
    expect(stateWithoutLeader.logEndOffset).toBe(0);
    const statusOf = async (path: string) => (await fetch(`${one.httpUrl}${path}`)).status;
    await expect.poll(() => statusOf('/healthz')).toBe(200);
    expect(await statusOf('/readyz')).toBe(503);

    await two.process.restart();
    const stateWithLeader = await waitForState(two, 'broker 2 leads', ({ leader }) => leader >= 0);
    expect(stateWithLeader.leader).toBe(2);
    await waitForState(two, 'broker 1 is in sync again', ({ isr }) => isr.includes(1));
    const values = dumpLog(one.partitionFolder(TOPIC, 0)).flatMap(({ records }) => records.map(({ value }) => value));
    expect(values).toEqual(Array.from({ length: RECORDS }, (_, number) => `record-${number}`));
    expect(two.readLog()).not.toContain('Unclean leader election');
  });
});
