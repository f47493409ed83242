import assert from 'node:assert/strict';
import type {
  Consumer,
  ConsumedRecord,
  KafkaClient,
  Producer,
  TopicPartition,
  TopicPartitionOffset,
} from '@seatlog/kafka-client';
import { batchesIn, decodeRecords } from '@seatlog/kafka-protocol';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { spawnClient } from '../../transactions/testing/client-process.ts';
import type { TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import type { ReadablePartition } from '../readable-partition.ts';

export const TRIMMED_TOPIC = 'out';
export const RECREATED_TOPIC = 'scratch';
/** Keeps all its records. */
const PLAIN_TOPIC = 'in';
const TOPICS = [PLAIN_TOPIC, TRIMMED_TOPIC, RECREATED_TOPIC];
const READ_PARTITIONS = TOPICS.flatMap((topic) => [0, 1].map((partition) => ({ topic, partition })));

/**
 * The clients of an operated cluster: a producer of unique values, a reader that seeks and pauses, and a group whose
 * members come and go.
 */
export class Traffic {
  readonly errors: unknown[] = [];
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  readonly #client: KafkaClient;
  readonly #producer: Producer;
  readonly #reader: Consumer;
  readonly #members: Consumer[] = [];
  readonly #writes: Promise<unknown>[] = [];
  readonly #acknowledged = new Map<string, TopicPartitionOffset>();
  /** By partition of the trimmed topic: the offset below which records may be gone. */
  readonly #trimmedTo: number[] = [];
  /** By partition of the plain topic: the offset that the reader must get next. */
  readonly #nextOffsets = [0, 0];
  readonly #readByReader = new Set<string>();
  readonly #readByGroup = new Set<string>();

  constructor(cluster: TransactionCluster, random: SeededRandom, trace: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#trace = trace;
    this.#client = spawnClient(cluster, random, 'traffic').client;
    this.#producer = this.#client.producer({ deliveryTimeoutMs: 4000, maxBlockMs: 2000 });
    // The small size fits only one batch into a response.
    this.#reader = this.#client.consumer({ autoOffsetReset: 'earliest', fetchMaxBytes: random.oneIn(2) ? 1 : 100_000 });
    this.#reader.assign(READ_PARTITIONS);
    this.#read().catch((error: unknown) => this.errors.push(error));
    this.#changeGroup();
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  act(): void {
    const random = this.#random;
    for (let count = random.below(8); count > 0; count -= 1) this.write(random.shuffled(TOPICS)[0] ?? '');
    // Before `resume`, which may hand the loop a batch from the old position.
    if (random.oneIn(3)) this.#seekBack(random.below(2));
    const [partition] = random.shuffled(READ_PARTITIONS) as [TopicPartition];
    if (random.oneIn(4)) this.#reader.pause([partition]);
    else if (random.oneIn(3)) this.#reader.resume(READ_PARTITIONS);
    if (random.oneIn(5)) this.#changeGroup();
  }

  write(topic: string, partition?: number): void {
    const value = `value ${this.#writes.length}`;
    const write = this.#producer.send({ topic, key: value, value, ...(partition !== undefined && { partition }) }).then(
      (written) => {
        this.#trace(`${value} is in ${topic}-${written.partition} at ${written.offset}`);
        this.#acknowledged.set(value, { topic, partition: written.partition, offset: written.offset });
      },
      () => this.#trace(`${value} is not acknowledged`),
    );
    this.#writes.push(write);
  }

  /** Returns a position in the trimmed topic below which the records may be deleted. */
  giveUpOldRecords(): TopicPartitionOffset | undefined {
    const last = [...this.#acknowledged.values()].findLast(({ topic }) => topic === TRIMMED_TOPIC);
    if (last !== undefined) this.#trimmedTo[last.partition] = last.offset;
    return last;
  }

  async finishWrites(): Promise<void> {
    await this.#cluster.wait(Promise.all(this.#writes));
  }

  /** All replicas must be in sync. */
  async verify(): Promise<void> {
    const cluster = this.#cluster;
    for (const replica of cluster.replicas) if (TOPICS.includes(replica.topic)) this.#verifyLog(replica);
    const valuesOf = (partitions: readonly TopicPartition[]): string[] =>
      partitions.flatMap(({ topic, partition }) => [...this.#keptValues(cluster.replica(topic, partition)).values()]);
    const all = valuesOf(READ_PARTITIONS);
    const plain = valuesOf(READ_PARTITIONS.filter(({ topic }) => topic === PLAIN_TOPIC));
    this.#reader.resume(READ_PARTITIONS);
    await cluster.until(() => all.every((value) => this.#readByReader.has(value)), 'the reader has all records');
    await cluster.until(() => plain.every((value) => this.#readByGroup.has(value)), 'the group has all records');
    const lags = () => [this.#reader, ...this.#members].flatMap((consumer) => consumer.lag());
    await cluster.until(() => lags().every(({ lag }) => lag === 0), 'all consumers know that they have no lag');
  }

  #verifyLog(replica: ReadablePartition): void {
    const { topic, index } = replica;
    const values = this.#keptValues(replica);
    assert.deepEqual(
      values,
      this.#keptValues(this.#cluster.replica(topic, index)),
      `the replicas are equal: ${topic}-${index}`,
    );
    // A deletion removes the records, and the sequence numbers by which a broker recognizes a retry.
    if (topic === RECREATED_TOPIC) return;
    assert.equal(new Set(values.values()).size, values.size, `no record is written twice: ${topic}-${index}`);
    for (const [value, written] of this.#acknowledged) {
      if (written.topic !== topic || written.partition !== index || written.offset < this.#keptFrom(replica)) continue;
      assert.equal(values.get(written.offset), value, `no acknowledged record is lost: ${value}`);
    }
  }

  /** A trim that has failed may still have removed records from some replicas. */
  #keptFrom({ topic, index }: ReadablePartition): number {
    return topic === TRIMMED_TOPIC ? (this.#trimmedTo[index] ?? 0) : 0;
  }

  #keptValues(replica: ReadablePartition): ReadonlyMap<number, string> {
    return new Map([...valuesByOffset(replica)].filter(([offset]) => offset >= this.#keptFrom(replica)));
  }

  async #read(): Promise<void> {
    for await (const { topic, partition, records } of this.#reader.batches()) {
      for (const { offset, value } of records) {
        this.#readByReader.add(textOf(value));
        if (topic !== PLAIN_TOPIC) continue;
        assert.equal(offset, this.#nextOffsets[partition], `the reader neither repeats nor skips a record: ${offset}`);
        this.#nextOffsets[partition] = offset + 1;
      }
    }
  }

  #seekBack(partition: number): void {
    const offset = this.#random.below((this.#nextOffsets[partition] ?? 0) + 1);
    this.#trace(`the reader seeks to ${offset} in ${PLAIN_TOPIC}-${partition}`);
    this.#nextOffsets[partition] = offset;
    this.#reader.seek({ topic: PLAIN_TOPIC, partition, offset });
  }

  #changeGroup(): void {
    this.#trace('the group changes');
    if (this.#members.length > 1) return void this.#members.shift()?.close();
    const member = this.#client.consumer({
      groupId: 'readers',
      topics: [PLAIN_TOPIC],
      autoOffsetReset: 'earliest',
      sessionTimeoutMs: 3000,
      heartbeatIntervalMs: 300,
    });
    this.#members.push(member);
    const handler = ({ value }: ConsumedRecord): void => void this.#readByGroup.add(textOf(value));
    member.run({ handler }).catch((error: unknown) => this.errors.push(error));
  }
}

function valuesByOffset(replica: ReadablePartition): ReadonlyMap<number, string> {
  const values = new Map<number, string>();
  for (let from = replica.logStartOffset; from < replica.logEndOffset;) {
    const read = replica.read(from, { maxBytes: 100_000, bound: 'log-end' });
    for (const batch of batchesIn(Buffer.concat(read.records))) {
      for (const { offset, value } of decodeRecords(batch)) if (offset >= from) values.set(offset, textOf(value));
    }
    read.release();
    assert(read.nextOffset > from, 'a log can be read to its end');
    from = read.nextOffset;
  }
  return values;
}

function textOf(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString();
}
