/** Reads a topic's log directly from the broker and not through the protocol, so that request hooks do not apply. */
import type { RunningBroker } from '@seatlog/broker-server/embedded';
import { batchesIn, batchIsControl, batchProducerId, decodeRecords } from '@seatlog/kafka-protocol';

export interface LoggedHeader {
  readonly key: string;
  readonly value: string | null;
}

export interface LoggedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  /** Decoded as UTF-8. */
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly LoggedHeader[];
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
  /** -1 if the producer was not idempotent. */
  readonly producerId: number;
}

export interface RecordsOptions {
  /** `read_committed` omits aborted records, and stops at the first open transaction. Default `read_committed`. */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed';
}

type Replicas = RunningBroker['services']['replicas'];
type Partition = NonNullable<ReturnType<Replicas['partition']>>;

const READ_BYTES = 1_048_576;
const utf8 = new TextDecoder();

/** Reads each partition from its leader. */
export function loggedRecords(
  brokers: readonly Replicas[],
  topic: string,
  options: RecordsOptions = {},
): LoggedRecord[] {
  const replicas = brokers.flatMap((broker) => [...broker.partitions()]).filter((replica) => replica.topic === topic);
  if (replicas.length === 0) throw new Error(`topic ${topic} does not exist`);
  return Array.from(Map.groupBy(replicas, ({ index }) => index).values(), (copies) => {
    const leader = copies.length === 1 ? copies[0] : copies.find(({ isLeader }) => isLeader);
    if (leader === undefined) throw new Error(`${topic}-${copies[0]?.index} has no leader`);
    return leader;
  })
    .sort((one, other) => one.index - other.index)
    .flatMap(options.isolationLevel === 'read_uncommitted' ? readPartition : readCommitted);
}

function readCommitted(partition: Partition): LoggedRecord[] {
  const { log, logStartOffset, lastStableOffset } = partition;
  const aborted = log.abortedTransactions(logStartOffset, lastStableOffset);
  const isAborted = ({ producerId, offset }: LoggedRecord): boolean =>
    aborted.some(
      (range) => range.producerId === producerId && range.firstOffset <= offset && offset < range.lastOffset,
    );
  return readPartition(partition).filter((record) => record.offset < lastStableOffset && !isAborted(record));
}

function readPartition(partition: Partition): LoggedRecord[] {
  const records: LoggedRecord[] = [];
  let offset = partition.logStartOffset;
  while (offset < partition.logEndOffset) {
    const read = partition.read(offset, { maxBytes: READ_BYTES, bound: 'log-end' });
    for (const chunk of read.records) {
      // Copy the chunk, because the log may reuse its memory and the records are views.
      for (const batch of batchesIn(new Uint8Array(chunk))) records.push(...decodeBatch(partition, batch));
    }
    read.release();
    if (read.nextOffset <= offset) break;
    offset = read.nextOffset;
  }
  return records.filter((record) => record.offset >= partition.logStartOffset);
}

function decodeBatch(partition: Partition, batch: Uint8Array): LoggedRecord[] {
  if (batchIsControl(batch, 0)) return [];
  return decodeRecords(batch).map(({ offset, timestamp, key, value, headers }) => ({
    partition: partition.index,
    offset,
    timestamp,
    key: decodeText(key),
    value: decodeText(value),
    headers: headers.map((header) => ({ key: header.key, value: decodeText(header.value) })),
    keyBytes: key,
    valueBytes: value,
    producerId: batchProducerId(batch, 0),
  }));
}

function decodeText(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : utf8.decode(bytes);
}
