import { Compression, isBatchCrcValid, MemoryRecordsBuilder, validateBatch } from '@seatlog/kafka-protocol';
import type { Comparison } from '../runner/comparison.ts';

const RECORDS = 100;
const RULES = { maxBatchBytes: 1_048_588, allowZstd: true, requireKeys: false };

function batchOf(compression: number): Uint8Array {
  const builder = new MemoryRecordsBuilder();
  for (let index = 0; index < RECORDS; index += 1) {
    const seatId = `spring-gala:A-1-${index}`;
    const event = { type: 'ReservationCreated', orderId: crypto.randomUUID(), seatId, price: 9500, at: Date.now() };
    builder.append(Date.now(), seatId, JSON.stringify(event));
  }
  return builder.build({ compression });
}

/** The broker reads the records of each produced batch, so it has to decompress compressed ones. */
export function validationComparison(): Comparison {
  const uncompressed = batchOf(Compression.none);
  const subjects = Object.entries(Compression).map(([name, compression]) => {
    const batch = batchOf(compression);
    if (validateBatch(batch, RULES) !== null) throw new Error(`The batch with compression ${name} is invalid`);
    return { name: `compression ${name}`, work: () => Number(validateBatch(batch, RULES) === null) };
  });
  return {
    title: `validate a batch of ${RECORDS} reservation events`,
    unitsPerCall: RECORDS,
    unit: 'records',
    subjects: [...subjects, { name: 'checksum only', work: () => Number(isBatchCrcValid(uncompressed)) }],
  };
}
