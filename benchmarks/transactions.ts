/**
 * Measures the price of a transaction by its size, compared with idempotent sends and with kafkajs.
 *
 * One producer writes records of 100 bytes to one partition with acks=all, and waits for each commit. Without an
 * address, it starts one broker, which acknowledges from the page cache. Prints tables and a JSON line.
 */
import { createClient } from '@seatlog/kafka-client';
import { startBroker } from '@seatlog/local-stack';
import { Kafka, logLevel } from 'kafkajs';
import { compare, formatComparison } from './runner/comparison.ts';
import { printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const SIZES = [1, 10, 100, 1000];
const { rounds, address } = readArguments('transactions');

using folder = temporaryFolder('transactions');
await using broker = address === undefined ? await startBroker({ dataDirectory: folder.path }) : null;
const brokers = broker?.address ?? address ?? '';
await using client = createClient({ brokers });
const topic = `transactions-${Date.now()}`;
await client.admin().createTopics([{ name: topic, partitions: 1 }]);
const idempotent = client.producer();
const transactional = client.producer({ transactionalId: `${topic}-seatlog` });
const kafkajs = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING }).producer({
  transactionalId: `${topic}-kafkajs`,
  idempotent: true,
  maxInFlightRequests: 1,
});
await kafkajs.connect();

const results = [];
for (const size of SIZES) {
  const messages = Array.from({ length: size }, () => ({ value: Buffer.alloc(100, 'x') }));
  const withKafkajs = async (): Promise<number> => {
    const transaction = await kafkajs.transaction();
    await transaction.send({ topic, messages });
    await transaction.commit();
    return size;
  };
  const subjects = [
    {
      name: 'transaction',
      work: async () => (await transactional.transaction((transaction) => transaction.sendAll(topic, messages))).count,
    },
    { name: 'idempotent send', work: async () => (await idempotent.sendAll(topic, messages)).count },
    { name: 'transaction of kafkajs', work: withKafkajs },
  ];
  results.push(await compare({ title: `${size} per commit`, unit: 'records', unitsPerCall: size, subjects }, rounds));
}
await kafkajs.disconnect();
printReport(results.map(formatComparison).join('\n\n'), { benchmark: 'transactions', results });
