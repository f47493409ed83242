import { Consumer, Producer } from '@platformatic/kafka';
import type { MeasuredClient } from './shapes.ts';

const RECORDS_PER_CHECK = 512;

export function platformaticClient(brokers: string): MeasuredClient {
  const bootstrapBrokers = brokers.split(',');
  const producer = new Producer({ clientId: 'bench', bootstrapBrokers });
  return {
    sender(topic, value, count) {
      const messages = Array.from({ length: count }, () => ({ topic, value, partition: 0 }));
      return () => producer.send({ acks: 1, messages });
    },
    async consume(topic, onRecords) {
      const consumer = new Consumer({
        clientId: 'bench',
        groupId: `g-${process.pid}`,
        bootstrapBrokers,
        highWaterMark: 1024,
      });
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: false });
      await new Promise<void>((resolve, reject) => {
        let records = 0;
        let bytes = 0;
        stream.on('error', reject);
        stream.on('data', (message) => {
          records += 1;
          bytes += message.value.length;
          if (records < RECORDS_PER_CHECK) return;
          if (onRecords(records, bytes)) resolve();
          records = 0;
          bytes = 0;
        });
      });
      await consumer.close(true);
    },
  };
}
