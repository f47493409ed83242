// @module-tag long
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient, type Producer } from '@seatlog/kafka-client';
import { type ClusterNode, combinedNodes, separateNodes } from '@seatlog/local-stack';
import { dumpLog } from '@seatlog/load-tests/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { longUnless } from '../long-run.ts';
import { ThreeNodeCluster } from './three-node-cluster.ts';

const TOPIC = 'seats';
const DISK = '16m';
const BALLAST_BYTES = 6 * 1024 * 1024;
const FILLER = 'x'.repeat(100_000);
const RECORDS = 140;

async function write(producer: Producer, from: number, to: number): Promise<void> {
  for (let number = from; number < to; number += 1) {
    await producer.send({ topic: TOPIC, partition: 0, value: `${number} ${FILLER}` });
  }
}

const recordNumbers = (node: ClusterNode): readonly number[] =>
  dumpLog(node.partitionFolder(TOPIC, 0)).flatMap(({ records }) =>
    records.map(({ value }) => Number(value.split(' ', 1)[0])),
  );

const layouts = [
  ['a broker', separateNodes({ controllers: [100], brokers: [1, 2, 3] }), false],
  ['a broker that is also a controller', combinedNodes(3), true],
] as const;

describe.for(layouts)('a full disk of %s in a cluster of three', { tags: 'tmpfs' }, ([, nodes, isInSample]) => {
  it(
    'F7: leadership moves, writes continue, and the replica rejoins the ISR when there is free space',
    longUnless(isInSample),
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'seatlog-full-'));
      const disk = join(folder, 'broker-1');
      mkdirSync(disk);
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK}`, 'tmpfs', disk]);
      onTestFinished(() => {
        execFileSync('umount', ['-l', disk]);
        rmSync(folder, { recursive: true, force: true });
      });
      writeFileSync(join(disk, 'ballast'), new Uint8Array(BALLAST_BYTES));
      const cluster = await ThreeNodeCluster.startForTest({ folder, nodes });
      const [one, two] = [cluster.cluster.node(1), cluster.cluster.node(2)];
      await using client = createClient({ brokers: cluster.cluster.bootstrap, clientId: 'f7' });
      await client.admin().createTopics([{ name: TOPIC, replicaAssignment: [[1, 2, 3]] }]);
      await using producer = client.producer();

      await write(producer, 0, RECORDS);
      const [partition] = (await two.state()).partitions;
      expect(partition).toMatchObject({ leader: 2, isr: [2, 3], highWatermark: RECORDS });
      expect(one.readLog()).toContain('Log unavailable; reporting replica as offline');
      await expect.poll(async () => (await one.state()).partitions[0]?.leader).toBe(2);

      rmSync(join(disk, 'ballast'));
      await write(producer, RECORDS, RECORDS + 1);
      await cluster.waitUntilInSync(TOPIC, 0);
      expect(recordNumbers(one)).toEqual(recordNumbers(two));
      expect(new Set(recordNumbers(two)).size).toBe(RECORDS + 1);
      expect(one.process.isRunning).toBe(true);
    },
  );
});
