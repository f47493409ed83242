import { createClient } from '@seatlog/kafka-client';
import { startBroker } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { createTicketingTopics } from './ticketing-topics.ts';

const folder = folderOfSuite();

it('Q12: raises the retention of queues that release 0.8.0 has set, and keeps one that the operator has chosen', async () => {
  const broker = await startBroker({ dataDirectory: folder });
  onTestFinished(() => broker.stop());
  await using client = createClient({ brokers: broker.address });
  const [admin, resource] = [client.admin(), { type: 'topic', name: 'waiting-room' } as const];
  const retention = async () =>
    (await admin.describeConfigs([{ ...resource, names: ['retention.ms'] }]))[0]!.entries[0]!.value;

  await admin.createTopics([{ name: resource.name, configs: { 'retention.ms': '86400000' } }]);
  await createTicketingTopics(broker.address, 1);
  await expect.poll(retention).toBe('31536000000');

  await admin.alterConfigs([{ resource, set: { 'retention.ms': '604800000' } }]);
  await createTicketingTopics(broker.address, 1);
  expect(await retention()).toBe('604800000');
});
