import { createRecordsBatch, Reader, readRecordsBatch } from '@platformatic/kafka';
import { isBatchCrcValid, decodeRecords, MemoryRecordsBuilder, visitRecords } from '@seatlog/kafka-protocol';
import type { Comparison } from '../runner/comparison.ts';
import { kafkajs } from './kafkajs-codec.ts';

const RECORDS = 1000;
const FIRST_TIMESTAMP = 1_700_000_000_000;

/** Each value has its own buffer, as in an application. */
function createValues(size: number): Buffer[] {
  return Array.from({ length: RECORDS }, (_, i) => Buffer.alloc(size, `seat ${i} is held; `));
}

function encodeInto(writer: MemoryRecordsBuilder, values: readonly Buffer[]): Uint8Array {
  for (let i = 0; i < values.length; i++) writer.append(FIRST_TIMESTAMP + i, null, values[i] as Buffer);
  return writer.build();
}

export function encodeComparison(size: number): Comparison {
  const values = createValues(size);
  const batchBytes = RECORDS * (size + 20) + 100;
  const pooled = new Uint8Array(batchBytes);
  const writer = new MemoryRecordsBuilder({ maxBytes: batchBytes, initialBytes: 61 });
  return {
    title: `encode 1000 x ${size} B`,
    unitsPerCall: RECORDS,
    unit: 'records',
    subjects: [
      {
        name: 'seatlog, pooled buffer',
        work: () => {
          writer.reset(pooled);
          return encodeInto(writer, values).length;
        },
      },
      {
        name: 'seatlog, fresh buffer',
        work: () =>
          encodeInto(new MemoryRecordsBuilder({ maxBytes: batchBytes, initialBytes: batchBytes }), values).length,
      },
      {
        name: '@platformatic/kafka',
        work: () => {
          const messages = values.map((value, i) => ({
            topic: 't',
            value,
            timestamp: BigInt(FIRST_TIMESTAMP + i),
          }));
          return createRecordsBatch(messages).buffer.length;
        },
      },
      {
        name: 'kafkajs',
        work: async () => {
          const records = values.map((value, i) =>
            kafkajs.createRecord({ offsetDelta: i, timestampDelta: i, key: null, value }),
          );
          const batch = await kafkajs.createBatch({
            firstTimestamp: FIRST_TIMESTAMP,
            maxTimestamp: FIRST_TIMESTAMP + RECORDS - 1,
            lastOffsetDelta: RECORDS - 1,
            records,
          });
          return batch.buffer.length;
        },
      },
    ],
  };
}

/** Every subject reads the key and the value of every record. Only this library verifies the checksum. */
export function decodeComparison(size: number): Comparison {
  const batch = Buffer.from(encodeInto(new MemoryRecordsBuilder({ maxBytes: 2 ** 30 }), createValues(size)));
  const verifyCrc = (): void => {
    if (!isBatchCrcValid(batch)) throw new Error('checksum does not match');
  };
  return {
    title: `decode 1000 x ${size} B`,
    unitsPerCall: RECORDS,
    unit: 'records',
    subjects: [
      {
        name: 'seatlog, records with CRC',
        work: () => {
          verifyCrc();
          let sum = 0;
          for (const { key, value } of decodeRecords(batch)) sum += (key?.length ?? 0) + (value?.length ?? 0);
          return sum;
        },
      },
      {
        name: 'seatlog, cursor with CRC',
        work: () => {
          verifyCrc();
          let sum = 0;
          visitRecords(batch, (cursor) => {
            sum += cursor.keyLength + cursor.valueLength;
          });
          return sum;
        },
      },
      {
        name: '@platformatic/kafka, no CRC',
        work: () => {
          let sum = 0;
          const { records } = readRecordsBatch(Reader.from(batch));
          for (const { key, value } of records) sum += (key?.length ?? 0) + (value?.length ?? 0);
          return sum;
        },
      },
      {
        name: 'kafkajs, no CRC',
        work: async () => {
          let sum = 0;
          const { records } = await kafkajs.decodeBatch(new kafkajs.Decoder(batch));
          for (const { key, value } of records) sum += (key?.length ?? 0) + value.length;
          return sum;
        },
      },
    ],
  };
}
