import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

const SETTING = 'log.flush.interval.messages';

/** Returns how many of three acknowledged records are left after all brokers have lost their power. */
async function countSurvivors(brokerConfig: Record<string, string>): Promise<number> {
  const topic = 'orders';
  const topics = [{ name: topic, partitions: 1 }];
  await using cluster = await createTestCluster({ brokers: 3, brokerConfig, topics });
  await using client = createClient(cluster.clientOptions);
  for (const value of ['a', 'b', 'c']) await client.producer({ lingerMs: 0 }).send({ topic, value });
  await cluster.restart({ crash: 'power' });
  const [end] = await client.admin().listOffsets([{ topic, partition: 0 }], 'latest');
  return end!.offset!;
}

it.each([
  'docker-compose.yml',
  'infra/kubernetes/brokers/kustomization.yaml',
  'infra/kafka/strimzi/kafka.yaml',
  'examples/nest-starter/compose.yml',
])('the brokers of %s sync each record', (file) => {
  const text = readFileSync(join(repositoryRoot, file), 'utf8');
  expect(/^[ -]*(?:KAFKA_)?log.flush.interval.messages(?:=|: )'?(\d+)/im.exec(text)?.[1]).toBe('1');
});

it.each(['docker-compose.yml', 'infra/kubernetes/trial/stores.yaml'])('the Redis of %s syncs each write', (file) => {
  expect(readFileSync(join(repositoryRoot, file), 'utf8')).toContain("--appendonly, 'yes', --appendfsync, always,");
});

it('acknowledged records survive a power cut of all brokers only if these sync', { tags: 'long' }, async () => {
  expect(await countSurvivors({ [SETTING]: '1' })).toBe(3);
  expect(await countSurvivors({})).toBe(0);
});
