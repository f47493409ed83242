// @module-tag long
import { dirname, join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { dumpLog } from '@seatlog/load-tests/testing';
import { type ClusterNode, until } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { AckedJournal } from './storage/acked-journal.ts';
import { attach } from './storage/tracer.ts';
import { ThreeNodeCluster } from './three-node-cluster.ts';

const TOPIC = 'seats';
const ACTIVE_SEGMENT = `${'0'.repeat(20)}.log`;
const FAILING_SYNC = { call: 'fdatasync', effect: 'error=EIO' } as const;

const offsetsOn = (node: ClusterNode): readonly number[] =>
  dumpLog(node.partitionFolder(TOPIC, 0)).flatMap(({ records }) => records.map(({ offset }) => offset));

const controllerOf = async (node: ClusterNode): Promise<number> => (await node.state()).broker.controllerId;

describe('F8: a failed sync in a cluster of three', { tags: 'strace' }, () => {
  it('elects a new partition leader or controller, and loses no acknowledged record', { tags: 'long' }, async () => {
    const nodes = await ThreeNodeCluster.startForTest({
      properties: { 'default.replication.factor': '3', 'min.insync.replicas': '2' },
    });
    const { cluster } = nodes;
    await using client = createClient({ brokers: cluster.bootstrap, clientId: 'f8' });
    const configs = { 'flush.messages': '1' };
    await client.admin().createTopics([{ name: TOPIC, replicaAssignment: [[1, 2, 3]], configs }]);
    const journal = new AckedJournal(client, TOPIC);
    expect(await journal.write(5)).toBe(true);

    const [one, two] = [cluster.node(1), cluster.node(2)];
    const processOf = (node: ClusterNode) => ({ pid: node.process.pid, folder: dirname(node.logDirectory) });
    const tracer = await attach(processOf(one), join(one.partitionFolder(TOPIC, 0), ACTIVE_SEGMENT), FAILING_SYNC);
    expect(await journal.write(10)).toBe(true);
    expect(tracer.calls()).toEqual([expect.stringContaining('EIO')]);
    expect(await nodes.partition(TOPIC, 0)).toMatchObject({ leader: 2, isr: [2, 3] });
    expect(one.process.isRunning).toBe(true);
    await tracer.detach();
    await nodes.kill(one);
    await one.process.restart();
    await nodes.waitUntilInSync(TOPIC, 0);
    expect(offsetsOn(one)).toEqual(offsetsOn(two));

    const previousController = cluster.node(await controllerOf(two));
    const metadataLog = join(previousController.logDirectory, '__cluster_metadata-0', ACTIVE_SEGMENT);
    // strace ends with the process.
    await attach(processOf(previousController), metadataLog, FAILING_SYNC);
    await client.admin().createTopics([{ name: 'others', partitions: 1 }]);
    expect(await previousController.process.exited).toMatchObject({ code: 1 });
    const rest = cluster.nodes.filter((node) => node !== previousController);
    await until('a new controller', async () => {
      const ids = new Set(await Promise.all(rest.map(controllerOf)));
      return ids.size === 1 && !ids.has(previousController.nodeId) && !ids.has(-1);
    });
    expect(await journal.write(5)).toBe(true);
    await previousController.process.restart();
    await nodes.waitUntilInSync(TOPIC, 0);
    await nodes.waitUntilInSync('others', 0);
    expect(await journal.differences()).toEqual([]);
  });
});
