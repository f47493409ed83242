import { createClient } from '@seatlog/kafka-client';
import { startBroker } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { createTicketingTopics } from './ticketing-topics.ts';

const YEAR = '31536000000';
const MONTH = '2592000000';
const WEEK = '604800000';
const NAMES = ['reservation-events', 'payment-events', 'refund-events', 'shop-changes'];

/** `existing` has the topics that an earlier release or the operator has created, with their own retention. */
async function retentionsAfterStart(existing: Record<string, string | null>, properties = {}) {
  const broker = await startBroker({ dataDirectory: folderOfTest(), properties });
  onTestFinished(() => broker.stop());
  await using client = createClient({ brokers: broker.address });
  const admin = client.admin();
  for (const [name, value] of Object.entries(existing))
    await admin.createTopics([{ name, configs: value === null ? {} : { 'retention.ms': value } }]);
  await createTicketingTopics(broker.address, 1, 1, (message) => expect.fail(message));
  const described = await admin.describeConfigs(
    NAMES.map((name) => ({ type: 'topic', name, names: ['retention.ms'] })),
  );
  return described.map(({ entries }) => entries[0]!.value);
}

const topicsWith = (...values: (string | null)[]) =>
  Object.fromEntries(values.map((value, index) => [NAMES[index]!, value]));

it.each([
  ['of a new shop keep their records', {}, ['-1', '-1', '-1', '-1']],
  ['of release 0.13.0 keep their records', topicsWith(null, null, null, YEAR), ['-1', '-1', '-1', '-1']],
  ["keep the operator's retention", topicsWith(WEEK, MONTH, null, MONTH), [WEEK, MONTH, '-1', MONTH]],
  ['keep a year that was set after the upgrade', topicsWith('-1', '-1', '-1', YEAR), ['-1', '-1', '-1', YEAR]],
])('the topics %s', { tags: 'long' }, async (_, existing, expected) => {
  expect(await retentionsAfterStart(existing)).toEqual(expected);
});

it('existing topics keep a retention that the operator has set on the brokers', async () => {
  const retentions = await retentionsAfterStart(topicsWith(null, null, null, YEAR), { 'log.retention.hours': '720' });
  expect(retentions).toEqual([MONTH, MONTH, MONTH, YEAR]);
});
