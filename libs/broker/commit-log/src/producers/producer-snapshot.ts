import { ByteReader, ByteWriter, crc32c, ProtocolError } from '@seatlog/kafka-protocol';
import { isNewerBinaryVersion, newerVersionError } from '../format-version.ts';
import { NUM_BATCHES_TO_RETAIN, type ProducerBatchMetadata, type ProducerStateEntry } from './producer-state-entry.ts';

/**
 * Producer state in Kafka's snapshot format, version 1:
 *
 *     version int16, crc uint32 (CRC-32C of all that follows), count int32, then per entry
 *     producerId int64, epoch int16, lastSequence int32, lastOffset int64, offsetDelta int32, timestamp int64,
 *     coordinatorEpoch int32, currentTransactionFirstOffset int64
 *
 * Kafka writes only the last batch of each producer. This broker writes an entry for each retained batch, oldest
 * first, so that it recognises a retry of any of the last five after a restart. Kafka can read these files, because it
 * uses the last entry of each producer.
 */
const VERSION = 1;
const HEADER_BYTES = 6;
const ENTRY_BYTES = 46;
const NO_BATCH: ProducerBatchMetadata = { lastSequence: -1, lastOffset: -1, offsetDelta: 0, timestamp: -1 };

export function encodeProducerSnapshot(entries: Iterable<ProducerStateEntry>): Uint8Array {
  const body = new ByteWriter();
  let count = 0;
  body.int32(0);
  for (const entry of entries) {
    const batches = entry.batches.length > 0 ? entry.batches : [{ ...NO_BATCH, timestamp: entry.lastTimestamp }];
    for (const batch of batches) writeEntry(body, entry, batch);
    count += batches.length;
  }
  body.patchInt32(0, count);
  const contents = body.toBytes();
  const snapshot = new ByteWriter(HEADER_BYTES + contents.length);
  snapshot.int16(VERSION);
  snapshot.uint32(crc32c(contents));
  snapshot.copy(contents);
  return snapshot.toBytes();
}

/** Returns null if the snapshot is corrupt. Throws LOG_VERSION_UNSUPPORTED. */
export function decodeProducerSnapshot(
  bytes: Uint8Array,
  path = 'the snapshot',
): Map<number, ProducerStateEntry> | null {
  try {
    const reader = new ByteReader(bytes);
    const version = reader.int16();
    if (isNewerBinaryVersion(version, VERSION)) throw newerVersionError(path, version, VERSION);
    if (version !== VERSION) return null;
    if (reader.uint32() !== crc32c(bytes, HEADER_BYTES)) return null;
    const count = reader.int32();
    if (count < 0 || reader.remaining !== count * ENTRY_BYTES) return null;
    const entries = new Map<number, ProducerStateEntry>();
    for (let index = 0; index < count; index += 1) readEntry(reader, entries);
    return entries;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function writeEntry(writer: ByteWriter, entry: ProducerStateEntry, batch: ProducerBatchMetadata): void {
  writer.int64(entry.producerId);
  writer.int16(entry.producerEpoch);
  writer.int32(batch.lastSequence);
  writer.int64(batch.lastOffset);
  writer.int32(batch.offsetDelta);
  // A marker after the last batch is the producer's latest activity.
  writer.int64(batch === entry.batches.at(-1) ? entry.lastTimestamp : batch.timestamp);
  writer.int32(entry.coordinatorEpoch);
  writer.int64(entry.currentTransactionFirstOffset);
}

function readEntry(reader: ByteReader, entries: Map<number, ProducerStateEntry>): void {
  const producerId = reader.int64();
  const producerEpoch = reader.int16();
  const lastSequence = reader.int32();
  const lastOffset = reader.int64();
  const offsetDelta = reader.int32();
  const timestamp = reader.int64();
  const batch: ProducerBatchMetadata = { lastSequence, lastOffset, offsetDelta, timestamp };
  const earlier = entries.get(producerId);
  const previousBatches =
    earlier?.producerEpoch === producerEpoch ? earlier.batches.slice(1 - NUM_BATCHES_TO_RETAIN) : [];
  entries.set(producerId, {
    producerId,
    producerEpoch,
    batches: lastSequence < 0 ? previousBatches : [...previousBatches, batch],
    coordinatorEpoch: reader.int32(),
    lastTimestamp: timestamp,
    currentTransactionFirstOffset: reader.int64(),
  });
}
