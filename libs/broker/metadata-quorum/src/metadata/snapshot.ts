/**
 * Snapshots of the metadata log: an image in a file that replaces the log up to an offset.
 *
 * The file name contains the end offset and the epoch, `%020d-%010d.checkpoint`. The file contains batches with their
 * own offsets, starting at 0: a header, the records of the image, and a footer. A file without the footer is
 * incomplete.
 */
import { batchRecordCount, scanBatches } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '../image/metadata-image.ts';
import { emptyImage } from '../image/metadata-image.ts';
import { applyRecords } from '../image/image-draft.ts';
import { imageRecords } from '../image/image-records.ts';
import { MetadataError } from '../metadata-error.ts';
import { decodeMetadataBatches, encodeControlBatch, encodeMetadataBatch } from '../records/metadata-batch.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';

export interface SnapshotId {
  /** First offset after the snapshot. */
  readonly endOffset: number;
  readonly epoch: number;
}

export const SNAPSHOT_SUFFIX = '.checkpoint';

const RECORDS_PER_BATCH = 1000;

export function snapshotId(image: MetadataImage): SnapshotId {
  return { endOffset: image.lastOffset + 1, epoch: image.lastEpoch };
}

export function snapshotFileName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}${SNAPSHOT_SUFFIX}`;
}

export function parseSnapshotFileName(name: string): SnapshotId | null {
  const match = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name);
  return match === null ? null : { endOffset: Number(match[1]), epoch: Number(match[2]) };
}

export function encodeSnapshot(image: MetadataImage, lastTimestamp: number): readonly Uint8Array[] {
  const batches: Uint8Array[] = [];
  let baseOffset = 0;
  const stamp = () => ({ baseOffset, epoch: image.lastEpoch, timestamp: lastTimestamp });
  batches.push(encodeControlBatch([{ type: 'SnapshotHeader', lastContainedLogTimestamp: lastTimestamp }], stamp()));
  baseOffset += 1;
  let records: MetadataRecord[] = [];
  const writeRecords = (): void => {
    if (records.length === 0) return;
    batches.push(encodeMetadataBatch(records, stamp()));
    baseOffset += records.length;
    records = [];
  };
  for (const record of imageRecords(image)) {
    records.push(record);
    if (records.length === RECORDS_PER_BATCH) writeRecords();
  }
  writeRecords();
  batches.push(encodeControlBatch([{ type: 'SnapshotFooter' }], stamp()));
  return batches;
}

const LENGTH_OFFSET = 8;
const LENGTH_END = 12;
const MAGIC_OFFSET = 16;
const MAGIC = 2;

export interface LoadedSnapshot {
  readonly image: MetadataImage;
  readonly lastTimestamp: number;
}

/** Throws `MetadataError` INCOMPLETE_SNAPSHOT if the file is truncated or corrupt, UNKNOWN_RECORD if it is newer. */
export function decodeSnapshot(bytes: Uint8Array, id: SnapshotId): LoadedSnapshot {
  const { end } = scanBatches(bytes, (position) => batchRecordCount(bytes, position) > 0, {
    verifyCrc: true,
  });
  assertKnownMagic(bytes, id);
  if (end !== bytes.length) throw incomplete(id, `corrupt data at byte ${end}`);
  const batches = decodeMetadataBatches(bytes);
  const [header] = batches;
  const [headerRecord] = header?.type === 'control' ? header.records : [];
  if (headerRecord?.type !== 'SnapshotHeader') throw incomplete(id, 'missing header');
  const last = batches.at(-1);
  if (last?.type !== 'control' || last.records.at(-1)?.type !== 'SnapshotFooter') {
    throw incomplete(id, 'missing footer');
  }
  const records = batches.flatMap((batch) => (batch.type === 'metadata' ? batch.records : []));
  return {
    image: applyRecords(emptyImage, records, id.endOffset - 1, id.epoch),
    lastTimestamp: headerRecord.lastContainedLogTimestamp,
  };
}

/** No checksum covers the magic. Two batches in a row with the same one distinguish a newer format from corruption. */
function assertKnownMagic(bytes: Uint8Array, id: SnapshotId): void {
  const magic = bytes[MAGIC_OFFSET] ?? 0;
  if (magic <= MAGIC) return;
  const second = LENGTH_END + new DataView(bytes.buffer, bytes.byteOffset).getUint32(LENGTH_OFFSET);
  if (bytes[second + MAGIC_OFFSET] !== magic) return;
  throw new MetadataError('UNKNOWN_RECORD', `snapshot ${snapshotFileName(id)} has batches of version ${magic}`);
}

function incomplete(id: SnapshotId, reason: string): MetadataError {
  return new MetadataError('INCOMPLETE_SNAPSHOT', `snapshot ${snapshotFileName(id)} is incomplete: ${reason}`);
}
