import { createClient } from '@seatlog/kafka-client';
import type { MeasuredClient } from './shapes.ts';

export function seatlogClient(brokers: string, acks: 1 | -1): MeasuredClient {
  const client = createClient({ brokers, clientId: 'bench' });
  const producer = client.producer({ acks });
  return {
    sender(topic, value, count) {
      if (count === 1) return () => producer.send({ topic, value, partition: 0 });
      const records = Array.from({ length: count }, () => ({ value, partition: 0 }));
      return () => producer.sendAll(topic, records);
    },
    async consume(topic, onRecords) {
      const consumer = client.consumer({
        groupId: `g-${process.pid}`,
        topics: [topic],
        autoOffsetReset: 'earliest',
      });
      for await (const batch of consumer.batches()) {
        let bytes = 0;
        for (const record of batch.records) bytes += record.value?.length ?? 0;
        if (onRecords(batch.records.length, bytes)) break;
      }
    },
  };
}
