/**
 * Checks the replicas of one partition after each of their steps, against the history of its committed records:
 *
 * - Each epoch has one leader, which has everything that was committed before.
 * - A leader commits only what all ISR members have, and nothing while the ISR is below its minimum.
 * - The high watermark of a leader never falls, and no replica has another record below its high watermark.
 * - A record of an idempotent producer is committed once.
 *
 * After an election that may lose records, only the leaders' epochs and the final equality of the replicas are checked.
 */
import assert from 'node:assert/strict';
import { batchesIn, batchPartitionLeaderEpoch, batchProducerId, decodeRecords } from '@seatlog/kafka-protocol';
import type { PartitionImage } from '@seatlog/metadata-quorum';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';

interface StoredRecord {
  /** One character for each byte. */
  readonly value: string;
  readonly epoch: number;
  readonly isIdempotent: boolean;
}

/** What a replica had at its last check. `leaderEpoch` is -1 for a follower. */
interface Progress {
  readonly leaderEpoch: number;
  readonly highWatermark: number;
}

export interface ObservedBrokers {
  /** Returns undefined if the broker is down or has no such replica. */
  replica(broker: number, topic: string, index: number): ReadablePartition | undefined;
  /** A broker is observed only after its start, and may have committed records by then. */
  readonly isAnyStarting: boolean;
}

export class PartitionChecker {
  readonly topic: string;
  readonly name: string;
  /** The latest committed metadata. */
  image: PartitionImage;
  mayHaveLostRecords = false;
  /** Deleted records take the sequence numbers with them by which a broker recognizes a retry. */
  mayHaveDuplicates = false;
  /** The committed records by offset. */
  readonly history = new Map<number, StoredRecord>();
  readonly #brokers: ObservedBrokers;
  readonly #idempotentValues = new Set<string>();
  /** By leader epoch: the last offset that was committed in it. */
  readonly #lastCommits = new Map<number, number>();
  readonly #leaders = new Map<number, number>();
  readonly #progress = new WeakMap<ReadablePartition, Progress>();

  constructor(topic: string, image: PartitionImage, brokers: ObservedBrokers) {
    this.topic = topic;
    this.name = `${topic}-${image.index}`;
    this.image = image;
    this.#brokers = brokers;
  }

  check(broker: number, replica: ReadablePartition): void {
    const { isLeader, highWatermark } = replica;
    // A replica gets new metadata before the checker does, which then checks it again.
    if (replica.partitionEpoch > this.image.partitionEpoch) return;
    const leaderEpoch = isLeader ? replica.leaderEpoch : -1;
    const before = this.#progress.get(replica) ?? { leaderEpoch: -1, highWatermark: 0 };
    if (before.leaderEpoch === leaderEpoch && before.highWatermark === highWatermark) return;
    this.#progress.set(replica, { leaderEpoch, highWatermark });
    const where = `${this.name} on broker ${broker} in epoch ${replica.leaderEpoch}`;
    if (isLeader) assert(this.#leaders.getOrInsert(leaderEpoch, broker) === broker, `one leader per epoch: ${where}`);
    if (this.mayHaveLostRecords) return;
    if (isLeader && before.leaderEpoch !== leaderEpoch) this.#checkElection(replica, where);
    else if (isLeader) this.#checkCommit(replica, before, where);
    for (const [offset, record] of recordsOf(replica, before.highWatermark, highWatermark)) {
      if (!this.history.has(offset)) this.#commit(replica, offset, record, where);
      assert(this.#isCommitted(offset, record), `committed records never change: offset ${offset} of ${where}`);
    }
    if (leaderEpoch === this.image.leaderEpoch) this.#checkIsr(highWatermark - 1, where);
  }

  /** Whether all replicas are in sync, and know that all their records are committed. */
  get hasConverged(): boolean {
    const { leader, isr, replicas, addingReplicas, removingReplicas } = this.image;
    const leading = this.#replica(leader);
    if (leading?.isLeader !== true || isr.length < replicas.length) return false;
    if (addingReplicas.length + removingReplicas.length > 0) return false;
    const end = leading.log.nextAppendOffset;
    return replicas.every((id) => this.#replica(id)?.highWatermark === end && this.#replica(id)?.logEndOffset === end);
  }

  /** Returns the offset from which all replicas have the records. The partition must have converged. */
  verifyReplicas(): number {
    const replicas = this.image.replicas.flatMap((id) => this.#replica(id) ?? []);
    const start = Math.max(...replicas.map(({ logStartOffset }) => logStartOffset));
    const [first, ...others] = replicas.map((replica) => recordsOf(replica, start, replica.logEndOffset));
    for (const other of others) assert.deepEqual(other, first, `the replicas are equal: ${this.name}`);
    if (this.mayHaveLostRecords) return start;
    const committed = new Map(this.history.entries().filter(([offset]) => offset >= start));
    assert.deepEqual(first, committed, `the replicas have all committed records: ${this.name}`);
    return start;
  }

  #checkElection(leader: ReadablePartition, where: string): void {
    for (const [epoch, offset] of this.#lastCommits) {
      if (epoch >= leader.leaderEpoch) continue;
      assert(this.#holds(leader, offset), `a new leader has all committed records: ${where} lacks offset ${offset}`);
    }
  }

  #checkCommit(leader: ReadablePartition, before: Progress, where: string): void {
    assert(leader.highWatermark > before.highWatermark, `the high watermark of a leader never falls: ${where}`);
    assert(!isBelowMinIsr(leader), `nothing is committed below min.insync.replicas: ${where}`);
  }

  #commit({ isLeader, leaderEpoch }: ReadablePartition, offset: number, record: StoredRecord, where: string): void {
    assert(isLeader || this.#brokers.isAnyStarting, `only a leader commits: offset ${offset} of ${where}`);
    this.history.set(offset, record);
    this.#lastCommits.set(leaderEpoch, Math.max(offset, this.#lastCommits.get(leaderEpoch) ?? 0));
    if (!record.isIdempotent || this.mayHaveDuplicates) return;
    assert(!this.#idempotentValues.has(record.value), `a retry is written once: ${record.value} of ${where}`);
    this.#idempotentValues.add(record.value);
  }

  #checkIsr(offset: number, where: string): void {
    for (const id of this.image.isr) {
      const member = this.#replica(id);
      if (member === undefined || this.#holds(member, offset)) continue;
      assert.fail(`all ISR members have the committed records: broker ${id} lacks offset ${offset} of ${where}`);
    }
  }

  /** Logs that share a record also share all records before it. */
  #holds(replica: ReadablePartition, offset: number): boolean {
    if (offset < replica.logStartOffset || !this.history.has(offset)) return true;
    return this.#isCommitted(offset, recordsOf(replica, offset, offset + 1).get(offset));
  }

  #isCommitted(offset: number, record: StoredRecord | undefined): boolean {
    const committed = this.history.get(offset);
    return committed?.value === record?.value && committed?.epoch === record?.epoch;
  }

  #replica(broker: number): ReadablePartition | undefined {
    return this.#brokers.replica(broker, this.topic, this.image.index);
  }
}

/** Does not ask the replica, whose own answer is under test. */
export function isBelowMinIsr({ isr, replicas, config }: ReadablePartition): boolean {
  return isr.length < Math.min(config['min.insync.replicas'], replicas.length);
}

/** Returns the records that the replica has from `start` to `end`, which is exclusive, by offset. */
function recordsOf(replica: ReadablePartition, start: number, end: number): Map<number, StoredRecord> {
  const records = new Map<number, StoredRecord>();
  const upperBound = Math.min(end, replica.logEndOffset);
  const first = Math.max(start, replica.logStartOffset);
  for (let from = first; from < upperBound;) {
    const read = replica.read(from, { maxBytes: upperBound - from > 1 ? 10_000 : 1, bound: 'log-end' });
    for (const batch of batchesIn(Buffer.concat(read.records))) {
      const fields = { epoch: batchPartitionLeaderEpoch(batch), isIdempotent: batchProducerId(batch) >= 0 };
      for (const { offset, value } of decodeRecords(batch)) {
        if (offset >= first && offset < upperBound)
          records.set(offset, { ...fields, value: Buffer.from(value ?? []).toString('latin1') });
      }
    }
    read.release();
    assert(read.nextOffset > from, `a log can be read to its end: offset ${from} of ${replica.topic}-${replica.index}`);
    from = read.nextOffset;
  }
  return records;
}
