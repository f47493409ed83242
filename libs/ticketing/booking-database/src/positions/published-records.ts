import { paymentEvents, refundEvents, shopChanges } from '@seatlog/booking';
import { type Admin, KafkaClientError, type TopicPartition } from '@seatlog/kafka-client';
import { listPartitions } from '../group-offsets.ts';

/** Only the relay writes to these. */
const TOPICS = [shopChanges, refundEvents, paymentEvents].map(({ name }) => name);
/** With the ACLs of an earlier release, a service may describe only some topics. The relay watches all of them. */
const UNWATCHED = ['TOPIC_AUTHORIZATION_FAILED', 'UNKNOWN_TOPIC_OR_PARTITION'];
const OPTIONS = { timeoutMs: 3000 };

/** Searches the records that have left the outbox by their time. That needs no right to read them. */
export class PublishedRecords {
  readonly #admin: Admin;
  #partitions: readonly TopicPartition[] | null = null;

  constructor(admin: Admin) {
    this.#admin = admin;
  }

  /** Returns the timestamp of a record that is later than `time`, or null if there is none. */
  async findAfter(time: number, mustListPartitions: boolean): Promise<number | null> {
    const partitions = (mustListPartitions ? null : this.#partitions) ?? (await this.#list());
    this.#partitions = null;
    const found = partitions.length === 0 ? [] : await this.#admin.listOffsets(partitions, time + 1, OPTIONS);
    this.#partitions = partitions;
    const times = found.flatMap(({ offset, timestamp }) => (offset === null ? [] : (timestamp ?? time + 1)));
    return times.length === 0 ? null : Math.max(...times);
  }

  /** Returns the latest timestamp of all records, or `known` if none is later. The steps grow, and then shrink again. */
  async findLatest(known: number): Promise<number> {
    let [latest, limit] = [known, Infinity];
    for (let step = 1; latest < limit; step *= 8) {
      const probe = Math.min(latest + step - 1, Math.floor((latest + limit) / 2));
      const found = await this.findAfter(probe, false);
      if (found === null) limit = probe;
      else latest = Math.max(found, probe + 1);
    }
    return latest;
  }

  async #list(): Promise<TopicPartition[]> {
    const skip = (error: unknown): TopicPartition[] => {
      if (error instanceof KafkaClientError && UNWATCHED.includes(error.code)) return [];
      throw error;
    };
    return (await Promise.all(TOPICS.map((topic) => listPartitions(this.#admin, [topic], OPTIONS).catch(skip)))).flat();
  }
}
