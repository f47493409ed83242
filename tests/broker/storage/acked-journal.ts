/**
 * Writes records with acks=all and checks what the log contains. An acknowledged record must be read exactly once, at
 * its offset. A record that was rejected, or has no response, may be read at most once. Offsets have no gaps and no
 * duplicates.
 */
import { createClient, type KafkaClient, KafkaClientError, type ProducerOptions } from '@seatlog/kafka-client';

/** Shorter than the timeout of a test, so that the producer reports its error before that. */
const DELIVERY_TIMEOUT_MS = 60_000;
export const READ_TIMEOUT_MS = 60_000;
/** For writes that are expected to fail, so that the producer does not retry until its timeout. */
export const ONE_RETRY = { retries: 1 } as const;
const FILLER_BYTES = 1000;
const TIMESTAMP_INTERVAL_MS = 1000;
const EARLIER_MS = 3_600_000;

export interface StoredRecord {
  readonly offset: number;
  /** Name of the written record, or a description of what was read instead. */
  readonly name: string;
}

export interface WriteOptions extends ProducerOptions {
  readonly fillerBytes?: number;
  readonly isDone?: () => boolean;
}

export class AckedJournal {
  readonly topic: string;
  readonly partition: number;
  #client: KafkaClient;
  readonly #acked = new Map<string, number>();
  readonly #failures: KafkaClientError[] = [];
  readonly #firstTimestamp = Date.now() - EARLIER_MS;
  #sent = 0;

  constructor(client: KafkaClient, topic: string, partition = 0) {
    this.#client = client;
    this.topic = topic;
    this.partition = partition;
  }

  get acked(): readonly StoredRecord[] {
    return [...this.#acked].map(([name, offset]) => ({ name, offset })).sort((a, b) => a.offset - b.offset);
  }

  /** Error codes of the records that were not written, in order. */
  get errorCodes(): readonly string[] {
    return this.#failures.map(errorCode);
  }

  timestampOf(position: number): number {
    return this.#firstTimestamp + position * TIMESTAMP_INTERVAL_MS;
  }

  /** Writes one record per batch and waits for each response. Returns false after the first failure. */
  async write(count: number, options: WriteOptions = {}): Promise<boolean> {
    const { fillerBytes = FILLER_BYTES, isDone = () => false, ...producerOptions } = options;
    const producer = this.#client.producer({ deliveryTimeoutMs: DELIVERY_TIMEOUT_MS, ...producerOptions });
    const { topic, partition } = this;
    try {
      for (let index = 0; index < count && !isDone(); index += 1) {
        const name = `${topic}-${partition} ${this.#sent}`;
        const value = `${name} ${'x'.repeat(fillerBytes)}`;
        const timestamp = this.timestampOf(this.#sent);
        this.#sent += 1;
        try {
          const { offset } = await producer.send({ topic, partition, value, timestamp });
          this.#acked.set(name, offset);
        } catch (error) {
          if (!(error instanceof KafkaClientError)) throw error;
          this.#failures.push(error);
          return false;
        }
      }
      return true;
    } finally {
      await producer.close({ timeoutMs: 0 });
    }
  }

  useClient(client: KafkaClient): void {
    this.#client = client;
  }

  /** Reads all records and returns a line for each difference from what was acknowledged. */
  async differences(): Promise<readonly string[]> {
    return findDifferences(await readAll(this.#client, this), this.acked, this.#sent);
  }
}

function findDifferences(
  stored: readonly StoredRecord[],
  acked: readonly StoredRecord[],
  sent: number,
): readonly string[] {
  const differences: string[] = [];
  const offsets = new Map<string, number>();
  for (const [position, { offset, name }] of stored.entries()) {
    if (offset !== position) differences.push(`the record at index ${position} has offset ${offset}`);
    if (offsets.has(name)) differences.push(`${name} exists twice`);
    offsets.set(name, offset);
  }
  for (const { name, offset } of acked) {
    const found = offsets.get(name);
    if (found !== offset) differences.push(`${name} was acked at offset ${offset}, but is at ${found ?? 'no offset'}`);
  }
  if (stored.length > sent) differences.push(`the log contains ${stored.length} records, but only ${sent} were sent`);
  return differences;
}

export interface ReadPosition {
  readonly topic: string;
  readonly partition: number;
  readonly from?: number;
}

/** Reads up to the end offset that the broker reports. If the time is over, returns what was read until then. */
export async function readAll(client: KafkaClient, position: ReadPosition): Promise<readonly StoredRecord[]> {
  const { topic, partition, from = 0 } = position;
  const [end] = await client.admin().listOffsets([{ topic, partition }], 'latest');
  return readUpTo(client, position, (records) => from + records.length >= (end?.offset ?? 0), READ_TIMEOUT_MS);
}

export async function readUpTo(
  client: KafkaClient,
  { topic, partition, from = 0 }: ReadPosition,
  isDone: (records: readonly StoredRecord[]) => boolean,
  timeout: number | AbortSignal,
): Promise<readonly StoredRecord[]> {
  const records: StoredRecord[] = [];
  if (isDone(records)) return records;
  const consumer = client.consumer();
  consumer.assign([{ topic, partition, offset: from }]);
  const signal = typeof timeout === 'number' ? AbortSignal.timeout(timeout) : timeout;
  try {
    for await (const batch of consumer.batches({ signal })) {
      for (const { offset, valueBytes } of batch.records)
        records.push({ offset, name: recordName(Buffer.from(valueBytes ?? []).toString()) });
      if (isDone(records)) break;
    }
  } finally {
    await consumer.close();
  }
  return records;
}

export function createTestClient(brokers: string): KafkaClient {
  return createClient({ brokers, clientId: 'storage-faults', requestTimeoutMs: 10_000 });
}

function recordName(value: string): string {
  const written = /^(.+ \d+) x+$/.exec(value);
  return written?.[1] ?? `corrupt: ${value}`;
}

/** A producer retries until its delivery timeout. The cause contains the actual error. */
function errorCode({ code, cause }: KafkaClientError): string {
  return code === 'DELIVERY_TIMEOUT' && cause instanceof KafkaClientError ? cause.code : code;
}
