import { isDeepStrictEqual } from 'node:util';
import { NewerRecordError, paymentEvents, refundEvents, shopChanges } from '@seatlog/booking';
import { type Admin, KafkaClientError, type TopicPartition } from '@seatlog/kafka-client';
import { batchLastOffset, decodeRecords } from '@seatlog/kafka-protocol';
import { listPartitions } from '../group-offsets.ts';

/** Of all services, only the relay writes to these. */
const TOPICS = [shopChanges, refundEvents, paymentEvents];
/** The relay adds it to each record, so that consumers can detect duplicates without decoding the value. */
export const MESSAGE_ID_HEADER = 'message-id';
const OPTIONS = { timeoutMs: 3000 };
const FETCH_BYTES = 256 * 1024;

type StoredRecord = ReturnType<typeof decodeRecords>[number];

/** The first record of a partition that is later than some time. */
interface Candidate extends TopicPartition {
  readonly offset: number;
  readonly timestamp: number;
}

/** The records from a candidate up to the offset `next`. Keeping this avoids reading foreign records every second. */
interface Scan {
  readonly first: Candidate;
  next: number;
  /** The latest timestamp of those that the relay has written. */
  latest: number;
}

/**
 * Searches the records that have left the outbox by their time. It reads what it finds, because a foreign record is no
 * evidence of a restore. In a topic that it may only describe, every record counts: a needless replay is harmless.
 */
export class PublishedRecords {
  readonly #admin: Admin;
  #partitions: readonly TopicPartition[] | null = null;
  /** By topic and partition. */
  readonly #scans = new Map<string, Scan>();
  readonly #unreadableTopics = new Set<string>();

  constructor(admin: Admin) {
    this.#admin = admin;
  }

  /** Returns the timestamp of a record that is later than `time`, or null if there is none. */
  async findAfter(time: number, mustListPartitions: boolean): Promise<number | null> {
    const partitions = (mustListPartitions ? null : this.#partitions) ?? (await this.#list());
    this.#partitions = null;
    const found = partitions.length === 0 ? [] : await this.#admin.listOffsets(partitions, time + 1, OPTIONS);
    this.#partitions = partitions;
    const candidates = found.flatMap(({ topic, partition, offset, timestamp }): Candidate[] =>
      offset === null ? [] : [{ topic, partition, offset, timestamp: timestamp ?? time + 1 }],
    );
    const latest = Math.max(...(await Promise.all(candidates.map((each) => this.#verify(each, time)))));
    return latest > time ? latest : null;
  }

  /** Returns the latest timestamp of all records, or `known` if none is later. The steps grow, and then shrink again. */
  async findLatest(known: number): Promise<number> {
    let latest = known;
    let limit = Infinity;
    for (let step = 1; latest < limit; step *= 8) {
      const probe = Math.min(latest + step - 1, Math.floor((latest + limit) / 2));
      const found = await this.findAfter(probe, false);
      if (found === null) limit = probe;
      else latest = Math.max(found, probe + 1);
    }
    return latest;
  }

  /** Returns a timestamp that is later than `time` only if the partition has such a record of the relay. */
  async #verify(candidate: Candidate, time: number): Promise<number> {
    if (this.#unreadableTopics.has(candidate.topic)) return candidate.timestamp;
    try {
      return await this.#scan(candidate, time);
    } catch (error) {
      if (!(error instanceof KafkaClientError) || error.code !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
      this.#unreadableTopics.add(candidate.topic);
      return candidate.timestamp;
    }
  }

  async #scan(first: Candidate, time: number): Promise<number> {
    const { topic, partition } = first;
    const end = (await this.#admin.listOffsets([{ topic, partition }], 'latest', OPTIONS))[0]?.offset ?? 0;
    const known = this.#scans.get(`${topic}-${partition}`);
    const canContinue = known !== undefined && isDeepStrictEqual(known.first, first) && known.next <= end;
    const scan: Scan = canContinue ? known : { first, next: first.offset, latest: -Infinity };
    this.#scans.set(`${topic}-${partition}`, scan);
    while (scan.latest <= time && scan.next < end) {
      const from = { topic, partition, offset: scan.next };
      const batches = await this.#admin.fetchBatches(from, { ...OPTIONS, maxBytes: FETCH_BYTES });
      if (batches.length === 0) break;
      for (const batch of batches) {
        for (const record of decodeRecords(batch))
          if (record.timestamp > scan.latest && isOfRelay(topic, record)) scan.latest = record.timestamp;
        scan.next = batchLastOffset(batch) + 1;
      }
    }
    return scan.latest;
  }

  async #list(): Promise<TopicPartition[]> {
    const skip = (error: unknown): TopicPartition[] => {
      if (error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
      throw error;
    };
    return (
      await Promise.all(TOPICS.map(({ name }) => listPartitions(this.#admin, [name], OPTIONS).catch(skip)))
    ).flat();
  }
}

/** The header alone is not sufficient, because a record that is copied from another topic has it too. */
function isOfRelay(topic: string, { headers, value }: StoredRecord): boolean {
  if (!headers.some(({ key }) => key === MESSAGE_ID_HEADER)) return false;
  try {
    return TOPICS.find(({ name }) => name === topic)?.value.decode(value) !== undefined;
  } catch (error) {
    return error instanceof NewerRecordError;
  }
}
