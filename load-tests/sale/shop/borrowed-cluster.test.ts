import { createClient } from '@seatlog/kafka-client';
import { startBroker } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { expect, it, vi } from 'vitest';
import { borrowCluster } from './borrowed-cluster.ts';

const dataDirectory = folderOfSuite();
const broker = fixtureOfSuite(() => startBroker({ dataDirectory }));

it('L27 names the cluster of BROKERS, refuses its topics, and deletes only its own', { tags: 'long' }, async () => {
  const context = { external: { brokers: broker.address }, onProgress: vi.fn<(message: string) => void>() };
  await using client = createClient({ brokers: broker.address });
  await client.admin().createTopics([{ name: 'real' }]);
  await expect(borrowCluster(context, ['own', 'real'])).rejects.toThrow('which already has real.');
  await expect(borrowCluster(context, [])).rejects.toThrow('name its "topic"');
  {
    await using _borrowed = await borrowCluster(context, ['never-created', 'own']);
    expect(context.onProgress).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(broker.address));
    await client.admin().createTopics([{ name: 'own' }]);
  }
  const topics = (await client.admin().listTopics()).map(({ name }) => name);
  expect(topics.filter((name) => !name.startsWith('__'))).toEqual(['real']);
});
