import { Kafka, logLevel } from 'kafkajs';
import type { MeasuredClient } from './shapes.ts';

/** Uses `eachBatch`, the fastest way to consume with kafkajs. */
export async function kafkajsClient(brokers: string): Promise<MeasuredClient> {
  const kafka = new Kafka({ clientId: 'bench', brokers: brokers.split(','), logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  return {
    sender(topic, value, count) {
      const messages = Array.from({ length: count }, () => ({ value, partition: 0 }));
      return () => producer.send({ topic, acks: 1, messages });
    },
    async consume(topic, onRecords) {
      const consumer = kafka.consumer({ groupId: `g-${process.pid}` });
      await consumer.connect();
      await consumer.subscribe({ topic, fromBeginning: true });
      await new Promise<void>((resolve, reject) => {
        consumer
          .run({
            autoCommit: false,
            eachBatchAutoResolve: true,
            eachBatch: ({ batch }) => {
              let bytes = 0;
              for (const message of batch.messages) bytes += message.value?.length ?? 0;
              if (onRecords(batch.messages.length, bytes)) resolve();
              return Promise.resolve();
            },
          })
          .catch(reject);
      });
      await consumer.disconnect();
    },
  };
}
