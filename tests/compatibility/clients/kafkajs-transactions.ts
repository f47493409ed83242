import assert from 'node:assert/strict';
import { Kafka, logLevel } from 'kafkajs';
import { printOutcome, readScenarioArguments } from '../client-scenario.ts';

const { brokers, topic, group } = readScenarioArguments();
const kafka = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING, retry: { retries: 10 } });
const [zombie, successor] = [0, 1].map(() =>
  kafka.producer({ transactionalId: topic, maxInFlightRequests: 1, idempotent: true }),
);
assert(zombie !== undefined && successor !== undefined);
const admin = kafka.admin();
await admin.connect();
await admin.createTopics({ topics: [{ topic }] });

async function begin(producer: ReturnType<Kafka['producer']>, value: string, offset?: string) {
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value }] });
  if (offset !== undefined)
    await transaction.sendOffsets({
      consumerGroupId: group,
      topics: [{ topic, partitions: [{ partition: 0, offset }] }],
    });
  return transaction;
}

// This client retries COORDINATOR_LOAD_IN_PROGRESS when it joins a group, but not in `sendOffsets`.
const member = kafka.consumer({ groupId: group, maxWaitTimeInMs: 100 });
await member.subscribe({ topic });
await member.run({ autoCommit: false, eachMessage: () => Promise.resolve() });

await Promise.all([zombie.connect(), successor.connect()]);
await (await begin(zombie, 'committed', '1')).commit();
await (await begin(zombie, 'aborted', '2')).abort();
const fenced = await begin(zombie, 'fenced', '3');
await (await begin(successor, 'last')).commit();
await assert.rejects(fenced.commit(), { type: 'INVALID_PRODUCER_EPOCH' });

const consumer = kafka.consumer({ groupId: `${group}-reader`, readUncommitted: false });
const consumed: string[] = [];
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    consumed.push(String(message.value));
    if (consumed.at(-1) !== 'last') return;
    const [offsets] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
    printOutcome({ consumed, committed: { 0: Number(offsets?.partitions[0]?.offset) }, ends: {} });
    process.exit(0);
  },
});
