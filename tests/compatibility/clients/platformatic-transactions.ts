import assert from 'node:assert/strict';
import { Admin, Consumer, FetchIsolationLevels, MessagesStreamModes, Producer } from '@platformatic/kafka';
import { printOutcome, readScenarioArguments } from '../client-scenario.ts';

const { brokers, topic, group } = readScenarioArguments();
const client = {
  clientId: 'platformatic-transactions',
  bootstrapBrokers: brokers.split(','),
  retries: 100,
  retryDelay: 100,
};
// By default this client sends producer id 0 and epoch 0, which Apache Kafka also fences for a known transactional id.
const newProducer = (transactionalId = topic) =>
  new Producer({ ...client, idempotent: true, transactionalId, producerId: -1n, producerEpoch: -1 });
await new Admin(client).createTopics({ topics: [topic], partitions: 1, replicas: 1 });

async function begin(producer: Producer, value: string) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages: [{ topic, value: Buffer.from(value) }] });
  return transaction;
}

const zombie = newProducer();
const successor = newProducer();
await (await begin(zombie, 'committed')).commit();
// This client's consumer filters only the last aborted transaction of each producer id in a response.
await (await begin(newProducer(`${topic}-other`), 'aborted')).abort();
const fenced = await begin(zombie, 'fenced');
const last = await begin(successor, 'last');
await assert.rejects(fenced.commit());

const consumer = new Consumer({
  ...client,
  groupId: group,
  maxWaitTime: 200,
  isolationLevel: FetchIsolationLevels.READ_COMMITTED,
});
const consumed: string[] = [];
for await (const message of await consumer.consume({
  topics: [topic],
  mode: MessagesStreamModes.EARLIEST,
  autocommit: false,
})) {
  consumed.push(String(message.value));
  if (consumed.length > 1) break;
  await last.addConsumer(consumer);
  await last.addOffset(message);
  await last.commit();
}
// The next transaction can begin only when all markers of the previous one are written.
await (await begin(successor, 'after')).commit();
const offsets = await consumer.listCommittedOffsets({ topics: [{ topic, partitions: [0] }] });
printOutcome({ consumed, committed: { 0: Number(offsets.get(topic)?.[0]) }, ends: {} });
process.exit(0);
