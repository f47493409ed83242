// @module-tag long
import { createClient } from '@seatlog/kafka-client';
import { combinedNodes, startCluster } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

it('enables the consumer protocol and transactions version 2 on a running cluster', { timeout: 120_000 }, async () => {
  await using cluster = await startCluster({ dataDirectory: folderOfTest(), nodes: combinedNodes(3) });
  const env = { BROKERS: cluster.bootstrap };
  const features = async (command: string) => {
    const { stdout, stderr } = await runSeatlog(`features ${command}`, { env });
    return stdout + stderr;
  };
  const disable = 'disable --feature group.version --feature transaction.version';
  const upgraded = 'group.version was upgraded to 1.\ntransaction.version was upgraded to 2.\n';

  expect(await features(disable)).toContain('unsafe downgrade');
  expect(await features(`${disable} --unsafe`)).toContain('group.version was disabled.');
  await expect.poll(() => features('upgrade --dry-run'), { timeout: 60_000 }).toContain('can be upgraded to 2.');
  expect(await features('describe')).toMatch(/group.version\t.*MaxVersion: 1\tFinalizedVersionLevel: 0\t/);
  expect(await features('upgrade')).toBe(upgraded);

  await using client = createClient({ brokers: cluster.bootstrap });
  await client.admin().createTopics([{ name: 'seats', partitions: 1 }]);
  await client
    .producer({ transactionalId: 'sale' })
    .transaction((transaction) => transaction.send({ topic: 'seats', value: 'A1' }));
  const consume = 'consume seats --from-beginning --group mail --max-messages 1 -X group.protocol=consumer';
  expect((await runSeatlog(consume, { env })).stdout).toBe('A1\n');

  await cluster.node(3).process.stop();
  expect(await features('downgrade --feature transaction.version=1')).toContain('Controller 3 did not respond');
});
