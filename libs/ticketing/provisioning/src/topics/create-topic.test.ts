import { createClient } from '@seatlog/kafka-client';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createTopic } from './create-topic.ts';

const folder = folderOfSuite();
let broker: BrokerServer;
beforeAll(async () => void (broker = await startBroker({ dataDirectory: folder })));
afterAll(() => broker.stop());

const CONFIGS = { 'cleanup.policy': 'compact', 'segment.ms': '3600000', 'min.insync.replicas': '2' };

/** The broker refuses the configs in `refused`, because they get an invalid value. */
async function create(name: string, ...refused: string[]) {
  await using client = createClient({ brokers: broker.address });
  const warnings: string[] = [];
  const configs = { ...CONFIGS, ...Object.fromEntries(refused.map((config) => [config, 'refused'])) };
  await createTopic(client.admin(), { name, configs }, (message) => warnings.push(message));
  const [description] = await client.admin().describeConfigs([{ type: 'topic', name, names: Object.keys(CONFIGS) }]);
  return { warnings, configs: Object.fromEntries(description?.entries.map((each) => [each.name, each.value]) ?? []) };
}

it('leaves out only the config that is refused, and says so', async () => {
  expect(await create('plain')).toEqual({ warnings: [], configs: CONFIGS });
  expect(await create('tuned', 'segment.ms', 'max.compaction.lag.ms')).toEqual({
    warnings: [expect.stringContaining('without segment.ms'), expect.stringContaining('without max.compaction.lag.ms')],
    configs: { ...CONFIGS, 'segment.ms': '604800000' },
  });
});

it('says that records can be lost without the minimum of in-sync replicas', async () => {
  expect(await create('fragile', 'min.insync.replicas')).toEqual({
    warnings: [expect.stringContaining('own value is 1, so the failure of one broker may lose acknowledged records')],
    configs: { ...CONFIGS, 'min.insync.replicas': '1' },
  });
});

it('fails if compaction is refused', async () => {
  await expect(create('state', 'cleanup.policy')).rejects.toThrow('cleanup.policy');
});

it('says if an existing topic keeps another replication factor', async () => {
  await using client = createClient({ brokers: broker.address });
  const warnings: string[] = [];
  for (const replicationFactor of [1, 1, 3])
    await createTopic(client.admin(), { name: 'single', replicationFactor }, (message) => warnings.push(message));
  expect(warnings).toEqual([expect.stringContaining('keeps its replication factor of 1 instead of 3')]);
});
